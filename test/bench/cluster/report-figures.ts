// Looks up the figures of runs.
import type { Row } from "./report-rows.ts";
import type { Results } from "./results.ts";
import type { SideName } from "./sides/side.ts";

export type Spread = { readonly median: number; readonly low: number; readonly high: number; readonly count: number };

export type FigureSource = {
  /** Over the rounds of the last run that has the figure, since machines differ too much to mix runs. */
  readonly at: (row: Pick<Row, "workload" | "figure">, side: SideName, routes: number) => Spread | undefined;
};

export function createFigureSource(results: readonly Results[]): FigureSource {
  const values = (
    run: Results,
    { workload, figure }: Pick<Row, "workload" | "figure">,
    side: SideName,
    routes: number,
  ) =>
    run.cells.flatMap((cell) => {
      if (cell.side !== side || cell.routes !== routes) return [];
      return cell.outcomes.flatMap((outcome) => {
        if (outcome.workload !== workload) return [];
        const value = outcome.figures[figure];
        return value === undefined || !Number.isFinite(value) ? [] : [value];
      });
    });
  return {
    at: (row, side, routes) => results.map((run) => spreadOf(values(run, row, side, routes))).findLast(Boolean),
  };
}

export function spreadOf(values: readonly number[]): Spread | undefined {
  const sorted = values.toSorted((a, b) => a - b);
  const [low, high] = [sorted[0], sorted.at(-1)];
  if (low === undefined || high === undefined) return undefined;
  return { median: sorted[Math.floor((sorted.length - 1) / 2)] ?? low, low, high, count: sorted.length };
}

/** `26 ms (24 – 29)`, the median and the range of the rounds. */
export function formatSpread(spread: Spread | undefined, format: (value: number) => string): string {
  if (spread === undefined) return "";
  const [median, low, high] = [format(spread.median), format(spread.low), format(spread.high)];
  if (low === high) return median;
  const unit = /[^\d.]*$/.exec(median)?.[0] ?? "";
  const isShared = [low, high].every((text) => unit !== "" && /[^\d.]*$/.exec(text)?.[0] === unit);
  const short = (text: string) => (isShared ? text.slice(0, -unit.length) : text);
  return `${median} (${short(low)} – ${short(high)})`;
}
