// Formats figures as Markdown.
import type { FigureSource } from "./report-figures.ts";
import { bytes, count, groups, labels, mebibytes, ms, type Row } from "./report-rows.ts";
import type { Results } from "./results.ts";
import { mostForeign } from "./run.ts";
import type { SideName } from "./sides/side.ts";

export const table = (head: readonly string[], lines: readonly (readonly string[])[], left = 1): string =>
  [head, head.map((_, at) => (at < left ? "---" : "---:")), ...lines]
    .map((cells) => `| ${cells.join(" | ")} |`)
    .join("\n");

const routesText = (routes: number): string => `${routes.toLocaleString("en")} ${routes === 1 ? "route" : "routes"}`;

/** A figure at a number of routes. */
type Shown = readonly [title: string, workload: string, figure: string, format: Row["format"], routes: number];

const [few, many] = [1_000, 10_000];

const median = (source: FigureSource, [, workload, figure, , routes]: Shown, side: SideName) =>
  source.at({ workload, figure }, side, routes)?.median;

const newRoute: Shown = ["new route: latency", "W2 new route", "p50Ms", ms, many];
const newRouteCpu: Shown = ["new route: CPU", "W2 new route", "sideCpuMs", ms, many];
const weights = (routes: number): Shown => ["edit of weights, back to back: latency", "W16", "p50Ms", ms, routes];
const endpoint: Shown = ["changed endpoint: latency", "W4", "p50Ms", ms, many];
const memory: Shown = ["peak memory", "W12", "sidePeakMiB", mebibytes, many];
const errors: Shown = ["failed requests during changes", "W3", "wrong", count, few];

const figures: readonly Shown[] = [
  newRoute,
  newRouteCpu,
  ["new route: bytes", "W2 new route", "bytes", bytes, many],
  ["changed route: latency", "W2 changed route", "p50Ms", ms, 10 * many],
  weights(1),
  weights(few),
  endpoint,
  ["changed endpoint: CPU", "W4", "sideCpuMs", ms, many],
  ["cold start", "W10", "coldStartMs", ms, many],
  memory,
  ["Envoy's memory", "W12", "envoyMiB", mebibytes, many],
  ["all statuses written", "W1", "statusesMs", ms, few],
  errors,
  ["rotated certificate: latency", "W6 certificate", "p50Ms", ms, few],
  ["edited filter: latency", "W7", "p50Ms", ms, few],
  ["changed route beside 100 hosts with a login: Envoy's CPU", "W14", "envoyCpuMs", ms, 1],
  ["changed route behind a Gateway's login: Envoy's CPU", "W15", "envoyCpuMs", ms, few],
  ["behind a Gateway's login: Envoy's memory", "W15", "envoyMiB", mebibytes, few],
];

/** The main figures: medians of the rounds, a column for each side. */
export function formatFigures(source: FigureSource): string {
  const lines = figures.flatMap((shown) => {
    const [title, , , format, routes] = shown;
    const values = source.sides.map((side) => median(source, shown, side));
    const cells = values.map((value) => (value === undefined ? "" : format(value)));
    return cells.join("") === "" ? [] : [[title, routes.toLocaleString("en"), ...cells]];
  });
  return table(["", "routes", ...source.sides.map((side) => labels[side])], lines);
}

/** The peer must be this much lower to count as better, since rounds differ by more. */
const noticeable = 0.9;

/** Every figure that is noticeably lower for the peer at some number of routes: lower is always better. */
export function formatBetter(source: FigureSource, peer: SideName = "envoy-gateway"): string {
  const lines = groups.flatMap(({ title, rows }) =>
    rows.flatMap((row) => {
      const worse = source.counts.flatMap((routes) => {
        const [own, other] = [source.at(row, "ours", routes)?.median, source.at(row, peer, routes)?.median];
        if (own === undefined || other === undefined || other >= noticeable * own) return [];
        return [`${row.format(other)} against ${row.format(own)} (${routesText(routes)})`];
      });
      return worse.length === 0 ? [] : [`- ${title}, ${row.title}: ${worse.join("; ")}`];
    }),
  );
  return lines.length === 0 ? "In no figure." : lines.join("\n");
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

const targets: readonly (readonly [Shown, Limit])[] = [
  [["peak memory of a cold start", "W10", "coldPeakMiB", mebibytes, many], { plus: 250 }],
  // The floor knows no weights. To it, all edits of a route are alike.
  [["edit of weights: CPU", "W16", "sideCpuMs", ms, many], { of: "null", workload: "W2 changed route", times: 3 }],
  [weights(many), { of: "null", workload: "W2 changed route", plus: 20 }],
  [weights(1), { of: "envoy-gateway", times: 1 }],
  [weights(few), { of: "envoy-gateway", times: 1 }],
  [["edit of weights: reads from the API server", "W16", "reads", count, few], { plus: 0 }],
  [["new route beside 2,000 HTTPFilters ÷ beside none: latency", "W17", "p50Ratio", count, 1], { plus: 2 }],
  [["… bytes from the API server", "W17", "sideReadBytes", bytes, 1], { plus: 50_000 }],
  [withSplitTables(many), { side: "ours-split", of: "null", times: 0.25 }],
  [withSplitTables(10 * many), { side: "ours-split", of: "null", times: 0.05 }],
  [endpoint, { plus: 15 }],
  [errors, { plus: 0 }],
  [["Envoy's CPU for a change beside 100 hosts with a login ÷ without", "W14", "envoyCpuRatio", count, 1], { plus: 3 }],
  [["Envoy's CPU for a change behind a Gateway's login ÷ without", "W15", "envoyCpuRatio", count, few], { plus: 1.5 }],
  [["… bytes to a new Envoy", "W15", "startBytesRatio", count, few], { plus: 1.5 }],
  [["… Envoy's memory", "W15", "envoyMiBRatio", count, few], { plus: 1.15 }],
];

export function formatTargets(source: FigureSource): string {
  const lines = targets.flatMap(([shown, { side = "ours", of, workload = shown[1], times, plus = 0 }]) => {
    const [title, , figure, format, routes] = shown;
    const value = median(source, shown, side);
    const sameRun = source.runs().findLast((run) => median(run, shown, side) !== undefined);
    const base = of === undefined ? 0 : sameRun?.at({ workload, figure }, of, routes)?.median;
    if (value === undefined || base === undefined)
      return [[title, routes.toLocaleString("en"), "", "not measured", ""]];
    const [limit, measured] =
      of === undefined
        ? [format(plus), format(value)]
        : times === undefined
          ? [`${labels[of]} + ${format(plus)}`, `${value < base ? "−" : "+"} ${format(Math.abs(value - base))}`]
          : [`${times} × ${labels[of]}`, `${(value / base).toFixed(2)} ×`];
    const isMet = value <= base * (times ?? 1) + plus;
    return [[title, routes.toLocaleString("en"), limit, measured, isMet ? "yes" : "**no**"]];
  });
  return table(["", "routes", "at most", "measured", "met"], lines);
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

/** Date, machine, versions and disturbance of each run. */
export function formatCircumstances(results: readonly Results[], names = labels, ignoresLoad = false): string {
  const nameOf = ({ side, routes, round }: Results["cells"][number]) =>
    `${names[side]} with ${routesText(routes)} in round ${round}`;
  const listOf = (cells: Results["cells"]) => (cells.length > 12 ? "too many to name" : cells.map(nameOf).join(", "));
  return results
    .map(({ machine, cells }) => {
      const { processor, cores, memoryGiB, linux, date, versions, command } = machine;
      const rounds = new Set(cells.map(({ round }) => round)).size;
      const disturbed = cells.filter(({ foreignShare }) => !ignoresLoad && foreignShare > mostForeign);
      const failed = cells.filter(({ failure }) => failure !== undefined);
      const minutes = Math.round(cells.reduce((sum, { seconds }) => sum + seconds, 0) / 60);
      const shares = cells.map(({ foreignShare }) => 100 * foreignShare);
      // A variant, such as `ours-split`, has the version of its implementation.
      const sides = Object.keys(versions).filter((name) => name in labels);
      const isVariant = (name: string) => sides.some((side) => name.startsWith(`${side}-`));
      const shown = Object.entries(versions).filter(([name]) => name !== "null" && !isVariant(name));
      return [
        `Run on ${date.slice(0, 10)}: ${rounds} ${rounds === 1 ? "round" : "rounds"}, ${minutes} minutes, on ${cores} cores (${processor}), ${memoryGiB} GiB, Linux ${linux}.`,
        `Versions: ${shown.map(([name, version]) => `${names[name as SideName] ?? name} ${version}`).join(", ")}.`,
        `Other processes used up to ${Math.max(...shares).toFixed(0)} % of the CPU.`,
        disturbed.length === 0
          ? ""
          : `**${disturbed.length} of ${cells.length} measurements were disturbed** by other work (more than ${100 * mostForeign} % of the CPU) in every attempt: ${listOf(disturbed)}.`,
        failed.length === 0
          ? ""
          : `**Incomplete**: ${failed.map((cell) => `${nameOf(cell)}: ${cell.failure?.split("\n")[0] ?? ""}`).join("; ")}.`,
        `Command: \`${command}\``,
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
