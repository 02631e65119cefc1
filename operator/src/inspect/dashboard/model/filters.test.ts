import assert from "node:assert/strict";
import { describeFilters, extensionsByPort } from "./filters.ts";

describe("extensionsByPort()", () => {
  it("marks an extension whose new build runs on one Envoy first", () => {
    const extensions = ["old", "new"].map((name) => ({
      origin: { kind: "TrafficExtension", namespace: "a", name },
      stage: "last",
      code: { kind: "native" },
    }));
    const ir = { listeners: new Map([["a/gw|80", { extensions }]]) };
    const statuses = new Map([["TrafficExtension a/new", { status: { conditions: [{ reason: "OnFirstEnvoy" }] } }]]);
    const uses = extensionsByPort(ir as never, statuses as never).get("Gateway a/gw 80");
    assert.deepEqual(
      uses?.map(({ name }) => name),
      ["extension old", "extension new (new on one Envoy)"],
    );
  });
});

describe("describeFilters()", () => {
  it("shows mTLS, and the filters that the node of the backend's pod runs", () => {
    const receiver = { policy: "shop/cart", filters: [{ key: "shop/admins", isGuard: true }] };
    const action = { kind: "forward", backends: [{ cluster: "c", weight: 1, receiver }], mirrors: [] };
    assert.deepEqual(
      describeFilters({ action } as never).map(({ name, role, object }) => `${name}: ${role} ${object?.kind}`),
      ["mTLS: guard ServicePolicy", "admins at the pod's node: guard HTTPFilter"],
    );
  });
});
