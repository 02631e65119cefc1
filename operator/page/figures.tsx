// Rate, errors and latency, for one rule or for many.
import { addCounts, noCounts, quantileMs } from "../src/inspect/dashboard/counts.ts";
import type { RequestCounts, Traffic } from "../src/inspect/dashboard/items.ts";
import { State } from "./controls.tsx";
import { formatDuration, formatNumber, formatRate, percent } from "./words.ts";

export const periods = { all: "Since Envoy started", recent: "Last minute" } as const;

export type Period = keyof typeof periods;

export type Sum = RequestCounts & {
  readonly p95Ms: number | undefined;
  /** The rate, or since the start the number. */
  readonly volume: string;
};

export const slowFromMs = 1_000;

export function sumOf(traffic: readonly (Traffic | undefined)[], period: Period): Sum {
  const counts = traffic.reduce<RequestCounts>(
    (sum, each) => addCounts(sum, (period === "all" ? each : each?.recent) ?? noCounts),
    noCounts,
  );
  const perSecond = traffic.reduce((sum, each) => sum + (each?.perSecond ?? 0), 0);
  return {
    ...counts,
    p95Ms: quantileMs(counts.durations ?? [], 0.95),
    get volume() {
      return period === "all" || perSecond === 0 ? formatNumber(counts.requests) : formatRate(perSecond);
    },
  };
}

export const ErrorShare = ({ sum: { requests, serverErrors } }: { readonly sum: Sum }) =>
  serverErrors > 0 ? <State tone="error">{percent(serverErrors / requests)}</State> : <>0%</>;

export const Latency = ({ ms }: { readonly ms: number | undefined }) =>
  ms !== undefined && ms >= slowFromMs ? <State tone="warning">{formatDuration(ms)}</State> : <>{formatDuration(ms)}</>;

export const Figures = ({ sum }: { readonly sum: Sum }) =>
  sum.requests > 0 && (
    <span class="figures">
      <span>
        {sum.volume} <small>requests</small>
      </span>{" "}
      <span>
        <ErrorShare sum={sum} /> <small>failed</small>
      </span>{" "}
      <span>
        <Latency ms={sum.p95Ms} /> <small>p95</small>
      </span>
    </span>
  );
