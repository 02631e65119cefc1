import assert from "node:assert/strict";
import { create, fromBinary } from "@bufbuild/protobuf";
import { VirtualHostSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { encode } from "../../core/proto/index.ts";
import { listenerEntryName } from "../filters/index.ts";
import { concatBytes, decodeHost, HostBytes, splitEncodedHost } from "./host-bytes.ts";

const config = (text: string, typeUrl = "type") => ({ typeUrl, value: new TextEncoder().encode(text) });
const usual = { before: config("a"), [listenerEntryName]: config("b"), after: config("c") };
const hostWith = (typedPerFilterConfig: Readonly<Record<string, ReturnType<typeof config>>>, name = "host") =>
  create(VirtualHostSchema, {
    name,
    routes: [{ name: "route" }, { name: "last" }],
    typedPerFilterConfig,
    includeRequestAttemptCount: true,
  });

const hosts = [
  hostWith(usual),
  hostWith(usual, "other"),
  ...Object.keys(usual).flatMap((name) => [
    hostWith({ ...usual, [name]: config("changed") }),
    hostWith({ ...usual, [name]: { ...config(""), ...usual[name], typeUrl: "other" } }),
    hostWith(Object.fromEntries(Object.entries(usual).filter(([each]) => each !== name))),
  ]),
  hostWith({ before: config("a"), [listenerEntryName]: config("b"), renamed: config("c") }),
  hostWith({}),
];

describe("HostBytes", () => {
  it("gives back the whole host, as bytes and as a message, in either order", () => {
    for (const host of hosts) {
      const bytes = new HostBytes(host);
      assert.deepEqual(decodeHost(bytes), host);
      assert.deepEqual(fromBinary(VirtualHostSchema, bytes.whole()), host);
      assert.deepEqual(decodeHost(bytes), host);
      assert.equal(bytes.whole(), bytes.whole());
    }
  });

  it("splits a host into its encoded routes and the rest, which give the same host again", () => {
    for (const host of hosts) {
      const { host: rest, routes } = splitEncodedHost(new HostBytes(host));
      assert.deepEqual([rest, routes.length], [{ ...host, routes: [] }, 2]);
      assert.deepEqual(fromBinary(VirtualHostSchema, concatBytes([encode(VirtualHostSchema, rest), ...routes])), host);
    }
  });

  it("has another version after any change, and the same for an equal host", () => {
    assert.equal(new Set(hosts.map((host) => new HostBytes(host).version)).size, hosts.length);
    for (const host of hosts) assert.equal(new HostBytes(structuredClone(host)).version, new HostBytes(host).version);
  });
});
