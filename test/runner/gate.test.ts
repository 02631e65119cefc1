import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import path from "node:path";
import { mustRun } from "../lab/run-command.ts";
import { temporaryFolder } from "../support/temporary-folder.ts";
import { allTests, findTests, isQuick, planTests } from "./plan.ts";
import { readResults, resultsVariable, type TestResult } from "./results.ts";

describe("the choice of tests", function () {
  this.timeout(300_000);
  const inLab = planTests(findTests(allTests)).inLab.flatMap(({ files }) => files);
  let all: readonly TestResult[];
  const isInCluster = (file: string) => file.startsWith("test/cluster/");
  const isGated = ({ outcome }: TestResult) => outcome === "passed";

  before(async () => {
    const folder = temporaryFolder("gate");
    const results = path.join(folder, "results.json");
    const env = { ...process.env, GATEWRIGHT_LAB: "auto", [resultsVariable]: results };
    await mustRun([process.execPath, "node_modules/mocha/bin/mocha.js", "--dry-run", "--exit", ...allTests], { env });
    all = readResults(results);
    rmSync(folder, { recursive: true });
  });

  describe("for npm test", () => {
    it("has at least half of all tests, and none that needs a lab", () => {
      const chosen = all.filter(({ file }) => isQuick(file));
      assert.ok(chosen.length * 2 >= all.length, `${chosen.length} of ${all.length}`);
      assert.deepEqual(inLab.filter(isQuick), []);
    });
  });

  describe("for the gate", () => {
    it("has at least half of the cluster tests", () => {
      const cluster = all.filter(({ file }) => isInCluster(file));
      const gated = cluster.filter(isGated);
      assert.ok(gated.length * 2 >= cluster.length, `${gated.length} of ${cluster.length}`);
    });

    it("has some tests of every file of cluster tests", () => {
      assert.deepEqual(inLab.filter(isInCluster).toSorted(), findTests(["test/cluster"]));
      const files = all.filter(isGated).map(({ file }) => file);
      assert.deepEqual(new Set(files.filter(isInCluster)), new Set(inLab.filter(isInCluster)));
    });
  });
});
