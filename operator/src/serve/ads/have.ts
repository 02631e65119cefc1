// What Envoy has of a resource, where that may differ from what it should have: a version, or one of these states.
// Nothing is stored for a resource that is up to date.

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
 * The version that we note when we cannot tell whether Envoy has the old or the new one, because it may apply part of a
 * response that it rejects. It equals no real version.
 */
export const uncertain = "";

/** The suffix of the version of a resource for which a relay has sent a substitute. */
export const substitutedSuffix = "-substituted";

export type Have = string | typeof absent | typeof awaiting | typeof toldAbsent | typeof inFlight;
