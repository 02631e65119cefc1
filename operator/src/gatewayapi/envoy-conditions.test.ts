import assert from "node:assert/strict";
import { createGraph } from "../core/lib/index.ts";
import { whyNoEnvoyRuns } from "./envoy-conditions.ts";
import type { ProxyState } from "./inputs.ts";

describe("whyNoEnvoyRuns()", () => {
  it("reports absent Envoys only if a pending Gateway has no ready one", () => {
    const proxyStates = createGraph().source<ProxyState>("proxyStates");
    const answerFor = (state: ProxyState) => {
      proxyStates.set("shop/web", state);
      return whyNoEnvoyRuns({ proxyStates }, "shop/web");
    };
    assert.equal(answerFor({ kind: "pending", message: "no image" }), "no Envoy of Gateway shop/web is ready");
    assert.equal(answerFor({ kind: "pending", message: "no address", hasReadyEnvoy: true }), undefined);
    assert.equal(answerFor({ kind: "ready" }), undefined);
  });
});
