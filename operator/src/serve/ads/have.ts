// What Envoy has of a resource: a version, or one of the states below. We track that only for resources of which Envoy
// may lack the current version.

/** Envoy has nothing and does not wait: the resource is new, was removed, or its first version was rejected. */
export const absent: unique symbol = Symbol("absent");
/**
 * Envoy has nothing and waits for an answer to its subscription, even if the answer is that the resource does not
 * exist.
 */
export const awaiting: unique symbol = Symbol("awaiting");
/**
 * Envoy was told that the resource does not exist. For some types it keeps waiting all the same (`goneEndsWaiting`).
 */
export const toldAbsent: unique symbol = Symbol("toldAbsent");
/** The resource changed while Envoy had not yet answered a response with it; the answer will tell what Envoy has. */
export const inFlight: unique symbol = Symbol("inFlight");
/**
 * The version that we record when we cannot tell whether Envoy has the old or the new one, because Envoy may apply part
 * of a response that it rejects. It equals no real version.
 */
export const uncertain = "";

/**
 * Appended to a resource's version if a relay has sent Envoy a substitute. At a reconnect the version then differs from
 * the published one, so the resource is sent again.
 */
export const substitutedSuffix = "-substituted";

export type Have = string | typeof absent | typeof awaiting | typeof toldAbsent | typeof inFlight;
