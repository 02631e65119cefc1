import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { temporaryFolder } from "./temporary-folder.ts";

describe("the cache of a test process", () => {
  let user: string;
  beforeEach(() => {
    user = realpathSync(temporaryFolder("user"));
  });
  afterEach(() => rmSync(user, { recursive: true }));

  it("shares the user's programs but not their modules, and deletes neither when the process exits", () => {
    const [program, module] = [path.join(user, "tools", "program"), path.join(user, "modules", "module")];
    for (const file of [program, module]) {
      mkdirSync(path.dirname(file));
      writeFileSync(file, "");
    }
    const script = `
      import "./own-cache.ts";
      import { existsSync } from "node:fs";
      import { sharedCacheFolder } from "./cache-folders.ts";
      const own = process.env.GATEWRIGHT_CACHE;
      const found = ["tools/program", "modules/module"].filter((file) => existsSync(own + "/" + file));
      console.log(JSON.stringify({ own, found, tools: sharedCacheFolder("tools") }));`;
    const printed = execFileSync(process.execPath, ["--input-type=module", "--eval", script], {
      cwd: import.meta.dirname,
      env: { ...process.env, GATEWRIGHT_CACHE: user },
    });
    const { own, ...seen } = JSON.parse(String(printed));
    assert.deepEqual(seen, { found: ["tools/program"], tools: path.join(user, "tools") });
    assert.deepEqual([own, program, module].map(existsSync), [false, true, true]);
  });

  it("is set up for this process too", () => {
    assert.match(process.env["GATEWRIGHT_CACHE"] ?? "", /gatewright-cache-/);
  });
});
