import assert from "node:assert/strict";
import { authorizeProxy, nodeClusterOf } from "./index.ts";

describe("authorizeProxy()", () => {
  const peer = (subjectaltname?: string) => ({ certificate: { subjectaltname } });
  const ofGateway = peer("URI:spiffe://gatewright.dev/gateway/infra/gw");

  it("maps an Envoy to the configuration that its certificate was issued for", () => {
    for (const nodeCluster of ["infra/gw", nodeClusterOf("infra/gw")])
      assert.deepEqual(authorizeProxy({ nodeCluster, peer: ofGateway }), { kind: "proxy", key: "infra/gw" });
  });

  it("rejects an Envoy with no certificate or one for another configuration", () => {
    for (const client of [
      { nodeCluster: "infra/other", peer: ofGateway },
      { nodeCluster: nodeClusterOf("infra/other"), peer: ofGateway },
      { nodeCluster: "", peer: ofGateway },
      { nodeCluster: "infra/gw", peer: peer() },
      { nodeCluster: "infra/gw", peer: { certificate: undefined } },
    ])
      assert.equal(authorizeProxy(client).kind, "refused");
  });
});
