// The rows and sentences of the README that state a measured figure. The figures come from the results in
// docs/performance.
import { readFile, writeFile } from "node:fs/promises";
import { createFigureSource } from "./cluster/report-figures.ts";
import { mebibytes, ms } from "./cluster/report-rows.ts";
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

const peer = "envoy-gateway";

/** Each text has `{}` for each of its figures. */
async function claims(): Promise<readonly (readonly [text: string, ...figures: string[]])[]> {
  const change = await mediansIn("results.json", 10_000);
  const largeChange = await mediansIn("results.json", 100_000);
  const traffic = await mediansIn("traffic-results.json", 10_000);
  const scale = await mediansIn("scale-results.json", 100_000);
  /** A row of the table. Less is better, and the peer's wins are bold. */
  const row = (label: string, of: (side: SideName) => number, format: (value: number) => string) => {
    const [ours, theirs] = [format(of("ours")), format(of(peer))];
    return [`${label} | {} | {} |`, ours, of(peer) < of("ours") && ours !== theirs ? `**${theirs}**` : theirs] as const;
  };
  const ratio = (value: number) => value.toFixed(2);
  return [
    row("time until it is served", (side) => change("W2 new route", "p50Ms", side), ms),
    row("CPU of the control plane", (side) => change("W2 new route", "sideCpuMs", side), ms),
    row("memory of the control plane", (side) => change("W12", "sidePeakMiB", side), mebibytes),
    row("10,000 routes: start", (side) => change("W10", "coldStartMs", side), ms),
    row("relative to a bare Envoy", (side) => traffic("http1", "cpuRatio", side), ratio),
    row("with an external processor", (side) => traffic("externalProcessor", "cpuRatio", side), ratio),
    row("verifies the ID token by default", (side) => traffic("oidc", "cpuRatio", side), ratio),
    [
      "with 100,000, it takes {}, or {} with",
      ...(["null", "ours-split"] as const).map((side) => ms(largeChange("W2 changed route", "p50Ms", side))),
    ],
    ["The operator then needs {}", mebibytes(scale("start", "sideMiB"))],
  ];
}

const figurePattern = String.raw`\**[\d.]+(?: (?:ms|s|MiB))?\**`;

/** The README with the figures of the results. Fails if it lacks one of the rows or sentences. */
export async function withFigures(page: string): Promise<string> {
  return (await claims()).reduce((filled, [text, ...figures]) => {
    const parts = text.split("{}");
    const pattern = new RegExp(parts.map((part) => part.replaceAll("|", "\\|")).join(figurePattern));
    if (!pattern.test(filled)) throw new Error(`README.md lacks "${text}"; see test/bench/readme.ts`);
    return filled.replace(pattern, parts.map((part, index) => part + (figures[index] ?? "")).join(""));
  }, page);
}

export const updateReadme = async (): Promise<void> =>
  await writeFile(readme, await withFigures(await readFile(readme, "utf8")));
