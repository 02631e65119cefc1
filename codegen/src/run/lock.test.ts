import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { withLock } from "./lock.ts";

describe("withLock()", () => {
  let folder: string;
  let file: string;
  beforeEach(async () => {
    folder = temporaryFolder("lock");
    file = path.join(folder, "deep/lock");
  });

  const never = () => assert.fail("nobody holds the lock");

  it("runs one process after the other", async () => {
    const events: string[] = [];
    const work = (name: string) => async () => {
      events.push(`${name} begins`);
      await new Promise((resolve) => setImmediate(resolve));
      events.push(`${name} ends`);
      return name;
    };
    const waited: number[] = [];
    const wait = (pid: number) => waited.push(pid);
    const results = await Promise.all([withLock(file, wait, work("a")), withLock(file, wait, work("b"))]);
    assert.deepEqual(results, ["a", "b"]);
    const [first, , third] = events;
    assert.deepEqual(events.slice(0, 2), [first, first?.replace("begins", "ends")]);
    assert.deepEqual(events.slice(2), [third, third?.replace("begins", "ends")]);
    assert.deepEqual(waited, [process.pid]);
  });

  it("releases the lock after a failure", async () => {
    await assert.rejects(
      withLock(file, never, () => Promise.reject(new Error("failed"))),
      /failed/,
    );
    assert.equal(await withLock(file, never, () => Promise.resolve("done")), "done");
  });

  it("ignores the lock of a dead process", async () => {
    const gone = spawnSync(process.execPath, ["--version"]).pid;
    await withLock(file, never, () => Promise.resolve());
    await writeFile(file, String(gone));
    assert.equal(await withLock(file, never, () => readFile(file, "utf8")), String(process.pid));
  });
});
