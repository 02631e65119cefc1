import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { mustRun } from "../lab/run-command.ts";
import { longFiles, longTitle, longTitles } from "./long-tests.ts";
import { allTests, planTests } from "./plan.ts";
import { resultsVariable, type TestResult } from "./results.ts";

describe("the choice of tests", function () {
  this.timeout(300_000);
  const { long, quick, inLab } = planTests(allTests);
  let all: readonly TestResult[];
  const isInCluster = (file: string) => file.startsWith("test/cluster/");
  const isGated = ({ outcome }: TestResult) => outcome === "passed";

  before(async () => {
    const folder = mkdtempSync(path.join(tmpdir(), "gatewright-gate-"));
    const results = path.join(folder, "results.json");
    const env = { ...process.env, GATEWRIGHT_LAB: "auto", [resultsVariable]: results };
    await mustRun([process.execPath, "node_modules/mocha/bin/mocha.js", "--dry-run", "--exit", ...allTests], { env });
    all = JSON.parse(readFileSync(results, "utf8"));
    rmSync(folder, { recursive: true });
  });

  describe("for npm test", () => {
    it("has at least nine in ten of all tests", () => {
      const files = new Set(quick.flat());
      const chosen = all.filter(({ file, title }) => files.has(file) && !longTitle.test(title));
      assert.ok(chosen.length * 10 >= all.length * 9, `${chosen.length} of ${all.length}`);
    });

    it("leaves out only files and tests that exist, and no test of another file with the same title", () => {
      assert.deepEqual(long.flat(), longFiles);
      for (const [file, ends] of Object.entries(longTitles))
        for (const end of ends) {
          const found = all.filter(({ title }) => title.endsWith(end) && longTitle.test(title));
          assert.deepEqual(new Set(found.map((test) => test.file)), new Set([file]), end);
        }
    });
  });

  describe("for the gate", () => {
    it("has at least half of the cluster tests", () => {
      const cluster = all.filter(({ file }) => isInCluster(file));
      const gated = cluster.filter(isGated);
      assert.ok(gated.length * 2 >= cluster.length, `${gated.length} of ${cluster.length}`);
    });

    it("has some tests of every file of cluster tests", () => {
      assert.deepEqual([...long, ...quick].flat().filter(isInCluster), []);
      const files = all.filter(isGated).map(({ file }) => file);
      assert.deepEqual(new Set(files.filter(isInCluster)), new Set(inLab.flat().filter(isInCluster)));
    });
  });
});
