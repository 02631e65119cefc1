// The registry of HTTP filters: it finds a filter's definition by name, and answers questions about it for other code.
import { fromBinary } from "@bufbuild/protobuf";
import type { HTTPFilterSpec, MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import type { ExtensionConfig, RequestFilter, VirtualHost } from "../core/ir/index.ts";
import { compareText, type DatabaseKind, deepEqual, isFramingHeader, memoize, sumOf } from "../core/lib/index.ts";
import type { FilterReplay } from "../core/replay/index.ts";
import {
  asksForKeys,
  type BuiltFilters,
  claimsKey,
  entriesReadIn,
  type FilterClassSettings,
  type FilterDefinition,
  type FilterPassage,
  type FilterSecret,
  type FilterTraits,
  type FilterWarning,
  type FinalScript,
  type HeaderUse,
  helperReplays,
  type KnownFilter,
  type MetadataEntry,
  type NamedFilter,
  type OpaqueWarning,
  type OtherFilters,
  type OwnPath,
  type Rate,
  type ServerUrl,
  type StatedForm,
  type TokenCluster,
  vouchesForHeaders,
} from "./kit/index.ts";
import { refuseAll } from "./respond/index.ts";
import * as list from "./list.ts";

const all: readonly FilterDefinition[] = Object.values(list);

const byName = new Map(all.map((filter) => [filter.name, filter]));

/**
 * The filters of Envoy that an HTTPFilter can name. A MeshConfig may allow any of them, including those that are off by
 * default. It cannot allow other filters, because nothing would validate their configuration;
 * `xds/extension/unavailable-filters.ts` gives the reason for each.
 */
export const knownFilters: ReadonlyMap<string, KnownFilter> = new Map(
  all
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
export const traitsOfName = (name: string): FilterTraits => byName.get(name)?.traits ?? {};

export const traitsOf = ({ filter, config }: RequestFilter): FilterTraits =>
  byName.get(filter)?.traitsFor?.(config) ?? traitsOfName(filter);

/** Whether a filter may pause a request or a response. */
export const mayWait = (filter: RequestFilter): boolean => traitsOf(filter).isInstant !== true || asksForKeys(filter);

/** The name of a filter in messages: the field of its typed form, or else the last part of its full name. */
export const shortNameOf = (name: string): string =>
  byName.get(name)?.form?.field ?? name.slice(name.lastIndexOf(".") + 1);

/** Whether the filter with this `shortNameOf` makes its rule respond in place of a backend. */
export const respondsForRule = (shortName: string): boolean =>
  respondingFilters.some(({ name }) => shortNameOf(name) === shortName);

/** Whether the filter with this `shortNameOf` refuses requests with these `RESPONSE_CODE_DETAILS`. */
export const refusesWith = (shortName: string, details: string): boolean =>
  all.some(({ name, refusals }) => shortNameOf(name) === shortName && refusals?.test(details));

/**
 * Whether we can decode a filter's configuration. A program that supplies its own `checkExtension` may encode it in
 * another way.
 */
export const isReadable = (filter: RequestFilter): boolean =>
  !isEnvoyFilter(filter) || filter.config.typeUrl.endsWith(knownFilters.get(filter.filter)?.perRoute.typeName ?? "");

/** Cached, because translation asks for each route, and each result requires decoding. */
const headerUses = new WeakMap<ExtensionConfig, HeaderUse | undefined>();

export function headerUseOf(filter: RequestFilter): HeaderUse | undefined {
  const find = () => (isReadable(filter) ? byName.get(filter.filter)?.headersOf?.(filter.config) : undefined);
  if (!isEnvoyFilter(filter)) return find();
  if (!headerUses.has(filter.config)) headerUses.set(filter.config, find());
  return headerUses.get(filter.config);
}

/** The headers that are removed from a request which skips the filter. */
export function identityHeadersOf(filter: RequestFilter): readonly string[] {
  if (!vouchesForHeaders(traitsOf(filter))) return [];
  const names = byName.get(filter.filter)?.identityHeadersOf?.(filter.config) ?? headerUseOf(filter)?.writes ?? [];
  return names.filter((name) => name !== "" && name !== "host" && !isFramingHeader(name));
}

const readEntries = new WeakMap<Uint8Array, readonly MetadataEntry[]>();

/** The metadata and filter state that a guard checks, apart from claims. */
export function metadataReadBy(filter: RequestFilter): readonly MetadataEntry[] {
  const schema = knownFilters.get(filter.filter)?.perRoute;
  if (!schema || !isEnvoyFilter(filter) || !isReadable(filter) || !traitsOf(filter).isGuard) return [];
  const { value } = filter.config;
  const entries = readEntries.get(value) ?? entriesReadIn(fromBinary(schema, value));
  readEntries.set(value, entries);
  return entries;
}

export const setsMetadata = (filter: RequestFilter, entry: MetadataEntry): boolean =>
  isReadable(filter) && byName.get(filter.filter)?.setsMetadata?.(filter.config, entry) === true;

/** The metadata and filter state that a filter copies into the request, such as into a header. */
export const metadataCopiedBy = (filter: RequestFilter): readonly MetadataEntry[] =>
  (isReadable(filter) && byName.get(filter.filter)?.metadataCopiedBy?.(filter.config)) || [];

const claimKeys = new WeakMap<ExtensionConfig, readonly string[]>();

export function claimKeysOf(filter: RequestFilter): readonly string[] {
  if (!isEnvoyFilter(filter) || !isReadable(filter)) return [claimsKey];
  const keys = claimKeys.get(filter.config) ?? byName.get(filter.filter)?.claimKeysOf?.(filter.config) ?? [claimsKey];
  claimKeys.set(filter.config, keys);
  return keys;
}

/** The filter without the parts that would read a hidden header after later filters have run. */
export function withoutLateReads<F extends RequestFilter>(filter: F, isHidden: (header: string) => boolean): F {
  if (!isReadable(filter)) return filter;
  const config = byName.get(filter.filter)?.withoutLateReads?.(filter.config, isHidden) ?? filter.config;
  return config === filter.config ? filter : { ...filter, config };
}

export const databasesOf = (filter: RequestFilter): readonly DatabaseKind[] =>
  (isReadable(filter) ? byName.get(filter.filter)?.databasesOf?.(filter.config) : undefined) ?? [];

export const rateOf = (filter: RequestFilter): Rate | undefined =>
  isReadable(filter) ? byName.get(filter.filter)?.rateOf?.(filter.config) : undefined;

export const canBuild = (name: string): boolean => byName.has(name);

export const filterSecretsOf = (filter: RequestFilter): readonly FilterSecret[] =>
  byName.get(filter.filter)?.secretsOf?.(filter) ?? [];

export const filterPathsHandledBy = (filter: RequestFilter): readonly OwnPath[] =>
  byName.get(filter.filter)?.pathsOf?.(filter) ?? [];

export const tokenClusterOf = (filter: RequestFilter): TokenCluster | undefined =>
  byName.get(filter.filter)?.tokenClusterOf?.(filter);

export const cookiePrefixOf = (filter: RequestFilter): string | undefined =>
  byName.get(filter.filter)?.cookiePrefixOf?.(filter);

export const serverUrlOf = ({ filter, config }: RequestFilter): ServerUrl | undefined =>
  byName.get(filter)?.urlOf?.(config);

/**
 * Caches the latest builds of a configuration. All uses of an HTTPFilter share its configuration, and seldom differ in
 * anything else.
 */
const buildsOf = memoize((_config: object): { readonly use: RequestFilter; readonly built: BuiltFilters }[] => []);
const maxKeptBuilds = 16;

/**
 * Builds Envoy's filters for one of ours, once for all equal uses. Translation rejects unknown filters; if one gets here
 * nevertheless, it refuses all requests.
 */
export function buildFilter(filter: RequestFilter): BuiltFilters {
  const builds = filter.config instanceof Object ? buildsOf(filter.config) : [];
  const known = builds.find(({ use }) => deepEqual(use, filter));
  if (known) return known.built;
  const built = byName.get(filter.filter)?.build(filter) ?? buildFilter(refuseAll);
  if (builds.unshift({ use: filter, built }) > maxKeptBuilds) builds.pop();
  return built;
}

export const buildInCluster = (filter: RequestFilter): NamedFilter | undefined =>
  byName.get(filter.filter)?.buildInCluster?.(filter);

/** The typed forms that a spec has: at most one, unless the object bypassed schema validation. */
export const typedForms = (spec: HTTPFilterSpec): readonly StatedForm[] =>
  all.flatMap(({ name, form }) => form?.read(name, spec) ?? []);

export const typedFormFields: readonly string[] = all.flatMap(({ form }) => form?.field ?? []).toSorted();

export const respondingFilters: readonly FilterDefinition[] = all.filter((filter) => filter.answerIn !== undefined);

/**
 * The replays of all filters, for `explain`. The key is the package of a filter's configuration below
 * `envoy.extensions.filters.http`, or the name of our script.
 */
export const knownReplays: ReadonlyMap<string, FilterReplay> = new Map(
  [helperReplays, ...all.map(({ replays }) => replays)].flatMap((each) => Object.entries(each)),
);

export const authenticates = (filter: RequestFilter): boolean => traitsOf(filter).authenticates === true;

/** Whether a filter calls an authentication server, which must see the request as the client sent it. */
export const isLoginServer = (filter: RequestFilter): boolean => filter.servers !== undefined && authenticates(filter);

/** Reads the settings of all filters from a MeshConfig, by the name of the filter. */
export function filterSettingsIn(spec: MeshConfigSpec = {}): FilterClassSettings<Readonly<Record<string, unknown>>> {
  const read = all.flatMap((filter) => (filter.settingsIn ? [{ name: filter.name, ...filter.settingsIn(spec) }] : []));
  return {
    settings: Object.fromEntries(read.map(({ name, settings }) => [name, settings])),
    problems: read.flatMap(({ problems }) => problems),
  };
}

/** The most that each worker of Envoy keeps of stored responses. */
export const storedBytesIn = (spec: MeshConfigSpec = {}): number =>
  sumOf(all, (filter) => filter.storedBytesIn?.(spec) ?? 0);

export const hasSettings = ({ filter }: RequestFilter): boolean => byName.get(filter)?.settingsIn !== undefined;

/** A filter as it runs with the `settings` of a class. */
export function withClassSettings<F extends RequestFilter>(filter: F, settings: Readonly<Record<string, unknown>>): F {
  const config =
    byName.get(filter.filter)?.withSettings?.(filter.config, settings[filter.filter], filter.origin) ?? filter.config;
  return config === filter.config ? filter : { ...filter, config };
}

const others: OtherFilters = { traitsOf, headersOf: headerUseOf, shortNameOf, buildFilter };

export const filterWarningOf = (filter: RequestFilter, passage: FilterPassage): FilterWarning | undefined =>
  isReadable(filter) ? byName.get(filter.filter)?.remarkOn?.(filter, passage, others) : undefined;

export const opaqueWarningsOf = (filter: RequestFilter): readonly OpaqueWarning[] =>
  (isReadable(filter) ? byName.get(filter.filter)?.opaqueWarningsOf?.(filter.config) : undefined) ?? [];

/**
 * The name in Envoy of a filter's final script. It has a slash, so that no virtual host mistakes it for an entry of the
 * chain.
 */
export const finalScriptName = (filter: string): string => `gatewright.${filter}/script`;

export const finalScriptNames: readonly string[] = all
  .filter((each) => each.finalScriptOf !== undefined)
  .map(({ name }) => finalScriptName(name));

export const finalScriptsOf = (host: VirtualHost): readonly (FinalScript & { readonly filter: string })[] =>
  Object.entries(host.filterSettings ?? {}).flatMap(([filter, settings]) => {
    const script = byName.get(filter)?.finalScriptOf?.(host, settings, others);
    return script ? { ...script, filter } : [];
  });
