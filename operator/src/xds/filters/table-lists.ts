// Deduplicates lists of HTTP filters across virtual hosts. Envoy builds the filters of each host separately, and builds
// them all again for any edit of the table. So a list that many hosts have is stored once in their route table, and
// each of these hosts only switches it on: docs/adr/0131-shared-filters-stand-once.md
import { create } from "@bufbuild/protobuf";
import { type Any, AnySchema } from "@bufbuild/protobuf/wkt";
import type { VirtualHost } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { HTTPFaultSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/fault/v3/fault_pb";
import { type ConfigurationKey, configurationTraits, parseRouteTableKey } from "../../core/ir/index.ts";
import { memoize } from "../../core/lib/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { buildRespond, type NamedFilter } from "../../filters/index.ts";
import { contentVersion } from "../version.ts";
import { backstopNames } from "./backstop.ts";
import {
  type ChainBuilder,
  disabledEntry,
  disabledEntryConfig,
  enabledEntryConfig,
  type FilterConfigs,
  noOpFilter,
} from "./chain.ts";
import { packFilterList, unpackFilterList } from "./lists.ts";
import { filterChainConfigOf, listenerListNames, listFilterName, nestedContainer } from "./sections.ts";
import { filterConfigHoldersOf } from "./sharing.ts";
import { skipSwitchConfigs, skipWhileSwitchOnMatcher } from "./skipping.ts";

/** The entries that run a list of the table: before and after the listener's entry, and before the lists of rules. */
export const tableEntries = { beforeListener: "0", afterListener: "1", beforeRules: "2" } as const;

type TableEntry = (typeof tableEntries)[keyof typeof tableEntries];

/** A list's ID is its entry, and then the hash of its filters. */
const entryName = (id: string): string => `gatewright.shared.${id[0]}`;

/** The table has its list under this name. Under the entry's own, it would switch the entry on for all hosts. */
const tableListName = (id: string): string => `${entryName(id)}/list`;

/** A table of the mesh has a single host, so its chains need no such entries. */
export const canShareLists = (proxy: ConfigurationKey): boolean => configurationTraits(proxy).discoversHosts;

// Two filters refuse the requests of a host whose list the table lacks. The first is part of the entry, and any list
// replaces it. The second starts each list and is named after it, and only the hosts that use that list disable it.
const build503Filter = (name: string): NamedFilter => ({ ...buildRespond({ status: 503 }), name });
const missingListFilterName = "gatewright.no-list";
const listCheckFilterName = (id: string): string => `gatewright/${id}`;
const noFault = packAny(HTTPFaultSchema, {});

/**
 * A chain with an exact server name serves one host, and a port can have thousands of such chains. So they get a small
 * entry that returns 421. It runs only for a connection that was open when its listener got a wider hostname.
 */
export function tableEntry(entry: TableEntry): ChainBuilder {
  const matcher = entry === tableEntries.beforeRules ? {} : skipWhileSwitchOnMatcher;
  const built = disabledEntry(
    entryName(entry),
    filterChainConfigOf([nestedContainer(tableListName(entry), [build503Filter(missingListFilterName)], matcher)]),
  );
  const misdirected = disabledEntry(entryName(entry), create(AnySchema, buildRespond({ status: 421 }).typedConfig));
  return ({ routeTable, hasExactName }) =>
    canShareLists(parseRouteTableKey(routeTable).proxy) ? [hasExactName ? misdirected : built] : [];
}

/** The `typed_per_filter_config` with which a route table runs a shared list. */
export const sharedListConfigs = (id: string, filters: readonly NamedFilter[]): FilterConfigs => ({
  [tableListName(id)]: packFilterList([build503Filter(listCheckFilterName(id)), ...filters]),
  ...skipSwitchConfigs,
});

/** A host's list of filters that could move to its route table. */
export type MovableList = {
  /** One for each entry that can run the list. */
  readonly ids: readonly string[];
  readonly filters: readonly NamedFilter[];
  /** How much smaller the host gets. */
  readonly savedBytes: number;
  /** Whether the list starts with the filter `first`. */
  readonly hasFirst: boolean;
  /** Changes the host, so that it runs the table's list with this ID. */
  readonly move: (id: string) => void;
};

/** What a host needs to name a list of the table, and what the table adds to the list. */
const referenceBytes = 350;

/**
 * Returns the lists of a host that could move. `first` is a filter that a list should start with, if all requests of
 * the host pass that list before any other.
 */
export function movableLists(host: VirtualHost, first: NamedFilter | undefined): readonly MovableList[] {
  const configs = host.typedPerFilterConfig;
  return [...listenerLists(host), ...ruleLists(host)].flatMap(({ entries, remove, config }) => {
    const start = entries.includes(tableEntries.beforeListener) ? first : undefined;
    const { filters, bytes, hash } = sharedListStartingWith(start ?? noOpStart)(config);
    if (filters.length === 1 || bytes <= referenceBytes) return [];
    const move = (id: string) => {
      remove(id);
      Object.assign(configs, { [entryName(id)]: enabledEntryConfig, [listCheckFilterName(id)]: noFault });
    };
    return {
      ids: entries.map((entry) => entry + hash),
      filters,
      savedBytes: bytes - referenceBytes,
      hasFirst: start !== undefined,
      move,
    };
  });
}

const noOpStart = noOpFilter();

/** A host's list as its table would have it. Hosts share the lists of their listener, so each is encoded once. */
const sharedListStartingWith = memoize((start: NamedFilter) =>
  memoize((config: Any) => {
    const filters = [
      { ...start, name: missingListFilterName },
      ...unpackFilterList(config).filter((filter) => !isBackstopNoOp(filter)),
    ];
    const { value } = packFilterList(filters);
    return { filters, bytes: value.length, hash: contentVersion(value) };
  }),
);

type FoundList = {
  readonly entries: readonly TableEntry[];
  readonly config: Any;
  readonly remove: (id: string) => void;
};

const isBackstopNoOp = ({ name }: NamedFilter): boolean => backstopNames.some((each) => each === name);

/** What remains of a listener's last list when its filters move. */
const backstopNoOpsIn = memoize((config: Any) => {
  const noOps = unpackFilterList(config).filter(isBackstopNoOp);
  return noOps.length > 0 ? packFilterList(noOps) : enabledEntryConfig;
});

/** Backstops stay in the listener's entry. So if there are limits, only the lists before and after them can move. */
function listenerLists({ typedPerFilterConfig: configs, routes }: VirtualHost): readonly FoundList[] {
  const { beforeListener, afterListener } = tableEntries;
  const parts = listenerListNames.flatMap((name) => {
    const config = configs[name];
    return config && !unpackFilterList(config).every(isBackstopNoOp) ? { name, config } : [];
  });
  const [first, last] = [parts[0], parts.at(-1)];
  // The route for upgrades replaces filters of the host's lists, which works only within one entry.
  const isReplaced = () => routes.some((route) => listenerListNames.some((name) => name in route.typedPerFilterConfig));
  if (first === undefined || last === undefined || isReplaced()) return [];
  const drop = (names: readonly string[]) => {
    for (const name of [...names, ...Object.keys(skipSwitchConfigs)]) delete configs[name];
  };
  if (first === last)
    return [{ entries: [beforeListener, afterListener], config: first.config, remove: () => drop(listenerListNames) }];
  const toFoundList = (entry: TableEntry, { name, config }: typeof first): FoundList => ({
    entries: [entry],
    config,
    remove: () => {
      drop([name]);
      if (name === listenerListNames.at(-1)) configs[name] = backstopNoOpsIn(config);
    },
  });
  return [toFoundList(beforeListener, first), toFoundList(afterListener, last)];
}

/** The list that `hoistCommonFilters` has moved from the routes to the host. */
function ruleLists({ typedPerFilterConfig: configs, routes }: VirtualHost): readonly FoundList[] {
  const isDisabled = (config: Any | undefined) =>
    config?.typeUrl === disabledEntryConfig.typeUrl && Buffer.compare(config.value, disabledEntryConfig.value) === 0;
  const remove = (id: string) => {
    delete configs[listFilterName];
    for (const { typedPerFilterConfig: routeConfigs } of routes.flatMap(filterConfigHoldersOf))
      if (isDisabled(routeConfigs[listFilterName])) routeConfigs[entryName(id)] = disabledEntryConfig;
  };
  const config = configs[listFilterName];
  return config ? [{ entries: [tableEntries.beforeRules], config, remove }] : [];
}

/** The lists of a host's listener. They are the same objects in all hosts that have the same filters. */
export const listsOfListener = (configs: FilterConfigs): FilterConfigs =>
  Object.fromEntries(Object.entries(configs).filter(([name]) => listenerListNames.includes(name)));
