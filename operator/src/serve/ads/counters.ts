import type { Clock, Logger } from "../../core/lib/index.ts";
import { handshakeCauses, type HandshakeFailure } from "./grpc/handshake-failure.ts";
import { byResourceType, type ResourceType } from "./resource-types.ts";

/** Live counts of the xDS server's streams, responses, ACKs and NACKs, for metrics and benchmarks. */
export type AdsCounters = {
  readonly streams: {
    open: number;
    total: number;
    refused: number;
    /** How many clients were disconnected because they stopped reading. */
    stuck: number;
  };
  readonly types: Readonly<Record<ResourceType, TypeCounters>>;
  /** Failed TLS handshakes by their cause. */
  readonly failedHandshakes?: ReadonlyMap<string, number>;
};

type TypeCounters = {
  responses: number;
  /** Size of encoded responses with their gRPC frames. */
  bytes: number;
  resources: number;
  removals: number;
  acks: number;
  nacks: number;
  /** Resources that a client rejected. */
  refused: number;
};

export function createCounters(): AdsCounters & { readonly failedHandshakes: Map<string, number> } {
  return {
    failedHandshakes: new Map(),
    streams: { open: 0, total: 0, refused: 0, stuck: 0 },
    types: byResourceType(() => ({
      responses: 0,
      bytes: 0,
      resources: 0,
      removals: 0,
      acks: 0,
      nacks: 0,
      refused: 0,
    })),
  };
}

/** Each cause is logged at most once in this time: an Envoy retries every two seconds, and anybody can connect. */
const logIntervalMs = 60_000;

/** Returns a function that counts a failed handshake in `counts`, by its cause, and logs it. */
export function createHandshakeRecorder(counts: Map<string, number>, logger: Logger, clock: Clock) {
  const recentlyLogged = new Set<string>();
  for (const cause of Object.keys(handshakeCauses)) counts.set(cause, 0);
  return ({ cause, code }: HandshakeFailure, address: string | undefined): void => {
    counts.set(cause, (counts.get(cause) ?? 0) + 1);
    if (recentlyLogged.has(cause)) return;
    recentlyLogged.add(cause);
    clock.after(logIntervalMs, () => recentlyLogged.delete(cause));
    logger.warn(
      { peer: address, cause, code },
      `the TLS handshake with an xDS client failed: ${handshakeCauses[cause]}`,
    );
  };
}
