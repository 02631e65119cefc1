import assert from "node:assert/strict";
import { Testing } from "cdk8s";
import { MeshConfig } from "./index.ts";

describe("a patch in a MeshConfig", () => {
  it("keeps the nulls that remove fields", () => {
    const template = { spec: { containers: [{ name: "envoy", resources: null }] } };
    const patches = [{ kind: "Deployment", value: { spec: { replicas: null, template } } }] as const;
    const settings = new MeshConfig(Testing.chart(), "settings", { proxy: { patches } });
    assert.deepEqual(settings.toJson().spec.proxy.patches, patches);
  });
});
