import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { byLine, outputPaths, type Outputs, withOutputs } from "./outputs.ts";

async function linesOf(output: keyof Outputs, script: string) {
  const folder = temporaryFolder("outputs");
  const lines: string[] = [];
  await withOutputs(folder, { outputs: { [output]: byLine((line) => lines.push(line)) } }, async (stdio) => {
    await rm(folder, { recursive: true });
    await once(spawn("/bin/sh", ["-c", script], { stdio }), "exit");
  });
  return lines;
}

describe("withOutputs()", () => {
  it("lets a process open each output by its path, even if the folder was deleted", async () => {
    assert.deepEqual(await linesOf("stdout", "echo plain; echo opened >/dev/stdout"), ["plain", "opened"]);
    for (const name of ["accessLog", "requests"] as const)
      assert.deepEqual(await linesOf(name, `echo discarded; echo kept >>${outputPaths[name]}`), ["kept"]);
  });

  it("joins the pieces of a line, also within a character", async () => {
    const script = String.raw`printf 'one\ncaf\303'; sleep 0.05; printf '\251\n'`;
    assert.deepEqual(await linesOf("stdout", script), ["one", "café"]);
  });

  it("ends the line that a process has left unfinished", async () => {
    assert.deepEqual(await linesOf("stdout", "printf half"), ["half"]);
  });
});
