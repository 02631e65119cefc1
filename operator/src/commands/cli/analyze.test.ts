import assert from "node:assert/strict";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { captureIo } from "../../../../test/support/capture-io.ts";
import { classWithModules, moduleExtension, pullSecret } from "../../../../test/support/module-manifests.ts";
import { buildModule } from "../../../../test/support/native-module.ts";
import { temporaryFolder } from "../../../../test/support/temporary-folder.ts";
import { runCli } from "./program.ts";

describe("gatewright analyze", function () {
  this.timeout(30_000);
  const folder = temporaryFolder("analyze");

  async function moduleFile(use: "http" | "network") {
    const { bytes, sha256 } = await buildModule(use);
    await writeFile(join(folder, use), bytes);
    return { url: `file://${folder}/${use}`, sha256 };
  }

  async function analyze(version: string, items: readonly object[], ...args: string[]) {
    const file = join(folder, "list.json");
    await writeFile(
      file,
      JSON.stringify({ apiVersion: "v1", kind: "List", items: [pullSecret('{"auths":{}}'), ...items] }),
    );
    const io = captureIo();
    const code = await runCli(["analyze", "--envoy-version", version, file, ...args], { ...io, env: { HOME: folder } });
    return [code, io.written()] as const;
  }

  it("accepts the next version of Envoy, and not the one after it", async () => {
    const objects = [moduleExtension(await moduleFile("http"))];
    assert.deepEqual(await analyze("v1.41.3", objects), [
      0,
      "compatible    TrafficExtension gatewright-system/hello\n",
    ]);
    assert.deepEqual(await analyze("1.42", objects), [
      1,
      "incompatible  TrafficExtension gatewright-system/hello: the module requires Envoy 1.40 to 1.41, but the proxy runs 1.42\n",
    ]);
  });

  it("checks registered modules, even if versions are not enforced", async () => {
    const registered = [{ name: "net", filterName: "net", envoyVersion: "1.39", ...(await moduleFile("network")) }];
    const [code, out] = await analyze(
      "1.41",
      classWithModules({ registered, versionEnforcement: "Disabled" }),
      "-o",
      "json",
    );
    assert.equal(code, 1);
    assert.partialDeepStrictEqual(JSON.parse(out), {
      modules: [{ module: "MeshConfig gatewright-system/mesh, module net", verdict: "incompatible" }],
    });
  });

  it("fails if it cannot check a module", async () => {
    const [code, out] = await analyze("1.41", [
      moduleExtension({ url: `file://${folder}/none`, sha256: "a".repeat(64) }),
    ]);
    assert.match(`${code} ${out}`, /^1 unknown .* there is no file/);
    assert.deepEqual(await analyze("1.41", [moduleExtension({})]), [1, ""]);
    assert.deepEqual(await analyze("latest", []), [2, ""]);
  });
});
