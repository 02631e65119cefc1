// Lets large uploads survive retries. Envoy goes on reading a body while it pauses before a retry, and returns 507 once
// the route's buffer is full. It has no setting that stops it from reading. So a body that may not fit takes a copy of
// its route, which retries at once.
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import {
  HeaderMatcherSchema,
  type RetryPolicy,
  RetryPolicySchema,
  type RouteMatch,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { Route } from "../../core/ir/index.ts";
import { routeBufferBytes, stringMatchSpecifier } from "../../filters/index.ts";
import { noBackoffPolicy } from "../retry-policy.ts";
import type { RouteInit } from "./route-init.ts";

/** Of the methods that are in use, those with a body start with P: POST, PUT and PATCH. */
const methodWithBodyMatcher = { name: ":method", headerMatchSpecifier: stringMatchSpecifier("prefix", "P") };

const largeBodyMatcher = {
  name: "content-length",
  headerMatchSpecifier: { case: "rangeMatch", value: { start: 0n, end: BigInt(routeBufferBytes + 1) } },
  invertMatch: true,
  treatMissingHeaderAsEmpty: true,
} as const;

/** Twice the largest message that gRPC servers accept by default. */
const grpcRetryBufferBytes = 8n * 2n ** 20n;

/** The copy of a route for uploads, if it pauses before retries. */
export function uploadRoutes(built: RouteInit, { origin, action }: Route): readonly RouteInit[] {
  if (built.action?.case !== "route") return [];
  const { retryPolicy } = built.action.value;
  if (!retryPolicy?.retryOn || retryPolicy.retryBackOff === noBackoffPolicy.retryBackOff) return [];
  const copy = withHeaderMatchers(built, [methodWithBodyMatcher, largeBodyMatcher]);
  // A gRPC call never states its length, so every call would take the copy and lose the backoff that its retry asks
  // for. It gets a larger buffer instead.
  if (origin.kind === "GRPCRoute" && action.kind === "forward" && action.retry?.backoffMs !== undefined)
    return (built.requestBodyBufferLimit ?? 0n) < grpcRetryBufferBytes
      ? [{ ...copy, requestBodyBufferLimit: grpcRetryBufferBytes }]
      : [];
  return [withRetryPolicyFields(copy, { retryBackOff: noBackoff })];
}

const noBackoff = create(RetryPolicySchema, noBackoffPolicy).retryBackOff;

const withHeaderMatchers = (built: RouteInit, added: readonly MessageInitShape<typeof HeaderMatcherSchema>[]) => ({
  ...built,
  match: { ...built.match, headers: [...(built.match?.headers ?? []), ...added] },
});

function withRetryPolicyFields(built: RouteInit, change: Partial<RetryPolicy>): RouteInit {
  if (built.action?.case !== "route") return built;
  const retryPolicy = { ...create(RetryPolicySchema, built.action.value.retryPolicy), ...change };
  return { ...built, action: { case: "route", value: { ...built.action.value, retryPolicy } } };
}

/** Matches the methods that are not safe: https://www.rfc-editor.org/rfc/rfc9110#section-9.2.1 */
const unsafeMethodMatchers = ["GET", "HEAD", "OPTIONS", "TRACE"]
  .map((method) => stringMatchSpecifier("exact", method))
  .map((test) => create(HeaderMatcherSchema, { name: ":method", headerMatchSpecifier: test, invertMatch: true }));

/**
 * Gives the copy all unsafe methods, and not only uploads. The route itself can then retry after a reset, without the
 * table's expression for that. A third route, on which small bodies keep their pause, would make each edit dearer.
 */
export function splitRouteByMethod(built: RouteInit): readonly RouteInit[] {
  const retryOn = built.action?.case === "route" ? built.action.value.retryPolicy?.retryOn : undefined;
  if (!retryOn) return [built];
  return [
    withRetryPolicyFields(withHeaderMatchers(built, unsafeMethodMatchers), { retryBackOff: noBackoff }),
    withRetryPolicyFields(built, { retryOn: `${retryOn},reset` }),
  ];
}

/** Whether a route is such a copy. It differs from the next route only in its retries or its buffer. */
export function isUploadRouteMatch(match: RouteMatch | undefined): boolean {
  const { name, invertMatch, headerMatchSpecifier: test } = match?.headers.at(-1) ?? {};
  const isLastMethod = test?.case === "stringMatch" && test.value.matchPattern.value === "TRACE";
  return test?.case === "rangeMatch" || (name === ":method" && invertMatch === true && isLastMethod);
}
