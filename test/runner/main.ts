import { availableParallelism } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { buildSlowPrograms } from "../cluster/support/slow-programs.ts";
import { canRun } from "../lab/can-run.ts";
import { labMode } from "../lab/testing/lab-mode.ts";
import { allTests, planTests } from "./plan.ts";
import { formatCounts, formatSummary, type TestResult } from "./results.ts";
import { type EndedBatch, runBatches } from "./run-batches.ts";

const help = `Usage: npm test -- [options] [PATTERN…]
       npm run test:cluster -- [options] [PATTERN…]

Runs test files side by side: all of them, or those that the patterns match. Prints the output of what fails, the slowest files and
tests, and the counts. The whole output is in .cache/tests.

  --jobs N       how many processes run at once (default: one for each core, and two for labs)
  --grep TEXT    only the tests whose titles contain this
  --labs-only    only the files that need a lab
  --help         show this

GATEWRIGHT_LAB=auto also runs the gate's share of the tests that need a lab, and GATEWRIGHT_LAB=1 all of them. If no lab can start,
auto skips them, or fails where CI is set.
`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    jobs: { type: "string" },
    grep: { type: "string" },
    "labs-only": { type: "boolean" },
    help: { type: "boolean" },
  },
});

function refuse(message: string): never {
  console.error(message);
  process.exit(2);
}

if (values.help === true) {
  console.log(help);
  process.exit();
}
if (values.jobs !== undefined && !/^[1-9]\d*$/.test(values.jobs)) refuse(`--jobs ${values.jobs}: give a number from 1`);

const plan = planTests(positionals.length === 0 ? allTests : positionals);
const plain = values["labs-only"] === true ? [] : plan.plain;
const total = [...plain, ...plan.inLab].flat().length;
if (total === 0) refuse(`no test file matches ${positionals.join(" ")}`);

const results: TestResult[] = [];
const whyNoLab = labMode === "gate" && plan.inLab.length > 0 ? await canRun() : undefined;
if (whyNoLab !== undefined) {
  console.log(`no lab can start: ${whyNoLab}`);
  delete process.env["GATEWRIGHT_LAB"];
  if (process.env["CI"]) results.push({ file: "test/lab", title: whyNoLab, outcome: "failed", durationMs: 0 });
}

// If the user has chosen some tests, each of them builds its own programs, so that the others are not built.
const runsAll = labMode === "all" && positionals.length === 0 && values.grep === undefined;
if (runsAll) await buildSlowPrograms((line) => console.log(`- ${line}`));

let ended = 0;
function onEnd({ files, results: found, output }: EndedBatch): void {
  results.push(...found);
  ended += files.length;
  if (found.some(({ outcome }) => outcome === "failed")) console.log(output);
  const name = files.length === 1 ? files[0] : `${files[0]} and ${files.length - 1} more`;
  console.log(`[${(process.uptime() / 60).toFixed(1)} min, ${ended}/${total} files] ${name}: ${formatCounts(found)}`);
}

// Tests start the command hundreds of times. With V8's cache, each start takes half the CPU.
process.env["NODE_COMPILE_CACHE"] ??= path.resolve(".cache/compiled");

const common = {
  folder: path.resolve(".cache/tests"),
  mochaArgs: values.grep === undefined ? [] : ["--fgrep", values.grep],
  onEnd,
};
const cores = availableParallelism();
// Labs come afterwards, since their tests count lost requests, which a starved Envoy would cause. They mostly wait, so more of them fit.
await runBatches(plain, { ...common, jobs: Number(values.jobs ?? cores) });
const labs = labMode === "none" || whyNoLab !== undefined ? [plan.inLab.flat()] : plan.inLab;
if (plan.inLab.length > 0) await runBatches(labs, { ...common, jobs: Number(values.jobs ?? Math.min(2 * cores, 8)) });

console.log(`\n${formatSummary(results)}`);
process.exitCode = results.some(({ outcome }) => outcome === "failed") ? 1 : 0;
