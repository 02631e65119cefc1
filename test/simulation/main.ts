// The command behind `npm run simulate`: test/simulation/README.md.
import { parseArgs } from "node:util";
import "./substitute.ts";
import type { Outcome } from "./run.ts";

const help = `Usage: npm run simulate -- [options]

Runs two replicas of the operator in simulated time, with random edits and faults. For each run that breaks a promise, it
prints the seed and the history of the shortest plan that still breaks it.

  --runs N     how many seeds to try (default: 200)
  --seed N     the first seed (default: 1)
  --years      let years pass and clocks be wrong, in place of edits and faults
  --logs       also put the operator's log into the history
  --count      only count the failures by kind, and print no history
  --help       show this

Exit codes: 0 no run failed, 1 a run failed, 2 wrong usage.
`;

const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "200" },
    seed: { type: "string", default: "1" },
    years: { type: "boolean", default: false },
    logs: { type: "boolean", default: false },
    count: { type: "boolean", default: false },
    help: { type: "boolean", default: false },
  },
});
const [runs, first] = [Number(values.runs), Number(values.seed)];
if (values.help || !Number.isInteger(runs) || !Number.isInteger(first) || runs < 1) {
  console.log(help);
  process.exit(values.help ? 0 : 2);
}

type Series = {
  readonly run: (seed: number) => Promise<Outcome>;
  readonly shortestHistory: (seed: number, kind: string) => Promise<readonly string[]>;
};

const seriesOf = <Plan extends { readonly steps: readonly unknown[] }>(
  { planOf }: { readonly planOf: (seed: number) => Plan },
  { runPlan }: { readonly runPlan: (plan: Plan, showsLogs?: boolean) => Promise<Outcome> },
): Series => ({
  run: (seed) => runPlan(planOf(seed)),
  // Leaves out each step without which the run still fails in the same way.
  shortestHistory: async (seed, kind) => {
    const plan = planOf(seed);
    let { steps } = plan;
    for (const each of steps.toReversed()) {
      const fewer = steps.filter((other) => other !== each);
      if ((await runPlan({ ...plan, steps: fewer })).failure?.kind === kind) steps = fewer;
    }
    return (await runPlan({ ...plan, steps }, values.logs)).history;
  },
});

// The operator is loaded only now, so that it gets the substitutes.
const years = await import("./years.ts");
const { run, shortestHistory } = values.years
  ? seriesOf(years, years)
  : seriesOf(await import("./plan.ts"), await import("./run.ts"));

/** Shortening takes a run for each step, so only the first failures get a history. */
const maxHistories = 5;
const failed: { readonly seed: number; readonly kind: string }[] = [];
let reports = 0;
for (let seed = first; seed < first + runs; seed++) {
  const { failure, hadToReport } = await run(seed);
  if (hadToReport) reports++;
  if ((seed - first + 1) % 500 === 0) console.error(`${seed - first + 1} of ${runs} runs`);
  if (failure === undefined) continue;
  if (failed.push({ seed, kind: failure.kind }) > maxHistories || values.count) continue;
  console.log(`seed ${seed}: ${failure.message}\n${(await shortestHistory(seed, failure.kind)).join("\n")}\n`);
}
for (const [kind, ofKind] of Map.groupBy(failed, (each) => each.kind)) {
  const seeds = ofKind.slice(0, 10).map(({ seed }) => seed);
  console.log(`${kind}: ${ofKind.length} runs, such as the seeds ${seeds.join(", ")}`);
}
const behind = values.years ? "" : `; in ${reports}, an Envoy was behind for more than a minute`;
console.log(`${runs} runs, ${failed.length} failed${behind}`);
process.exitCode = failed.length > 0 ? 1 : 0;
