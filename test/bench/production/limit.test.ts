import assert from "node:assert/strict";
import { joinDocuments } from "../../e2e/support/manifests.ts";
import { tablesOf } from "../../explain/support/tables.ts";
import { gatewayName } from "../cluster/objects.ts";
import { backendOf, commonObjects, exampleRoute, ofExample, withSpec } from "./example.ts";
import { neverReached } from "./setups.ts";

const limit = ofExample<{ localRateLimit: { requests: number } }>("HTTPFilter", "limit");

/** The keys of the filter state in which the hosts tell a backstop what a request costs. */
async function chargesWith(requests: number): Promise<readonly string[]> {
  const objects = [
    withSpec(ofExample("Gateway", gatewayName), { infrastructure: undefined }),
    withSpec(limit, { localRateLimit: { ...limit.spec.localRateLimit, requests } }),
    ...commonObjects,
    ...backendOf("app"),
    exampleRoute("app", []),
  ];
  const { virtualHost } = (await tablesOf(joinDocuments(...objects.map((each) => JSON.stringify(each))))).xds;
  const bodies = [...virtualHost.keys()].flatMap((key) => virtualHost.get(key)?.body ?? []);
  return (
    Buffer.concat(bodies)
      .toString("latin1")
      .match(/gatewright\.[\w.-]+\.cost/g) ?? []
  );
}

describe("the limit of the production workload", () => {
  it("charges its backstop, as the example's limit does", async () => {
    const ofExampleLimit = await chargesWith(limit.spec.localRateLimit.requests);
    assert.notDeepEqual(ofExampleLimit, []);
    assert.deepEqual(await chargesWith(neverReached), ofExampleLimit);
  });
});
