// The tables of the report, which README.md explains.
import type { Cell } from "../cluster/cell.ts";
import { type Spread, spreadOf } from "../cluster/report-figures.ts";
import { labels } from "../cluster/report-rows.ts";
import { table } from "../cluster/report-tables.ts";
import type { SideName } from "../cluster/sides/side.ts";
import type { Figures } from "../cluster/workload.ts";
import { type ChurnName, churnTitles, protectedName, steadyTitles, timedRows } from "./scenarios.ts";

export const trafficLabels = { ...labels, null: "bare Envoy" };
export const trafficSides = ["ours", "envoy-gateway", "null"] as const;

type Column = { readonly title: string; readonly side: SideName; readonly isProtected?: true };

const columnOf = (side: SideName): Column => ({ title: trafficLabels[side], side });
const [ours, peer, bare] = [columnOf("ours"), columnOf("envoy-gateway"), columnOf("null")];
const protectedPeer: Column = { ...peer, title: "… with the same protections", isProtected: true };

/** Less is better. */
type Figure = {
  readonly value: (figures: Figures) => number | undefined;
  readonly format: (value: number) => string;
};

const ratio = (value: number) => value.toFixed(2);
const milliseconds = (name: string): Figure => ({ value: (all) => all[name], format: (us) => (us / 1000).toFixed(2) });
const cpuRatio: Figure = { value: (all) => all["cpuRatio"], format: ratio };
const errors: Figure = { value: (all) => all["errors"], format: String };
const avoidable: Figure = {
  value: ({ errors: failed, interrupted = 0 }) => failed && Math.max(0, failed - interrupted),
  format: String,
};
const p99 = milliseconds("p99Us");

function spreadIn(cells: readonly Cell[], { side, isProtected }: Column, scenario: string, { value }: Figure) {
  const name = isProtected ? protectedName(scenario) : scenario;
  const outcomes = cells.flatMap((cell) => (cell.side === side ? cell.outcomes : []));
  return spreadOf(outcomes.flatMap(({ workload, figures }) => (workload === name ? (value(figures) ?? []) : [])));
}

type Table = {
  readonly titles: Readonly<Record<string, string>>;
  readonly columns: readonly Column[];
  /** A cell has them all. With one, it also has the range of the rounds. */
  readonly figures: readonly Figure[];
};

const tables: Readonly<Record<string, Table>> = {
  cpu: { titles: steadyTitles, columns: [ours, peer, protectedPeer, bare], figures: [cpuRatio] },
  latency: {
    titles: Object.fromEntries(timedRows.map((name) => [name, steadyTitles[name]])),
    columns: [ours, peer, bare],
    figures: [milliseconds("p50Us"), p99],
  },
  churn: { titles: churnTitles, columns: [ours, peer, bare], figures: [errors, p99] },
  stall: {
    titles: { stall: "one of 1,000 routes changes" },
    columns: [ours, peer, bare],
    figures: [milliseconds("stallUs")],
  },
};

export const trafficParts = (cells: readonly Cell[]): Readonly<Record<string, string>> => ({
  ...Object.fromEntries(Object.entries(tables).map(([name, one]) => [name, formatTable(cells, one)])),
  targets: formatTargets(cells),
});

/** As the report shows them. */
const isLess = (left: Spread | undefined, right: Spread | undefined, { format }: Figure): boolean =>
  left !== undefined && right !== undefined && Number(format(left.median)) < Number(format(right.median));

function formatTable(cells: readonly Cell[], { titles, columns, figures }: Table): string {
  const textOf = (scenario: string, column: Column, figure: Figure) => {
    const spread = spreadIn(cells, column, scenario, figure);
    if (spread === undefined) return [];
    const [median, low, high] = [figure.format(spread.median), figure.format(spread.low), figure.format(spread.high)];
    const isAhead = column.side === peer.side && isLess(spread, spreadIn(cells, ours, scenario, figure), figure);
    return (isAhead ? `**${median}**` : median) + (figures.length > 1 || low === high ? "" : ` (${low}–${high})`);
  };
  const lines = Object.entries(titles).map(([scenario, title]) =>
    [title].concat(columns.map((column) => figures.flatMap((figure) => textOf(scenario, column, figure)).join(", "))),
  );
  const measured = lines.filter(([, ...texts]) => texts.join("") !== "");
  return table(["", ...columns.map(({ title }) => title)], measured);
}

type Target = readonly [text: string, format: Figure["format"], limit: number | undefined, value: number | undefined];

/** Undefined unless all parts were measured. */
const sumOf = (parts: readonly (number | undefined)[]) =>
  parts.includes(undefined) ? undefined : parts.reduce((sum = 0, part = 0) => sum + part, 0);

const quotient = (part: number | undefined, whole: number | undefined) =>
  part === undefined || whole === undefined ? undefined : part / whole;

const faultless: readonly ChurnName[] = ["edits", "roll", "flap", "rotation", "crashRetried"];

function targetsOf(cells: readonly Cell[]): readonly Target[] {
  const cpuOf = (scenario: string, column = ours) => spreadIn(cells, column, scenario, cpuRatio)?.median;
  // An error in any round counts.
  const worst = (scenario: ChurnName, figure: Figure) => spreadIn(cells, ours, scenario, figure)?.high;
  const [dearest] = Object.entries(steadyTitles)
    .flatMap(([name, title]) => {
      const value = quotient(cpuOf(name), cpuOf(name, protectedPeer));
      return value === undefined ? [] : { title, value };
    })
    .toSorted((left, right) => right.value - left.value);
  return [
    ["CPU of a request ÷ bare Envoy, with one route", ratio, 1.07, cpuOf("http1")],
    [
      "… with 10,000 routes; the limit is what Envoy Gateway needs with the same protections",
      ratio,
      cpuOf("manyRoutes", protectedPeer),
      cpuOf("manyRoutes"),
    ],
    ["… with 1 % tracing; the limit is what Envoy Gateway needs", ratio, cpuOf("tracing", peer), cpuOf("tracing")],
    [
      "CPU of a request with `backendResponseMetrics: false` ÷ Envoy Gateway with its defaults",
      ratio,
      1.01,
      quotient(cpuOf("onlyErrors"), cpuOf("onlyErrors", peer)),
    ],
    ["CPU of a logged-in request with 300 users ÷ with one", ratio, 1.05, quotient(cpuOf("oidcUsers"), cpuOf("oidc"))],
    [
      `CPU of each kind of request ÷ Envoy Gateway with the same protections; the highest is ${dearest?.title ?? "unknown"}`,
      ratio,
      1,
      dearest?.value,
    ],
    [
      "failed requests while things change, and when a pod crashes behind a rule with `retry`",
      String,
      0,
      sumOf(faultless.map((name) => worst(name, errors))),
    ],
    ["failed requests when a pod crashes, other than those that it was serving", String, 0, worst("crash", avoidable)],
  ];
}

function formatTargets(cells: readonly Cell[]): string {
  const lines = targetsOf(cells).map(([text, format, limit, value]) => {
    if (limit === undefined || value === undefined) return [text, "", "not measured", ""];
    const [most, measured] = [format(limit), format(value)];
    return [text, most, measured, Number(measured) <= Number(most) ? "yes" : "**no**"];
  });
  return table(["target", "at most", "measured", "met"], lines);
}
