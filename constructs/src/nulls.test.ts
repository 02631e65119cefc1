import assert from "node:assert/strict";
import { ConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_metadata/v3/set_metadata_pb";
import { JsonPatch, Lazy, Testing } from "cdk8s";
import * as gw from "./index.ts";

const free = { limit: null, list: [1, null, { inner: null }] };

describe("a null", () => {
  it("stays in the patches of a MeshConfig, where it removes a field", () => {
    const template = { spec: { containers: [{ name: "envoy", resources: null }] } };
    const patches = [{ kind: "Deployment", value: { spec: { replicas: null, template } } }] as const;
    const settings = new gw.MeshConfig(Testing.chart(), "settings", { proxy: { patches } });
    assert.deepEqual(settings.toJson().spec.proxy.patches, patches);
  });

  it("stays in the configuration of code, also in a Lazy", () => {
    const [chart, url] = [Testing.chart(), "oci://registry.example.com/code:1"];
    const plugin = new gw.TrafficExtension(chart, "plugin", { wasm: { url, pluginConfig: free } });
    assert.deepEqual(plugin.toJson().spec.wasm.pluginConfig, free);
    const filterConfig = Lazy.any({ produce: () => free });
    const module = new gw.TrafficExtension(chart, "module", { dynamicModule: { url, filterName: "a", filterConfig } });
    assert.deepEqual(module.toJson().spec.dynamicModule.filterConfig, free);
    const filter = gw.FilterConfig.moduleOverride({ name: module, filterConfig: free });
    assert.deepEqual(new gw.HttpFilter(chart, "override", { filter }).toJson().spec.moduleOverride.filterConfig, free);
  });

  it("stays only in the free-form parts of an opaque filter", () => {
    const filter = gw.FilterConfig.of(ConfigSchema, { metadata: [{ value: free, allow_overwrite: null as never }] });
    const { metadata } = new gw.HttpFilter(Testing.chart(), "metadata", { filter }).toJson().spec.typedConfig;
    assert.deepEqual(metadata, [{ value: free }]);
  });

  it("gives way to a JsonPatch", () => {
    const plugin = new gw.TrafficExtension(Testing.chart(), "plugin", {
      wasm: { url: "oci://a.io/b:1", pluginConfig: free },
    });
    plugin.addJsonPatch(JsonPatch.add("/spec/wasm/pluginConfig/limit", 5));
    assert.equal(plugin.toJson().spec.wasm.pluginConfig.limit, 5);
  });
});
