// Reports each Envoy of this process that dies unasked or logs a backtrace; envoy-watch.ts reads the reports. A child
// process that may start an Envoy loads this file too, so it imports only from Node.
import { ChildProcess } from "node:child_process";
import { appendFileSync } from "node:fs";
import type { Readable } from "node:stream";

/** Names the file for the reports, which has a line of JSON for each. */
export const reportsVariable = "GATEWRIGHT_TEST_ENVOY_REPORTS";

export type Report = { readonly pid: number; readonly what: string; readonly command: string; readonly log: string };

/** What `spawn`, `execFile` and `fork` pass to the method `spawn` of a `ChildProcess`. */
type Launch = { readonly args: readonly string[]; envPairs: string[]; stdio?: string | readonly unknown[] };

/** An Envoy that serves has one of these. One that validates a configuration or tries a module has none. */
const servingFlags = new Set(["--disable-hot-restart", "--use-dynamic-base-id", "--base-id"]);

const isEnvoy = ({ args }: Launch) => args.some((each) => servingFlags.has(each));

const mayStartEnvoy = ({ args, envPairs }: Launch) =>
  args.some((each) => /^(?:standalone$|--envoy\b)/.test(each)) ||
  envPairs.some((each) => /^GATEWRIGHT_ENVOY=./.test(each));

/** Envoy logs the first when it crashes, and the others when it meets a bug of its own that it may survive. */
const backtrace = /Backtrace \(use tools|envoy bug failure|assert failure|stacktrace for envoy bug/;

const keptChars = 4_000;

function report(child: ChildProcess, what: string, log: string): void {
  const entry: Report = { pid: child.pid ?? 0, what, command: child.spawnargs.join(" ").slice(0, 300), log };
  try {
    appendFileSync(process.env[reportsVariable] ?? "", `${JSON.stringify(entry)}\n`);
  } catch {
    // The tests have ended.
  }
}

/** A listener for `data` would make the stream flow, and whoever reads it later would miss the start. */
function tap(stream: Readable, see: (text: string) => void): void {
  const push = stream.push.bind(stream);
  stream.push = (chunk: Buffer | null, encoding) => {
    if (chunk !== null) see(chunk.toString());
    return push(chunk, encoding);
  };
}

function watch(child: ChildProcess): void {
  let log = "";
  let hasBacktrace = false;
  if (child.stderr)
    tap(child.stderr, (text) => {
      const recent = log + text;
      log = recent.slice(-keptChars);
      const start = hasBacktrace ? -1 : recent.search(backtrace);
      if (start < 0) return;
      hasBacktrace = true;
      report(child, "has logged a backtrace", recent.slice(Math.max(0, start - 500), start + keptChars));
    });
  child.prependOnceListener("exit", (code, signal) => {
    const isOrderly = code === 0 || signal === "SIGTERM" || signal === "SIGINT";
    if (isOrderly || (child.killed && (signal === null || signal === "SIGKILL"))) return;
    report(child, `has died unasked (${signal ?? `exit code ${code}`})`, log);
  });
}

/** Makes a pipe of a log that would be discarded. Returns whether it has. */
function keepLog(launch: Launch): boolean {
  const { stdio = "pipe" } = launch;
  const streams = typeof stdio === "string" ? [stdio, stdio, stdio] : stdio;
  if (streams[2] !== "ignore") return false;
  launch.stdio = streams.with(2, "pipe");
  return true;
}

function passOn(launch: Launch): void {
  const variables = Object.fromEntries(launch.envPairs.map((pair) => pair.split(/=(.*)/s, 2))) as NodeJS.ProcessEnv;
  // With `--import`, Node would load each main file as an ES module, past the hooks of ts-node.
  const [flag, flags = ""] = [`--require=${JSON.stringify(import.meta.filename)}`, variables["NODE_OPTIONS"]];
  variables["NODE_OPTIONS"] = flags.includes(flag) ? flags : `${flags} ${flag}`.trimStart();
  variables[reportsVariable] = process.env[reportsVariable];
  launch.envPairs = Object.entries(variables).map(([name, value]) => `${name}=${value}`);
}

// Node's diagnostics channel for child processes comes too late to change their streams.
const prototype = ChildProcess.prototype as unknown as { spawn: (this: ChildProcess, launch: Launch) => unknown };
const { spawn } = prototype;
prototype.spawn = function (launch) {
  if (!isEnvoy(launch)) {
    if (mayStartEnvoy(launch)) passOn(launch);
    return spawn.call(this, launch);
  }
  const isOurPipe = keepLog(launch);
  const result = spawn.call(this, launch);
  watch(this);
  if (isOurPipe) this.stderr?.resume();
  return result;
};
