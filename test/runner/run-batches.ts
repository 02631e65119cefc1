// Runs batches of test files side by side, each in a process of mocha.
//
// CPU limits the gate, so another order gains nothing. More batches would starve Envoys, whose lost requests tests
// count. What depends only on the sources is done once in a run. But a test that changes an installation keeps its own
// lab, and a test of a command its own process: sharing would gain about 3 %, and make results depend on each other.
// V8's flags and CRDs without descriptions save little, and are not what users run. A test that is marked `slow` no
// longer stops the change that breaks it.
//
// On a bare machine, Go also compiles for up to half an hour, while `.ci/run` prepares the rest. Programs and `go vet`
// share a compiled package only if they have the same flags, and the same versions of all that the package imports.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { mkdir, open, readFile, rm } from "node:fs/promises";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { idleCores } from "./idle-cores.ts";
import type { Batch } from "./plan.ts";
import { readResults, resultsVariable, type TestResult } from "./results.ts";

const mocha = fileURLToPath(import.meta.resolve("mocha/bin/mocha.js"));

const silenceMs = 30_000;

/** The runner starts a further batch only if this many cores are idle. Tests count lost requests, which a starved Envoy would cause. */
const coresOfBatch = 0.4;

export type BatchOptions = {
  /** How many batches run at once. */
  readonly jobs: number;
  /** How many batches may run at once while CPU is idle. */
  readonly mostJobs: number;
  /** Gets the output and the results of each batch, named after its first file. */
  readonly folder: string;
  readonly mochaArgs: readonly string[];
  /** Called within a second of each failure. */
  readonly onFailure: (result: TestResult) => void;
  readonly onEnd: (batch: EndedBatch) => void;
  /** Called with the first file of each running batch, if no batch has ended for a while. */
  readonly onSilence: (running: readonly string[]) => void;
};

export type EndedBatch = Batch & {
  readonly results: readonly TestResult[];
  readonly output: string;
};

export async function runBatches(batches: readonly Batch[], options: BatchOptions): Promise<void> {
  await mkdir(options.folder, { recursive: true });
  const running = new Map<Batch, Promise<void>>();
  const firstFiles = () => [...running.keys()].map(({ files: [first = ""] }) => first);
  const pulse = setInterval(() => options.onSilence(firstFiles()), silenceMs).unref();
  const run = async (batch: Batch) => {
    options.onEnd(await runBatch(batch, options));
    running.delete(batch);
    pulse.refresh();
  };
  for (const batch of batches) {
    while (running.size >= options.jobs) {
      const idle = await Promise.race([...running.values(), idleCores()]);
      if (idle !== undefined && idle >= coresOfBatch && running.size < options.mostJobs) break;
    }
    running.set(batch, run(batch));
  }
  await Promise.all(running.values());
  clearInterval(pulse);
}

async function runBatch(batch: Batch, options: BatchOptions): Promise<EndedBatch> {
  const { folder, mochaArgs, onFailure } = options;
  const { files, environment, variant } = batch;
  const marked = (text: string) => (variant === undefined ? text : `${text} (${variant})`);
  const [first = ""] = files;
  const name = path.join(folder, marked(first).replaceAll(path.sep, "_"));
  await rm(`${name}.jsonl`, { force: true });
  // A file, because a pipe would stay open as long as any process that a test has left behind.
  const log = await open(`${name}.log`, "w");
  const child = spawn(process.execPath, [mocha, ...mochaArgs, ...files], {
    env: { ...environment, ...process.env, [resultsVariable]: `${name}.jsonl` },
    stdio: ["ignore", log.fd, log.fd],
  });
  const results: TestResult[] = [];
  const add = (result: TestResult) => {
    results.push(result);
    if (result.outcome === "failed") onFailure(result);
  };
  const addNew = () => {
    for (const result of readResults(`${name}.jsonl`).slice(results.length))
      add({ ...result, file: marked(result.file) });
  };
  const polling = setInterval(addNew, 1_000);
  const [code, signal] = await once(child, "exit");
  clearInterval(polling);
  addNew();
  await log.close();
  // A file that cannot be loaded, or a crash, fails no test.
  if (!results.some(({ outcome }) => outcome === "failed") && (code !== 0 || !existsSync(`${name}.jsonl`)))
    add({
      file: first,
      title: `mocha ended with ${signal ?? code} in its batch`,
      outcome: "failed",
      durationMs: 0,
    });
  return { ...batch, results, output: await readFile(`${name}.log`, "utf8") };
}
