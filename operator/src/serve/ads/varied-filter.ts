import { randomInt } from "node:crypto";
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import {
  type TypedExtensionConfig,
  TypedExtensionConfigSchema,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import { ExtensionWithMatcherSchema } from "@gatewright/crd-types/proto/envoy/extensions/common/matching/v3/extension_matcher_pb";
import { FilterChainConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import { DynamicModuleFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/dynamic_modules/v3/dynamic_modules_pb";
import { hasModule } from "./marks.ts";
import type { Resource } from "./resource.ts";
import { traits } from "./resource-types.ts";

/** Another operator may have sent the same filter to the same Envoy before. */
const ownNanos = randomInt(500_000_000);

const variants = new WeakMap<Resource, Map<number, Resource>>();

/**
 * The same filters with another hash for each attempt. Envoy 1.40 accepts filters unchecked if they equal the last ones
 * that it got, even if it rejected those because a module was not downloaded yet. So the timeout of the download
 * differs by less than a second.
 */
export function variedFilter(resource: Resource, attempt: number): Resource {
  if (resource.typeUrl !== traits.extension.typeUrl || !hasModule(resource)) return resource;
  const known = variants.get(resource) ?? new Map<number, Resource>();
  variants.set(resource, known);
  const variant = known.get(attempt) ?? vary(resource, ownNanos + attempt);
  known.set(attempt, variant);
  return variant;
}

/** For the first attempt on a stream: Envoy may have rejected any shared variant on its last one. */
export const uniqueFilter = (resource: Resource): Resource => vary(resource, randomInt(1_000_000_000));

function vary(resource: Resource, nanos: number): Resource {
  const filter = varyFilter(fromBinary(TypedExtensionConfigSchema, resource.body), nanos);
  return filter === undefined ? resource : { ...resource, body: toBinary(TypedExtensionConfigSchema, filter) };
}

/** By the last part of the type URL. */
const varyByType = new Map([
  ["DynamicModuleFilter", varyModule],
  ["DynamicModuleNetworkFilter", varyModule],
  ["ExtensionWithMatcher", varyWrapped],
  ["FilterChainConfig", varyChain],
]);

/** Undefined: Envoy downloads nothing for it. */
function varyFilter({ name, typedConfig }: TypedExtensionConfig, nanos: number): TypedExtensionConfig | undefined {
  if (typedConfig === undefined) return undefined;
  const { typeUrl } = typedConfig;
  const value = varyByType.get(typeUrl.slice(typeUrl.lastIndexOf(".") + 1))?.(typedConfig.value, nanos);
  return value && create(TypedExtensionConfigSchema, { name, typedConfig: { typeUrl, value } });
}

/** HTTP and network filters have the same fields. */
function varyModule(filter: Uint8Array, nanos: number): Uint8Array | undefined {
  const { dynamicModuleConfig } = fromBinary(DynamicModuleFilterSchema, filter);
  if (dynamicModuleConfig?.module?.specifier.case !== "remote") return undefined;
  // Protobuf merges what follows a message into it.
  const timeout = create(DynamicModuleFilterSchema, {
    dynamicModuleConfig: { module: { specifier: { case: "remote", value: { httpUri: { timeout: { nanos } } } } } },
  });
  return Buffer.concat([filter, toBinary(DynamicModuleFilterSchema, timeout)]);
}

function varyWrapped(wrapper: Uint8Array, nanos: number): Uint8Array | undefined {
  const message = fromBinary(ExtensionWithMatcherSchema, wrapper);
  const extensionConfig = message.extensionConfig && varyFilter(message.extensionConfig, nanos);
  return extensionConfig && toBinary(ExtensionWithMatcherSchema, { ...message, extensionConfig });
}

function varyChain(chain: Uint8Array, nanos: number): Uint8Array | undefined {
  const { defaultFilterChain } = fromBinary(FilterChainConfigSchema, chain);
  const filters = defaultFilterChain?.filters ?? [];
  const varied = filters.map((filter) => varyFilter(filter, nanos));
  if (varied.every((filter) => filter === undefined)) return undefined;
  const merged = filters.map((filter, at) => varied[at] ?? filter);
  return toBinary(
    FilterChainConfigSchema,
    create(FilterChainConfigSchema, { defaultFilterChain: { filters: merged } }),
  );
}
