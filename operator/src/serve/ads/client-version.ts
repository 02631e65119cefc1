// What the xDS server knows that an Envoy has of a resource: a version, or one of the states below. We track that only
// for resources of which Envoy may lack the current version.

/** Envoy has nothing and does not wait: the resource is new, was removed, or its first version was rejected. */
export const absent: unique symbol = Symbol("absent");
/** Envoy has nothing and waits for a response to its subscription, even a negative one. */
export const awaiting: unique symbol = Symbol("awaiting");
/**
 * Envoy was notified that the resource does not exist. For some types it keeps waiting all the same
 * (`goneEndsWaiting`).
 */
export const reportedAbsent: unique symbol = Symbol("reportedAbsent");
/**
 * The resource changed while Envoy had not yet acknowledged a response with it; the ACK or NACK will show what Envoy
 * has.
 */
export const inFlight: unique symbol = Symbol("inFlight");
/**
 * The version that we record when we cannot tell whether Envoy has the old or the new one, because Envoy may apply part
 * of a response that it rejects. It equals no real version.
 */
export const uncertainVersion = "";

/**
 * Appended to a resource's version if the relay (the per-Envoy rewriter) has sent a substitute. At a reconnect the
 * version then differs from the published one, so the resource is sent again.
 */
export const substitutedSuffix = "-substituted";

export type ClientVersion = string | typeof absent | typeof awaiting | typeof reportedAbsent | typeof inFlight;
