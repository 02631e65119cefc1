import assert from "node:assert/strict";
import { Chart, Testing } from "cdk8s";
import * as gw from "./index.ts";

describe("TrafficExtension", () => {
  const lua = { inlineCode: "function envoy_on_request(handle) end" };
  const gatewayIn = (chart: Chart) => new gw.Gateway(chart, "web", { listeners: { http: gw.Listener.http() } });
  const rootChart = () => new Chart(Testing.app(), "root", { namespace: "gatewright-system" });

  it("targets a Gateway construct", () => {
    const chart = rootChart();
    const gateway = gatewayIn(chart);
    new gw.TrafficExtension(chart, "script", { targets: [gateway], phase: "AUTHZ", lua });
    const targetRefs = [{ group: "gateway.networking.k8s.io", kind: "Gateway", name: gateway.name }];
    assert.deepEqual(Testing.synth(chart)[0].spec, { targetRefs, phase: "AUTHZ", lua });
  });

  it("rejects a target in another namespace at synth", () => {
    const chart = rootChart();
    const targets = [gatewayIn(new Chart(chart.node.root, "shop", { namespace: "shop" }))];
    new gw.TrafficExtension(chart, "script", { targets, lua });
    assert.throws(
      () => Testing.synth(chart),
      /spec.targetRefs\[0\]: Gateway .* is in namespace shop.*selector.*registered/,
    );
  });

  it("rejects an empty list of targets, which would mean all Gateways", () => {
    const chart = rootChart();
    new gw.TrafficExtension(chart, "script", { targets: [], lua });
    assert.throws(() => Testing.synth(chart), /spec.targetRefs: it is empty/);
  });

  it("rejects two forms of code, in the compiler and at synth", () => {
    const chart = rootChart();
    // @ts-expect-error Only one form is allowed.
    new gw.TrafficExtension(chart, "both", { lua, wasm: { url: "example.com/plugin:1" } });
    assert.throws(() => Testing.synth(chart), /exactly one of wasm, lua or dynamicModule/);
  });
});
