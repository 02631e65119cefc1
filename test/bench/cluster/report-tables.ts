// Formats figures as Markdown.
import { countedAt } from "./plan.ts";
import type { FigureSource } from "./report-figures.ts";
import { count, instructions, labels, mebibytes, ms, type Row } from "./report-rows.ts";
import type { Results } from "./results.ts";
import { mostForeign } from "./run.ts";
import type { SideName } from "./sides/side.ts";

export const table = (head: readonly string[], lines: readonly (readonly string[])[], left = 1): string =>
  [head, head.map((_, at) => (at < left ? "---" : "---:")), ...lines]
    .map((cells) => `| ${cells.join(" | ")} |`)
    .join("\n");

const routesText = (routes: number): string => `${routes.toLocaleString("en")} ${routes === 1 ? "route" : "routes"}`;

/** A figure at a number of routes. */
export type Shown = readonly [title: string, workload: string, figure: string, format: Row["format"], routes: number];

const [few, many] = [1_000, 10_000];

const median = (source: FigureSource, [, workload, figure, , routes]: Shown, side: SideName) =>
  source.at({ workload, figure }, side, routes)?.median;

/** The figures of the production workload. */
export const productionAt = (routes: number) =>
  ({
    latency: ["changed route: latency", "production change", "p50Ms", ms, routes],
    cpu: ["… CPU", "production change", "sideCpuMs", ms, routes],
    envoyCpu: ["… Envoy's CPU", "production change", "envoyCpuMs", ms, routes],
    start: ["cold start", "production start", "ms", ms, routes],
    startCpu: ["… CPU", "production start", "sideCpuMs", ms, routes],
    memory: ["peak memory", "production change", "sidePeakMiB", mebibytes, routes],
    envoyMemory: ["… Envoy's", "production change", "envoyPeakMiB", mebibytes, routes],
  }) satisfies Record<string, Shown>;

export const compressed: Shown = [
  "instructions of a request",
  "production-request",
  "compressed",
  instructions,
  countedAt,
];
export const uncompressed: Shown = ["… without gzip", "production-request", "uncompressed", instructions, countedAt];

const productionSides = ["ours", "envoy-gateway"] as const;

/** A text for each side. The peer's is bold if it beats ours. */
export function productionCells(source: FigureSource, shown: Shown): readonly string[] {
  const [, , , format] = shown;
  const own = median(source, shown, "ours") ?? 0;
  return productionSides.map((side) => {
    const value = median(source, shown, side);
    if (value === undefined) return "not measured";
    return side === "envoy-gateway" && value < own ? `**${format(value)}**` : format(value);
  });
}

const [small, large] = [productionAt(few), productionAt(many)];

/** Each with its target, if it has one: the most that our figure may be, as a multiple of the peer's. */
const productionRows: readonly (readonly [Shown, target?: number])[] = [
  [small.latency, 0.4],
  [small.start, 1.4],
  [small.memory],
  [large.latency, 0.02],
  [large.cpu],
  [large.envoyCpu],
  [large.start, 1.1],
  [large.startCpu],
  [large.memory, 0.65],
  [large.envoyMemory, 1],
  [compressed, 1.15],
  [uncompressed, 1.2],
];

export function formatProduction(source: FigureSource): string {
  const lines = productionRows.map(([shown, target]) => {
    const [own, peer] = [median(source, shown, "ours"), median(source, shown, "envoy-gateway")];
    const ratio = own === undefined || peer === undefined ? undefined : own / peer;
    const isMissed = ratio !== undefined && target !== undefined && ratio > target;
    return [
      shown[0],
      shown[4].toLocaleString("en"),
      ...productionCells(source, shown),
      ratio?.toFixed(2) ?? "",
      isMissed ? `**${target}, missed**` : String(target ?? ""),
    ];
  });
  return table(["", "routes", ...productionSides.map((side) => labels[side]), "ratio", "target"], lines);
}

const plainSides = ["ours", "envoy-gateway", "null"] as const;

/** The floor has a figure in these rows. */
const changeRows: readonly Shown[] = [
  ["new route: latency", "W2 new route", "p50Ms", ms, few],
  ["new route: CPU", "W2 new route", "sideCpuMs", ms, few],
  ["changed endpoint: latency", "W4", "p50Ms", ms, few],
];

const plainRows: readonly Shown[] = [
  ...changeRows,
  ["all statuses written", "W1", "statusesMs", ms, few],
  ["failed requests during changes", "W3", "wrong", count, few],
  ["rotated certificate: latency", "W6 certificate", "p50Ms", ms, few],
  ["edited filter: latency", "W7", "p50Ms", ms, few],
];

/** The figures of plain routes: medians of the rounds, a column for each side. */
export function formatFigures(source: FigureSource): string {
  const lines = plainRows.map((shown) => {
    const [title, , , format] = shown;
    const values = plainSides.map((side) => median(source, shown, side));
    return [title].concat(values.map((value) => (value === undefined ? "" : format(value))));
  });
  return table([routesText(few), ...plainSides.map((side) => labels[side])], lines);
}

/** Every figure of the page. */
export const shownFigures: readonly (readonly [SideName, Shown])[] = [
  ...productionSides.flatMap((side) => productionRows.map(([shown]) => [side, shown] as const)),
  ...plainSides.flatMap((side) => (side === "null" ? changeRows : plainRows).map((shown) => [side, shown] as const)),
];

/** The measurements that the page needs and the results lack. */
export function missingFigures(source: FigureSource): readonly string[] {
  const missing = shownFigures.filter(([side, shown]) => median(source, shown, side) === undefined);
  return [...new Set(missing.map(([side, shown]) => `${shown[1]} of ${side} with ${routesText(shown[4])}`))];
}

/** docs/performance/README.md states this for all runs that do not say otherwise. */
const quietPercent = 5;

const countsOnlyInstructions = ({ outcomes }: Results["cells"][number]): boolean =>
  outcomes.length === 1 && outcomes[0]?.workload === "production-request";

const computerOf = ({ cores, processor, memoryGiB, linux }: Results["machine"]): string =>
  `${cores} cores (${processor}), ${memoryGiB} GiB, Linux ${linux}`;

/** Date, machine, versions and disturbance of each run. A version is left out if the run before had it too. */
export function formatCircumstances(results: readonly Results[], names = labels): string {
  const nameOf = ({ side, routes, round }: Results["cells"][number]) =>
    `${names[side]} with ${routesText(routes)} in round ${round}`;
  const listOf = (cells: Results["cells"]) => (cells.length > 12 ? "too many to name" : cells.map(nameOf).join(", "));
  return results
    .map(({ machine, cells }, at) => {
      const { date, versions, command } = machine;
      const rounds = new Set(cells.map(({ round }) => round)).size;
      const timed = cells.filter((cell) => !countsOnlyInstructions(cell));
      const disturbed = timed.filter(({ foreignShare }) => foreignShare > mostForeign);
      const failed = cells.filter(({ failure }) => failure !== undefined);
      const minutes = Math.round(cells.reduce((sum, { seconds }) => sum + seconds, 0) / 60);
      const foreignPercent = Math.max(0, ...timed.map(({ foreignShare }) => 100 * foreignShare));
      const computer = computerOf(machine);
      const isSame = at > 0 && computer === computerOf(results[at - 1]?.machine ?? machine);
      const before = results[at - 1]?.machine.versions;
      const shown = Object.entries(versions).filter(([name, version]) => name !== "null" && version !== before?.[name]);
      return [
        `Run on ${date.slice(0, 10)}: ${rounds} ${rounds === 1 ? "round" : "rounds"}, ${minutes} minutes, on ${isSame ? "the same hardware" : computer}.`,
        shown.length === 0
          ? ""
          : `${before ? "Other versions" : "Versions"}: ${shown.map(([name, version]) => `${names[name as SideName] ?? name} ${version}`).join(", ")}.`,
        foreignPercent < quietPercent ? "" : `Other processes used up to ${foreignPercent.toFixed(0)} % of the CPU.`,
        disturbed.length === 0
          ? ""
          : `**${disturbed.length} of ${cells.length} measurements were disturbed** by other work (more than ${100 * mostForeign} % of the CPU) in every attempt: ${listOf(disturbed)}.`,
        failed.length === 0
          ? ""
          : `**Incomplete**: ${failed.map((cell) => `${nameOf(cell)}: ${cell.failure?.split("\n")[0] ?? ""}`).join("; ")}.`,
        `Command: \`${command.replaceAll(/ --fresh| --out \S+/g, "")}\``,
      ]
        .filter((line) => line !== "")
        .join("\n");
    })
    .join("\n\n");
}

/** What could not be measured, because an implementation lacks it or a change had no effect. */
export function formatLeft(results: readonly Results[]): string {
  const lines = results
    .flatMap(({ cells }) => cells)
    .flatMap(({ side, left }) => Object.values(left).map((reason) => `With ${labels[side]}, ${reason}.`));
  return [...new Set(lines)].join("\n");
}
