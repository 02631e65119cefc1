// Polls the listeners of a mesh node's Envoy, to learn which Service ports to redirect to it (the captures).
import { setTimeout as sleep } from "node:timers/promises";
import { type AdminAddress, callAdmin } from "../../serve/envoy/index.ts";
import { type Capture, readCaptures } from "./captures.ts";
import { callerFilterDumpPath, type Enforcement, readEnforcement } from "./enforcement.ts";

/** Counters that change whenever a listener comes into use, changes or goes. */
const listenerCountersPath = "/stats?usedonly&filter=%5Elistener_manager%5C.(listener_|total_listeners_)";

/**
 * The interval between two polls is `factor` times the duration of the last poll, within these bounds. Polls cost Envoy
 * more as the number of Services grows.
 */
const pollInterval = { minMs: 150, maxMs: 1_000, factor: 50 };

const timeoutMs = 15_000;

/**
 * An Envoy that exits closes its socket before we learn of the exit. This delay lets the exit be the reported cause.
 */
const retryMs = 1_000;

/** Calls Envoy's admin interface, and retries once: a timeout may only mean that this process or node stalled. */
async function getWithRetry(admin: AdminAddress, path: string) {
  const ask = () => callAdmin(admin, "GET", path, timeoutMs);
  return (await ask()) ?? (await sleep(retryMs).then(ask));
}

/** Calls `onCaptures` whenever Envoy's listeners change, and with undefined while Envoy does not respond. Returns how to stop. */
export function watchListeners(
  admin: AdminAddress,
  onCaptures: (captures: readonly Capture[] | undefined, enforcement?: Enforcement) => void,
): () => void {
  const watching = new AbortController();
  let lastCounters: string | undefined;

  async function readListeners(counterStats: string | undefined): Promise<void> {
    const dump =
      counterStats === undefined ? undefined : await getWithRetry(admin, "/config_dump?resource=dynamic_listeners");
    const listeners: unknown = dump?.status === 200 ? JSON.parse(dump.body) : undefined;
    const readCallers = async () => (await getWithRetry(admin, callerFilterDumpPath))?.body ?? "";
    const enforcement = listeners === undefined ? undefined : await readEnforcement(listeners, readCallers);
    if (watching.signal.aborted) return;
    // The pods' identities arrive without changing a listener's counter, so the watch keeps polling until all have
    // arrived.
    const isComplete =
      enforcement !== undefined && (enforcement.kind !== "enforced" || enforcement.pending.length === 0);
    lastCounters = isComplete ? counterStats : undefined;
    onCaptures(listeners === undefined ? undefined : readCaptures(listeners), enforcement);
  }

  async function poll(): Promise<void> {
    while (!watching.signal.aborted) {
      const startedMs = performance.now();
      const counterStats = await getWithRetry(admin, listenerCountersPath);
      const tookMs = performance.now() - startedMs;
      if (counterStats?.body !== lastCounters) await readListeners(counterStats?.body);
      await sleep(Math.min(pollInterval.maxMs, Math.max(pollInterval.minMs, tookMs * pollInterval.factor)));
    }
  }

  void poll();
  return () => watching.abort();
}
