import assert from "node:assert/strict";
import type { GatewayClass } from "@gatewright/crd-types/gateway/v1";
import { createFakeApiServer, createManualTime, failure } from "../../cluster/kubernetes/testing/index.ts";
import { silentLogger } from "../../core/lib/index.ts";
import { createFirstClass } from "./first-class.ts";

const path = "/apis/gateway.networking.k8s.io/v1/gatewayclasses/edge";
const controllerName = "example.com/edge";

function open(options: { readonly gatewayClass?: string }, known?: object) {
  const [api, clock] = [createFakeApiServer(), createManualTime()];
  const classes = { get: () => known as GatewayClass | undefined };
  const { create } = createFirstClass({ ...options, api, clock, classes, controllerName, logger: silentLogger });
  return { api, clock, create };
}

describe("createFirstClass()", () => {
  it("creates a missing class", async () => {
    const { api, create } = open({ gatewayClass: "edge" });
    await create();
    assert.deepEqual(api.get(path)?.["spec"], { controllerName });
  });

  it("sends nothing without a name, or if the class exists", async () => {
    for (const { api, create } of [open({}), open({ gatewayClass: "edge" }, { spec: { controllerName } })]) {
      await create();
      assert.deepEqual(api.requests, []);
    }
  });

  it("leaves a class alone that somebody has just created", async () => {
    const { api, clock, create } = open({ gatewayClass: "edge" });
    const theirs = api.put(path, { metadata: { name: "edge" }, spec: { controllerName, description: "theirs" } });
    await create();
    await clock.advance(60_000);
    assert.deepEqual([api.get(path), api.requests.length], [theirs, 1]);
  });

  it("lets the operator start if it fails, and tries again", async () => {
    const { api, clock, create } = open({ gatewayClass: "edge" });
    const allow = api.intercept(() => failure(403, "Forbidden", "no"));
    await create();
    assert.equal(api.get(path), undefined);
    allow();
    await clock.advance(60_000);
    assert.notEqual(api.get(path), undefined);
  });
});
