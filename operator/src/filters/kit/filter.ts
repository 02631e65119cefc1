import type { JsonObject } from "@bufbuild/protobuf";
import type { HTTPFilterSpec, MeshConfigSpec } from "@gatewright/crd-types/config/v1";
import type { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import type { RequestFilter, Route, Server, VirtualHost, WeightedBackend } from "../../core/ir/index.ts";
import type { DatabaseKind, Sensitive } from "../../core/lib/index.ts";
import type { Init } from "../../core/proto/index.ts";
import type { FilterReplay } from "../../core/replay/index.ts";
import type { Answer } from "./answer.ts";
import type { Traits } from "./traits.ts";
import type { Form, FormProblem, ValueReader } from "./typed-form.ts";

/** A filter with its name in Envoy, for a list or a slot. */
export type NamedFilter = Init<typeof TypedExtensionConfigSchema>;

/** The filters of Envoy that do the work of one filter. */
export type Built = {
  /** Only the last of them may wait. */
  readonly filters: readonly NamedFilter[];
  /** Filters that never make a request wait. They run before `filters`, and `after` after them. */
  readonly before?: readonly NamedFilter[];
  readonly after?: readonly NamedFilter[];
  /** Set if the last filter of `before`, or of `after`, may wait after all. It then takes slots of its own. */
  readonly beforeWaits?: true;
  readonly afterWaits?: true;
  /** Runs after all the others. It may wait if the filter `asksForKeys`. */
  readonly last?: NamedFilter;
  /** Runs instead of `filters` for an upgrade, such as a WebSocket. Needs the trait `readsBody` or `limitsBody`. */
  readonly forUpgrades?: readonly NamedFilter[];
  /** Runs instead of `filters` on a rule without a backend, whose buffer is smaller. */
  readonly withoutBackend?: readonly NamedFilter[];
};

/** The request headers that a filter changes, and whether it may depend on one. Names are in lower case. */
export type HeaderUse = {
  readonly writes: readonly string[];
  /** It also changes the query, or headers that its server chooses. */
  readonly writesUnnamed?: true;
  /** It also removes the headers that match a pattern. */
  readonly removesUnnamed?: true;
  readonly reads: (header: string) => boolean;
};

/** A value that Envoy gets by SDS, so that routes contain only its name. */
export type FilterSecret = { readonly name: string; readonly value: Sensitive };

/** A path that a filter answers itself. `field` is its place in the HTTPFilter. `isVital`: the filter does not work without it. */
export type OwnPath = { readonly field: string; readonly path: string; readonly isVital?: true };

/** A server without a Service. `field` is its place in the HTTPFilter, and `authorities` replace the public CAs. */
export type ServerUrl = { readonly field: string; readonly url: string; readonly authorities?: string | undefined };

/** The cluster from which a filter gets tokens. It leads to Envoy's internal listener, or else to the cluster `provider`. */
export type TokenCluster = {
  /** From `viaProviderCalls`. */
  readonly name: string;
  readonly provider: string;
  readonly filters?: () => readonly NamedFilter[];
};

/** Defaults take the place of values that are absent or wrong. The field of a problem is relative to the spec. */
export type ClassSettings<Settings> = { readonly settings: Settings; readonly problems: readonly FormProblem[] };

/** A script that runs after all filters and extensions, for the backends that have a context. Its `filter` is the key of the HTTPFilter. */
export type FinalScript = {
  readonly source: () => string;
  readonly contextOf: (route: Route, backend: WeightedBackend) => JsonObject | undefined;
};

/** The lists of filters that the requests to one backend of a route pass, in order. */
export type Passage = {
  readonly host: VirtualHost;
  readonly route: Route;
  readonly lists: readonly (readonly RequestFilter[])[];
};

/** A warning for the status of an HTTPFilter, which has only the first of each kind. */
export type Remark = readonly [kind: string, message: string];

/** What a folder of `filters` exports. The functions are methods, so that filters with different configurations fit into one list. */
export type Filter<Config = unknown, Settings = unknown> = {
  /** `filter` in the IR. */
  readonly name: string;
  /** The traits that hold for every configuration. They also say what an invalid HTTPFilter was meant to do. */
  readonly traits: Traits;
  /** The traits of one configuration, where they differ. */
  traitsFor?(config: Config): Traits;
  /** Its typed form in an HTTPFilter, if it has one. */
  readonly form?: Form;
  /** In place of `form`, if it answers for a rule without a backend. Its `name` is then its field, and it joins no list of filters. */
  answerIn?(spec: HTTPFilterSpec, values: ValueReader): Answer | FormProblem | undefined;
  /** Its settings in the MeshConfig of a class. */
  settingsIn?(spec: MeshConfigSpec): ClassSettings<Settings>;
  build(filter: RequestFilter<Config>): Built;
  /** With `settingsIn`: its script for a host that has the filter. */
  finalScriptOf?(host: VirtualHost, settings: Settings, others: OtherFilters): FinalScript | undefined;
  /** Why it does not do its job for these requests. */
  remarkOn?(filter: RequestFilter<Config>, passage: Passage, others: OtherFilters): Remark | undefined;
  /** With the trait `runsInCluster`: the filter of the backend's cluster. */
  buildInCluster?(filter: RequestFilter<Config>): NamedFilter;
  /** The secrets that `build` and `buildInCluster` name. */
  secretsOf?(filter: RequestFilter<Config>): readonly FilterSecret[];
  /** The paths that the filter answers itself. Requests for them reach it even if its rule does not match them. */
  pathsOf?(filter: RequestFilter<Config>): readonly OwnPath[];
  /** A server that the filter calls by URL. It comes after the servers that its form refers to. */
  urlOf?(config: Config): ServerUrl | undefined;
  tokenClusterOf?(filter: RequestFilter<Config>): TokenCluster | undefined;
  /** The start of the names of its cookies. It removes them from its requests, and no other rule of the host gets them. */
  cookiePrefixOf?(filter: RequestFilter<Config>): string;
  /** Tells which headers belong to a login or a Service, and lets `check` warn where the order of filters matters. Default: it uses none. */
  headersOf?(config: Config): HeaderUse;
  /** The databases of its `buildLookup`, which the class must name. */
  databasesOf?(config: Config): readonly DatabaseKind[];
  /** The keys of the metadata in which it leaves claims, or looks for them. Default: `claimsKey`. */
  claimKeysOf?(config: Config): readonly string[];
  /** Matches the `RESPONSE_CODE_DETAILS` with which it refuses a request, so that the dashboard can name it. */
  readonly refusals?: RegExp;
  /**
   * Returns the configuration without the parts that read these headers after later filters have run, or the same
   * object if it has none. Only a filter that can do without those parts has this method.
   */
  withoutLateReads?(config: Config, isHidden: (header: string) => boolean): Config;
  /** What `explain` says of each Envoy filter that `build` adds: by its package below `envoy.extensions.filters.http`, or a script's name. */
  readonly replays: Readonly<Record<string, FilterReplay>>;
};

/** For a filter that depends on the others of its request, and may not import them. `lookup.ts` has these functions. */
export type OtherFilters = {
  readonly traitsOf: (filter: RequestFilter) => Traits;
  readonly headersOf: (filter: RequestFilter) => HeaderUse | undefined;
  readonly shortNameOf: (name: string) => string;
  readonly buildFilter: (filter: RequestFilter) => Built;
};

export const isOf = <Config>({ name }: Filter<Config>, filter: RequestFilter): filter is RequestFilter<Config> =>
  filter.filter === name;

/** The first server of a filter. Translation gives it one for each reference of its form. */
export function serverOf({ filter, servers: [server] = [] }: RequestFilter): Server {
  if (server === undefined) throw new Error(`${filter} has no server`);
  return server;
}
