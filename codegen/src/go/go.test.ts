import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import path from "node:path";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { buildGoCommand, runWithGo } from "./go.ts";

describe("runWithGo()", () => {
  it("passes input, reports lines as they arrive, and returns the exit code", async () => {
    const lines: string[] = [];
    const script =
      'process.stdin.on("data", (d) => process.stdout.write(d)).on("end", () => { console.error("a\\nb"); process.exitCode = 3; })';
    const result = await runWithGo(process.execPath, ["-e", script], {
      cwd: tmpdir(),
      input: "hello",
      report: (line) => lines.push(line),
    });
    assert.deepEqual(result, { exitCode: 3, stdout: "hello", stderr: "a\nb" });
    assert.deepEqual(lines, ["a", "b"]);
  });

  it("works with a command that does not read its input", async () => {
    const input = "x".repeat(1_000_000);
    const result = await runWithGo(process.execPath, ["-e", "process.exit(1)"], { cwd: tmpdir(), input });
    assert.equal(result.exitCode, 1);
  });
});

describe("buildGoCommand()", function () {
  this.timeout(60_000);
  let folder: string;
  let oldPath: string | undefined;
  beforeEach(async () => {
    folder = temporaryFolder("go");
    oldPath = process.env["PATH"];
  });
  afterEach(async () => {
    if (oldPath !== undefined) process.env["PATH"] = oldPath;
  });

  it("says what to install if Go is missing", async () => {
    process.env["PATH"] = folder;
    await assert.rejects(
      buildGoCommand(folder, "thing", path.join(folder, "thing"), () => {}),
      /^CodegenError: Go was not found\. .*install Go 1\.27 or newer \(https:\/\/go\.dev\/dl\/\)/,
    );
  });

  it("includes the compiler's errors", async () => {
    await writeFile(path.join(folder, "go.mod"), "module example.com/broken\n\ngo 1.26\n");
    await assert.rejects(
      buildGoCommand(folder, "thing", path.join(folder, "thing"), () => {}),
      /^CodegenError: thing cannot be built:\n[^]*cmd\/thing/,
    );
  });
});
