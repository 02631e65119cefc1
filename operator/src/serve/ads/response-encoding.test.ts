import { fromBinary } from "@bufbuild/protobuf";
import { DeltaDiscoveryResponseSchema } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import assert from "node:assert/strict";
import fc from "fast-check";
import type { XdsResource } from "./resource.ts";
import { unframeMessage } from "./grpc/index.ts";
import { encodeResponse } from "./response-encoding.ts";
import { typeTraits } from "./resource-types.ts";

const typeUrl = typeTraits.virtualHost.typeUrl;

const arbitraryResource: fc.Arbitrary<XdsResource> = fc.record({
  name: fc.string({ unit: "grapheme", minLength: 1 }),
  version: fc.string({ minLength: 1, maxLength: 11 }),
  typeUrl: fc.constant(typeUrl),
  // Sizes at which the length prefix grows by a byte.
  body: fc.oneof(fc.uint8Array({ maxLength: 300 }), fc.constant(new Uint8Array(20_000).fill(7))),
});

describe("encodeResponse", () => {
  it("writes what a protobuf decoder reads", () => {
    fc.assert(
      fc.property(
        fc.array(arbitraryResource, { maxLength: 5 }),
        fc.array(fc.string({ unit: "grapheme", minLength: 1 })),
        (resources, removed) => {
          const bytes = unframeMessage(encodeResponse(typeUrl, { resources, removed }, "n1"));
          const message = fromBinary(DeltaDiscoveryResponseSchema, bytes);
          assert.equal(message.typeUrl, typeUrl);
          assert.equal(message.nonce, "n1");
          assert.deepEqual(message.removedResources, removed);
          assert.deepEqual(
            message.resources.map(({ name, version, resource }) => ({
              name,
              version,
              typeUrl: resource?.typeUrl,
              body: Buffer.from(resource?.value ?? []),
            })),
            resources.map((resource) => ({ ...resource, body: Buffer.from(resource.body) })),
          );
        },
      ),
    );
  });
});
