import assert from "node:assert/strict";
import { joinDocuments } from "../../e2e/support/manifests.ts";
import { tablesOf } from "../../explain/support/tables.ts";
import { gatewayName } from "../cluster/objects.ts";
import { backendOf, commonObjects, exampleRoute, ofExample, withSpec } from "./example.ts";
import { neverReached } from "./setups.ts";

const limit = ofExample<{ localRateLimit: { requests: number } }>("HTTPFilter", "limit");

/** The entries of the chain that the hosts switch on or charge for the limit. */
async function entriesWith(requests: number): Promise<readonly string[]> {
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
      .match(/gatewright\.(chain-limit|[\w.-]+\.cost)/g) ?? []
  );
}

describe("the limit of the production workload", () => {
  it("runs in the same entries of the chain as the example's limit", async () => {
    const ofExampleLimit = await entriesWith(limit.spec.localRateLimit.requests);
    assert.notDeepEqual(ofExampleLimit, []);
    assert.deepEqual(await entriesWith(neverReached), ofExampleLimit);
  });
});
