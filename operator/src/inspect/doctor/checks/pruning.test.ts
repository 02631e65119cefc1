import assert from "node:assert/strict";
import { keepAnnotations } from "@gatewright/crd-types/internal";
import { createFakeApiServer } from "../../../cluster/kubernetes/testing/index.ts";
import { createClusterFacts } from "../cluster-facts.ts";
import { createClusterReader } from "../reader.ts";
import { checkPruning } from "./pruning.ts";

const metadata = (name: string, annotations = {}) => ({ namespace: "infra", name, annotations });
const targetRefs = [{ kind: "Gateway", name: "web" }];
const auth = { targetRefs, apiKeyAuth: { keysFrom: { name: "keys" } } };

const lists: Readonly<Record<string, readonly object[]>> = {
  gateways: [{ metadata: metadata("web", keepAnnotations) }],
  httpfilters: [
    { kind: "HTTPFilter", metadata: metadata("sso"), spec: auth },
    { kind: "HTTPFilter", metadata: metadata("kept", keepAnnotations), spec: auth },
  ],
  trafficextensions: [
    { kind: "TrafficExtension", metadata: metadata("script"), spec: { phase: "AUTHN" } },
    { kind: "TrafficExtension", metadata: metadata("stats"), spec: { targetRefs, phase: "STATS" } },
  ],
};

describe("the doctor's check of pruning", () => {
  it("names the guards that are not kept with their Gateway", async () => {
    const reader = createClusterReader({
      ...createFakeApiServer(),
      request: async ({ path }) => ({ status: 200, body: { items: lists[path.split("/").at(-1) ?? ""] } }),
    });
    const options = { namespace: "system", mesh: false, kubernetesVersion: "", controllerName: "", nowMs: 0 };
    const served = async () => ({ controller: "ours", classes: [], gateways: [] });
    const results = await checkPruning({ ...createClusterFacts(reader, options), served });
    assert.deepEqual(
      results.map(({ message }) => message.split(" is protected")[0]),
      ["HTTPFilter infra/sso: Gateway infra/web", "TrafficExtension infra/script: Gateway infra/web"],
    );
  });
});
