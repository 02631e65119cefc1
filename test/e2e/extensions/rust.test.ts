// Needs Rust with a wasm target: GATEWRIGHT_WASM_TARGET=wasm32-wasip1 npx mocha test/e2e/extensions/rust.test.ts
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { calloutGrant, extension } from "../../support/extension-manifests.ts";
import { moduleExtension } from "../../support/module-manifests.ts";
import { needProgram } from "../../support/needs.ts";
import { type ExtendedGateway, startExtendedGateway } from "../support/extensions.ts";

const run = promisify(execFile);
const support = join(import.meta.dirname, "../../support");

describe("extensions in Rust", function () {
  this.timeout(600_000);
  const target = process.env["GATEWRIGHT_WASM_TARGET"];
  if (target === undefined) it("need a toolchain: GATEWRIGHT_WASM_TARGET names its wasm target");
  else describeRust(target);
});

function describeRust(target: string): void {
  let gateway: ExtendedGateway;
  let file: object;
  before(async () => {
    gateway = await startExtendedGateway();
    const flags = ["--release", "--locked", `--target=${target}`, `--target-dir=${gateway.folder}`];
    await run(needProgram("cargo"), ["build", ...flags], { cwd: join(support, "sdk-plugin") });
    file = await gateway.ship(await readFile(join(gateway.folder, target, "release/sdk_plugin.wasm")));
  });
  after(() => gateway.close());

  const result = async (path: string, name: string) =>
    (await gateway.answers(202, path, { headers: { "x-target": name } })).body;

  it("gives a plugin of the proxy-wasm SDK configuration, properties, bodies, timers, shared data and metrics", async () => {
    const vmConfig = { env: [{ name: "GREETING", value: "hi" }] };
    await gateway.apply(extension("sdk", { wasm: { ...file, vmConfig, pluginConfig: { a: 1 } } }));
    const { headers, body } = await gateway.stamps("x-ticked", "yes");
    assert.deepEqual([headers["x-plugin-config"], headers["x-host"]], ['{"a":1}', "app.example"]);
    assert.equal(headers["x-greeting"], target.includes("wasi") ? "hi" : undefined);
    assert.ok(Number(headers["x-requests"]) > 0);
    assert.match(body, /"APP"/);
    assert.doesNotMatch(gateway.product.output(), /restricted/i);
  });

  it("denies its undeclared calls with errors that the SDK handles", async () => {
    const declared = "outbound|80||helper.team-a.svc.cluster.local";
    const backendRefs = [{ namespace: "team-a", name: "helper", port: 80 }];
    await gateway.apply(extension("sdk", { wasm: file }));
    assert.equal(await result("/http", declared), "Some(InternalFailure)");
    await gateway.apply(extension("sdk", { wasm: file, backendRefs }), calloutGrant);
    await gateway.when(({ body }) => body.includes('"helper"'), "/http", { headers: { "x-target": declared } });
    assert.equal(await result("/http", "gatewright-ads"), "Some(BadArgument)");
    for (const path of ["/grpc", "/stream"]) {
      assert.equal(await result(path, declared), "None");
      assert.equal(await result(path, "gatewright-ads"), "Some(ParseFailure)");
    }
    assert.equal(await result("/foreign", "compress"), "None");
    assert.equal(await result("/foreign", "set_envoy_filter_state"), "Some(NotFound)");
  });

  it("runs a dynamic module, and finds the ABI version in its file", async () => {
    const library = join(gateway.folder, "librust.so");
    await run(needProgram("rustc"), [
      "-O",
      "--edition=2024",
      "--crate-type=cdylib",
      "-o",
      library,
      join(support, "rust-module.rs"),
    ]);
    const module = await gateway.ship(await readFile(library));
    await gateway.apply(JSON.stringify(moduleExtension({ ...module, imagePullSecret: undefined })));
    await gateway.stamps("x-greeting", "rust");
  });
}
