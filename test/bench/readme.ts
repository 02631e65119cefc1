// The rows of the README that state a measured figure. The figures come from docs/performance/results.json.
import { readFile, writeFile } from "node:fs/promises";
import { createFigureSource } from "./cluster/report-figures.ts";
import { compressed, productionAt, productionCells, type Shown, uncompressed } from "./cluster/report-tables.ts";
import type { Results } from "./cluster/results.ts";

export const readme = new URL("../../README.md", import.meta.url);

/** A file of docs/performance. */
export const published = (name: string): URL => new URL(`../../docs/performance/${name}`, import.meta.url);

export const readPublished = async (name: string): Promise<readonly Results[]> =>
  JSON.parse(await readFile(published(name), "utf8"));

/** `text` has `{}` for each of its figures. */
export type Claim = { readonly text: string; readonly figures: readonly string[] };

export async function claims(): Promise<readonly Claim[]> {
  const source = createFigureSource(await readPublished("results.json"));
  const production = productionAt(10_000);
  const row = (label: string, shown: Shown): Claim => ({
    text: `${label} | {} | {} |`,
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
  ];
}

const figurePattern = String.raw`(?:not measured|\**\d+(?:[.,]\d+)*(?: (?:ms|s|MiB))?\**)`;

/** The README with the figures of the results. Fails if it lacks one of the rows. */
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
