// Builds a route's retry policy and backend timeout, and the `x-envoy-*` headers that complete them.
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { HeaderValueOption_HeaderAppendAction } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type { RouteActionSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { ForwardAction, Route, RouteAction, VirtualHost } from "../../core/ir/index.ts";
import type { Init } from "../../core/proto/index.ts";
import { failoverBufferBytes, keepsMethods, routeBufferBytes } from "../../filters/index.ts";
import { withFailoverRetries } from "../clusters/failover.ts";
import { ruleRetryPolicy, withRetryOnUnreachedPod } from "../retry-policy.ts";
import type { HeaderOptionInit } from "./headers.ts";
import type { RouteInit } from "./route-init.ts";

/** Marks the requests of a route with a retry. The router removes the header, and the route's policy has its value anyway. */
const retryFlagHeader = { key: "x-envoy-retry-grpc-on", value: "unavailable" };

const durationHeader = "x-envoy-upstream-stream-duration-ms";

/**
 * The request headers with which a route table completes `routerSettings`. If routes had these expressions, Envoy would
 * compile them again for each route at each edit. It ignores an empty value.
 */
const tableHeaders = {
  // After a reset or timeout the backend may have processed the request, so only safe methods are retried.
  // https://www.rfc-editor.org/rfc/rfc9110#section-9.2.1
  retry: {
    header: {
      key: "x-envoy-retry-on",
      value: `%CEL("${retryFlagHeader.key}" in request.headers && request.method in ["GET", "HEAD", "OPTIONS", "TRACE"] ? "reset" : "")%`,
    },
  },
  // The router ignores a duration that is not a number, so an upgrade gets no limit.
  backendTimeout: {
    header: { key: durationHeader, value: "%REQ(upgrade)%" },
    appendAction: HeaderValueOption_HeaderAppendAction.OVERWRITE_IF_EXISTS,
  },
} satisfies Record<string, HeaderOptionInit>;

/** A setting of routes that needs a header in their RouteConfiguration. Each request there pays for that header. */
export type TableHeaderNeed = keyof typeof tableHeaders;

export const allTableNeeds: readonly TableHeaderNeed[] = ["retry", "backendTimeout"];

const tableHeaderNeedsOf = (action: RouteAction, isByMethod: boolean): readonly TableHeaderNeed[] =>
  action.kind === "forward"
    ? allTableNeeds.filter((need) =>
        need === "retry" ? !isByMethod && action.retry?.attempts : action.backendTimeoutMs,
      )
    : [];

export function tableNeedsOf(host: VirtualHost, isFast = false): readonly TableHeaderNeed[] {
  const maySplitByMethod = isFast && keepsMethods(host);
  return [
    ...new Set(
      host.routes.flatMap((route) => tableHeaderNeedsOf(route.action, maySplitByMethod && hasPlainRetry(route))),
    ),
  ];
}

/**
 * Whether a route retries an unsafe method only if no endpoint has seen the request, and states no pause. On the fast
 * path, such a route is divided by method (`uploads.ts`), and so needs no expression in its table.
 */
export const hasPlainRetry = ({ origin, action, cors }: Route): boolean =>
  origin.kind === "HTTPRoute" &&
  cors === undefined &&
  action.kind === "forward" &&
  Boolean(action.retry?.attempts) &&
  action.retry?.statusCodes.length === 0 &&
  action.retry.backoffMs === undefined &&
  action.backends.every(({ members, receiver }) => !members && !receiver);

export const headersOfTable = (needs: readonly TableHeaderNeed[]): readonly HeaderOptionInit[] =>
  allTableNeeds.filter((need) => needs.includes(need)).map((need) => tableHeaders[need]);

/** The rule's retry policy, if it has one. Otherwise the cluster's applies. */
export function routeRetryPolicy({
  retry,
  backends,
  backendTimeoutMs,
}: ForwardAction): Pick<Init<typeof RouteActionSchema>, "retryPolicy"> {
  const rulePolicy = retry && retry.attempts > 0 && withFailoverRetries(ruleRetryPolicy(retry), backends);
  const retryPolicy = {
    ...(rulePolicy && (backends.some(({ receiver }) => receiver) ? withRetryOnUnreachedPod(rulePolicy) : rulePolicy)),
    // For a WebSocket, only the handshake is an attempt.
    ...(backendTimeoutMs ? { perTryTimeout: durationFromMs(backendTimeoutMs) } : {}),
  };
  return Object.keys(retryPolicy).length === 0 ? {} : { retryPolicy };
}

/**
 * The retry and timeout settings that are not part of the route's action. Two of them are request headers, which the
 * router reads and removes, and which clients cannot send: the timeout for one attempt up to the end of its response
 * (`per_try_timeout` ends with the first byte), and the flag by which the table retries safe methods after a reset.
 * https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/router_filter
 */
export function routerSettings(
  action: RouteAction,
  isByMethod = false,
): Pick<RouteInit, "requestHeadersToAdd" | "requestHeadersToRemove" | "requestBodyBufferLimit"> {
  if (action.kind !== "forward") return {};
  const { backends, backendTimeoutMs, requestTimeoutMs } = action;
  const headers = { retry: retryFlagHeader, backendTimeout: { key: durationHeader, value: String(backendTimeoutMs) } };
  return {
    requestHeadersToAdd: tableHeaderNeedsOf(action, isByMethod).map((need) => ({ header: headers[need] })),
    // With a `per_try_timeout`, Envoy would send this header to the backend, even if the request has no timeout.
    requestHeadersToRemove: backendTimeoutMs && !requestTimeoutMs ? ["x-envoy-expected-rq-timeout-ms"] : [],
    requestBodyBufferLimit: BigInt(backends.some(({ members }) => members) ? failoverBufferBytes : routeBufferBytes),
  };
}
