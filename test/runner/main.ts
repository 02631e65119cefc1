import { spawnSync } from "node:child_process";
import { availableParallelism } from "node:os";
import path from "node:path";
import { parseArgs } from "node:util";
import { canRun } from "../lab/can-run.ts";
import { labMode } from "../lab/testing/lab-mode.ts";
import { envoyBinary } from "../support/envoy.ts";
import { runFolder } from "../support/make-once.ts";
import { allTests, findTests, inOrder, isQuick, planTests, splitTablesBatch } from "./plan.ts";
import { describeFailure, formatCounts, formatSummary, type TestResult } from "./results.ts";
import { type EndedBatch, runBatches } from "./run-batches.ts";

const help = `Usage: npm test -- [options] [PATTERN…]
       npm run test:cluster -- [options] [PATTERN…]

Runs test files side by side: the quick tests, or all in the given files, folders or globs. Prints each failure at once, and
then the slowest files and the counts. The whole output is in .cache/tests.

  --all          the checks, and all tests that need no lab; as root on Debian, installs the packages that they use
  --jobs N       how many processes run at once (default on two cores: three, and up to six while CPU is idle)
  --grep TEXT    only the tests whose titles contain this
  --labs-only    only the files that need a lab
  --prepare      only download and build what the tests use
  --help         show this

GATEWRIGHT_LAB=auto implies --all, and adds the gate's share of the tests that need a lab. GATEWRIGHT_LAB=1 runs every test.
If no lab can start, auto skips the tests that need one, or fails where CI is set.
`;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    all: { type: "boolean" },
    jobs: { type: "string" },
    grep: { type: "string" },
    "labs-only": { type: "boolean" },
    prepare: { type: "boolean" },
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

async function prepare(labs: typeof labMode): Promise<void> {
  const { prepareTests } = await import("./prepare.ts");
  await prepareTests(labs, (line) => console.error(`- ${line}`));
}

if (values.prepare === true) {
  await prepare(labMode);
  process.exit();
}

function scopeOfRun() {
  if (positionals.length > 0 || values.grep !== undefined) return "chosen";
  if (values["labs-only"] === true) return "labs";
  return values.all === true || labMode !== "none" ? "all" : "quick";
}

const scope = scopeOfRun();
const matching = findTests(positionals.length === 0 ? allTests : positionals);
const plan = planTests(scope === "quick" ? matching.filter(isQuick) : matching);
const withoutLab =
  values["labs-only"] === true ? [] : [...(scope === "all" ? [splitTablesBatch] : []), ...plan.withoutLab];
const total = [...withoutLab, ...plan.inLab].flatMap(({ files }) => files).length;
if (total === 0) refuse(`no test file matches ${positionals.join(" ")}`);

if (scope === "all") {
  const checks = "bash test/support/system-packages.sh && npm run --silent check";
  if (spawnSync(checks, { shell: true, stdio: "inherit" }).status !== 0) {
    console.log("npm run check has failed, so no test has run\n0 passed, 1 failed, 0 skipped");
    process.exit(1);
  }
}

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
if (scope === "quick") {
  await envoyBinary();
  // Nothing else is downloaded, and the product would send the requests of tests to this machine's proxy.
  for (const name of Object.keys(process.env)) if (/^(https?|all|no)_proxy$/i.test(name)) delete process.env[name];
} else if (scope !== "chosen") {
  // Chosen tests build their own programs, so that the others are not built.
  await prepare(labs);
}

let ended = 0;
const progress = () => `[${(process.uptime() / 60).toFixed(1)} min, ${ended}/${total} files]`;
function onEnd({ files, variant, results: found, output }: EndedBatch): void {
  results.push(...found);
  ended += files.length;
  if (found.some(({ outcome }) => outcome === "failed")) console.log(output);
  const name = files.length === 1 ? files[0] : `${files[0]} and ${files.length - 1} more`;
  console.log(`${progress()} ${name}${variant === undefined ? "" : ` (${variant})`}: ${formatCounts(found)}`);
}

// Tests start the command hundreds of times. With V8's cache, each start takes half the CPU.
process.env["NODE_COMPILE_CACHE"] ??= path.resolve(".cache/compiled");

// Tests spend a part of their time waiting, so the runner starts more processes than there are cores.
const cores = availableParallelism();
const jobs = Number(values.jobs ?? Math.min(Math.ceil(1.5 * cores), 8));
// Go's scheduler spins a thread on each core, which wastes CPU while several labs share the cores.
const environment = plan.inLab.length > 1 ? { GOMAXPROCS: String(Math.ceil(cores / jobs)) } : {};
// Without a lab, one process reports all its tests as skipped.
const inLab =
  labs === "none" && plan.inLab.length > 0
    ? [{ files: plan.inLab.flatMap(({ files }) => files) }]
    : plan.inLab.map(({ files }) => ({ files, environment }));
await runBatches(inOrder({ withoutLab, inLab }), {
  jobs,
  mostJobs: Number(values.jobs ?? jobs + 3),
  folder: path.resolve(".cache/tests"),
  mochaArgs: values.grep === undefined ? [] : ["--fgrep", values.grep],
  onFailure: (result) => console.log(`${progress()} FAILED ${describeFailure(result).join("\n")}`),
  onEnd,
  onSilence: (running) => console.log(`${progress()} running: ${running.join(", ")}`),
});

const rest = [
  ...(scope === "quick" ? ["npm test -- --all      the checks, and all tests that need no lab"] : []),
  ...(labs !== "all" && scope !== "chosen"
    ? ["npm run test:cluster   all tests that need a lab (Linux, as root)"]
    : []),
];
console.log(`\n${formatSummary(results, rest)}`);
process.exitCode = results.some(({ outcome }) => outcome === "failed") ? 1 : 0;
