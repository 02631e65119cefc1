// Fails a test during which an Envoy dies unasked or logs a backtrace. Standalone mode and the mesh's agent restart
// such an Envoy, and a test that polls would not notice. Mocha loads this file before the tests.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { Context, Hook, RootHookObject } from "mocha";
import { type Report, reportsVariable } from "./envoy-spy.ts";
import { temporaryFolder } from "./temporary-folder.ts";

const file = join(temporaryFolder("envoy-watch"), "reports");
writeFileSync(file, "");
process.env[reportsVariable] = file;

/** The Envoys whose end a test has wanted or already failed for, by pid. */
const settled = new Set<number>();
let linesRead = 0;
let isExpected = false;

/** Kills an Envoy on purpose, which fails no test. */
export function killEnvoy(pid: number): void {
  settled.add(pid);
  process.kill(pid, "SIGKILL");
}

/** Lets Envoys crash, or fail to start, until the end of the current test. */
export function expectEnvoyDeaths(): void {
  isExpected = true;
}

function takeFailure(): Error | undefined {
  const lines = readFileSync(file, "utf8").split("\n").slice(linesRead, -1);
  linesRead += lines.length;
  const reports = lines.map((line) => JSON.parse(line) as Report).filter(({ pid }) => !settled.has(pid));
  for (const { pid } of reports) settled.add(pid);
  const wasExpected = isExpected;
  isExpected = false;
  if (wasExpected || reports.length === 0) return undefined;
  const summary = reports.map(({ pid, what }) => `Envoy ${pid} ${what}`).join("; ");
  const { command, log } = reports.at(-1) ?? {};
  return new Error(`${summary}, in this test or in the hooks before it\n${command}\n${log}`);
}

export const mochaHooks: RootHookObject = {
  afterEach(this: Context) {
    const failure = takeFailure();
    // A root hook that throws would end the whole run.
    if (failure !== undefined) (this.runnable() as Hook).error(failure);
  },
  afterAll() {
    const failure = takeFailure();
    if (failure !== undefined) throw failure;
  },
};
