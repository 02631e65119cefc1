// The sentences of the README that state a measured figure. The figures come from the results in docs/performance.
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
  const both = (workload: string, figure: string, format: (value: number) => string) =>
    (["ours", peer] as const).map((side) => format(change(workload, figure, side)));
  const lessAtPeer = (workload: string) => {
    const percent = Math.round(100 * (1 - traffic(workload, "cpuRatio", peer) / traffic(workload, "cpuRatio")));
    return `${Math.abs(percent)} % ${percent < 0 ? "more" : "less"}`;
  };
  return [
    ["a new one takes {} of CPU instead of {},", ...both("W2 new route", "sideCpuMs", ms)],
    ["the control plane needs {} instead of {}", ...both("W12", "sidePeakMiB", mebibytes)],
    ["a new route is served in {}", ms(change("W2 new route", "p50Ms"))],
    ["or in {} with [split", ms(change("W2 new route", "p50Ms", "ours-split"))],
    ["its HTTP/1.1 requests take {} CPU", lessAtPeer("http1")],
    ["external processor they take {}, and with a login {},", lessAtPeer("externalProcessor"), lessAtPeer("oidc")],
    ["it starts in {} instead of {}", ...both("W10", "coldStartMs", ms).toReversed()],
    ["One operator needs {} for 10,000 routes,", mebibytes(change("W12", "sidePeakMiB"))],
    ["and {} for [100,000]", mebibytes(scale("start", "sideMiB"))],
    [
      "a changed route: with 100,000, {}, or {} with split route tables",
      ...(["null", "ours-split"] as const).map((side) => ms(largeChange("W2 changed route", "p50Ms", side))),
    ],
  ];
}

const figurePattern = String.raw`([\d.]+ (?:ms|s|MiB|% less|% more))`;

/** The README with the figures of the results. Fails if it lacks one of the sentences. */
export async function withFigures(page: string): Promise<string> {
  return (await claims()).reduce((filled, [text, ...figures]) => {
    const parts = text.split("{}").map((part) => part.replaceAll(/[.[\]]/g, "\\$&").replaceAll(" ", "\\s+"));
    const pattern = new RegExp(parts.join(figurePattern));
    if (!pattern.test(filled)) throw new Error(`README.md lacks "${text}"; see test/bench/readme.ts`);
    const left = [...figures];
    return filled.replace(pattern, (found) =>
      found.replaceAll(new RegExp(figurePattern, "g"), () => left.shift() ?? ""),
    );
  }, page);
}

export const updateReadme = async (): Promise<void> =>
  await writeFile(readme, await withFigures(await readFile(readme, "utf8")));
