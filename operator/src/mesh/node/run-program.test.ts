import assert from "node:assert/strict";
import { runProgram } from "./run-program.ts";

describe("runProgram()", () => {
  it("calls a timeout a timeout, and nothing else", async () => {
    assert.equal((await runProgram("sleep", ["60"], "", 50)).err, "sleep timed out after 0.05 s");
    assert.equal((await runProgram("sh", ["-c", "echo no >&2; kill $$"])).err, "no\n");
  });
});
