import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import path from "node:path";
import { runCommand } from "../lab/run-command.ts";
import { allTests, planTests } from "./plan.ts";
import { formatSummary } from "./results.ts";

const labMode = JSON.stringify(import.meta.resolve("../lab/testing/lab-mode.ts"));
const inLab = [
  `import { describeInLab, slow } from ${labMode};`,
  'describeInLab("in a lab", () => { it("is quick", () => {}); slow.it("is slow", async () => {}); });',
].join("\n");

describe("the runner", function () {
  this.timeout(60_000);
  let cwd: string;
  beforeEach(() => (cwd = mkdtempSync(path.join(tmpdir(), "gatewright-runner-"))));
  afterEach(() => rmSync(cwd, { recursive: true }));

  /** The cache is empty, so the lab has not been built. */
  async function run(files: Readonly<Record<string, string>>, variables: NodeJS.ProcessEnv = {}) {
    writeFileSync(
      path.join(cwd, ".mocharc.json"),
      JSON.stringify({ reporter: path.resolve("test/support/reporter.ts") }),
    );
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(cwd, name), text);
    const env = { ...process.env, CI: "", GATEWRIGHT_LAB: "", GATEWRIGHT_CACHE: cwd, ...variables };
    const main = [process.execPath, "--conditions=source", path.join(import.meta.dirname, "main.ts"), "*.mjs"];
    const { code, stdout } = await runCommand(["sh", "-c", 'cd "$0" && exec "$@"', cwd, ...main], { env });
    return { code, stdout, last: stdout.trimEnd().split("\n").at(-1) };
  }

  it("adds up all processes, and shows what failed and what was slowest", async () => {
    const { code, stdout, last } = await run({
      "a.mjs": 'it("passes", () => {}); it("is skipped");',
      "b.mjs": 'it("fails", () => { throw new Error("the cause"); });',
    });
    assert.deepEqual([code, last], [1, "1 passed, 1 failed, 1 skipped"]);
    assert.match(stdout, /Error: the cause[^]*the slowest files:[^]*failed:\n {2}b\.mjs: fails\n {6}Error: the cause/);
  });

  it("fails for a file that cannot be loaded, and for a process that is killed or ends early", async () => {
    const { code, last } = await run({
      "a.mjs": "not JavaScript",
      "b.mjs": 'it("is killed", () => process.kill(process.pid, "SIGKILL"));',
      "c.mjs": 'it("exits", () => process.exit(0));',
    });
    assert.deepEqual([code, last], [1, "0 passed, 3 failed, 0 skipped"]);
  });

  for (const [variables, code, last] of [
    [{}, 0, "0 passed, 0 failed, 2 skipped"],
    [{ GATEWRIGHT_LAB: "1" }, 0, "2 passed, 0 failed, 0 skipped"],
    [{ GATEWRIGHT_LAB: "auto" }, 0, "0 passed, 0 failed, 2 skipped"],
    [{ GATEWRIGHT_LAB: "auto", CI: "true" }, 1, "0 passed, 1 failed, 2 skipped"],
  ] as const)
    it(`ends with "${last}" without a lab, for ${JSON.stringify(variables)}`, async () => {
      const found = await run({ "a.mjs": inLab }, variables);
      assert.deepEqual([found.code, found.last], [code, last], found.stdout);
    });

  it("says in its last lines how to run the tests that it has left out", () => {
    const summary = formatSummary([], ["npm test -- --all"]);
    assert.equal(summary, "to run the other tests:\n  npm test -- --all\n\n0 passed, 0 failed, 0 skipped");
  });

  it("plans each test file of the repository once", async () => {
    const { long, quick, inLab: labs } = planTests(allTests);
    const { stdout } = await runCommand([
      "find",
      ".",
      "-name",
      "*.test.ts",
      "-not",
      "-path",
      "*/node_modules/*",
      "-not",
      "-path",
      "./.cache/*",
    ]);
    const found = stdout
      .trim()
      .split("\n")
      .map((file) => path.normalize(file));
    assert.deepEqual([...long, ...quick, ...labs].flat().toSorted(), found.toSorted());
  });
});
