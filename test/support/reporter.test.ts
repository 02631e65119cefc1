import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { temporaryFolder } from "./temporary-folder.ts";

const mocha = path.resolve(import.meta.dirname, "../../node_modules/mocha/bin/mocha.js");
const reporter = path.join(import.meta.dirname, "reporter.ts");

function run(bodies: Readonly<Record<string, string>>, graceMs: number) {
  const cwd = temporaryFolder("reporter");
  for (const [name, body] of Object.entries(bodies))
    writeFileSync(path.join(cwd, name), `describe("${name}", () => { it("runs", function () { ${body} }); });`);
  const env = { ...process.env, GATEWRIGHT_TEST_GRACE_MS: String(graceMs) };
  const { status, stdout } = spawnSync(process.execPath, [mocha, "--reporter", reporter, ...Object.keys(bodies)], {
    cwd,
    env,
    encoding: "utf8",
    timeout: 15_000,
  });
  rmSync(cwd, { recursive: true });
  return { status, lines: stdout.trimEnd().split("\n") };
}

describe("the reporter", () => {
  it("ends with the counts", () => {
    const { status, lines } = run({ "a.cjs": "", "b.cjs": "throw new Error()", "c.cjs": "this.skip()" }, 60_000);
    assert.deepEqual([status, lines.at(-1)], [1, "1 passed, 1 failed, 1 skipped"]);
  });

  it("fails a run that leaves a server open, and names the file", () => {
    const leak = 'require("node:net").createServer().listen(0, "127.0.0.1")';
    const { status, lines } = run({ "a.cjs": "", "b.cjs": leak, "c.cjs": "" }, 10);
    assert.ok(lines.includes("  TCPServerWrap, open since b.cjs"), lines.join("\n"));
    assert.deepEqual([status, lines.at(-1)], [1, "3 passed, 1 failed, 0 skipped"]);
  });
});
