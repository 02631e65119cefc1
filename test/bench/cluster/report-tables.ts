// Formats figures as Markdown.
import { countedAt } from "./plan.ts";
import type { FigureSource } from "./report-figures.ts";
import { bytes, count, instructions, labels, mebibytes, ms, type Row } from "./report-rows.ts";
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

const productionSides = ["ours", "ours-split", "envoy-gateway"] as const;

/** A text for each side. The peer's is bold if it beats our defaults. */
export function productionCells(source: FigureSource, shown: Shown): readonly string[] {
  const [, , , format] = shown;
  const own = median(source, shown, "ours") ?? 0;
  return productionSides.map((side) => {
    const value = median(source, shown, side);
    if (value === undefined) return "not measured";
    return side === "envoy-gateway" && value < own ? `**${format(value)}**` : format(value);
  });
}

export function formatProduction(source: FigureSource): string {
  const { envoyCpu: _, ...ofFew } = productionAt(few);
  const rows = [...Object.values(ofFew), ...Object.values(productionAt(many)), compressed, uncompressed];
  const lines = rows.map((shown) => [shown[0], shown[4].toLocaleString("en")].concat(productionCells(source, shown)));
  return table(["", "routes", ...productionSides.map((side) => labels[side])], lines);
}

const newRoute: Shown = ["new route: latency", "W2 new route", "p50Ms", ms, many];
const newRouteCpu: Shown = ["new route: CPU", "W2 new route", "sideCpuMs", ms, many];
const weights = (routes: number): Shown => ["edit of weights, back to back: latency", "W16", "p50Ms", ms, routes];
const endpoint: Shown = ["changed endpoint: latency", "W4", "p50Ms", ms, many];
const memory: Shown = ["peak memory", "W12", "sidePeakMiB", mebibytes, many];
const errors: Shown = ["failed requests during changes", "W3", "wrong", count, few];

const figures: readonly Shown[] = [
  newRoute,
  newRouteCpu,
  ["changed route: latency", "W2 changed route", "p50Ms", ms, 10 * many],
  endpoint,
  memory,
  ["all statuses written", "W1", "statusesMs", ms, few],
  errors,
  ["rotated certificate: latency", "W6 certificate", "p50Ms", ms, few],
  ["edited filter: latency", "W7", "p50Ms", ms, few],
];

/** The figures of plain routes: medians of the rounds, a column for each side. */
export function formatFigures(source: FigureSource): string {
  const lines = figures.flatMap((shown) => {
    const [title, , , format, routes] = shown;
    const values = source.sides.map((side) => median(source, shown, side));
    const cells = values.map((value) => (value === undefined ? "" : format(value)));
    return cells.join("") === "" ? [] : [[title, routes.toLocaleString("en"), ...cells]];
  });
  return table(["", "routes", ...source.sides.map((side) => labels[side])], lines);
}

/** The most that a figure may be: `times` that of a side, `plus` an amount. It is a figure of `side`, by default ours. */
type Limit = {
  readonly side?: SideName;
  readonly of?: SideName;
  /** The workload of the other side, if it is not the same. */
  readonly workload?: string;
  readonly times?: number;
  readonly plus?: number;
};

const withSplitTables = (routes: number): Shown => [
  "new route with split tables: latency",
  "W2 new route",
  "p50Ms",
  ms,
  routes,
];

type Target = readonly [Shown, Limit];

const ofPeer = (times: number): Limit => ({ of: "envoy-gateway", times });
const beside = (title: string, figure: string, plus: number): Target => [[title, "W18", figure, count, 1], { plus }];
const large = productionAt(many);

const productionTargets: readonly Target[] = [
  [productionAt(few).latency, ofPeer(0.4)],
  [large.latency, ofPeer(0.4)],
  [["… with split tables", "production change", "p50Ms", ms, many], { ...ofPeer(0.03), side: "ours-split" }],
  [large.start, ofPeer(1.25)],
  [large.memory, ofPeer(0.75)],
  [large.envoyMemory, ofPeer(1)],
  [compressed, ofPeer(1)],
  [uncompressed, ofPeer(1)],
];

const ruleTargets: readonly Target[] = [
  beside("Envoy's CPU for a change beside 500 routes with `retry` ÷ without", "retryRatio", 4),
  beside("… with `backendRequest`", "backendRequestRatio", 2),
  beside("… with a redirect to HTTPS", "redirectRatio", 2),
  beside("… with a retry of codes and both timeouts", "codesAndTimeoutsRatio", 6),
];

/** The page has a row for one of these only while it is not met. */
const plainTargets: readonly Target[] = [
  [["peak memory of a cold start", "W10", "coldPeakMiB", mebibytes, many], { plus: 250 }],
  // The floor knows no weights. To it, all edits of a route are alike.
  [["edit of weights: CPU", "W16", "sideCpuMs", ms, many], { of: "null", workload: "W2 changed route", times: 3 }],
  [weights(many), { of: "null", workload: "W2 changed route", plus: 20 }],
  [weights(1), ofPeer(1)],
  [weights(few), ofPeer(1)],
  [["edit of weights: reads from the API server", "W16", "reads", count, few], { plus: 0 }],
  [["new route beside 2,000 HTTPFilters ÷ beside none: latency", "W17", "p50Ratio", count, 1], { plus: 2 }],
  [
    ["new route beside 2,000 HTTPFilters: bytes from the API server", "W17", "sideReadBytes", bytes, 1],
    { plus: 50_000 },
  ],
  [withSplitTables(many), { side: "ours-split", of: "null", times: 0.25 }],
  [withSplitTables(10 * many), { side: "ours-split", of: "null", times: 0.05 }],
  [endpoint, { plus: 15 }],
  [errors, { plus: 0 }],
  [["Envoy's CPU for a change beside 100 hosts with a login ÷ without", "W14", "envoyCpuRatio", count, 1], { plus: 3 }],
  [["Envoy's CPU for a change behind a Gateway's login ÷ without", "W15", "envoyCpuRatio", count, few], { plus: 1.5 }],
  [["bytes to a new Envoy behind a Gateway's login ÷ without", "W15", "startBytesRatio", count, few], { plus: 1.5 }],
  [["Envoy's memory behind a Gateway's login ÷ without", "W15", "envoyMiBRatio", count, few], { plus: 1.15 }],
];

export const shownWorkloads: readonly string[] = [
  ...figures,
  ...[...productionTargets, ...ruleTargets, ...plainTargets].map(([shown]) => shown),
].map(([, workload]) => workload);

export function formatTargets(source: FigureSource): string {
  const head = ["routes", "at most", "measured", "met"];
  const open = targetLines(source, plainTargets).filter((line) => line.at(-1) !== "yes");
  return [
    table(["production", ...head], targetLines(source, productionTargets)),
    table(["other workloads", ...head], [...targetLines(source, ruleTargets), ...open]),
    `${plainTargets.length - open.length} [more targets](../../test/bench/cluster/report-tables.ts) are met.`,
  ].join("\n\n");
}

function targetLines(source: FigureSource, targets: readonly Target[]): readonly (readonly string[])[] {
  return targets.flatMap(([shown, { side = "ours", of, workload = shown[1], times, plus = 0 }]) => {
    const [title, , figure, format, routes] = shown;
    const value = median(source, shown, side);
    const sameRun = source.runs().findLast((run) => median(run, shown, side) !== undefined);
    const base = of === undefined ? 0 : sameRun?.at({ workload, figure }, of, routes)?.median;
    const limit =
      of === undefined
        ? format(plus)
        : times === undefined
          ? `${labels[of]} + ${format(plus)}`
          : `${times} × ${labels[of]}`;
    if (value === undefined || base === undefined)
      return [[title, routes.toLocaleString("en"), limit, "not measured", ""]];
    const measured =
      of === undefined
        ? format(value)
        : times === undefined
          ? `${value < base ? "−" : "+"} ${format(Math.abs(value - base))}`
          : `${(value / base).toFixed(value < base / 10 ? 3 : 2)} ×`;
    const isMet = value <= base * (times ?? 1) + plus;
    const printed = !isMet && measured === limit ? `just over ${measured}` : measured;
    return [[title, routes.toLocaleString("en"), limit, printed, isMet ? "yes" : "**no**"]];
  });
}

const soaked = { heap: "the operator's live heap", resident: "the operator's memory", envoy: "Envoy's memory" };

/** How fast memory grew in the soak, with the most routes that it ran with. */
export function formatSoak(source: FigureSource): string {
  const at = (figure: string, routes: number) => source.at({ workload: "W13", figure }, "ours", routes)?.median;
  const routes = source.counts.findLast((each) => at("minutes", each) !== undefined);
  if (routes === undefined) return "The soak has not run.";
  const of = (figure: string) => at(figure, routes) ?? Number.NaN;
  const [minutes, edits, moves, apps] = ["minutes", "edits", "moves", "apps"].map((figure) =>
    of(figure).toLocaleString("en"),
  );
  const lines = Object.entries(soaked).map(([name, title]) => [
    title,
    mebibytes(of(`${name}MiB`)),
    `${of(`${name}MiBPerHour`).toFixed(1)} ± ${of(`${name}MiBPerHourNoise`).toFixed(1)} MiB`,
  ]);
  return [
    `In ${minutes} minutes with ${routesText(routes)}, the soak made ${edits} edits of routes and ${moves} of endpoints. ${apps} routes came and went, each with a guard and a new name.`,
    table(["", "mean", "growth in an hour"], lines),
  ].join("\n\n");
}

/** docs/performance/README.md states this for all runs that do not say otherwise. */
const quietPercent = 5;

const countsOnlyInstructions = ({ outcomes }: Results["cells"][number]): boolean =>
  outcomes.length === 1 && outcomes[0]?.workload === "production-request";

const computerOf = ({ cores, processor, memoryGiB, linux }: Results["machine"]): string =>
  `${cores} cores (${processor}), ${memoryGiB} GiB, Linux ${linux}`;

/** Date, machine, versions and disturbance of each run. A version is left out if the run before had it too. */
export function formatCircumstances(results: readonly Results[], names = labels, ignoresLoad = false): string {
  const nameOf = ({ side, routes, round }: Results["cells"][number]) =>
    `${names[side]} with ${routesText(routes)} in round ${round}`;
  const listOf = (cells: Results["cells"]) => (cells.length > 12 ? "too many to name" : cells.map(nameOf).join(", "));
  return results
    .map(({ machine, cells }, at) => {
      const { date, versions, command } = machine;
      const rounds = new Set(cells.map(({ round }) => round)).size;
      const timed = ignoresLoad ? [] : cells.filter((cell) => !countsOnlyInstructions(cell));
      const disturbed = timed.filter(({ foreignShare }) => foreignShare > mostForeign);
      const failed = cells.filter(({ failure }) => failure !== undefined);
      const minutes = Math.round(cells.reduce((sum, { seconds }) => sum + seconds, 0) / 60);
      const foreignPercent = Math.max(0, ...timed.map(({ foreignShare }) => 100 * foreignShare));
      // A variant, such as `ours-split`, has the version of its implementation.
      const sides = Object.keys(versions).filter((name) => name in labels);
      const isVariant = (name: string) => sides.some((side) => name.startsWith(`${side}-`));
      const computer = computerOf(machine);
      const isSame = at > 0 && computer === computerOf(results[at - 1]?.machine ?? machine);
      const before = results[at - 1]?.machine.versions;
      const shown = Object.entries(versions).filter(
        ([name, version]) => name !== "null" && !isVariant(name) && version !== before?.[name],
      );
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
