import { availableParallelism } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { canRun } from "../lab/can-run.ts";
import { labMode } from "../lab/testing/lab-mode.ts";
import { runFolder } from "../support/make-once.ts";
import { longTitle } from "./long-tests.ts";
import { allTests, inOrder, planTests } from "./plan.ts";
import { prepareTests } from "./prepare.ts";
import { formatCounts, formatSummary, type TestResult } from "./results.ts";
import { type EndedBatch, runBatches } from "./run-batches.ts";

const help = `Usage: npm test -- [options] [PATTERN…]
       npm run test:cluster -- [options] [PATTERN…]

Runs test files side by side: the quick tests, or all that the patterns match. Prints the output of what fails, the slowest files
and tests, and the counts. The whole output is in .cache/tests.

  --all          also the long tests that need no lab, which test/runner/long-tests.ts lists
  --jobs N       how many processes run at once (default on two cores: three, and up to six while CPU is idle)
  --grep TEXT    only the tests whose titles contain this
  --labs-only    only the files that need a lab
  --help         show this

GATEWRIGHT_LAB=auto also runs the long tests and the gate's share of the tests that need a lab. GATEWRIGHT_LAB=1 runs every test.
If no lab can start, auto skips the tests that need one, or fails where CI is set.
`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    all: { type: "boolean" },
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
const hasChosen = positionals.length > 0 || values.grep !== undefined;
const isQuick = values.all !== true && !hasChosen && labMode === "none";
const plain =
  values["labs-only"] === true ? { long: [], quick: [] } : { long: isQuick ? [] : plan.long, quick: plan.quick };
const total = inOrder({ ...plan, ...plain }).flat().length;
if (total === 0) refuse(`no test file matches ${positionals.join(" ")}`);

const results: TestResult[] = [];
const whyNoLab = labMode === "gate" && plan.inLab.length > 0 ? await canRun() : undefined;
if (whyNoLab !== undefined) {
  console.log(`no lab can start: ${whyNoLab}`);
  delete process.env["GATEWRIGHT_LAB"];
  if (process.env["CI"]) results.push({ file: "test/lab", title: whyNoLab, outcome: "failed", durationMs: 0 });
}

// Creates the folder of `oncePerRun()` now, so that all test processes inherit it.
runFolder();
const labs = whyNoLab === undefined ? labMode : "none";
// If the user has chosen some tests, each of them builds its own programs, so that the others are not built.
if (!hasChosen) await prepareTests(labs, (line) => console.error(`- ${line}`));

let ended = 0;
const progress = () => `[${(process.uptime() / 60).toFixed(1)} min, ${ended}/${total} files]`;
function onEnd({ files, results: found, output }: EndedBatch): void {
  results.push(...found);
  ended += files.length;
  if (found.some(({ outcome }) => outcome === "failed")) console.log(output);
  const name = files.length === 1 ? files[0] : `${files[0]} and ${files.length - 1} more`;
  console.log(`${progress()} ${name}: ${formatCounts(found)}`);
}

// Tests start the command hundreds of times. With V8's cache, each start takes half the CPU.
process.env["NODE_COMPILE_CACHE"] ??= path.resolve(".cache/compiled");

// Without a lab, one process reports all its tests as skipped.
const inLab = labs === "none" && plan.inLab.length > 0 ? [plan.inLab.flat()] : plan.inLab;
// Tests spend a part of their time waiting, so the runner starts more processes than there are cores.
const cores = availableParallelism();
const jobs = Number(values.jobs ?? Math.min(Math.ceil(1.5 * cores), 8));
await runBatches(inOrder({ ...plain, inLab }), {
  jobs,
  mostJobs: Number(values.jobs ?? jobs + 3),
  folder: path.resolve(".cache/tests"),
  mochaArgs: [
    ...(values.grep === undefined ? [] : ["--fgrep", values.grep]),
    ...(isQuick ? ["--invert", `--grep=${longTitle}`] : []),
  ],
  // Go's scheduler spins a thread on each core, which wastes CPU while several labs share the cores.
  environmentOf: (files) =>
    inLab.length > 1 && inLab.includes(files) ? { GOMAXPROCS: String(Math.ceil(cores / jobs)) } : {},
  onEnd,
  onSilence: (running) => console.log(`${progress()} running: ${running.join(", ")}`),
});

const rest = [
  ...(isQuick ? ["npm test -- --all      also the long tests, which were left out"] : []),
  ...(labs !== "all" && !hasChosen ? ["npm run test:cluster   all tests that need a lab (Linux, as root)"] : []),
];
console.log(`\n${formatSummary(results, rest)}`);
process.exitCode = results.some(({ outcome }) => outcome === "failed") ? 1 : 0;
