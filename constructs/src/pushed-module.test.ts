import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { Testing } from "cdk8s";
import { stringify } from "yaml";
import { temporaryFolder } from "../../test/support/temporary-folder.ts";
import * as gw from "./index.ts";
import { chartIn } from "./testing/apps.ts";

const source = { url: `oci://registry.example.com/hello:1@sha256:${"a".repeat(64)}`, sha256: "1".repeat(64) };
const dynamicModule = { filterName: "hello", filterConfig: { greeting: "on", limit: null }, ...source };
const pushed = {
  apiVersion: "extensions.istio.io/v1alpha1",
  kind: "TrafficExtension",
  metadata: { name: "hello", namespace: "gatewright-system" },
  spec: { phase: "AUTHZ", selector: { matchLabels: { team: "shop" } }, dynamicModule },
};

describe("PushedModule", () => {
  let file: string;
  beforeEach(() => {
    file = path.join(temporaryFolder("pushed"), "hello.yaml");
    writeFileSync(file, stringify(pushed, { version: "1.1" }));
  });
  afterEach(() => rmSync(path.dirname(file), { recursive: true }));
  const create = (options: Partial<gw.PushedModuleOptions> = {}) =>
    new gw.PushedModule(chartIn(Testing.app(), "gatewright-system"), "hello", { file, ...options });

  it("writes the object of the file", () => {
    assert.deepEqual(create().toJson(), pushed);
    assert.deepEqual(create({ phase: undefined as never }).toJson(), pushed);
  });

  it("replaces the fields that its options name, and keeps the URL and the hash", () => {
    const filterConfig = { greeting: "hi" };
    const targets = [gw.Gateway.fromName("web")];
    const { metadata, spec } = create({ metadata: { name: "hi" }, targets, dynamicModule: { filterConfig } }).toJson();
    assert.deepEqual(metadata, { name: "hi", namespace: "gatewright-system" });
    assert.deepEqual(spec, {
      phase: "AUTHZ",
      targetRefs: [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: "web" }],
      dynamicModule: { ...dynamicModule, filterConfig },
    });
  });

  it("says what is wrong with the file or the options", () => {
    assert.throws(() => Testing.synth(create({ wasm: { pluginName: "a" } }).chart), /spec\.wasm/);
    assert.throws(() => Testing.synth(create({ stray: 1 } as never).chart), /stray/);
    assert.throws(
      () => create({ file: `${file}.old` }),
      /hello: .*hello\.yaml\.old does not exist; .*module push --out/,
    );
    for (const text of ["", "a: [", stringify({ ...pushed, spec: { dynamicModule: { filterName: "hello" } } })]) {
      writeFileSync(file, text);
      assert.throws(() => create(), /hello\.yaml is not one TrafficExtension with the hash of a module/);
    }
  });
});
