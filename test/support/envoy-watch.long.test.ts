import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import path from "node:path";
import { resultsVariable, type TestResult } from "../runner/results.ts";
import { envoyBinary } from "./envoy.ts";
import { temporaryFolder } from "./temporary-folder.ts";

const root = path.resolve(import.meta.dirname, "../..");

describe("the watch over Envoys", () => {
  let results: readonly TestResult[];
  let exitCode: number | null;

  before(async () => {
    await envoyBinary();
    const file = path.join(temporaryFolder("watch"), "results");
    const args = ["node_modules/mocha/bin/mocha.js", "test/support/envoy-watch-cases.ts"];
    const options = { cwd: root, env: { ...process.env, [resultsVariable]: file } };
    exitCode = await new Promise((resolve) => execFile(process.execPath, args, options).on("close", resolve));
    const lines = readFileSync(file, "utf8").trimEnd().split("\n");
    results = lines.map((line) => JSON.parse(line) as TestResult);
  });

  const failuresOf = (title: string) => {
    const own = results.filter((each) => each.title.includes(title));
    assert.notEqual(own.length, 0, `${title} has not run`);
    return own.flatMap(({ why }) => why ?? []).join("\n");
  };

  for (const [title, words] of Object.entries({
    "crashes with its log discarded": /has logged a backtrace.* has died unasked \(SIGSEGV\)/,
    "is killed by somebody else": /has died unasked \(SIGKILL\)/,
    "cannot start": /has died unasked \(exit code 1\)/,
    "survives a bug": /has logged a backtrace/,
    "crashes in standalone mode": /has died unasked \(SIGSEGV\)/,
    "crashes after a test that expected that": /has died unasked \(SIGABRT\)/,
    '"after all" hook': /has died unasked \(SIGBUS\)/,
  }))
    it(`fails the case: ${title}`, () => assert.match(failuresOf(title), words));

  for (const title of [
    "is ended by its parent",
    "is killed on purpose",
    "crashes as expected",
    "only validates",
    "is killed on purpose in standalone mode",
  ])
    it(`passes the case: ${title}`, () => assert.equal(failuresOf(title), ""));

  it("fails the run", () => assert.notEqual(exitCode, 0));
});
