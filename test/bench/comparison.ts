// The command line of a benchmark in which each implementation has one turn per round, and which prints a report.
import path from "node:path";
import { parseArgs } from "node:util";
import { type Cell, type CellOptions, measureCell, type Outcome } from "./cluster/cell.ts";
import { runBenchmark } from "./cluster/main.ts";
import { formatCircumstances } from "./cluster/report-tables.ts";
import { readResults } from "./cluster/results.ts";
import type { SideName } from "./cluster/sides/side.ts";

export type Comparison = {
  /** Of the command and its folder of results. */
  readonly name: string;
  readonly summary: string;
  readonly sides: readonly SideName[];
  readonly labels: Readonly<Record<SideName, string>>;
  /** A smoke run has a hundredth of them. */
  readonly routes: number;
  /** A smaller number of routes with which each turn is repeated, to show how costs grow. */
  readonly fewerRoutes?: number;
  /** About how long a turn takes. */
  readonly seconds: (side: SideName) => number;
  /** Builds what the turns need while there is a network, and returns the function that measures one. */
  readonly prepare: (isSmoke: boolean) => Promise<(cell: CellOptions, outcomes: Outcome[]) => Promise<void>>;
  /** The tables of the report, by their headings. */
  readonly parts: (cells: readonly Cell[]) => Readonly<Record<string, string>>;
};

const usageOf = ({ name, summary, sides }: Comparison) => `Usage: npm run bench -- ${name} [options]

${summary}
Needs Linux, and root or unprivileged user namespaces. If you stop a run and start it again, it continues.

  --impl LIST   any of ${sides.join(", ")} (default all)
  --rounds N    how often each implementation has its turn (default 3)
  --smoke       one short round with few routes, to see that it works
  --sources     measure the sources of this checkout, not the packages built from its commit
  --out FOLDER  where results are kept (default test/bench/out/${name})
  --fresh       delete existing results
  --report      measure nothing; print the report of the last run again. --out may then be a list
  --help        print this help
`;

function parseOptions({ name, sides }: Comparison, args: readonly string[]) {
  const [text, flag] = [{ type: "string" }, { type: "boolean", default: false }] as const;
  const options = {
    impl: text,
    rounds: text,
    out: text,
    smoke: flag,
    sources: flag,
    fresh: flag,
    report: flag,
    help: flag,
  };
  const { values } = parseArgs({ args: [...args], options });
  const wanted: readonly string[] = values.impl?.split(",") ?? sides;
  const unknown = wanted.find((one) => !sides.some((side) => side === one));
  if (unknown !== undefined) throw new Error(`--impl: there is no implementation "${unknown}"`);
  const rounds = Number(values.rounds ?? (values.smoke ? 1 : 3));
  if (!Number.isInteger(rounds) || rounds < 1) throw new Error("--rounds must be a whole number of at least 1");
  const out = values.out ?? path.join(import.meta.dirname, "out", values.smoke ? `${name}-smoke` : name);
  return { ...values, rounds, out, sides: sides.filter((side) => wanted.includes(side)) };
}

/** Returns the exit code. */
export async function runComparison(comparison: Comparison, args: readonly string[]): Promise<number> {
  let options: ReturnType<typeof parseOptions>;
  try {
    options = parseOptions(comparison, args);
  } catch (error) {
    console.error(`${error instanceof Error ? error.message : String(error)}\n\n${usageOf(comparison)}`);
    return 2;
  }
  if (options.help) {
    console.log(usageOf(comparison));
    return 0;
  }
  if (options.report) return await printReport(comparison, options.out);
  const { name, seconds } = comparison;
  const measureTurn = await comparison.prepare(options.smoke);
  return await runBenchmark(
    {
      sides: options.sides,
      rounds: options.rounds,
      out: options.out,
      counts: countsOf(comparison).map((routes) => (options.smoke ? routes / 100 : routes)),
      isSmoke: options.smoke,
      isFresh: options.fresh,
      ofSources: options.sources,
      nodeFlags: [],
      repeats: 0,
      mostChanges: 0,
      soakMs: 0,
      planOf: (side) => ({ workloads: [name], changes: () => 0, seconds: seconds(side) }),
      measure: (cell) => measureCell(cell, measureTurn),
      ...(!options.smoke && { conclude: () => printReport(comparison, options.out) }),
    },
    ["npm run bench --", name, ...args].join(" "),
  );
}

const countsOf = ({ routes, fewerRoutes }: Comparison): readonly number[] =>
  fewerRoutes === undefined ? [routes] : [fewerRoutes, routes];

/** Returns the exit code. */
async function printReport(comparison: Comparison, out: string): Promise<number> {
  const results = await readResults(out.split(","));
  if (results.some(({ cells }) => cells.some((cell) => !countsOf(comparison).includes(cell.routes)))) {
    console.error(`${out} has results of a smoke run, which are too few for a report`);
    return 1;
  }
  const parts = {
    ...comparison.parts(results.flatMap(({ cells }) => cells)),
    circumstances: formatCircumstances(results, comparison.labels),
  };
  for (const [heading, text] of Object.entries(parts)) console.log(`\n## ${heading}\n\n${text}`);
  console.log("\ntest/bench/README.md says how to read these tables.");
  return 0;
}
