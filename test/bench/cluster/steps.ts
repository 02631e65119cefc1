// Steps of a benchmark with one large cluster: a start, then edits.
import type { Cell } from "./cell.ts";
import { formatSpread, spreadOf } from "./report-figures.ts";
import { bytes, labels, mebibytes, ms } from "./report-rows.ts";
import { table } from "./report-tables.ts";
import type { Session } from "./session.ts";
import { sideNames } from "./sides/side.ts";
import type { Figures } from "./workload.ts";

/** The mean of so many runs, one after the other. */
export async function measureMean(session: Session, count: number, work: () => Promise<unknown>): Promise<Figures> {
  const { cost } = await session.measure(async () => {
    for (let left = count; left > 0; left--) await work();
  });
  const { side, envoy } = await session.memory();
  return {
    ms: cost.wallMs / count,
    sideCpuMs: cost.sideCpuMs / count,
    envoyCpuMs: cost.envoyCpuMs / count,
    bytes: cost.bytes / count,
    sideMiB: side.peakMiB,
    envoyMiB: envoy.peakMiB,
  };
}

/**
 * Calls `measureMean` three times, and returns the median of each figure. V8 collects all garbage once after a start,
 * and with a large heap that would distort a single mean.
 */
export async function measureMedian(session: Session, count: number, work: () => Promise<unknown>): Promise<Figures> {
  const runs: Figures[] = [];
  while (runs.length < 3) runs.push(await measureMean(session, count, work));
  const medianOf = (name: string) => spreadOf(runs.flatMap((run) => run[name] ?? []))?.median ?? Number.NaN;
  return Object.fromEntries(Object.keys(runs[0] ?? {}).map((name) => [name, medianOf(name)]));
}

const columns = [
  ["until served", "ms", ms],
  ["control plane CPU", "sideCpuMs", ms],
  ["Envoy CPU", "envoyCpuMs", ms],
  ["bytes to Envoy", "bytes", bytes],
  ["control plane peak memory", "sideMiB", mebibytes],
  ["Envoy peak memory", "envoyMiB", mebibytes],
] as const;

/** A line for each step and implementation. `steps` has the titles by workload. */
export function formatSteps(steps: Readonly<Record<string, string>>, cells: readonly Cell[]): string {
  const lines = Object.entries(steps).flatMap(([step, title]) =>
    sideNames.flatMap((side) => {
      const found = cells.flatMap((cell) =>
        cell.outcomes.filter(({ workload }) => cell.side === side && workload === step),
      );
      const texts = columns.map(([, name, format]) =>
        formatSpread(spreadOf(found.flatMap(({ figures }) => figures[name] ?? [])), format),
      );
      return found.length === 0 ? [] : [[side === "ours" ? title : `${title} (${labels[side]})`, ...texts]];
    }),
  );
  return table(["", ...columns.map(([title]) => title)], lines);
}
