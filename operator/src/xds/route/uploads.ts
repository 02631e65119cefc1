// Envoy goes on reading a body while it pauses before a retry, and returns 507 once the route's buffer is full. It has
// no setting that stops it from reading. So a body that may not fit takes a copy of its route, which retries at once.
import { create } from "@bufbuild/protobuf";
import {
  RetryPolicySchema,
  type RouteMatch,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { Route } from "../../core/ir/index.ts";
import { matchingText, routeBufferBytes } from "../../filters/index.ts";
import { atOnce } from "../retry-policy.ts";
import type { RouteInit } from "./route-init.ts";

/** Of the methods that are in use, those with a body start with P: POST, PUT and PATCH. */
const hasBody = { name: ":method", headerMatchSpecifier: matchingText("prefix", "P") };

const mayNotFit = {
  name: "content-length",
  headerMatchSpecifier: { case: "rangeMatch", value: { start: 0n, end: BigInt(routeBufferBytes + 1) } },
  invertMatch: true,
  treatMissingHeaderAsEmpty: true,
} as const;

/** Twice the largest message that gRPC servers accept by default. */
const pausedCallBytes = 8n * 2n ** 20n;

/** The copy of a route for uploads, if it pauses before retries. */
export function uploadRoutes(built: RouteInit, { origin, action }: Route): readonly RouteInit[] {
  if (built.action?.case !== "route") return [];
  const { retryPolicy } = built.action.value;
  if (!retryPolicy?.retryOn || retryPolicy.retryBackOff === atOnce.retryBackOff) return [];
  const copy = { ...built, match: { ...built.match, headers: [...(built.match?.headers ?? []), hasBody, mayNotFit] } };
  // A gRPC call never states its length, so every call would take the copy and lose the backoff that its retry asks
  // for. It gets a larger buffer instead.
  if (origin.kind === "GRPCRoute" && action.kind === "forward" && action.retry?.backoffMs !== undefined)
    return (built.requestBodyBufferLimit ?? 0n) < pausedCallBytes
      ? [{ ...copy, requestBodyBufferLimit: pausedCallBytes }]
      : [];
  const { retryBackOff } = create(RetryPolicySchema, atOnce);
  const immediate = { ...create(RetryPolicySchema, retryPolicy), retryBackOff };
  return [{ ...copy, action: { case: "route", value: { ...built.action.value, retryPolicy: immediate } } }];
}

/** Whether a route is such a copy. It differs from the next route only in its pauses or its buffer. */
export const isForUploads = (match: RouteMatch | undefined): boolean =>
  match?.headers.at(-1)?.headerMatchSpecifier.case === "rangeMatch";
