// `FilterDefinition` is the interface that each of our HTTP filters implements: it builds Envoy's filters, and
// describes the filter by traits, such as whether it authenticates.
//
// Other code asks for a filter's traits and never looks at its name: if a filter needs something new,
// `FilterDefinition` gets a member that any filter may use. Traits are not stored in the IR, where each route would
// repeat them, and they could disagree with the configuration.
import type { JsonObject } from "@bufbuild/protobuf";
import type { HTTPFilterSpec, MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import type { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import type { FilterServer, Origin, RequestFilter, Route, VirtualHost, WeightedBackend } from "../../core/ir/index.ts";
import type { DatabaseKind } from "../../core/envoy-facts/index.ts";
import type { Sensitive } from "../../core/lib/index.ts";
import type { Init } from "../../core/proto/index.ts";
import type { FilterReplay } from "../../core/replay/index.ts";
import type { FixedResponse } from "./direct-response.ts";
import type { FilterTraits } from "./traits.ts";
import type { AnyTypedForm, FormProblem, FormWarning, ValueReader } from "./typed-form.ts";

/**
 * A filter of Envoy with its name, as it goes into a route's list of filters or into a slot: an entry of the listener's
 * `http_filters` that each route fills.
 */
export type NamedFilter = Init<typeof TypedExtensionConfigSchema>;

/** The Envoy filters that together do the work of one of ours. */
export type BuiltFilters = {
  /** The main filters. Only the last of them may pause a request. */
  readonly filters: readonly NamedFilter[];
  /** `before` runs before `filters`, and `after` runs after them. Neither pauses a request, except as stated below. */
  readonly before?: readonly NamedFilter[];
  readonly after?: readonly NamedFilter[];
  /**
   * Set if the last filter of `before` (for `afterWaits`: of `after`) may pause a request. That list then takes slots
   * of its own.
   */
  readonly beforeWaits?: true;
  readonly afterWaits?: true;
  /** If set, the requests that lack this header after `before` skip `filters`. */
  readonly needsHeader?: string;
  /** A filter that runs after all the others. It may pause a request if `refetchesJwks` is true. */
  readonly last?: NamedFilter;
  /** Runs instead of `filters` for an upgrade, such as a WebSocket. Needs the trait `readsBody` or `bodyLimitEffect`. */
  readonly forUpgrades?: readonly NamedFilter[];
  /** Runs instead of `filters` on a rule without a backend, whose buffer is smaller. */
  readonly withoutBackend?: readonly NamedFilter[];
};

/** Where a request has a password or key. The optional lists are never empty. */
export type CredentialPlaces = {
  readonly headers: readonly string[];
  readonly parameters?: readonly string[];
  readonly cookies?: readonly string[];
};

/** The request headers that a filter changes, and whether it may depend on one. Names are in lower case. */
export type HeaderUse = {
  /** For an authentication filter: the headers that carry its credentials. */
  readonly schemes?: readonly { readonly header: string; readonly scheme: string }[];
  /** For a filter that compares a password or key with its own list. `isHidden` is set if it then removes it. */
  readonly checks?: { readonly places: CredentialPlaces; readonly isHidden?: boolean };
  readonly writes: readonly string[];
  /** The headers in which a filter that does not authenticate tells the backend who or where the client is. */
  readonly describesClient?: readonly string[];
  /** Set if the filter also changes the query, or headers that its server chooses. */
  readonly writesUnnamed?: true;
  /** Set if the filter also removes the headers that match a pattern. */
  readonly removesUnnamed?: true;
  readonly reads: (header: string) => boolean;
};

/** One value of a request's metadata. Without a `namespace`, it is a value of the filter state. */
export type MetadataEntry = { readonly namespace?: string; readonly key: string };

/** A value that Envoy gets by SDS, so that routes contain only its name. */
export type FilterSecret = { readonly name: string; readonly value: Sensitive };

/**
 * A path that a filter handles itself. `field` is its field path in the HTTPFilter. `isVital` is set if the filter does
 * not work without it.
 */
export type FilterHandledPath = { readonly field: string; readonly path: string; readonly isVital?: true };

/**
 * A server that a filter calls by URL instead of by a Service. `field` is the URL's field path in the HTTPFilter, and
 * `authorities` replace the public CAs.
 */
export type ServerUrl = { readonly field: string; readonly url: string; readonly authorities?: string | undefined };

/**
 * The cluster from which a filter gets tokens. It leads to Envoy's internal listener for calls to providers.
 */
export type TokenCluster = {
  /** The cluster's name, as `providerCallClusterName` returns it. */
  readonly name: string;
  readonly filters?: () => readonly NamedFilter[];
};

/**
 * A filter's settings from a MeshConfig, with defaults in place of absent or wrong values. The field of each problem is
 * relative to the spec.
 */
export type FilterClassSettings<Settings> = { readonly settings: Settings; readonly problems: readonly FormProblem[] };

/**
 * A script that runs after all filters and extensions, for each backend for which `contextOf` returns a context. The
 * field `filter` of that context is the key of the HTTPFilter. If the backend has a `primaryLabel`, the script must
 * remove the response header `x-gatewright-backend`, which has the label of the endpoint that has responded.
 */
export type FinalScript = {
  readonly source: () => string;
  readonly contextOf: (route: Route, backend: WeightedBackend) => JsonObject | undefined;
  /**
   * The response headers that the script must see as the backend has sent them, although Envoy applies the route's changes
   * first. If the route changes one of them, the context lists them all as `originals`. The script then finds the
   * backend's values in `x-gatewright-sent-NAME`, and must remove these copies, and each original that is empty.
   */
  readonly originals?: readonly string[];
};

/** `keys` is equal for limits that count by the same keys, and empty if a limit counts all requests together. */
export type Rate = { readonly perSecond: number; readonly burst: number; readonly keys: string };

/** The lists of filters that the requests to one backend of a route pass, in order. */
export type RouteFilterContext = {
  readonly host: VirtualHost;
  readonly route: Route;
  readonly lists: readonly (readonly RequestFilter[])[];
};

/**
 * A warning for the status of an HTTPFilter. The status shows only the first warning of each kind. `check` reports a
 * kind that is a `WarningRule` under that name, and any other as `no-effect`.
 */
export type FilterWarning = readonly [kind: string, message: string];

export type RawConfigWarning = Required<Omit<FormWarning, "field">>;

/** The functions are methods, so that filters with different configurations fit into one list. */
export type FilterDefinition<Config = unknown, Settings = unknown> = {
  /** The name that `RequestFilter.filter` has in the IR. */
  readonly name: string;
  /**
   * The traits that hold for every configuration. They also apply to an invalid HTTPFilter, for example to tell that it
   * was meant as a guard.
   */
  readonly traits: FilterTraits;
  /** The traits of one configuration, if they depend on the configuration. */
  traitsFor?(config: Config): FilterTraits;
  /** The filter's typed form in an HTTPFilter, if it has one. */
  readonly form?: AnyTypedForm;
  /**
   * Reads the response of a filter that responds in place of a backend. Such a filter has no `form` and joins no list
   * of filters, and its `name` is its field in the HTTPFilter.
   */
  answerIn?(spec: HTTPFilterSpec, values: ValueReader): FixedResponse | FormProblem | undefined;
  /** Whether that response is an error, even if the filter is invalid. */
  refusesIn?(spec: HTTPFilterSpec): boolean;
  /** Reads the filter's settings from the MeshConfig of a class. */
  settingsIn?(spec: MeshConfigSpec): FilterClassSettings<Settings>;
  /** The most that a filter with the trait `storesResponses` keeps in each worker, by that MeshConfig. */
  storedBytesIn?(spec: MeshConfigSpec): number;
  /** Puts those settings into the configuration, for a filter whose `build` needs them. */
  withSettings?(config: Config, settings: Settings, origin?: RequestFilter["origin"]): Config;
  build(filter: RequestFilter<Config>): BuiltFilters;
  /**
   * The script that runs last on a host that has the filter. `settings` come from `settingsIn`, which the filter must
   * have too.
   */
  finalScriptOf?(host: VirtualHost, settings: Settings, filterRegistry: FilterRegistry): FinalScript | undefined;
  /**
   * Finds what is valid in a raw `typedConfig`, but will not do what its author intends. No message may quote a value.
   */
  opaqueWarningsOf?(config: Config): readonly RawConfigWarning[];
  /** Returns a warning that says why the filter does not do its job for these requests, if it does not. */
  remarkOn?(
    filter: RequestFilter<Config>,
    routeContext: RouteFilterContext,
    filterRegistry: FilterRegistry,
  ): FilterWarning | undefined;
  /** Builds the filter that runs in the backend's cluster. Only a filter with the trait `runsInCluster` has this. */
  buildInCluster?(filter: RequestFilter<Config>): NamedFilter;
  /** The secrets that `build` and `buildInCluster` name. */
  secretsOf?(filter: RequestFilter<Config>): readonly FilterSecret[];
  /** The paths that the filter handles itself. Requests for them reach it even if its rule does not match them. */
  pathsOf?(filter: RequestFilter<Config>): readonly FilterHandledPath[];
  /**
   * A server that the filter calls by URL. In `RequestFilter.servers`, it comes after the servers that the form refers
   * to.
   */
  urlOf?(config: Config): ServerUrl | undefined;
  tokenClusterOf?(filter: RequestFilter<Config>): TokenCluster | undefined;
  /**
   * The prefix of the filter's cookies. The filter removes them from its requests, and no other rule of the host gets
   * them.
   */
  cookiePrefixOf?(filter: RequestFilter<Config>): string;
  /**
   * The request headers that the filter writes and reads; by default none. This tells which headers belong to an
   * authentication filter or a Service, and lets `check` warn where the order of filters matters.
   */
  headersOf?(config: Config): HeaderUse;
  /** For an enforced limit: how many requests it allows, if that is known. */
  rateOf?(config: Config): Rate | undefined;
  /** For a filter that keeps a password or key from other namespaces: the HTTPFilter that checks it. */
  withheldBy?(config: Config): Origin | undefined;
  /**
   * For an authentication filter: the headers that are removed from a request which skips it, since backends trust
   * them. Default: all that it writes.
   */
  identityHeadersOf?(config: Config): readonly string[];
  /** The GeoIP databases that the filter looks up with `buildGeoIpLookup`. The class must name them. */
  databasesOf?(config: Config): readonly DatabaseKind[];
  /** The metadata keys in which the filter leaves claims, or looks for them. Default: `claimsKey`. */
  claimKeysOf?(config: Config): readonly string[];
  /**
   * Whether the filter may write this entry before the request continues. A guard that depends on the entry must run
   * after this filter.
   */
  setsMetadata?(config: Config, entry: MetadataEntry): boolean;
  /** The entries that the filter's format strings copy into the request. A missing one becomes an empty string. */
  metadataCopiedBy?(config: Config): readonly MetadataEntry[];
  /**
   * Matches the `RESPONSE_CODE_DETAILS` with which the filter refuses a request, so that the dashboard can name the
   * filter.
   */
  readonly refusals?: RegExp;
  /**
   * Returns the configuration without the parts that would read a hidden header after later filters have run, or the
   * same object if there are no such parts. Only a filter that can do without them has this method.
   */
  withoutLateReads?(config: Config, isHidden: (header: string) => boolean): Config;
  /**
   * What `explain` says of each Envoy filter that `build` adds. The key is that filter's package below
   * `envoy.extensions.filters.http`, or a script's name.
   */
  readonly replays: Readonly<Record<string, FilterReplay>>;
};

/**
 * The functions of `geo-ip-lookup.ts` that a filter needs to ask about the other filters of its request. They are passed in,
 * because one filter may not import the others.
 */
export type FilterRegistry = {
  readonly traitsOf: (filter: RequestFilter) => FilterTraits;
  readonly headersOf: (filter: RequestFilter) => HeaderUse | undefined;
  readonly shortNameOf: (name: string) => string;
  readonly buildFilter: (filter: RequestFilter) => BuiltFilters;
};

export const isFilterOf = <Config>(
  { name }: FilterDefinition<Config>,
  filter: RequestFilter,
): filter is RequestFilter<Config> => filter.filter === name;

/** The first server of a filter. Translation gives it one for each reference of its form. */
export function firstServerOf({ filter, servers: [server] = [] }: RequestFilter): FilterServer {
  if (server === undefined) throw new Error(`${filter} has no server`);
  return server;
}
