// Runs batches of test files side by side, each in a process of mocha.
//
// CPU limits the gate, so another order gains nothing. More batches would starve Envoys, whose lost requests tests
// count. What depends only on the sources is done once in a run. But a test that changes an installation keeps its own
// lab, and a test of a command its own process: sharing would gain about 3 %, and make results depend on each other.
// V8's flags and CRDs without descriptions save little, and are not what users run. A test that is marked `slow` no
// longer stops the change that breaks it.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, open, readFile, rm } from "node:fs/promises";
import path from "node:path";
import { fileURLToPath } from "node:url";
import { idleCores } from "./idle-cores.ts";
import { resultsVariable, type TestResult } from "./results.ts";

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
  /** Returns further environment variables for a batch. */
  readonly environmentOf: (files: readonly string[]) => NodeJS.ProcessEnv;
  readonly onEnd: (batch: EndedBatch) => void;
  /** Called with the first file of each running batch, if no batch has ended for a while. */
  readonly onSilence: (running: readonly string[]) => void;
};

export type EndedBatch = {
  readonly files: readonly string[];
  readonly results: readonly TestResult[];
  readonly output: string;
};

export async function runBatches(batches: readonly (readonly string[])[], options: BatchOptions): Promise<void> {
  await mkdir(options.folder, { recursive: true });
  const running = new Map<readonly string[], Promise<void>>();
  const firstFiles = () => [...running.keys()].map(([first = ""]) => first);
  const pulse = setInterval(() => options.onSilence(firstFiles()), silenceMs).unref();
  const run = async (files: readonly string[]) => {
    options.onEnd(await runBatch(files, options));
    running.delete(files);
    pulse.refresh();
  };
  for (const files of batches) {
    while (running.size >= options.jobs) {
      const idle = await Promise.race([...running.values(), idleCores()]);
      if (idle !== undefined && idle >= coresOfBatch && running.size < options.mostJobs) break;
    }
    running.set(files, run(files));
  }
  await Promise.all(running.values());
  clearInterval(pulse);
}

async function runBatch(files: readonly string[], options: BatchOptions): Promise<EndedBatch> {
  const { folder, mochaArgs, environmentOf } = options;
  const [first = ""] = files;
  const name = path.join(folder, first.replaceAll(path.sep, "_"));
  await rm(`${name}.json`, { force: true });
  // A file, because a pipe would stay open as long as any process that a test has left behind.
  const log = await open(`${name}.log`, "w");
  const child = spawn(process.execPath, [mocha, ...mochaArgs, ...files], {
    env: { ...environmentOf(files), ...process.env, [resultsVariable]: `${name}.json` },
    stdio: ["ignore", log.fd, log.fd],
  });
  const [code, signal] = await once(child, "exit");
  await log.close();
  const written = await readFile(`${name}.json`, "utf8").catch(() => undefined);
  const results: TestResult[] = JSON.parse(written ?? "[]");
  // A file that cannot be loaded, or a crash, fails no test.
  if (!results.some(({ outcome }) => outcome === "failed") && (code !== 0 || written === undefined))
    results.push({
      file: first,
      title: `mocha ended with ${signal ?? code} in its batch`,
      outcome: "failed",
      durationMs: 0,
    });
  return { files, results, output: await readFile(`${name}.log`, "utf8") };
}
