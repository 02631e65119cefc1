import assert from "node:assert/strict";
import { createFakeApiServer } from "../../../cluster/kubernetes/testing/index.ts";
import { controllerAnnotation } from "../../../core/kubernetes-facts/index.ts";
import { createClusterFacts } from "../cluster-facts.ts";
import { createClusterReader } from "../reader.ts";
import { checkGuards } from "./guards.ts";

const login = { kind: "HTTPFilter", metadata: { namespace: "shop", name: "login" } };

async function diagnose(topic: string, saved: object, controller = "ours"): Promise<string> {
  const metadata = { name: `gatewright-${topic}-1`, annotations: { [controllerAnnotation]: controller } };
  const body = { items: [{ metadata, data: { 0: JSON.stringify(saved) } }] };
  const reader = createClusterReader({ ...createFakeApiServer(), request: async () => ({ status: 200, body }) });
  const facts = createClusterFacts(reader, {
    namespace: "system",
    mesh: false,
    kubernetesVersion: "",
    controllerName: "",
    nowMs: 0,
  });
  const results = await checkGuards({
    ...facts,
    served: async () => ({ controller: "ours", classes: [], gateways: [] }),
  });
  return results.map(({ verdict, message }) => `${verdict} ${message}`).join();
}

describe("the doctor's check of guards", () => {
  it("names lost, kept and pruned guards", async () => {
    const hold = { guard: "HTTPFilter shop/login", role: "authentication", via: "" };
    const holds = {
      "HTTPRoute shop/admin": { holds: [{ ...hold, isDeleted: true }] },
      "Service shop/app": { holds: [hold] },
    };
    assert.equal(await diagnose("holds", holds), "error HTTPRoute shop/admin has lost its guard HTTPFilter shop/login");
    assert.match(await diagnose("guards", login), /^error HTTPFilter shop\/login was deleted with its CRD/);
    assert.match(await diagnose("specs", { ...login, pruned: ["spec.jwt"] }), /^error .*login: .* pruned spec.jwt/);
  });

  it("passes over a spec that is whole, and over another operator's guards", async () => {
    assert.match(await diagnose("specs", login), /^ok/);
    assert.match(await diagnose("guards", login, "theirs"), /^ok/);
  });
});
