// Asks Envoys which wasm plugins they have restarted after a crash. Only statuses read the result.
//
// Envoy's counters survive an edit of the plugin, so only their growth counts. A report lasts ten minutes, or until the
// plugin or its configuration changes.
import { type Ir, keyOfOrigin, type Listener } from "../../core/ir/index.ts";
import { type Clock, sleep, type SourceTable } from "../../core/lib/index.ts";
import { followCode, pollIntervalMs, type ReadStatistics } from "./envoy-statistics.ts";
import type { Feed } from "./feeds.ts";

const reportMs = 600_000;
const path = "/stats/prometheus?usedonly&filter=vm_reload%7Cserver.uptime";

/** `key` is that of the TrafficExtension, and `id` differs for each of its versions at each proxy. */
type RunningPlugin = { readonly proxy: string; readonly key: string; readonly id: string };

const pluginsOf = ({ proxy, extensions = [] }: Listener): readonly RunningPlugin[] =>
  extensions.flatMap(({ origin, code, restarts }) =>
    code.kind === "wasm" && (restarts ?? code.failStrategy === "FAIL_RELOAD")
      ? { proxy, key: keyOfOrigin(origin), id: JSON.stringify([proxy, origin, code]) }
      : [],
  );

/** The sum of the metrics whose names match. */
const sumOfMetric = (text: string, name: string): number =>
  [...text.matchAll(new RegExp(`^envoy_${name}\\{.*\\} (\\d+)$`, "gm"))].reduce(
    (sum, [, value]) => sum + Number(value),
    0,
  );

const crashesIn = (text: string, { key }: RunningPlugin): number =>
  sumOfMetric(text, `wasm_${key.replaceAll(/\W/g, "_")}_vm_reload_(?:backoff|success|failure)`);

/** `crashed` gets the proxies at which each TrafficExtension has crashed, by its key. */
export function createCrashFeed(
  ir: Pick<Ir, "listeners">,
  crashed: SourceTable<readonly string[]>,
  read: ReadStatistics,
  { clock, enqueue }: { readonly clock: Clock; readonly enqueue: (action: () => void) => void },
): Feed {
  const { found, update } = followCode(ir.listeners, pluginsOf);
  const closed = new AbortController();
  let isPolling = false;
  /** The last statistics of each Envoy, by its proxy and its name. */
  let scrapes = new Map<string, string>();
  /** How long each report still lasts, by the plugin's `id`. */
  let leftMs = new Map<string, number>();
  let lastReported = "[]";

  /** The plugins of one proxy that have crashed since the last poll. Keeps the statistics in `next`. */
  async function crashesAt(proxy: string, plugins: readonly RunningPlugin[], next: Map<string, string>) {
    const ofEnvoys = [...read(proxy, path)].map(async ([envoy, answer]) => {
      const name = `${proxy} ${envoy}`;
      const [before, text] = [scrapes.get(name), (await answer) ?? scrapes.get(name)];
      if (text === undefined) return [];
      next.set(name, text);
      // The first counters that we read from a long-running Envoy may include crashes of any age.
      const earlier = before ?? (sumOfMetric(text, "server_uptime") * 1000 < reportMs ? "" : text);
      return plugins.filter((plugin) => crashesIn(text, plugin) > crashesIn(earlier, plugin));
    });
    return (await Promise.all(ofEnvoys)).flat();
  }

  async function pollOnce(): Promise<void> {
    const plugins = [...new Map([...found.values()].flat().map((plugin) => [plugin.id, plugin])).values()];
    const next = new Map<string, string>();
    const byProxy = [...Map.groupBy(plugins, ({ proxy }) => proxy)];
    const fresh = new Set((await Promise.all(byProxy.map(([proxy, own]) => crashesAt(proxy, own, next)))).flat());
    scrapes = next;
    leftMs = new Map(
      plugins.map((each) => [each.id, fresh.has(each) ? reportMs : (leftMs.get(each.id) ?? 0) - pollIntervalMs]),
    );
    const reported = plugins.filter(({ id }) => (leftMs.get(id) ?? 0) > 0);
    if (JSON.stringify(reported) === lastReported || closed.signal.aborted) return;
    lastReported = JSON.stringify(reported);
    const byKey = Map.groupBy(reported, ({ key }) => key);
    enqueue(() => {
      for (const key of new Set([...crashed.keys(), ...byKey.keys()]))
        crashed.set(
          key,
          byKey
            .get(key)
            ?.map(({ proxy }) => proxy)
            .toSorted(),
        );
    });
  }

  async function poll(): Promise<void> {
    isPolling = true;
    while (!closed.signal.aborted && (found.size > 0 || leftMs.size > 0)) {
      await pollOnce();
      await sleep(pollIntervalMs, closed.signal, clock);
    }
    isPolling = false;
  }

  return {
    sync: () => {
      update();
      if (!isPolling) void poll();
      return new Set();
    },
    close: () => closed.abort(),
  };
}
