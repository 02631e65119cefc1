import assert from "node:assert/strict";
import { create, type DescMessage, fromBinary, type MessageInitShape } from "@bufbuild/protobuf";
import { type Any, anyPack, AnySchema, anyUnpack } from "@bufbuild/protobuf/wkt";
import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import { VirtualHostSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import {
  DynamicModuleFilterPerRouteSchema,
  DynamicModuleFilterSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/dynamic_modules/v3/dynamic_modules_pb";
import { FilterChainConfigPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import { LuaSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/lua/v3/lua_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import {
  DeltaDiscoveryRequestSchema,
  DeltaDiscoveryResponseSchema,
} from "@gatewright/crd-types/proto/envoy/service/discovery/v3/discovery_pb";
import { extensionName } from "../../core/ir/index.ts";
import { frameMessage, type Relayed, unframeMessage } from "../ads/index.ts";
import { placeholderName } from "./geoip.ts";
import { formatReference } from "./reference.ts";
import { createConversionCounters, createModuleRelay, type ModuleRelay } from "./relay.ts";
import type { ModuleResolution } from "./resolution.ts";

const sha256 = "a".repeat(64);
const local = {
  kind: "ready",
  sha256,
  path: "/cache/a.so",
  downloadFolder: undefined,
  acceptsRouteConfig: true,
} as const;
const pack = <S extends DescMessage>(schema: S, init: MessageInitShape<S>): Any =>
  anyPack(schema, create(schema, init));
const remote = (uri = formatReference({ order: "0".repeat(16), sha256 })) =>
  ({
    dynamicModuleConfig: { module: { specifier: { case: "remote", value: { httpUri: { uri }, sha256 } } } },
  }) as const;
const filter = (typedConfig?: Any): Any =>
  pack(TypedExtensionConfigSchema, { name: "a", ...(typedConfig && { typedConfig }) });
const moduleFilter = filter(pack(DynamicModuleFilterSchema, remote()));

describe("The module relay", () => {
  let resolution: ModuleResolution;
  let reconnects: number;
  let relay: ModuleRelay;
  const open = () => createModuleRelay({ reconnect: () => reconnects++ }, () => resolution, createConversionCounters());
  beforeEach(() => {
    resolution = local;
    reconnects = 0;
    relay = open();
  });

  function response(resource: Any): Buffer {
    const head = { typeUrl: resource.typeUrl, nonce: "7" };
    const message = pack(DeltaDiscoveryResponseSchema, { ...head, resources: [{ resource, version: "1" }] });
    return frameMessage(message.value);
  }

  it("names a module and a database in one host, and makes Envoy reconnect when a missing database arrives", async () => {
    let path: string | undefined;
    const late = Promise.withResolvers<void>();
    const databases = { pathOf: () => path, arrival: () => late.promise, onArrival: () => () => undefined };
    const client = { reconnect: () => reconnects++ };
    relay = createModuleRelay(client, () => resolution, createConversionCounters(), databases);
    const typedConfig = pack(LuaSchema, { filterContext: { headers: { country: "x-country" } } });
    const typedPerFilterConfig = {
      list: pack(FilterChainConfigPerRouteSchema, {
        filterChain: { filters: [{ name: placeholderName, typedConfig }] },
      }),
      module: pack(DynamicModuleFilterPerRouteSchema, remote()),
    };
    const framed = response(pack(VirtualHostSchema, { routes: [{ typedPerFilterConfig }] }));
    const named = () => [local.path, "/country.mmdb"].map((file) => forwarded(relay.pass(framed)).includes(file));
    const arrival = relay.arrival(framed) ?? assert.fail("the response does not wait");
    late.resolve();
    await arrival;
    assert.deepEqual(named(), [true, false]);
    relay.refresh();
    assert.equal(reconnects, 0);
    path = "/country.mmdb";
    relay.refresh();
    assert.deepEqual([reconnects, relay.arrival(framed), named()], [1, undefined, [true, true]]);
  });

  function forwarded(relayed: Relayed): Buffer {
    assert.ok(relayed.kind === "forward");
    return relayed.framed;
  }

  function pass(resource: Any): Any {
    const bytes = unframeMessage(forwarded(relay.pass(response(resource))));
    const any = fromBinary(DeltaDiscoveryResponseSchema, bytes).resources[0]?.resource;
    assert.ok(any);
    return create(AnySchema, { typeUrl: any.typeUrl, value: new Uint8Array(any.value) });
  }

  function nackOf(resource: Any) {
    const relayed = relay.pass(response(resource));
    assert.ok(relayed.kind === "reject");
    return fromBinary(DeltaDiscoveryRequestSchema, relayed.request);
  }

  it("replaces the remote source with the cached file", () => {
    const file = { specifier: { case: "filename", value: local.path } } as const;
    const expected = pack(DynamicModuleFilterSchema, {
      dynamicModuleConfig: { module: { specifier: { case: "local", value: file } } },
    });
    assert.deepEqual(pass(moduleFilter), filter(expected));
  });

  it("copies nothing for other filters, or for a module on the mirror", () => {
    resolution = { ...local, downloadFolder: "/tmp" };
    for (const framed of [moduleFilter, filter(pack(RBACSchema, {}))].map(response))
      assert.equal(forwarded(relay.pass(framed)), framed);
  });

  it("converts a response once for Envoys that get the same, and again for others", () => {
    const framed = response(moduleFilter);
    const first = forwarded(relay.pass(framed));
    assert.equal(forwarded(open().pass(framed)), first);
    resolution = { kind: "failed", failOpen: false };
    assert.ok(!forwarded(open().pass(framed)).includes(local.path));
  });

  it("substitutes RBAC for a failed module, and reconnects Envoy when it is ready", () => {
    resolution = { kind: "failed", failOpen: false };
    assert.deepEqual(
      pass(moduleFilter),
      filter(pack(RBACSchema, { rules: {}, rulesStatPrefix: "module-default-deny" })),
    );
    resolution = { kind: "failed", failOpen: true };
    assert.deepEqual(pass(moduleFilter), filter(pack(RBACSchema, { rulesStatPrefix: "module-default-allow" })));
    relay.refresh();
    assert.equal(reconnects, 0);
    resolution = local;
    relay.refresh();
    assert.equal(reconnects, 1);
  });

  it("postpones a filter during the download, but soon forwards routes without the override", () => {
    resolution = { kind: "pending" };
    assert.match(nackOf(moduleFilter).errorDetail?.message ?? "", /not cached; .* SHA256: a{64}$/);
    const typedPerFilterConfig = {
      [extensionName({ namespace: "a", name: "a" })]: pack(DynamicModuleFilterPerRouteSchema, remote()),
      b: pack(RBACSchema, {}),
    };
    const routes = pack(VirtualHostSchema, { routes: [{ typedPerFilterConfig }] });
    for (let attempt = 0; attempt < 6; attempt++) nackOf(routes);
    const host = anyUnpack(pass(routes), VirtualHostSchema);
    assert.deepEqual(Object.keys(host?.routes[0]?.typedPerFilterConfig ?? {}), ["b"]);
  });

  it("soon denies traffic in place of a module that stays unknown", () => {
    resolution = { kind: "pending" };
    for (let attempt = 0; attempt < 6; attempt++) nackOf(moduleFilter);
    assert.deepEqual(
      pass(moduleFilter),
      filter(pack(RBACSchema, { rules: {}, rulesStatPrefix: "module-default-deny" })),
    );
  });

  for (const [what, resource] of Object.entries({
    "without typed_config": filter(),
    "without a source": filter(pack(DynamicModuleFilterSchema, {})),
    "with a source that nobody has verified": filter(
      pack(DynamicModuleFilterSchema, remote("https://example.com/a.so")),
    ),
    "that is truncated": { ...moduleFilter, value: moduleFilter.value.subarray(0, 30) },
  }))
    it(`rejects a filter ${what}`, () => {
      assert.partialDeepStrictEqual(nackOf(resource), { responseNonce: "7", errorDetail: { code: 13 } });
    });
});
