// Turns the request counters that are scraped from Envoys into totals, rates and latency buckets for each rule.
import { addCounts, bucketBoundsMs, noCounts } from "../counts.ts";
import type { RequestCounts, Traffic } from "../items.ts";

/**
 * Matches the names of the Envoy statistics that we read: requests and latencies by route
 * (`xds/observability/request-logs.ts`), and the cluster counters that `connections.ts` needs.
 */
const statsNamePattern = String.raw`^gatewright\.request|\.upstream_(cx_connect_fail|rq_total)$`;

/** The path of the counters, at an Envoy's admin interface or its port for probes. */
export const countersPath = `/stats/prometheus?usedonly&filter=${encodeURIComponent(statsNamePattern)}`;

const windowsMs = { rate: 10_000, recent: 60_000 };

/** The counts, by `namespace/route/rule`, and by the key of a Gateway for requests without a route. */
export type CountTable = ReadonlyMap<string, RequestCounts>;

export const addTraffic = (left: Traffic, right: Traffic): Traffic => ({
  ...addCounts(left, right),
  perSecond: left.perSecond + right.perSecond,
  recent: addCounts(left.recent ?? noCounts, right.recent ?? noCounts),
});

/**
 * The gRPC statuses that count as errors of the server:
 * https://opentelemetry.io/docs/specs/semconv/rpc/grpc/#grpc-status
 */
const serverGrpcStatuses = /^(UNKNOWN|DEADLINE_EXCEEDED|UNIMPLEMENTED|INTERNAL|UNAVAILABLE|DATA_LOSS)$/;

/**
 * Whether a failed response is the client's or the server's error. A gRPC call that fails still has the HTTP status
 * 200.
 */
export function classifyError(status: number, grpcStatus = ""): "client" | "server" | undefined {
  if (status >= 400) return status >= 500 ? "server" : "client";
  if (["", "-", "OK"].includes(grpcStatus)) return undefined;
  return serverGrpcStatuses.test(grpcStatus) ? "server" : "client";
}

/** The rule in Envoy's name of a route, as `namespace/route/rule`. */
export const ruleIdOfRouteName = (route = ""): string | undefined => /^([^/]+\/[^/]+\/[^/]+)\//.exec(route)?.[1];

const metricLinePattern = /^envoy_gatewright_request(?:s|_duration_milliseconds_bucket)\{(.{0,1000})\} (\d{1,15})$/gm;

/** Reads the counts of one Envoy, in Prometheus' text format. */
export function parseCounters(text: string, gateway: string): CountTable {
  const table = new Map<
    string,
    { requests: number; clientErrors: number; serverErrors: number; durations: number[] }
  >();
  /** The value of the previous bucket. Prometheus buckets are cumulative, so it is subtracted from the next. */
  let previousBucket = 0;
  for (const [, labels = "", value] of text.matchAll(metricLinePattern)) {
    const bound = /\ble="([^"]*)/.exec(labels)?.[1];
    const requests = Number(value) - (bound === undefined ? 0 : previousBucket);
    previousBucket = bound === undefined || bound === "+Inf" ? 0 : Number(value);
    if (requests === 0) continue;
    const id = ruleIdOfRouteName(/\broute="([^"]*)/.exec(labels)?.[1]) ?? gateway;
    const counts = table.get(id) ?? { ...noCounts, durations: [] };
    table.set(id, counts);
    if (bound === undefined) {
      const fault = classifyError(
        Number(/\bcode="(\d+)/.exec(labels)?.[1]),
        /\bgrpc_status="([^"]*)/.exec(labels)?.[1],
      );
      counts.requests += requests;
      if (fault !== undefined) counts[`${fault}Errors`] += requests;
    } else {
      const bucket = bucketBoundsMs.findLastIndex((ms) => !(Number(bound) <= ms)) + 1;
      while (counts.durations.length <= bucket) counts.durations.push(0);
      counts.durations[bucket] = (counts.durations[bucket] ?? 0) + requests;
    }
  }
  return table;
}

/** The counts of responses that were cut off, in the form of an extra Envoy that has counted them as errors. */
export const truncatedResponseCounts = (cuts: ReadonlyMap<string, number> = new Map()): CountTable =>
  new Map(Array.from(cuts, ([id, serverErrors]) => [id, { ...noCounts, serverErrors }]));

/** The count of cut-off responses can outlive the Envoys that counted those requests, so it is capped. */
const capServerErrors = (counts: RequestCounts): RequestCounts => ({
  ...counts,
  serverErrors: Math.min(counts.serverErrors, counts.requests),
});

type CounterSample = { readonly atMs: number; readonly seen: CountTable };

/**
 * Returns a function that takes the counts of each Envoy, keyed by the Envoy's name, and sums them up. It compares them
 * with those of its earlier calls to get the current rate and the recent counts, which reach `recentMs` back.
 */
export function createTrafficMeter(): (
  envoys: ReadonlyMap<string, CountTable>,
  nowMs: number,
) => { readonly traffic: ReadonlyMap<string, Traffic>; readonly recentMs: number } {
  let last: ReadonlyMap<string, CountTable> = new Map();
  /** The samples of the last minute. Each has the counts that have accumulated since the meter started. */
  let samples: readonly CounterSample[] = [];
  return (envoys, nowMs) => {
    samples = samples.filter(({ atMs }) => atMs >= nowMs - windowsMs.recent);
    const total = new Map<string, RequestCounts>();
    const accumulated = new Map(samples.at(-1)?.seen);
    for (const [envoy, table] of envoys) {
      const before = last.get(envoy);
      for (const [id, counts] of table) {
        total.set(id, addCounts(total.get(id) ?? noCounts, counts));
        // An Envoy's first sample does not count as recent, because what it counted before may be of any age.
        if (before !== undefined)
          accumulated.set(id, addCounts(accumulated.get(id) ?? noCounts, counterDelta(before.get(id), counts)));
      }
    }
    last = new Map(envoys);
    const now = { atMs: nowMs, seen: accumulated };
    const [oldest = now] = samples;
    const rateFrom = samples.find(({ atMs }) => atMs >= nowMs - windowsMs.rate) ?? now;
    samples = [...samples, now];
    const seconds = Math.max(1, (nowMs - rateFrom.atMs) / 1000);
    const countsSince = (sample: CounterSample, id: string) =>
      addCounts(accumulated.get(id) ?? noCounts, sample.seen.get(id) ?? noCounts, -1);
    const traffic = new Map(
      Array.from(total, ([id, counts]) => [
        id,
        {
          ...capServerErrors(counts),
          perSecond: countsSince(rateFrom, id).requests / seconds,
          recent: capServerErrors(countsSince(oldest, id)),
        },
      ]),
    );
    return { traffic, recentMs: nowMs - oldest.atMs };
  };
}

/** How much the counts have grown. If one has fallen, the Envoy has restarted, so all of `now` is new. */
function counterDelta(before: RequestCounts | undefined, now: RequestCounts): RequestCounts {
  const delta = addCounts(now, before ?? noCounts, -1);
  const all = [delta.requests, delta.clientErrors, delta.serverErrors, ...(delta.durations ?? [])];
  return all.some((count) => count < 0) ? now : delta;
}
