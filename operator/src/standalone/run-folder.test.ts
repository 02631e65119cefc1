import assert from "node:assert/strict";
import { existsSync, statSync } from "node:fs";
import { rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { temporaryFolder } from "../../../test/support/temporary-folder.ts";
import { createFolderKeeper, createRunFolder, removeRunFolder } from "./run-folder.ts";

describe("createRunFolder()", () => {
  it("creates a folder that only the user can access", async () => {
    const folder = await createRunFolder({});
    assert.equal(statSync(folder).mode & 0o777, 0o700);
    await removeRunFolder(folder);
    assert(!existsSync(folder));
  });

  it("skips folders that are not writable or would make socket paths too long", async () => {
    const base = temporaryFolder("run");
    for (const place of [join(base, "x".repeat(80)), join(base, "missing")]) {
      const folder = await createRunFolder({ XDG_RUNTIME_DIR: place });
      assert.notEqual(dirname(folder), place);
      await removeRunFolder(folder);
    }
    await rm(base, { recursive: true });
  });
});

describe("createFolderKeeper()", () => {
  it("does not bring a removed folder back once it is closed", async () => {
    const folder = await createRunFolder();
    const keeper = createFolderKeeper(folder);
    await removeRunFolder(folder);
    await Promise.all([keeper.check(), keeper.close()]);
    assert(!existsSync(folder));
  });
});
