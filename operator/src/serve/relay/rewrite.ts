// Rewrites the Wasm and dynamic module filters in an xDS resource for one Envoy. A module's URL becomes that Envoy's
// file, an earlier revision, or an RBAC filter that fails open or closed. GeoIP placeholders become GeoIP filters.
import { readFileSync } from "node:fs";
import { create, createRegistry, fromBinary, isMessage, type Message, toBinary } from "@bufbuild/protobuf";
import { type Any, anyPack, AnySchema } from "@bufbuild/protobuf/wkt";
import {
  type AsyncDataSource,
  type DataSource,
  DataSourceSchema,
  type RemoteDataSource,
} from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import {
  FilterConfigSchema,
  VirtualHostSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { RouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import {
  DynamicModuleFilterPerRouteSchema,
  DynamicModuleFilterSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/dynamic_modules/v3/dynamic_modules_pb";
import {
  CompositePerRouteSchema,
  CompositeSchema,
  ExecuteFilterActionSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/composite/v3/composite_pb";
import { ExtensionWithMatcherSchema } from "@gatewright/crd-types/proto/envoy/extensions/common/matching/v3/extension_matcher_pb";
import {
  FilterChainConfigPerRouteSchema,
  FilterChainConfigSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import { RBACSchema as HttpRbacSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { WasmSchema as HttpWasmSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/wasm/v3/wasm_pb";
import { DynamicModuleNetworkFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/dynamic_modules/v3/dynamic_modules_pb";
import { RBACSchema as NetworkRbacSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/rbac/v3/rbac_pb";
import { WasmSchema as NetworkWasmSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/wasm/v3/wasm_pb";
import {
  type PluginConfig,
  SanitizationConfigSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/wasm/v3/wasm_pb";
import { buildSuffix, calloutsVariable } from "../../core/ir/index.ts";
import { hideSkippedRequests, restrictCalls } from "../../modules/index.ts";
import { contextCapabilities } from "../../xds/native/index.ts";
import { filterOfBuild, type NativeBuild } from "./build.ts";
import { buildGeoipFilter, type DatabasePathLookup, mayHavePlaceholders, placeholderName } from "./geoip.ts";
import { downloadName, formatReference, type ModuleReference, parseReference } from "./reference.ts";
import type { ModuleResolution, ReadyFile } from "./resolution.ts";

export type ResolveModule = (reference: ModuleReference) => ModuleResolution;

/** Finds the files of one Envoy. Without `pathOf`, the placeholders of GeoIP lookups stay. */
export type EnvoyFiles = { readonly resolve: ResolveModule; readonly pathOf?: DatabasePathLookup | undefined };

/**
 * The messages that name a module, and those that can contain a module or a placeholder. Users cannot name a filter in
 * any of them, so they cannot forge a placeholder.
 */
const registry = createRegistry(
  DynamicModuleFilterSchema,
  DynamicModuleFilterPerRouteSchema,
  DynamicModuleNetworkFilterSchema,
  HttpWasmSchema,
  NetworkWasmSchema,
  TypedExtensionConfigSchema,
  ExtensionWithMatcherSchema,
  CompositeSchema,
  CompositePerRouteSchema,
  ExecuteFilterActionSchema,
  FilterChainConfigSchema,
  FilterChainConfigPerRouteSchema,
  RouteConfigurationSchema,
  VirtualHostSchema,
  FilterConfigSchema,
);

/**
 * The result of rewriting a message. `unusable` means that it is a route's configuration for a module that this Envoy
 * does not get, and must be removed.
 */
type RewriteOutcome = "same" | "changed" | "unusable";

/**
 * Rewrites a resource in place, so that it names the modules and databases of one Envoy. Throws if it cannot be decoded,
 * or names code that nobody has verified.
 */
export function rewriteResource(any: Any, files: EnvoyFiles, isInRoutes = false): RewriteOutcome {
  const schema = registry.getMessage(any.typeUrl.slice(any.typeUrl.lastIndexOf("/") + 1));
  if (schema === undefined) return "same";
  // There are many of these composite filters (slots), and they hold no modules.
  if (schema === CompositePerRouteSchema && !mayHavePlaceholders(any.value)) return "same";
  const message = fromBinary(schema, any.value);
  if (isMessage(message, TypedExtensionConfigSchema) && message.typedConfig === undefined)
    throw new Error(`${message.name} has no typed_config`);
  const use = moduleUseOf(message);
  const outcome =
    use === undefined
      ? rewriteFields(message, files, isInRoutes || isMessage(message, FilterChainConfigPerRouteSchema))
      : rewriteModuleUse(
          isInRoutes ? { ...use, usage: use.usage === "route" ? "route" : "table" } : use,
          files.resolve,
        );
  if (typeof outcome === "object") {
    Object.assign(any, outcome);
    return "changed";
  }
  if (outcome === "changed") any.value = toBinary(schema, message);
  return outcome;
}

function rewriteFields(value: unknown, files: EnvoyFiles, isInRoutes: boolean): RewriteOutcome {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return "same";
  if (isMessage(value, AnySchema)) return rewriteResource(value, files, isInRoutes);
  const filter = isMessage(value, TypedExtensionConfigSchema) ? value : undefined;
  if (filter?.name === placeholderName && filter.typedConfig && files.pathOf) {
    filter.typedConfig = buildGeoipFilter(filter.typedConfig, files.pathOf);
    return "changed";
  }
  const nestedFiles = filter ? { ...files, resolve: withFilterRenaming(filter, files.resolve) } : files;
  let result: RewriteOutcome = "same";
  for (const [name, field] of Object.entries(value)) {
    const outcome = rewriteFields(field, nestedFiles, isInRoutes);
    if (outcome === "unusable") {
      // Pass `unusable` up to the map `typed_per_filter_config`, and delete the whole entry there, with the messages
      // that wrap the module.
      if (isMessage(value) || Array.isArray(value)) return outcome;
      Reflect.deleteProperty(value, name);
    }
    if (outcome !== "same") result = "changed";
  }
  return result;
}

/**
 * Wraps `resolve`: if the filter is to run a previous build, it is renamed to the name under which routes configure
 * that build.
 */
const withFilterRenaming =
  (filter: { name: string }, resolve: ResolveModule): ResolveModule =>
  (reference) => {
    const resolution = resolve(reference);
    if (resolution.kind === "previous" && !isSameFile(reference, resolution.build))
      filter.name = filter.name.replace(buildSuffix(reference), buildSuffix(publishedReferenceOf(resolution.build)));
    return resolution;
  };

/** A build as the shared resources name it, whichever file this Envoy has for it. */
const publishedReferenceOf = ({ order, sha256, published = sha256 }: NativeBuild): ModuleReference => ({
  order,
  sha256: published,
});

const isSameFile = (reference: ModuleReference, build: NativeBuild): boolean =>
  reference.order === build.order || reference.sha256 === publishedReferenceOf(build).sha256;

type ModuleUse = {
  /**
   * Where the module is used: as an HTTP or network filter, in a route's override, or as a route table's own instance
   * of the filter.
   */
  readonly usage: "http" | "network" | "route" | "table";
  readonly plugin?: PluginConfig | undefined;
  readonly source: AsyncDataSource | undefined;
};

function moduleUseOf(message: Message): ModuleUse | undefined {
  const usage = message.$typeName.includes(".network.") ? "network" : "http";
  if (isMessage(message, DynamicModuleFilterPerRouteSchema))
    return { usage: "route", source: message.dynamicModuleConfig?.module };
  if (isMessage(message, DynamicModuleFilterSchema) || isMessage(message, DynamicModuleNetworkFilterSchema))
    return { usage, source: message.dynamicModuleConfig?.module };
  if (isMessage(message, HttpWasmSchema) || isMessage(message, NetworkWasmSchema))
    return { usage, plugin: message.config, source: message.config?.vm.value?.code };
  return undefined;
}

/** Rewrites one message that names a module. Returns an `Any` if another filter takes the module's place. */
function rewriteModuleUse(use: ModuleUse, resolve: ResolveModule): RewriteOutcome | Any {
  const { usage, source } = use;
  if (source?.specifier.case === undefined) throw new Error("a module has neither a local nor a remote source");
  if (source.specifier.case === "local") return "same";
  const remote = source.specifier.value;
  const reference = parseReference(remote.httpUri?.uri ?? "");
  if (reference === undefined) throw new Error("a remote module does not come from the operator");
  const resolution = resolve(reference);
  if (resolution.kind === "previous" && resolution.file)
    return rewriteForPreviousBuild(use, reference, resolution.build, resolution.file);
  if (isPerRouteUsage(usage) && !(resolution.kind === "ready" && resolution.acceptsRouteConfig)) return "unusable";
  if (resolution.kind === "previous") return rewrittenFilter(resolution.build, resolve);
  if (resolution.kind !== "ready")
    return buildFailStrategyFilter(usage, resolution.kind === "failed" && resolution.failOpen);
  const specifier = localSource(use, resolution);
  if (specifier === undefined) return redirectDownload(remote, reference, resolution);
  source.specifier = { case: "local", value: create(DataSourceSchema, { specifier }) };
  return "changed";
}

/** Rewrites a use for the earlier revision that Envoy runs. If only settings differ, routes' overrides still fit. */
function rewriteForPreviousBuild(
  use: ModuleUse,
  reference: ModuleReference,
  build: NativeBuild,
  file: ReadyFile,
): RewriteOutcome | Any {
  if (isPerRouteUsage(use.usage) && !(isSameFile(reference, build) && file.acceptsRouteConfig)) return "unusable";
  return use.usage === "route"
    ? rewriteModuleUse(use, () => file)
    : rewrittenFilter(build, () => file, use.usage === "table");
}

/** Points a download at the file for this Envoy's platform, which may differ from the one that the resource names. */
function redirectDownload(
  remote: RemoteDataSource,
  reference: ModuleReference,
  { sha256, variant }: ReadyFile,
): RewriteOutcome {
  if (remote.httpUri === undefined || (sha256 === reference.sha256 && variant === undefined)) return "same";
  if (remote.httpUri.timeout) remote.httpUri.timeout.nanos = variant ?? 0;
  remote.sha256 = sha256;
  remote.httpUri.uri = formatReference({ ...reference, sha256 });
  return "changed";
}

const isPerRouteUsage = (usage: ModuleUse["usage"]): boolean => usage === "route" || usage === "table";

export function rewrittenFilter(build: NativeBuild, resolve: ResolveModule, isInRoutes = false): Any {
  const filter = filterOfBuild(build);
  rewriteResource(filter, { resolve }, isInRoutes);
  return filter;
}

/** The local file or the bytes that Envoy gets in place of a URL. Undefined if Envoy downloads the module. */
function localSource(
  { usage, plugin }: ModuleUse,
  { sha256, path, downloadFolder }: ReadyFile,
): DataSource["specifier"] | undefined {
  if (plugin !== undefined) {
    const bytes = readFileSync(path);
    const restricted = confinePlugin(bytes, plugin);
    // Send wasm inline rather than let Envoy download it: Envoy reports an unfinished download with the same error as
    // broken wasm, so we could not tell them apart.
    if (restricted !== undefined || downloadFolder !== undefined)
      return { case: "inlineBytes", value: restricted ?? bytes };
  }
  if (downloadFolder === undefined) return { case: "filename", value: path };
  // Envoy does not download modules for per-route configuration. So name the file that the filter's own download has
  // left on Envoy's disk.
  return isPerRouteUsage(usage) ? { case: "filename", value: `${downloadFolder}/${downloadName(sha256)}` } : undefined;
}

/** Adds the checks that a plugin needs, and grants it the capabilities that wait for them. Undefined if it needs none. */
function confinePlugin(bytes: Buffer, { vm, capabilityRestrictionConfig }: PluginConfig): Buffer | undefined {
  const clusters = vm.value?.environmentVariables?.keyValues[calloutsVariable]?.split(",") ?? [];
  const allowed = capabilityRestrictionConfig?.allowedCapabilities;
  const restricted = restrictCalls(bytes, clusters, Object.keys(allowed ?? {}));
  if (allowed === undefined || contextCapabilities.every((name) => name in allowed)) return restricted;
  for (const name of contextCapabilities) allowed[name] = create(SanitizationConfigSchema);
  return hideSkippedRequests(restricted ?? bytes);
}

/** The filter for a fail strategy. RBAC without rules allows everything; with empty rules it denies everything. */
function buildFailStrategyFilter(usage: ModuleUse["usage"], failOpen: boolean): Any {
  const rules = failOpen ? {} : { rules: {} };
  const prefix = failOpen ? "module-default-allow" : "module-default-deny";
  return usage === "network"
    ? anyPack(NetworkRbacSchema, create(NetworkRbacSchema, { ...rules, statPrefix: prefix }))
    : anyPack(HttpRbacSchema, create(HttpRbacSchema, { ...rules, rulesStatPrefix: prefix }));
}
