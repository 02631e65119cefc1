import type { Clock } from "../../core/lib/index.ts";
import { isEnvoyTooOld, otherGenerationMessage, tooOldMessage } from "../../core/envoy-facts/index.ts";
import type { ClientNode } from "./request-decoding.ts";

/** Why an authorized Envoy gets no configuration. */
export type EnvoyRefusal =
  { readonly kind: "too old"; readonly version: string } | { readonly kind: "other generation" };

/** An Envoy that is connected, or that keeps trying to connect although it is refused. */
export type ConnectedEnvoy = {
  readonly proxy: string;
  readonly nodeId: string;
  /** The age of the oldest response or ping that the Envoy has not acknowledged; 0 if there is none. */
  readonly waitingMs: number;
  /** Whether the Envoy has got a whole configuration since it connected. */
  readonly isSynced: boolean;
  readonly refusal?: EnvoyRefusal;
};

/** Envoy reconnects within two seconds, so one that has not done so for this long is gone. */
const forgetAfterMs = 15_000;
/** How many such Envoys we track for a proxy. A client chooses its node ID, so it could fill our memory. */
const maxEnvoysOfProxy = 1_000;

/** `nodeCluster` is that of the current generation. Every Envoy reports a version; other xDS clients need not. */
export function refusalOf(
  { cluster, userAgentVersionType: agent }: ClientNode,
  nodeCluster: string,
): EnvoyRefusal | undefined {
  if (cluster !== nodeCluster) return { kind: "other generation" };
  const version = agent.case === "userAgentBuildVersion" ? agent.value.version : undefined;
  const text = version && `${version.majorNumber}.${version.minorNumber}.${version.patch}`;
  return text !== undefined && isEnvoyTooOld(text) ? { kind: "too old", version: text } : undefined;
}

export const formatRefusal = (refusal: EnvoyRefusal): string =>
  `this Envoy ${refusal.kind === "too old" ? tooOldMessage(refusal.version) : otherGenerationMessage}`;

/** The Envoys that were recently refused because of their version or generation. */
export class RefusedEnvoys {
  readonly #clock: Clock;
  readonly #byProxy = new Map<string, Map<string, { readonly refusal: EnvoyRefusal; readonly cancel: () => void }>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Records an attempt to connect. Returns whether it is this Envoy's first. */
  add(proxy: string, nodeId: string, refusal: EnvoyRefusal): boolean {
    const envoys = this.#byProxy.get(proxy) ?? new Map();
    const before = envoys.get(nodeId);
    if (before === undefined && envoys.size >= maxEnvoysOfProxy) return false;
    before?.cancel();
    const cancel = this.#clock.after(forgetAfterMs, () => {
      envoys.delete(nodeId);
      if (envoys.size === 0) this.#byProxy.delete(proxy);
    });
    this.#byProxy.set(proxy, envoys.set(nodeId, { refusal, cancel }));
    return before === undefined;
  }

  attendees(): readonly ConnectedEnvoy[] {
    return [...this.#byProxy].flatMap(([proxy, envoys]) =>
      [...envoys].map(([nodeId, { refusal }]) => ({ proxy, nodeId, waitingMs: 0, isSynced: false, refusal })),
    );
  }

  close(): void {
    for (const envoys of this.#byProxy.values()) for (const { cancel } of envoys.values()) cancel();
    this.#byProxy.clear();
  }
}
