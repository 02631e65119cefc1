// The command behind `npm run simulate`: docs/contributing/simulation.md.
import { parseArgs } from "node:util";
import "./substitute.ts";

const help = `Usage: npm run simulate -- [options]

Runs two replicas of the operator in simulated time, with random edits and faults. For each run that breaks a promise, it
prints the seed and the history of the shortest plan that still breaks it.

  --runs N     how many seeds to try (default: 200)
  --seed N     the first seed (default: 1)
  --logs       also put the operator's log into the history
  --count      only count the failures by kind, and print no history
  --help       show this

Exit codes: 0 no run failed, 1 a run failed, 2 wrong usage.
`;

const { values } = parseArgs({
  options: {
    runs: { type: "string", default: "200" },
    seed: { type: "string", default: "1" },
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

// The operator is loaded only now, so that it gets the substitutes.
const [{ planOf }, { runPlan }] = await Promise.all([import("./plan.ts"), import("./run.ts")]);

/** Leaves out each step without which the run still fails in the same way. */
async function shortestHistory(seed: number, kind: string): Promise<readonly string[]> {
  const plan = planOf(seed);
  let { steps } = plan;
  for (const each of steps.toReversed()) {
    const fewer = steps.filter((other) => other !== each);
    if ((await runPlan({ ...plan, steps: fewer })).failure?.kind === kind) steps = fewer;
  }
  return (await runPlan({ ...plan, steps }, values.logs)).history;
}

/** Shortening takes a run for each step, so only the first failures get a history. */
const maxHistories = 5;
const failed: { readonly seed: number; readonly kind: string }[] = [];
let reports = 0;
for (let seed = first; seed < first + runs; seed++) {
  const { failure, hadToReport } = await runPlan(planOf(seed));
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
console.log(`${runs} runs, ${failed.length} failed; in ${reports}, an Envoy was behind for more than a minute`);
process.exitCode = failed.length > 0 ? 1 : 0;
