// Decides whether an Envoy's crash is blamed on a new revision of a module, which is then rolled back ("withdrawn" in
// statuses).
import { deepEqual } from "../../core/lib/index.ts";
import { crashBlameWindowMs } from "./lifecycle.ts";
import type { ServedRevision } from "./trial-record.ts";

/** The image and environment that an Envoy runs in. */
export type EnvoyRuntime = { readonly image: string; readonly env: Readonly<Record<string, string>> };

/** Compares two runtimes, except for `ENVOY_UID`, which the operator sets where a Gateway needs it. */
export const isSameRuntime = (left: EnvoyRuntime, right: EnvoyRuntime | undefined): boolean =>
  left.image === right?.image && deepEqual({ ...left.env, ENVOY_UID: "" }, { ...right.env, ENVOY_UID: "" });

/** An Envoy of the configuration `proxy` has crashed. `atMs` is in milliseconds since 1970. */
export type Crash = {
  readonly proxy: string;
  readonly atMs: number;
  readonly message: string;
  /** Set if Envoy's watchdog may have ended it. A pod's status shows only the signal. */
  readonly mayBeHang?: boolean;
  /** The pod that has crashed. Absent for an Envoy that our own process runs: on a node, or in standalone mode. */
  readonly pod?: {
    /** The Envoy's ID as a client of xDS. */
    readonly envoy: string;
    readonly startedMs: number;
    /** The pod's image and environment. Undefined if it also differs in other ways from what the operator deploys. */
    readonly runtime: EnvoyRuntime | undefined;
  };
};

/**
 * A revision of a module that has reached Envoys at `sinceMs`, and so may have caused a crash. `canaries` are its
 * canary Envoys, and `proxies` the configurations that use it.
 */
type RecentRevision = Pick<ServedRevision, "sinceMs" | "first"> & {
  readonly proxies: readonly string[];
  /** The image and environment of the extension's class. */
  readonly runtime: EnvoyRuntime;
};

/** For this long after a rollback, Envoys that have not received it can still crash in the bad module. */
const rollbackGraceMs = 5_000;
/**
 * How long Envoy's watchdog may take to end a hung Envoy. So a module that hangs can cause a crash this long after its
 * rollback.
 */
const watchdogKillMs = 35_000;

type StreamPeriod = { readonly openedMs: number; closedMs: number };
type EnvoyHistory = { streams: readonly StreamPeriod[]; crashesMs: readonly number[] };

/** Not every crash counts: a Gateway's owner controls its pods, and must not be able to roll back other Gateways. */
export class CrashAttribution {
  readonly #nowMs: () => number;
  readonly #histories = new Map<string, EnvoyHistory>();
  /** For each configuration, when a revision that may crash its Envoys was last rolled back. */
  readonly #lastRollbackMs = new Map<string, number>();
  readonly #startMs: number;
  #lastPruneMs = 0;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
    this.#startMs = nowMs();
  }

  /** Records that an Envoy has opened a stream. Returns a function to call when the stream ends. */
  connected(proxy: string, envoy: string): () => void {
    const history = this.#historyOf(proxy, envoy);
    const stream = { openedMs: this.#nowMs(), closedMs: Infinity };
    history.streams = [...history.streams.slice(-7), stream];
    return () => void (stream.closedMs = this.#nowMs());
  }

  withdrawn(proxies: readonly string[]): void {
    for (const proxy of proxies) this.#lastRollbackMs.set(proxy, this.#nowMs());
  }

  /**
   * Whether a crash counts against `revision`. Call it for every crash, since it also records them. For a pod, only the
   * replica that served its Envoy can return true: only that one knows that the Envoy had received the module.
   */
  countsAgainst({ proxy, atMs, pod }: Crash, revision: RecentRevision | undefined): boolean {
    const lastRollbackMs = this.#lastRollbackMs.get(proxy) ?? -Infinity;
    const ignoreUntilMs = Math.max(this.#startMs, lastRollbackMs + rollbackGraceMs);
    if (atMs <= ignoreUntilMs || pod === undefined) return atMs > ignoreUntilMs;
    const history = this.#historyOf(proxy, pod.envoy);
    const { streams, crashesMs } = history;
    history.crashesMs = [...new Set([...crashesMs, atMs])].slice(-32);
    if (revision === undefined) return false;
    const { sinceMs, first: canaries = [], proxies, runtime } = revision;
    const runsRevisionSinceMs = Math.max(sinceMs, pod.startedMs);
    // This Envoy may have hung in another module, which was rolled back after `revision` arrived.
    if (runsRevisionSinceMs < lastRollbackMs && atMs < ignoreUntilMs + watchdogKillMs) return false;
    if (!streams.some(({ openedMs, closedMs }) => openedMs <= atMs && closedMs >= runsRevisionSinceMs)) return false;
    if (proxies.every((each) => each === proxy)) return true;
    const wasUnstable = crashesMs.some(
      (ms) => ms > Math.max(ignoreUntilMs, sinceMs - crashBlameWindowMs) && ms < sinceMs,
    );
    // The crash of a canary counts whatever its image and environment are: a rollback then only restores the revision
    // that the other Envoys still run.
    return !wasUnstable && (canaries.includes(pod.envoy) || isSameRuntime(runtime, pod.runtime));
  }

  #historyOf(proxy: string, envoy: string): EnvoyHistory {
    this.#pruneHistories();
    const key = `${proxy} ${envoy}`;
    const history = this.#histories.get(key) ?? { streams: [], crashesMs: [] };
    this.#histories.set(key, history);
    return history;
  }

  #pruneHistories(): void {
    const cutoffMs = this.#nowMs() - 2 * crashBlameWindowMs;
    if (this.#lastPruneMs > cutoffMs) return;
    this.#lastPruneMs = this.#nowMs();
    for (const [key, { streams, crashesMs }] of this.#histories)
      if (Math.max(...crashesMs, ...streams.map(({ closedMs }) => closedMs)) < cutoffMs) this.#histories.delete(key);
  }
}
