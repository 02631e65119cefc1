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
import { countingIn, differenceFromBackstop, fillTimeOf, traitsOf } from "../../../filters/index.ts";
import { isOvertaken, sidesIn } from "./shared-limits.ts";
import { type ChainSources, secondChainOf } from "./split-tables.ts";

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

const isLimit = (filter: RequestFilter): boolean => traitsOf(filter).limit === "local";

export const limitUsesOf = ({ filters = [], routes }: VirtualHost): readonly LimitUse[] => [
  ...usesIn(filters),
  ...routes
    .filter((route) => filtersOfRoute(route).some(isLimit))
    .flatMap((route) => filterPathsOf({}, route).flatMap((path) => usesIn(filtersInOrder(path), route, filters))),
];

/** A backstop has room for four buckets of limits in mode `AUDIT`, and a limit takes up to two. */
const maxAudited = 2;

function usesIn(filters: readonly RequestFilter[], route?: Route, ofListener: readonly RequestFilter[] = []) {
  const sideAt = sidesIn(filters);
  // A route leaves out a login that its listener has run, which moves its limits to the other side.
  const repeatsLogin = filters.some(
    (filter) =>
      traitsOf(filter).authenticates &&
      ofListener.some(({ origin }) => keyOfOrigin(origin) === keyOfOrigin(filter.origin)),
  );
  return filters.flatMap((filter, index): LimitUse | [] => {
    if (!isLimit(filter)) return [];
    const ofSide = filters.filter((each, at) => sideAt(at) === sideAt(index) && countingIn(each));
    const isFollowed =
      ofSide.at(-1) === filter &&
      (countingIn(filter)?.mode === "enforce" || ofSide.length <= maxAudited) &&
      !filter.isEarly &&
      !(route ? repeatsLogin : isOvertaken(filters, index));
    return { filter, route, backstop: `${route ? "route" : "listener"} ${sideAt(index)}`, isFollowed };
  });
}

/**
 * A pool forgets a client once others have pushed it out, which matters only if they come within one fill time. Within
 * a day, the ordinary traffic of another namespace can do that, so limits with longer fill times keep their tables.
 */
const maxFillSeconds = 3600;

/** The limits that get a small table. A key is that of the route table, a blank, and the limit's `counter`. */
export function createSmallTables(
  graph: Graph,
  sources: ChainSources & { readonly virtualHosts: Table<VirtualHost> },
): Table<true> {
  const uses = graph.index("hostsOfLimitTables", sources.virtualHosts, (host) =>
    limitUsesOf(host).flatMap(({ filter, backstop, isFollowed }) => {
      const counting = countingIn(filter);
      if (!counting?.hasUsualTable) return [];
      const isExact =
        isFollowed && differenceFromBackstop(counting) === undefined && fillTimeOf(counting) <= maxFillSeconds;
      return `${host.routeTable} ${filter.counter}\n${isExact ? backstop : ""}`;
    }),
  );
  const backstops = graph.index("backstopsOfLimits", uses, (_, key) => key.split("\n", 1));
  // Two backstops would each allow the whole rate, so all requests of a limit must pass the same one.
  return graph.map("smallLimitTables", {
    from: backstops,
    compute: ([only = "", ...others], key): true | undefined => {
      const [table = ""] = key.split(" ", 1);
      return others.length === 0 && !only.endsWith("\n") && !secondChainOf(table, sources) ? true : undefined;
    },
  });
}
