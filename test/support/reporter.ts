// mocha's spec output, ended by one line that scripts can read: `N passed, N failed, N skipped`.
import { appendFileSync, writeFileSync } from "node:fs";
import { flushCompileCache } from "node:module";
import path from "node:path";
import Mocha from "mocha";
import { describeNeeds, formatCounts, resultsVariable, type TestResult } from "../runner/results.ts";
import { followTests, needOf } from "./needs.ts";
import { createOpenResources } from "./open-resources.ts";

/** How long the process may live after its last test. */
const graceMs = Number(process.env["GATEWRIGHT_TEST_GRACE_MS"] ?? 60_000);

const relative = (file = "") => path.relative(process.cwd(), file);

export default class Reporter extends Mocha.reporters.Spec {
  constructor(runner: Mocha.Runner, options?: Mocha.MochaOptions) {
    super(runner, options);
    // The test files are loaded now. Node would write its cache only at the exit, too late for the processes that start meanwhile.
    flushCompileCache();
    const resultsFile = process.env[resultsVariable];
    // A test that starts mocha itself must not overwrite the file.
    delete process.env[resultsVariable];
    if (resultsFile !== undefined) writeFileSync(resultsFile, "");
    followTests(runner);
    const results: TestResult[] = [];
    let lastMs = performance.now();
    const record = (file: string, title: string, outcome: TestResult["outcome"], why?: string) => {
      const durationMs = Math.round(performance.now() - lastMs);
      const result = { file, title, outcome, durationMs, ...(why !== undefined && { why }) };
      results.push(result);
      if (resultsFile !== undefined) appendFileSync(resultsFile, `${JSON.stringify(result)}\n`);
      lastMs = performance.now();
    };
    const recordAs = (outcome: TestResult["outcome"]) => (test: Mocha.Runnable, error?: Error) =>
      record(
        relative(test.file ?? test.parent?.file),
        test.fullTitle(),
        outcome,
        outcome === "skipped" ? needOf(test) : error?.stack,
      );
    runner.on("pass", recordAs("passed")).on("fail", recordAs("failed")).on("pending", recordAs("skipped"));

    const resources = createOpenResources();
    runner.on("suite end", ({ file, parent }) => {
      if (parent?.root === true && file !== undefined) resources.note(relative(file));
    });
    // mocha waits for ever for what a test has left open, such as a server.
    const failLeak = () => {
      const leak = ["the tests have ended, but these keep the process alive:", ...resources.describe()].join("\n  ");
      console.log(leak);
      record(results.at(-1)?.file ?? "", leak, "failed");
      // mocha sets the exit code in a handler of its own.
      process.once("exit", () => (process.exitCode = 1));
      process.exit();
    };
    let hasEnded = false;
    runner.once("end", () => {
      hasEnded = true;
      setTimeout(failLeak, graceMs).unref();
    });
    process.once("exit", () => {
      if (!hasEnded) record(results.at(-1)?.file ?? "", "the process has ended before its tests", "failed");
      for (const line of describeNeeds(results)) console.log(line);
      console.log(formatCounts(results));
    });
  }
}
