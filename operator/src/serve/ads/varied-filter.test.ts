import assert from "node:assert/strict";
import { create, fromBinary, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { durationMs, type Any } from "@bufbuild/protobuf/wkt";
import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import { DynamicModuleFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/dynamic_modules/v3/dynamic_modules_pb";
import { FilterChainConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import type { Resource } from "./resource.ts";
import { traits } from "./resource-types.ts";
import { variedFilter } from "./varied-filter.ts";

type ModuleSource = NonNullable<MessageInitShape<typeof DynamicModuleFilterSchema>["dynamicModuleConfig"]>["module"];

const remote: ModuleSource = {
  specifier: { case: "remote", value: { sha256: "a", httpUri: { uri: "https://b/c", timeout: { seconds: 30n } } } },
};
const local: ModuleSource = {
  specifier: { case: "local", value: { specifier: { case: "filename", value: "/http/remote.so" } } },
};

const filter = (module: ModuleSource) => ({
  name: "inner",
  typedConfig: {
    typeUrl: `type.googleapis.com/${DynamicModuleFilterSchema.typeName}`,
    value: toBinary(
      DynamicModuleFilterSchema,
      create(DynamicModuleFilterSchema, { filterName: "f", dynamicModuleConfig: { module } }),
    ),
  },
});

const chain = (...modules: readonly ModuleSource[]) => ({
  name: "place",
  typedConfig: {
    typeUrl: `type.googleapis.com/${FilterChainConfigSchema.typeName}`,
    value: toBinary(
      FilterChainConfigSchema,
      create(FilterChainConfigSchema, { defaultFilterChain: { filters: modules.map(filter) } }),
    ),
  },
});

const resource = (config: MessageInitShape<typeof TypedExtensionConfigSchema>): Resource => ({
  name: "x",
  version: "1",
  typeUrl: traits.extension.typeUrl,
  body: toBinary(TypedExtensionConfigSchema, create(TypedExtensionConfigSchema, config)),
});

/** The module's filter with its timeout in whole seconds, so that all variants are equal. */
function meaning(typedConfig: Any | undefined): unknown {
  const read = fromBinary(DynamicModuleFilterSchema, typedConfig?.value ?? Buffer.alloc(0));
  const specifier = read.dynamicModuleConfig?.module?.specifier;
  if (specifier?.case !== "remote" || specifier.value.httpUri?.timeout === undefined) return read;
  const { timeout } = specifier.value.httpUri;
  assert.ok(durationMs(timeout) >= 30_000 && durationMs(timeout) < 31_000);
  timeout.nanos = 0;
  return read;
}

const read = ({ body }: Resource) => fromBinary(TypedExtensionConfigSchema, body).typedConfig;

describe("variedFilter()", () => {
  it("gives other bytes for each attempt, with the same meaning", () => {
    const original = resource(filter(remote));
    const variants = [0, 1, 2].map((attempt) => variedFilter(original, attempt));
    assert.equal(new Set([original, ...variants].map(({ body }) => Buffer.from(body).toString("hex"))).size, 4);
    for (const variant of variants) {
      assert.deepEqual(meaning(read(variant)), meaning(read(original)));
      assert.equal(variant.version, original.version);
    }
    assert.equal(variedFilter(original, 1), variants[1], "is shared by all streams");
  });

  it("finds modules in a chain of filters", () => {
    const original = resource(chain(local, remote));
    const varied = read(variedFilter(original, 0));
    const filters = fromBinary(FilterChainConfigSchema, varied?.value ?? Buffer.alloc(0)).defaultFilterChain?.filters;
    assert.deepEqual(
      filters?.map(({ typedConfig }) => meaning(typedConfig)),
      [local, remote].map((module) => meaning(read(resource(filter(module))))),
    );
    assert.notDeepEqual(varied, read(original));
  });

  it("leaves everything alone that is not downloaded", () => {
    for (const original of [resource(filter(local)), resource(chain(local)), resource({ name: "empty" })])
      assert.equal(variedFilter(original, 3), original);
  });
});
