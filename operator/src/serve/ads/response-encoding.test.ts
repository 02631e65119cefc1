import { fromBinary } from "@bufbuild/protobuf";
import {
  DeltaDiscoveryResponseSchema,
  DiscoveryResponseSchema,
} from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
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
  it("writes what a protobuf decoder reads, delta", () => {
    fc.assert(
      fc.property(
        fc.array(arbitraryResource, { maxLength: 5 }),
        fc.array(fc.string({ unit: "grapheme", minLength: 1 })),
        (resources, removed) => {
          const bytes = unframeMessage(
            encodeResponse({ type: "virtualHost", form: "delta", resources, removed }, "n1"),
          );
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

  it("writes what a protobuf decoder reads, state of the world", () => {
    fc.assert(
      fc.property(fc.array(arbitraryResource, { maxLength: 5 }), (resources) => {
        const bytes = unframeMessage(
          encodeResponse({ type: "virtualHost", form: "whole", resources, removed: [] }, "n2"),
        );
        const message = fromBinary(DiscoveryResponseSchema, bytes);
        assert.equal(message.typeUrl, typeUrl);
        assert.equal(message.nonce, "n2");
        assert.notEqual(message.versionInfo, "");
        assert.deepEqual(
          message.resources.map((any) => [any.typeUrl, Buffer.from(any.value)]),
          resources.map(({ body }) => [typeUrl, Buffer.from(body)]),
        );
      }),
    );
  });

  it("derives the version from the content", () => {
    const versionOf = (...resources: XdsResource[]) =>
      fromBinary(
        DiscoveryResponseSchema,
        unframeMessage(encodeResponse({ type: "virtualHost", form: "whole", resources, removed: [] }, "n")),
      ).versionInfo;
    const make = (name: string, version: string): XdsResource => ({ name, version, typeUrl, body: new Uint8Array() });
    assert.equal(versionOf(make("a", "1"), make("b", "1")), versionOf(make("b", "1"), make("a", "1")));
    assert.notEqual(versionOf(make("a", "1")), versionOf(make("a", "2")));
    assert.notEqual(versionOf(make("a", "1")), versionOf());
  });
});
