import type { Cell } from "../cluster/cell.ts";
import { formatSpread, spreadOf } from "../cluster/report-figures.ts";
import { count, labels, mebibytes, ms, type Row } from "../cluster/report-rows.ts";
import { table } from "../cluster/report-tables.ts";

export const publicSides = ["ours", "envoy-gateway", "traefik"] as const;
export const connectionCounts = [1, 16, 512] as const;

const percent = (value: number): string => `${value.toFixed(1)} %`;
const ratio = (value: number): string => value.toFixed(2);
const whole = (value: number): string => Math.round(value).toLocaleString("en");

const row = (title: string, workload: string, figure: string, format: Row["format"]): Row => ({
  title,
  workload,
  figure,
  format,
});

const publicRows: readonly Row[] = [
  row("a new route answers after", "probe", "p50Ms", ms),
  row("… errors before it does", "probe", "wrong", count),
  row("errors while a route changes", "change", "wrong", count),
  row("5,000 routes: the last one answers after", "scale load", "ms", ms),
  row("… CPU during churn, of one core", "scale churn", "cpuPercent", percent),
  row("… of that, the control plane", "scale churn", "sideCpuPercent", percent),
  row("… peak memory", "scale churn", "peakMiB", mebibytes),
  row("… of that, the control plane", "scale churn", "sideMiB", mebibytes),
  row("… a new route during churn answers after", "scale probe", "p50Ms", ms),
  row("… errors before it does", "scale probe", "wrong", count),
  row("… errors of a request to each route during churn", "scale series", "wrong", count),
  row("… metric series before these requests", "scale series", "idle", whole),
  row("… and after them", "scale series", "used", whole),
  row("a flapping pod: failed requests", "flapping default", "failedPercent", percent),
  row("… if the rule has `retry`", "flapping retry", "failedPercent", percent),
];

const throughputRows: readonly Row[] = [
  ...connectionCounts.map((connections) =>
    row(`requests per second, ${connections} at a time`, `traffic ${connections}`, "rateRatio", ratio),
  ),
  row("p99 at 2,000 requests per second", "traffic paced", "p99Ratio", ratio),
];

export const formatPublic = (cells: readonly Cell[]): string => formatRows(publicRows, cells);
export const formatThroughput = (cells: readonly Cell[]): string => formatRows(throughputRows, cells);

/** A peer's figure is bold if it is more than 10 % better than ours. */
function formatRows(rows: readonly Row[], cells: readonly Cell[]): string {
  const lines = rows.map(({ title, workload, figure, format }) => {
    const spreads = publicSides.map((side) => {
      const outcomes = cells.flatMap((cell) => (cell.side === side ? cell.outcomes : []));
      return spreadOf(outcomes.flatMap((one) => (one.workload === workload ? (one.figures[figure] ?? []) : [])));
    });
    const ours = spreads[0]?.median ?? Number.NaN;
    const isBetter = (median: number) => (figure === "rateRatio" ? median > 1.1 * ours : median < 0.9 * ours);
    return [
      title,
      ...spreads.map((one) =>
        one && isBetter(one.median) ? `**${formatSpread(one, format)}**` : formatSpread(one, format),
      ),
    ];
  });
  return table(["", ...publicSides.map((side) => labels[side])], lines);
}
