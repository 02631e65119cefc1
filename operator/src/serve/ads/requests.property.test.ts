// Any bytes that a client sends are either decoded or end its stream.
import assert from "node:assert/strict";
import { create, toBinary } from "@bufbuild/protobuf";
import { DeltaDiscoveryRequestSchema } from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import fc from "fast-check";
import { damaged, fuzz } from "../../../../test/support/fuzz.ts";
import { Deframer, frameMessage } from "./grpc/framing.ts";
import { decodeRequest } from "./request-decoding.ts";
import { resourceTypes, typeTraits } from "./resource-types.ts";
import { makeResource } from "./testing/content.ts";
import { Loopback } from "./testing/loopback.ts";

const name = fc.oneof(
  fc.constantFrom(
    "*",
    "",
    "c0",
    "t0",
    "t0/h0",
    "t0/*",
    "l0",
    "/",
    "__proto__",
    "constructor",
    "\u0000",
    "ä".repeat(5_000),
  ),
  fc.string(),
);
const names = fc.array(name, { maxLength: 6 });
const typeUrl = fc.oneof(
  { weight: 8, arbitrary: fc.constantFrom(...resourceTypes.map((type) => typeTraits[type].typeUrl)) },
  { weight: 1, arbitrary: fc.string() },
);
const common = {
  typeUrl,
  responseNonce: fc.constantFrom("", "1", "2", "x"),
  errorDetail: fc.option(fc.record({ code: fc.integer(), message: fc.string() }), { nil: undefined }),
  node: fc.option(fc.record({ id: name, cluster: name }), { nil: undefined }),
};
const requests = fc
  .record({
    ...common,
    resourceNamesSubscribe: names,
    resourceNamesUnsubscribe: names,
    initialResourceVersions: fc.dictionary(name, fc.string(), { maxKeys: 4 }),
  })
  .map((fields) =>
    toBinary(DeltaDiscoveryRequestSchema, create(DeltaDiscoveryRequestSchema, withoutUndefined(fields))),
  );

function withoutUndefined<T extends object>(fields: T): T {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as T;
}

describe("requests with random content", function () {
  this.timeout(60_000);
  it("are framed correctly from any bytes in any pieces", () => {
    const maxBytes = 1_000;
    const wire = fc
      .array(fc.uint8Array({ maxLength: 1_200 }), { maxLength: 6 })
      .map((messages) => Buffer.concat(messages.map(frameMessage)));
    fuzz(
      fc.tuple(fc.oneof(wire, damaged(wire)), fc.array(fc.nat({ max: 700 }), { maxLength: 20 })),
      ([bytes, cuts]) => {
        const whole = new Deframer(maxBytes).push(bytes);
        const pieces = new Deframer(maxBytes);
        const read: Buffer[] = [];
        let at = 0;
        for (const size of [...cuts, bytes.length]) {
          const deframed = pieces.push(bytes.subarray(at, at + size));
          if (deframed.kind !== "messages") return assert.equal(deframed.kind, whole.kind);
          read.push(...deframed.messages.map((message) => Buffer.from(message)));
          at += size;
        }
        assert.deepEqual(whole, { kind: "messages", messages: read });
      },
    );
  });

  it("are decoded or reported as malformed", () =>
    fuzz(fc.oneof(damaged(requests), fc.uint8Array({ maxLength: 200 })), (bytes) => {
      assert.match(decodeRequest(bytes).kind, /^(request|malformed)$/);
    }));

  it("do not break the server", () =>
    fuzz(fc.array(fc.oneof(requests, damaged(requests)), { maxLength: 12 }), (all) => {
      const loopback = new Loopback();
      loopback.publish(
        ...(
          [
            ["cluster", "c0", {}],
            ["endpoint", "c0", {}],
            ["route", "t0", { vhds: true }],
            ["virtualHost", "t0/h0", { clusters: ["c0"] }],
            ["listener", "l0", { route: "t0" }],
          ] as const
        ).map(([type, key, content]) => ({ type, name: key, resource: makeResource(type, key, content) })),
      );
      loopback.connect();
      loopback.toServer.length = 0;
      for (const bytes of all) {
        const decoded = decodeRequest(bytes);
        if (decoded.kind === "request") loopback.toServer.push(decoded.request);
      }
      while (loopback.stepServer());
      loopback.clock.advance(60_000);
      assert.ok(loopback.toClient.length <= all.length + resourceTypes.length);
    }));
});
