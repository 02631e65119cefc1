// The rows and sentences of the README that state a measured figure. The figures come from the results in
// docs/performance.
import { readFile, writeFile } from "node:fs/promises";
import { createFigureSource } from "./cluster/report-figures.ts";
import { mebibytes, ms } from "./cluster/report-rows.ts";
import { compressed, productionAt, productionCells, type Shown, uncompressed } from "./cluster/report-tables.ts";
import type { Results } from "./cluster/results.ts";
import type { SideName } from "./cluster/sides/side.ts";

export const readme = new URL("../../README.md", import.meta.url);

/** A file of docs/performance. */
export const published = (name: string): URL => new URL(`../../docs/performance/${name}`, import.meta.url);

export const readPublished = async (name: string): Promise<readonly Results[]> =>
  JSON.parse(await readFile(published(name), "utf8"));

/** Returns a function that looks up the median of a figure in a file of results. */
async function mediansIn(name: string, routes: number) {
  const source = createFigureSource(await readPublished(name));
  return (workload: string, figure: string, side: SideName = "ours"): number => {
    const spread = source.at({ workload, figure }, side, routes);
    if (spread === undefined) throw new Error(`${name} has no ${figure} of ${workload} for ${side}`);
    return spread.median;
  };
}

/** `text` has `{}` for each of its figures, and the README links to `page` for them. */
export type Claim = { readonly page: string; readonly text: string; readonly figures: readonly string[] };

export async function claims(): Promise<readonly Claim[]> {
  const source = createFigureSource(await readPublished("results.json"));
  const production = productionAt(10_000);
  const largeChange = await mediansIn("results.json", 100_000);
  const scale = await mediansIn("scale-results.json", 100_000);
  const row = (label: string, shown: Shown): Claim => ({
    page: "README.md",
    text: `${label} | {} | {} | {} |`,
    figures: productionCells(source, shown),
  });
  return [
    row("time until it is served", production.latency),
    row("CPU of the control plane", production.cpu),
    row("cold start", production.start),
    row("memory of the control plane", production.memory),
    row("memory of Envoy", production.envoyMemory),
    row("with gzip", compressed),
    row("without gzip", uncompressed),
    {
      page: "scale.md",
      text: "with 100,000, it takes {}, and the operator needs {}",
      figures: [ms(scale("route", "ms")), mebibytes(scale("start", "sideMiB"))],
    },
    {
      page: "README.md",
      text: "the change takes [{}]",
      figures: [ms(largeChange("W2 changed route", "p50Ms", "ours-split"))],
    },
  ];
}

const figurePattern = String.raw`(?:not measured|\**\d+(?:[.,]\d+)*(?: (?:ms|s|MiB))?\**)`;

/** The README with the figures of the results. Fails if it lacks one of the rows or sentences. */
export async function withFigures(page: string): Promise<string> {
  return (await claims()).reduce((filled, { text, figures }) => {
    const parts = text.split("{}");
    const pattern = new RegExp(parts.map((part) => part.replaceAll(/[|[\]]/g, "\\$&")).join(figurePattern));
    if (!pattern.test(filled)) throw new Error(`README.md lacks "${text}"; see test/bench/readme.ts`);
    return filled.replace(pattern, parts.map((part, index) => part + (figures[index] ?? "")).join(""));
  }, page);
}

export const updateReadme = async (): Promise<void> =>
  await writeFile(readme, await withFigures(await readFile(readme, "utf8")));
