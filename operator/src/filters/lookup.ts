// The registry of HTTP filters: it finds a filter's definition by name, and answers questions about it for other code.
import { fromBinary } from "@bufbuild/protobuf";
import type { HTTPFilterSpec, MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import type { ExtensionConfig, Origin, RequestFilter, VirtualHost } from "../core/ir/index.ts";
import { compareText, deepEqual, memoize, sumOf } from "../core/lib/index.ts";
import { type DatabaseKind, isFramingHeader } from "../core/envoy-facts/index.ts";
import type { FilterReplay } from "../core/replay/index.ts";
import {
  type BoundTypedForm,
  type BuiltFilters,
  claimsKey,
  type FilterClassSettings,
  type FilterDefinition,
  type FilterHandledPath,
  type FilterRegistry,
  type FilterSecret,
  type FilterTraits,
  type FilterWarning,
  type FinalScript,
  type HeaderUse,
  helperReplays,
  type KnownFilter,
  type MetadataEntry,
  metadataReadByConfig,
  type NamedFilter,
  type Rate,
  type RawConfigWarning,
  refetchesJwks,
  type RouteFilterContext,
  type ServerUrl,
  setsTrustedHeaders,
  type TokenCluster,
} from "./kit/index.ts";
import { streamsBody } from "./lua/index.ts";
import { buildRespond, refuseAll } from "./respond/index.ts";
import { buildSecondRun, mayRemoveOwnInput, processesBodies, secondRunReplays } from "./second-run/index.ts";
import * as list from "./list.ts";

const filterDefinitions: readonly FilterDefinition[] = Object.values(list);

const definitionsByName = new Map(filterDefinitions.map((filter) => [filter.name, filter]));

/**
 * The filters of Envoy that an HTTPFilter can name. A MeshConfig may allow any of them, including those that are off by
 * default. It cannot allow other filters, because nothing would validate their configuration;
 * `xds/extension/unavailable-filters.ts` gives the reason for each.
 */
export const knownFilters: ReadonlyMap<string, KnownFilter> = new Map(
  filterDefinitions
    .filter((filter): filter is KnownFilter => "perRoute" in filter)
    .map((filter) => [filter.name, filter] as const)
    .toSorted(([left], [right]) => compareText(left, right)),
);

export const extensionFilterNames: readonly string[] = [...knownFilters.keys()];

export const defaultExtensionFilters = extensionFilterNames.filter((name) => knownFilters.get(name)?.byDefault);

/** Whether a filter is one of Envoy's, with a message of Envoy's API as its configuration. */
export const isEnvoyFilter = (filter: RequestFilter): filter is RequestFilter<ExtensionConfig> =>
  knownFilters.has(filter.filter);

/** The traits that a filter has with every configuration, valid or not. */
export const traitsOfName = (name: string): FilterTraits => definitionsByName.get(name)?.traits ?? {};

export const traitsOf = ({ filter, config }: RequestFilter): FilterTraits =>
  definitionsByName.get(filter)?.traitsFor?.(config) ?? traitsOfName(filter);

/** Whether a filter may pause a request or a response. */
export const mayPauseStream = (filter: RequestFilter): boolean =>
  traitsOf(filter).isInstant !== true || refetchesJwks(filter);

/** The name of a filter in messages: the field of its typed form, or else the last part of its full name. */
export const shortNameOf = (name: string): string =>
  definitionsByName.get(name)?.form?.field ?? name.slice(name.lastIndexOf(".") + 1);

/** Whether the filter with this `shortNameOf` makes its rule respond in place of a backend. */
export const isDirectResponseFilter = (shortName: string): boolean =>
  directResponseFilters.some(({ name }) => shortNameOf(name) === shortName);

/** Whether the filter with this `shortNameOf` refuses requests with these `RESPONSE_CODE_DETAILS`. */
export const refusesWith = (shortName: string, details: string): boolean =>
  filterDefinitions.some(({ name, refusals }) => shortNameOf(name) === shortName && refusals?.test(details));

/**
 * Whether we can decode a filter's configuration. A program that supplies its own `checkExtension` may encode it in
 * another way.
 */
export const hasDecodableConfig = (filter: RequestFilter): boolean =>
  !isEnvoyFilter(filter) || filter.config.typeUrl.endsWith(knownFilters.get(filter.filter)?.perRoute.typeName ?? "");

/** Cached, because translation asks for each route, and each result requires decoding. */
const headerUseCache = new WeakMap<ExtensionConfig, HeaderUse | undefined>();

export function headerUseOf(filter: RequestFilter): HeaderUse | undefined {
  const find = () =>
    hasDecodableConfig(filter) ? definitionsByName.get(filter.filter)?.headersOf?.(filter.config) : undefined;
  if (!isEnvoyFilter(filter)) return find();
  if (!headerUseCache.has(filter.config)) headerUseCache.set(filter.config, find());
  return headerUseCache.get(filter.config);
}

/** The headers that are removed from a request which skips the filter. */
export function identityHeadersOf(filter: RequestFilter): readonly string[] {
  if (!setsTrustedHeaders(traitsOf(filter))) return [];
  const names =
    definitionsByName.get(filter.filter)?.identityHeadersOf?.(filter.config) ?? headerUseOf(filter)?.writes ?? [];
  return names.filter((name) => name !== "" && name !== "host" && !isFramingHeader(name));
}

/** Whether a later guard may decide by what the filter leaves in a request or in its metadata. */
export function mayInformGuards(filter: RequestFilter): boolean {
  const { writesMetadata, tagsClients, provides, runsCode, changesAnyHeader } = traitsOf(filter);
  const mayWrite = writesMetadata ?? tagsClients ?? provides ?? runsCode ?? changesAnyHeader;
  return mayWrite !== undefined || (headerUseOf(filter)?.writes.length ?? 0) > 0;
}

const metadataReadCache = new WeakMap<Uint8Array, readonly MetadataEntry[]>();

/** The metadata and filter state that a guard checks, apart from claims. */
export function metadataReadBy(filter: RequestFilter): readonly MetadataEntry[] {
  const schema = knownFilters.get(filter.filter)?.perRoute;
  if (!schema || !isEnvoyFilter(filter) || !hasDecodableConfig(filter) || !traitsOf(filter).isGuard) return [];
  const { value } = filter.config;
  return metadataReadCache.getOrInsertComputed(value, () => metadataReadByConfig(fromBinary(schema, value)));
}

export const setsMetadata = (filter: RequestFilter, entry: MetadataEntry): boolean =>
  hasDecodableConfig(filter) && definitionsByName.get(filter.filter)?.setsMetadata?.(filter.config, entry) === true;

/** The metadata and filter state that a filter copies into the request, such as into a header. */
export const metadataCopiedBy = (filter: RequestFilter): readonly MetadataEntry[] =>
  (hasDecodableConfig(filter) && definitionsByName.get(filter.filter)?.metadataCopiedBy?.(filter.config)) || [];

const claimKeysCache = new WeakMap<ExtensionConfig, readonly string[]>();

export function claimKeysOf(filter: RequestFilter): readonly string[] {
  if (!isEnvoyFilter(filter) || !hasDecodableConfig(filter)) return [claimsKey];
  const keys = claimKeysCache.get(filter.config) ??
    definitionsByName.get(filter.filter)?.claimKeysOf?.(filter.config) ?? [claimsKey];
  claimKeysCache.set(filter.config, keys);
  return keys;
}

/** The filter without the parts that would read a hidden header after later filters have run. */
export function withoutLateReads<F extends RequestFilter>(filter: F, isHidden: (header: string) => boolean): F {
  if (!hasDecodableConfig(filter)) return filter;
  const config = definitionsByName.get(filter.filter)?.withoutLateReads?.(filter.config, isHidden) ?? filter.config;
  return config === filter.config ? filter : { ...filter, config };
}

export const databasesOf = (filter: RequestFilter): readonly DatabaseKind[] =>
  (hasDecodableConfig(filter) ? definitionsByName.get(filter.filter)?.databasesOf?.(filter.config) : undefined) ?? [];

export const rateOf = (filter: RequestFilter): Rate | undefined =>
  hasDecodableConfig(filter) ? definitionsByName.get(filter.filter)?.rateOf?.(filter.config) : undefined;

export const withheldBy = ({ filter, config }: RequestFilter): Origin | undefined =>
  definitionsByName.get(filter)?.withheldBy?.(config);

export const isRegisteredFilter = (name: string): boolean => definitionsByName.has(name);

export const filterSecretsOf = (filter: RequestFilter): readonly FilterSecret[] =>
  definitionsByName.get(filter.filter)?.secretsOf?.(filter) ?? [];

export const filterPathsHandledBy = (filter: RequestFilter): readonly FilterHandledPath[] =>
  definitionsByName.get(filter.filter)?.pathsOf?.(filter) ?? [];

export const tokenClusterOf = (filter: RequestFilter): TokenCluster | undefined =>
  definitionsByName.get(filter.filter)?.tokenClusterOf?.(filter);

export const cookiePrefixOf = (filter: RequestFilter): string | undefined =>
  definitionsByName.get(filter.filter)?.cookiePrefixOf?.(filter);

export const serverUrlOf = ({ filter, config }: RequestFilter): ServerUrl | undefined =>
  definitionsByName.get(filter)?.urlOf?.(config);

/**
 * Caches the latest builds of a configuration. All uses of an HTTPFilter share its configuration, and seldom differ in
 * anything else.
 */
const cachedBuildsOf = memoize(
  (_config: object): { readonly use: RequestFilter; readonly built: BuiltFilters }[] => [],
);
const maxCachedBuilds = 16;

/**
 * Builds Envoy's filters for one of ours, once for all equal uses. Translation rejects unknown filters; if one gets here
 * nevertheless, it refuses all requests.
 */
export function buildFilter(filter: RequestFilter): BuiltFilters {
  const builds = filter.config instanceof Object ? cachedBuildsOf(filter.config) : [];
  const cachedBuild = builds.find(({ use }) => deepEqual(use, filter));
  if (cachedBuild) return cachedBuild.built;
  const own =
    filter.secondRun && refusesSecondPath(filter)
      ? { filters: [buildRespond({ status: 403 })] }
      : (definitionsByName.get(filter.filter)?.build(filter) ?? buildFilter(refuseAll));
  const built = filter.secondRun ? buildSecondRun(own, filter.secondRun) : own;
  if (builds.unshift({ use: filter, built }) > maxCachedBuilds) builds.pop();
  return built;
}

/** Whether the `secondRun` of a guard comes before the guard itself. */
export const runsSecondPathFirst = (filter: RequestFilter): boolean =>
  mayRemoveOwnInput(definitionsByName.get(filter.filter)?.build(filter).filters ?? []);

/** Whether the `secondRun` of a guard refuses its requests, since the guard cannot run twice. */
export const refusesSecondPath = ({ secondRun: _run, ...guard }: RequestFilter): boolean =>
  streamsBody(guard) || processesBodies(buildFilter(guard));

export const buildInCluster = (filter: RequestFilter): NamedFilter | undefined =>
  definitionsByName.get(filter.filter)?.buildInCluster?.(filter);

/** The typed forms that a spec has: at most one, unless the object bypassed schema validation. */
export const typedForms = (spec: HTTPFilterSpec): readonly BoundTypedForm[] =>
  filterDefinitions.flatMap(({ name, form }) => form?.read(name, spec) ?? []);

export const typedFormFields: readonly string[] = filterDefinitions.flatMap(({ form }) => form?.field ?? []).toSorted();

export const directResponseFilters: readonly FilterDefinition[] = filterDefinitions.filter(
  (filter) => filter.answerIn !== undefined,
);

/**
 * The replays of all filters, for `explain`. The key is the package of a filter's configuration below
 * `envoy.extensions.filters.http`, or the name of our script.
 */
export const knownReplays: ReadonlyMap<string, FilterReplay> = new Map(
  [helperReplays, secondRunReplays, ...filterDefinitions.map(({ replays }) => replays)].flatMap((each) =>
    Object.entries(each),
  ),
);

export const authenticates = (filter: RequestFilter): boolean => traitsOf(filter).authenticates === true;

/** Whether a filter calls an authentication server, which must see the request as the client sent it. */
export const callsAuthServer = (filter: RequestFilter): boolean =>
  filter.servers !== undefined && authenticates(filter);

/** Reads the settings of all filters from a MeshConfig, by the name of the filter. */
export function filterSettingsIn(spec: MeshConfigSpec = {}): FilterClassSettings<Readonly<Record<string, unknown>>> {
  const read = filterDefinitions.flatMap((filter) =>
    filter.settingsIn ? [{ name: filter.name, ...filter.settingsIn(spec) }] : [],
  );
  return {
    settings: Object.fromEntries(read.map(({ name, settings }) => [name, settings])),
    problems: read.flatMap(({ problems }) => problems),
  };
}

/** The most that each worker of Envoy keeps of stored responses. */
export const storedBytesIn = (spec: MeshConfigSpec = {}): number =>
  sumOf(filterDefinitions, (filter) => filter.storedBytesIn?.(spec) ?? 0);

export const hasClassSettings = ({ filter }: RequestFilter): boolean =>
  definitionsByName.get(filter)?.settingsIn !== undefined;

/** A filter as it runs with the `settings` of a class. */
export function withClassSettings<F extends RequestFilter>(filter: F, settings: Readonly<Record<string, unknown>>): F {
  const config =
    definitionsByName.get(filter.filter)?.withSettings?.(filter.config, settings[filter.filter], filter.origin) ??
    filter.config;
  return config === filter.config ? filter : { ...filter, config };
}

const filterRegistry: FilterRegistry = { traitsOf, headersOf: headerUseOf, shortNameOf, buildFilter };

export const filterWarningOf = (filter: RequestFilter, passage: RouteFilterContext): FilterWarning | undefined =>
  hasDecodableConfig(filter)
    ? definitionsByName.get(filter.filter)?.remarkOn?.(filter, passage, filterRegistry)
    : undefined;

export const opaqueWarningsOf = (filter: RequestFilter): readonly RawConfigWarning[] =>
  (hasDecodableConfig(filter) ? definitionsByName.get(filter.filter)?.opaqueWarningsOf?.(filter.config) : undefined) ??
  [];

/**
 * The name in Envoy of a filter's final script. It has a slash, so that no virtual host mistakes it for an entry of the
 * chain.
 */
export const finalScriptName = (filter: string): string => `gatewright.${filter}/script`;

export const finalScriptNames: readonly string[] = filterDefinitions
  .filter((each) => each.finalScriptOf !== undefined)
  .map(({ name }) => finalScriptName(name));

export const finalScriptsOf = (host: VirtualHost): readonly (FinalScript & { readonly filter: string })[] =>
  Object.entries(host.filterSettings ?? {}).flatMap(([filter, settings]) => {
    const script = definitionsByName.get(filter)?.finalScriptOf?.(host, settings, filterRegistry);
    return script ? { ...script, filter } : [];
  });
