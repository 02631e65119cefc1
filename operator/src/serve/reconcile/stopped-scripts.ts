// Polls Envoys' statistics for users' Lua scripts that they have stopped at a limit. Only statuses read the result.
import type { Ir, ScriptStop } from "../../core/ir/index.ts";
import { type Clock, compareText, deepEqual, sleep, type SourceTable } from "../../core/lib/index.ts";
import { type RunningScript, scriptsOfHost, scriptsOfListener, stopsFilter, stopsIn } from "../../filters/index.ts";
import { followCode, pollIntervalMs, type ReadStatistics } from "./envoy-statistics.ts";
import type { Feed } from "./feeds.ts";

const path = `/stats/prometheus?usedonly&filter=${stopsFilter}`;

export function createStopFeed(
  ir: Ir,
  stopped: SourceTable<readonly ScriptStop[]>,
  read: ReadStatistics,
  { clock, enqueue }: { readonly clock: Clock; readonly enqueue: (action: () => void) => void },
): Feed {
  const holders = [followCode(ir.virtualHosts, scriptsOfHost), followCode(ir.listeners, scriptsOfListener)];
  const closed = new AbortController();
  let isPolling = false;
  let known: ReturnType<typeof stopsIn> = [];

  /** Earlier scrapes count too, since Envoy forgets the statistics of a route table that it replaces. */
  async function stopsAt(proxy: string, scripts: readonly RunningScript[]) {
    const earlier = known.flatMap(({ stop, line }) => (stop.proxy === proxy ? [line] : []));
    const lines = [...earlier, ...(await Promise.all(read(proxy, path).values()))].join("\n").split("\n");
    return [...new Map(scripts.map((script) => [script.name, script])).values()].flatMap((script) =>
      stopsIn(lines, script),
    );
  }

  async function poll(): Promise<void> {
    isPolling = true;
    while (known.length > 0 || holders.some(({ found }) => found.size > 0)) {
      await sleep(pollIntervalMs, closed.signal, clock);
      if (closed.signal.aborted) return;
      const all = holders.flatMap((holder) => [...holder.found.values()].flat());
      const byProxy = [...Map.groupBy(all, ({ proxy }) => proxy)].toSorted(([left], [right]) =>
        compareText(left, right),
      );
      const found = (await Promise.all(byProxy.map((each) => stopsAt(...each)))).flat();
      if (deepEqual(found, known)) continue;
      known = found;
      const byName = Map.groupBy(found, ({ name }) => name);
      enqueue(() => {
        for (const name of new Set([...stopped.keys(), ...byName.keys()]))
          stopped.set(
            name,
            byName.get(name)?.map(({ stop }) => stop),
          );
      });
    }
    isPolling = false;
  }

  return {
    sync: () => {
      for (const { update } of holders) update();
      if (!isPolling) void poll();
      return new Set();
    },
    close: () => closed.abort(),
  };
}
