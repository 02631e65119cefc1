import { type Clock, isEnvoyTooOld } from "../../core/lib/index.ts";
import type { ClientNode } from "./request-decoding.ts";

/** An Envoy that is connected, or that keeps trying to connect although its version is too old. */
export type ConnectedEnvoy = {
  readonly proxy: string;
  readonly nodeId: string;
  /** The age of the oldest response or ping that the Envoy has not acknowledged; 0 if there is none. */
  readonly waitingMs: number;
  /** Whether the Envoy has got a whole configuration since it connected. */
  readonly isSynced: boolean;
  /** The Envoy's version, if that is too old to get configuration. */
  readonly tooOld?: string;
};

/** Envoy reconnects within two seconds, so one that has not done so for this long is gone. */
const forgetAfterMs = 15_000;
/** How many such Envoys we track for a proxy. A client chooses its node ID, so it could fill our memory. */
const maxEnvoysOfProxy = 1_000;

/** The version that a client reports, if it is too old. Every Envoy reports one; other xDS clients need not. */
export function tooOldVersionOf({ userAgentVersionType: agent }: ClientNode): string | undefined {
  const version = agent.case === "userAgentBuildVersion" ? agent.value.version : undefined;
  const text = version && `${version.majorNumber}.${version.minorNumber}.${version.patch}`;
  return text !== undefined && isEnvoyTooOld(text) ? text : undefined;
}

/** The Envoys that were recently refused because of their version. */
export class RefusedOldEnvoys {
  readonly #clock: Clock;
  readonly #byProxy = new Map<string, Map<string, { readonly version: string; readonly cancel: () => void }>>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Records an attempt to connect. Returns whether it is this Envoy's first. */
  add(proxy: string, nodeId: string, version: string): boolean {
    const envoys = this.#byProxy.get(proxy) ?? new Map();
    const before = envoys.get(nodeId);
    if (before === undefined && envoys.size >= maxEnvoysOfProxy) return false;
    before?.cancel();
    const cancel = this.#clock.after(forgetAfterMs, () => {
      envoys.delete(nodeId);
      if (envoys.size === 0) this.#byProxy.delete(proxy);
    });
    this.#byProxy.set(proxy, envoys.set(nodeId, { version, cancel }));
    return before === undefined;
  }

  attendees(): readonly ConnectedEnvoy[] {
    return [...this.#byProxy].flatMap(([proxy, envoys]) =>
      [...envoys].map(([nodeId, { version }]) => ({ proxy, nodeId, waitingMs: 0, isSynced: false, tooOld: version })),
    );
  }

  close(): void {
    for (const envoys of this.#byProxy.values()) for (const { cancel } of envoys.values()) cancel();
    this.#byProxy.clear();
  }
}
