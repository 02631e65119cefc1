// Polls Envoys' statistics for users' Lua scripts that were aborted for exceeding a limit. Only statuses read the
// result.
import type { Ir, ScriptLimitViolation } from "../../core/ir/index.ts";
import { type Clock, compareText, deepEqual, sleep, type SourceTable } from "../../core/lib/index.ts";
import {
  findLimitViolations,
  limitedScriptsOfHost,
  limitedScriptsOfListener,
  limitStatsNamePattern,
  type RunningScript,
} from "../../filters/index.ts";
import { pollIntervalMs, type ReadStatistics, trackUserCode } from "./envoy-statistics.ts";
import type { Feed } from "./feeds.ts";

const statsPath = `/stats/prometheus?usedonly&filter=${limitStatsNamePattern}`;

export function createLuaViolationFeed(
  ir: Ir,
  stopped: SourceTable<readonly ScriptLimitViolation[]>,
  read: ReadStatistics,
  { clock, enqueue }: { readonly clock: Clock; readonly enqueue: (action: () => void) => void },
): Feed {
  const scriptTrackers = [
    trackUserCode(ir.virtualHosts, limitedScriptsOfHost),
    trackUserCode(ir.listeners, limitedScriptsOfListener),
  ];
  const closed = new AbortController();
  let isPolling = false;
  let knownViolations: ReturnType<typeof findLimitViolations> = [];

  /** Earlier scrapes count too, since Envoy forgets the statistics of a route table that it replaces. */
  async function scrapeViolations(proxy: string, scripts: readonly RunningScript[]) {
    const earlier = knownViolations.flatMap(({ stop: violation, line }) => (violation.proxy === proxy ? [line] : []));
    const lines = [...earlier, ...(await Promise.all(read(proxy, statsPath).values()))].join("\n").split("\n");
    return [...new Map(scripts.map((script) => [script.name, script])).values()].flatMap((script) =>
      findLimitViolations(lines, script),
    );
  }

  async function poll(): Promise<void> {
    isPolling = true;
    while (knownViolations.length > 0 || scriptTrackers.some(({ found }) => found.size > 0)) {
      await sleep(pollIntervalMs, closed.signal, clock);
      if (closed.signal.aborted) return;
      const all = scriptTrackers.flatMap((tracker) => [...tracker.found.values()].flat());
      const byProxy = [...Map.groupBy(all, ({ proxy }) => proxy)].toSorted(([left], [right]) =>
        compareText(left, right),
      );
      const found = (await Promise.all(byProxy.map((each) => scrapeViolations(...each)))).flat();
      if (deepEqual(found, knownViolations)) continue;
      knownViolations = found;
      const byName = Map.groupBy(found, ({ name }) => name);
      enqueue(() => {
        for (const name of new Set([...stopped.keys(), ...byName.keys()]))
          stopped.set(
            name,
            byName.get(name)?.map(({ stop: violation }) => violation),
          );
      });
    }
    isPolling = false;
  }

  return {
    sync: () => {
      for (const { update } of scriptTrackers) update();
      if (!isPolling) void poll();
      return new Set();
    },
    close: () => closed.abort(),
  };
}
