import assert from "node:assert/strict";
import type { Pod } from "@gatewright/crd-types/core/v1";
import { manifest } from "../../../../test/support/manifest.ts";
import { createGraph } from "../../core/lib/index.ts";
import { createStore } from "../../core/store/index.ts";
import { type BackendGuard, createGuardBypassChecks } from "./bypass.ts";

const selector = { namespace: "shop", labels: { app: "cart" } };
const metadata = { ...selector, name: "cart" };
const containers = [{ name: "cart", ports: [{ name: "web", containerPort: 8080 }] }];
const pod: Pod = manifest("Pod", metadata, { spec: { containers } });

describe("a backend that selects the pods of a guarded Service", () => {
  for (const targetPort of [8080, "web"])
    it(`bypasses the guard only at the target port ${targetPort}`, () => {
      const graph = createGraph();
      const store = createStore(graph);
      const guards = graph.source<readonly BackendGuard[]>("guards");
      const { ofPods } = createGuardBypassChecks(graph, store, guards, () => [pod]);
      const spec = { selector: selector.labels, ports: [{ port: 80, targetPort }] };
      store.objects.Service.set("shop/cart", manifest("Service", metadata, { spec }));
      guards.set("shop/cart", [{ filter: "shop/login" }]);
      graph.settle();
      assert.match(ofPods("shop/direct", selector, 8080) ?? "", /would bypass HTTPFilter shop\/login/);
      assert.equal(ofPods("shop/direct", selector, 80), undefined);
    });
});
