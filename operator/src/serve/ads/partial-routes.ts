// Envoy rejects all routes of a resource for one module that it cannot load. These functions leave the module out.
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { type Any, anyPack, anyUnpack } from "@bufbuild/protobuf/wkt";
import {
  type TypedExtensionConfig,
  TypedExtensionConfigSchema,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import { VirtualHostSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { RouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import { ExtensionWithMatcherSchema } from "@gatewright/crd-types/proto/envoy/extensions/common/matching/v3/extension_matcher_pb";
import {
  FilterChainConfigPerRouteSchema,
  FilterChainConfigSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import { contains, hasModule } from "./marks.ts";
import type { Resource } from "./resource.ts";
import { traits } from "./resource-types.ts";

/** A route table or virtual host without the modules and overrides that need these files. */
export const withoutFiles = (resource: Resource, files: readonly string[]): Resource =>
  without(resource, (config) =>
    files.some((file) => contains({ body: config.value }, `/${file}`) && isOfModule(config)),
  );

/** The filters of one client. */
export type Stages = {
  readonly running: readonly Resource[];
  /** Those that it runs or will get. Undefined if it runs some from an earlier stream. */
  readonly all: readonly Resource[] | undefined;
};

/**
 * Rejected routes without the most likely cause: builds that no stage has, else the table's own instances of modules that do not run yet,
 * else all of its own instances. A running build with new settings keeps an instance with the old ones. Undefined if nothing is left to try.
 */
export function withoutSuspects(routes: Resource, { running, all }: Stages): Resource | undefined {
  const slots = running.flatMap(slotsOf);
  const asRunning: Edit = (config, name) =>
    !isOwnModule(config) || running.some((stage) => contains(stage, settingsOf(config)))
      ? config
      : instanceOf(slots.find((slot) => slot.name === name));
  const attempts = [
    () =>
      without(routes, (config, name) => isOfModule(config) && all?.some((stage) => contains(stage, name)) === false),
    () => edit(routes, asRunning),
    () => without(routes, isOwnModule),
  ];
  return attempts
    .values()
    .map((attempt) => attempt())
    .find((reduced) => reduced !== routes);
}

/** The entries of a stage that run dynamic modules. Their names end in the hash of the build. */
export function slotsOf({ body }: Resource): readonly TypedExtensionConfig[] {
  const { typedConfig } = fromBinary(TypedExtensionConfigSchema, body);
  return (chainOf(typedConfig)?.filters ?? []).filter(
    (slot) => slot.typedConfig && hasModule({ body: slot.typedConfig.value }),
  );
}

const chainOf = (config: Any | undefined) => config && anyUnpack(config, FilterChainConfigSchema)?.defaultFilterChain;

/** The slot's module as a table's own instance. */
function instanceOf(slot: TypedExtensionConfig | undefined): Any | undefined {
  const wrapper = slot?.typedConfig && anyUnpack(slot.typedConfig, ExtensionWithMatcherSchema);
  const filterChain = chainOf(wrapper?.extensionConfig?.typedConfig);
  return (
    filterChain && anyPack(FilterChainConfigPerRouteSchema, create(FilterChainConfigPerRouteSchema, { filterChain }))
  );
}

const settingsOf = ({ value }: Any): Buffer =>
  Buffer.from(fromBinary(FilterChainConfigPerRouteSchema, value).filterChain?.filters[0]?.typedConfig?.value ?? value);

const isOwnModule = ({ typeUrl, value }: Any): boolean =>
  typeUrl.endsWith(".FilterChainConfigPerRoute") && hasModule({ body: value });

const isOfModule = (config: Any): boolean =>
  config.typeUrl.endsWith(".DynamicModuleFilterPerRoute") || isOwnModule(config);

const without = (resource: Resource, isLeftOut: (config: Any, name: string) => boolean): Resource =>
  edit(resource, (config, name) => (isLeftOut(config, name) ? undefined : config));

type Edit = (config: Any, name: string) => Any | undefined;

/** Returns the resource itself if nothing changes. */
function edit(resource: Resource, change: Edit): Resource {
  const schema = resource.typeUrl === traits.route.typeUrl ? RouteConfigurationSchema : VirtualHostSchema;
  const message = fromBinary<typeof schema>(schema, resource.body);
  const hosts = "virtualHosts" in message ? message.virtualHosts : [message];
  let isChanged = false;
  for (const { typedPerFilterConfig: configs } of [message, ...hosts.flatMap(({ routes }) => routes)])
    for (const [name, config] of Object.entries(configs)) {
      const edited = change(config, name);
      isChanged ||= edited !== config;
      if (edited === undefined) Reflect.deleteProperty(configs, name);
      else configs[name] = edited;
    }
  return isChanged ? { ...resource, body: toBinary(schema, message) } : resource;
}
