import assert from "node:assert/strict";
import { readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { createFileCache } from "./file-cache.ts";
import { silentLogger } from "./logger.ts";

describe("createFileCache()", () => {
  let root: string;
  beforeEach(() => (root = temporaryFolder("file-memory")));

  it("keeps a text in a file that only its user may read, and removes the file for the empty text", () => {
    const folder = join(root, "records");
    const open = () => createFileCache(folder, silentLogger, "");
    open().write("a", "{}");
    assert.deepEqual([open().read("a"), readdirSync(folder)], ["{}", ["a.json"]]);
    assert.equal(statSync(join(folder, "a.json")).mode & 0o777, 0o600);
    open().write("a", "");
    assert.deepEqual([open().read("a"), readdirSync(folder)], [undefined, []]);
  });

  it("warns if it cannot write", () => {
    writeFileSync(join(root, "taken"), "");
    const warnings: unknown[] = [];
    const logger = { ...silentLogger, warn: (_: unknown, message: string) => void warnings.push(message) };
    createFileCache(join(root, "taken"), logger, "not saved").write("a", "{}");
    assert.deepEqual(warnings, ["not saved"]);
  });
});
