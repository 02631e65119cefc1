// Envoy's retry policies: the default, a rule's own `retry`, and those for upgrades and for the mesh's mTLS.
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import type { RetryPolicySchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { PreviousHostsPredicateSchema } from "@gatewright/crd-types/proto/envoy/extensions/retry/host/previous_hosts/v3/previous_hosts_pb";
import { podUnreachedHeader, type RetryPolicy } from "../core/ir/index.ts";
import { type Init, packAny } from "../core/proto/index.ts";
import { typedFilter } from "./typed-config.ts";

export type RetryPolicyInit = Init<typeof RetryPolicySchema>;

/** The failures after which no endpoint has seen the request, so that a retry is safe for any method. */
const safeFailures = ["connect-failure", "refused-stream", "reset-before-request"];

/**
 * The failures that a rule's own `retry` covers. gRPC's UNAVAILABLE counts as a rejection before the backend has
 * started processing.
 */
const ruleFailures = [...safeFailures, "retriable-status-codes", "unavailable"];

/**
 * Retries on an endpoint that has not failed, if there is one. Envoy picks the less busy of two random endpoints, which
 * favors one that refuses connections. So Envoy may need many picks to find another endpoint, and gets up to 1,000.
 */
const avoidPreviousHosts: RetryPolicyInit = {
  retryHostPredicate: [
    typedFilter("envoy.retry_host_predicates.previous_hosts", packAny(PreviousHostsPredicateSchema, {})),
  ],
  hostSelectionRetryMaxAttempts: 1_000n,
};

/**
 * No pause between attempts: Envoy waits a random number of whole milliseconds below the interval. During a pause it
 * would go on reading the body, and answer 507 once that exceeds the route's buffer.
 */
export const noBackoffPolicy: RetryPolicyInit = {
  retryBackOff: { baseInterval: durationFromMs(1), maxInterval: durationFromMs(1) },
};

/**
 * Routes without a retry policy get enough immediate retries to get past several endpoints that refuse connections.
 * More would keep a client waiting too long if a Service's only endpoint is on a dead node.
 */
export const defaultRetryPolicy: RetryPolicyInit = {
  ...avoidPreviousHosts,
  retryOn: safeFailures.join(","),
  numRetries: 5,
  ...noBackoffPolicy,
};

export const ruleRetryPolicy = ({ attempts, statusCodes, backoffMs }: RetryPolicy): RetryPolicyInit => ({
  ...avoidPreviousHosts,
  retryOn: ruleFailures.join(","),
  retriableStatusCodes: [...statusCodes],
  numRetries: attempts,
  ...(backoffMs !== undefined && {
    retryBackOff: { baseInterval: durationFromMs(backoffMs), maxInterval: durationFromMs(backoffMs * 10) },
  }),
});

/**
 * The retries of an upgrade, which tries a backend's clusters in turn. They cover what a server that speaks only HTTP/2
 * does with an attempt over HTTP/1.1: it closes the connection, or returns 400 or 505.
 */
export const upgradeRetryPolicy = (attempts: number): RetryPolicyInit => ({
  retryOn: [...safeFailures, "reset", "retriable-status-codes"].join(","),
  retriableStatusCodes: [400, 505],
  numRetries: attempts - 1,
  retryBackOff: { baseInterval: durationFromMs(1), maxInterval: durationFromMs(10) },
});

/**
 * Makes a caller with mTLS also retry when the receiver reports that it could not reach its pod. The caller's own
 * connection has succeeded in that case.
 */
export const withRetryOnUnreachedPod = (policy: RetryPolicyInit): RetryPolicyInit => ({
  ...policy,
  retryOn: `${policy.retryOn},retriable-headers`,
  retriableHeaders: [{ name: podUnreachedHeader, headerMatchSpecifier: { case: "presentMatch", value: true } }],
});

/**
 * The retries of a receiver of mTLS. It has only one pod to try, so it leaves a failed connection for the caller to
 * retry.
 */
export const receiverRetryPolicy: RetryPolicyInit = {
  retryOn: "refused-stream,reset-before-request",
  numRetries: 1,
  retryBackOff: { baseInterval: durationFromMs(1), maxInterval: durationFromMs(10) },
};
