import assert from "node:assert/strict";
import { fromBinary } from "@bufbuild/protobuf";
import { ClusterLoadAssignmentSchema } from "@gatewright/crd-types/proto/envoy/config/endpoint/v3/endpoint_pb";
import type { EndpointAddress } from "../../core/ir/index.ts";
import { buildEndpoints } from "./endpoints.ts";

/** The indexes of the endpoints that an Envoy on the node `n` in the zone `a` prefers. */
function preferred(...hints: readonly Partial<EndpointAddress>[]) {
  const addresses = hints.map((hint, index) => ({ address: "192.0.2.1", port: 8000 + index, ...hint }));
  const { encoded } = buildEndpoints({ cluster: "app", addresses });
  assert.ok(encoded);
  const { body } = encoded.variantAt?.({ node: "n", zone: "a" }) ?? encoded;
  return fromBinary(ClusterLoadAssignmentSchema, body)
    .endpoints.filter(({ priority }) => priority === 0)
    .flatMap(({ lbEndpoints }) => JSON.stringify(lbEndpoints).match(/800\d/g) ?? [])
    .map((port) => Number(port) - 8000);
}

describe("the topology hints of endpoints", () => {
  const [near, far] = [{ forZones: ["a"] }, { forZones: ["b"] }];

  it("keep requests in the zone", () => assert.deepEqual(preferred(far, near), [1]));

  it("count the node before the zone", () => {
    assert.deepEqual(preferred({ ...far, forNodes: ["n"] }, { ...near, forNodes: ["m"] }), [0]);
  });

  it("are ignored if a ready endpoint has none, or if none names the zone", () => {
    assert.deepEqual(preferred(near, {}), [0, 1]);
    assert.deepEqual(preferred(far, far), [0, 1]);
    assert.deepEqual(preferred(near, { isDraining: true }), [0]);
  });
});
