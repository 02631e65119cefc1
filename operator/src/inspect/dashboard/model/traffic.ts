import type { Traffic } from "../items.ts";

/** The counters of `xds/request-logs.ts`, at an Envoy's admin interface or its port for probes. */
export const countersPath = "/stats/prometheus?usedonly&filter=%5Egatewright%5C.requests";

const windowMs = 10_000;

/** By `namespace/route/rule`, and by the key of a Gateway for requests without a route. */
export type TrafficTable = Map<string, Traffic>;

export function addTraffic(table: TrafficTable, id: string, more: Partial<Traffic>): void {
  const sum = (field: keyof Traffic) => (table.get(id)?.[field] ?? 0) + (more[field] ?? 0);
  table.set(id, {
    requests: sum("requests"),
    clientErrors: sum("clientErrors"),
    serverErrors: sum("serverErrors"),
    perSecond: sum("perSecond"),
  });
}

/** Reads the counters of one Envoy, in Prometheus' text format. */
export function parseCounters(text: string, gateway: string): TrafficTable {
  const table: TrafficTable = new Map();
  for (const [, labels = "", value] of text.matchAll(/^envoy_gatewright_requests\{(.{0,1000})\} (\d{1,15})$/gm)) {
    const rule = /\broute="([^"/]+\/[^"/]+\/[^"/]+)\//.exec(labels)?.[1];
    const statusClass = /\bcode="(\d)/.exec(labels)?.[1];
    const requests = Number(value);
    addTraffic(table, rule ?? gateway, {
      requests,
      clientErrors: statusClass === "4" ? requests : 0,
      serverErrors: statusClass === "5" ? requests : 0,
    });
  }
  return table;
}

/** Returns a function that sums up the counters of Envoys, by their names, and derives rates from its earlier calls. */
export function createMeter(): (envoys: ReadonlyMap<string, TrafficTable>, nowMs: number) => TrafficTable {
  let last = { atMs: Number.NEGATIVE_INFINITY, envoys: new Map<string, TrafficTable>() };
  let intervals: { readonly fromMs: number; readonly added: TrafficTable }[] = [];
  return (envoys, nowMs) => {
    const total: TrafficTable = new Map();
    const added: TrafficTable = new Map();
    for (const [envoy, table] of envoys) {
      const before = last.envoys.get(envoy);
      for (const [id, traffic] of table) {
        addTraffic(total, id, traffic);
        // What an Envoy counted before it was first read may be of any age. A lower count means a restart.
        const more = before === undefined ? 0 : traffic.requests - (before.get(id)?.requests ?? 0);
        if (more !== 0) addTraffic(added, id, { requests: more > 0 ? more : traffic.requests });
      }
    }
    intervals = [...intervals, { fromMs: last.atMs, added }].filter(({ fromMs }) => fromMs >= nowMs - windowMs);
    last = { atMs: nowMs, envoys: new Map(envoys) };
    const seconds = Math.max(1, (nowMs - (intervals[0]?.fromMs ?? nowMs)) / 1000);
    for (const interval of intervals)
      for (const [id, { requests }] of interval.added) addTraffic(total, id, { perSecond: requests / seconds });
    return total;
  };
}
