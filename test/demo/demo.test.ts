import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readdir } from "node:fs/promises";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { envoyBinary } from "../support/envoy.ts";
import { findInPath } from "../support/needs.ts";
import { buildGreetings } from "./greeting.ts";

describe("npm run demo", function () {
  this.timeout(120_000);

  const program = fileURLToPath(new URL("demo.ts", import.meta.url));

  it("shows what it promises, ends by itself and leaves nothing behind", async () => {
    const env = { ...process.env, GATEWRIGHT_ENVOY: await envoyBinary() };
    const folders = async () => (await readdir(tmpdir())).filter((name) => name.startsWith("gatewright-demo-"));
    const before = await folders();
    const { stdout } = await promisify(execFile)(process.execPath, ["--conditions=source", program], { env });
    assert.match(stdout, /POST \/cart from https:\/\/other.example +403/);
    assert.match(stdout, /refused at synthesis:\n.*\[shop\/same-origin\] .*filterEnabled/);
    assert.match(stdout, /GET \/pay, with the bundle deleted +5\d\d .* the backend gets nothing/);
    const compiles = process.platform === "linux" && findInPath(process.env["CC"] || "cc") !== undefined;
    assert.match(stdout, compiles ? /3\. A native module/ : /3\. A Lua script/);
    assert.match(stdout, /[1-9]\d* by the old build, [1-9]\d* by the new one, 0 failed/);
    assert.match(stdout, /All as expected/);
    assert.deepEqual(await folders(), before);
  });

  it("says that there is no C compiler, and takes Lua", async function () {
    if (process.platform !== "linux") this.skip();
    const { whyLua, hello, bonjour } = await buildGreetings(tmpdir(), "absent-compiler");
    assert.equal(whyLua, "There is no C compiler (absent-compiler was not found)");
    assert.ok("lua" in hello && "lua" in bonjour);
    assert.notDeepEqual(hello, bonjour);
  });
});
