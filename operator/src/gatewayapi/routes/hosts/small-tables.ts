// Saves Envoy's memory by finding the per-client rate limits that need only a small table of token buckets. Each limit
// also counts in a backstop: a second, shared counter in the filter chain. If that refuses exactly what the limit
// would, a small table is enough: docs/adr/0019-limits-stand-in-the-route-table.md
import {
  filterPathsOf,
  filtersInOrder,
  filtersOfRoute,
  keyOfOrigin,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import { backstopMismatchReason, fillTimeOf, localLimitParametersOf, traitsOf } from "../../../filters/index.ts";
import { createAuthSideLookup, isSeparatedFromBackstop } from "./shared-limits.ts";
import { type ChainSources, multipleChainsReason } from "./chains.ts";

/** A local limit in one list of filters. */
export type LimitUse = {
  readonly filter: RequestFilter;
  /** Undefined for a filter of the listener. */
  readonly route: Route | undefined;
  /** The level, and the side of authentication. Each has a backstop of its own. */
  readonly backstop: string;
  /** Whether the backstop directly follows the limit, and so sees each request that the limit has allowed. */
  readonly isFollowed: boolean;
};

const isLocalRateLimit = (filter: RequestFilter): boolean => traitsOf(filter).limit === "local";

export const limitUsesOf = ({ filters = [], routes }: VirtualHost): readonly LimitUse[] => [
  ...limitUsesIn(filters),
  ...routes
    .filter((route) => filtersOfRoute(route).some(isLocalRateLimit))
    .flatMap((route) => filterPathsOf({}, route).flatMap((path) => limitUsesIn(filtersInOrder(path), route, filters))),
];

/** A backstop has room for four buckets of limits in mode `AUDIT`, and a limit takes up to two. */
const maxAuditLimits = 2;

function limitUsesIn(filters: readonly RequestFilter[], route?: Route, listenerFilters: readonly RequestFilter[] = []) {
  const sideAt = createAuthSideLookup(filters);
  // A route leaves out an authentication filter that its listener has run, which moves its limits to the other side.
  const repeatsListenerAuth = filters.some(
    (filter) =>
      traitsOf(filter).authenticates &&
      listenerFilters.some(({ origin }) => keyOfOrigin(origin) === keyOfOrigin(filter.origin)),
  );
  return filters.flatMap((filter, index): LimitUse | [] => {
    if (!isLocalRateLimit(filter)) return [];
    const limitsOnSameSide = filters.filter((each, at) => sideAt(at) === sideAt(index) && localLimitParametersOf(each));
    const isFollowed =
      limitsOnSameSide.at(-1) === filter &&
      (localLimitParametersOf(filter)?.mode === "enforce" || limitsOnSameSide.length <= maxAuditLimits) &&
      !filter.isEarly &&
      !(route ? repeatsListenerAuth : isSeparatedFromBackstop(filters, index));
    return { filter, route, backstop: `${route ? "route" : "listener"} ${sideAt(index)}`, isFollowed };
  });
}

/**
 * A small table forgets a client once others have pushed it out, which matters only if they come within one fill time.
 * Within a day, the ordinary traffic of another namespace can do that, so limits with longer fill times keep their
 * tables.
 */
const maxFillSeconds = 3600;

/** The limits that get a small table. A key is that of the route table, a blank, and the limit's `counter`. */
export function createSmallBucketTables(
  graph: Graph,
  sources: ChainSources & { readonly virtualHosts: Table<VirtualHost> },
): Table<true> {
  const uses = graph.index("hostsOfLimitTables", sources.virtualHosts, (host) =>
    limitUsesOf(host).flatMap(({ filter, backstop, isFollowed }) => {
      const counting = localLimitParametersOf(filter);
      if (!counting?.hasUsualTable) return [];
      const isExact =
        isFollowed && backstopMismatchReason(counting) === undefined && fillTimeOf(counting) <= maxFillSeconds;
      return `${host.routeTable} ${filter.counter}\n${isExact ? backstop : ""}`;
    }),
  );
  const backstops = graph.index("backstopsOfLimits", uses, (_, key) => key.split("\n", 1));
  // Two backstops would each allow the whole rate, so all requests of a limit must pass the same one.
  return graph.map("smallLimitTables", {
    from: backstops,
    compute: ([only = "", ...others], key): true | undefined => {
      const [table = ""] = key.split(" ", 1);
      return others.length === 0 && !only.endsWith("\n") && !multipleChainsReason(table, sources) ? true : undefined;
    },
  });
}
