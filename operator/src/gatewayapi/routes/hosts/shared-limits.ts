// Finds the local rate limits that span several hosts, and says whether their route table can still be split by
// hostname. Envoy keeps a limit's token bucket in the route table, so each part would allow the whole rate. The limit's
// backstop, a second counter in the filter chain that all parts share, must therefore be able to enforce it alone:
// docs/adr/0129-split-route-tables.md
import {
  filtersOfHost,
  filtersOfRoute,
  formatOrigin,
  isAlwaysSkipped,
  isInEveryPart,
  type RequestFilter,
  type VirtualHost,
} from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import { backstopMismatchReason, isEnvoyFilter, parseLocalLimit, traitsOf } from "../../../filters/index.ts";

/** A limit that counts the requests of several parts. */
export type SharedLimit = {
  readonly table: string;
  readonly counter: string;
  readonly name: string;
  /** Why its backstop cannot count alone. */
  readonly obstacle: string | undefined;
};

/** Where a limit can be in a host, each with its obstacle. `splitAtBackstops` in `xds` says where the backstops run. */
const obstacleByPosition = {
  anonymous: undefined,
  authenticated: undefined,
  rule: "it is not on a listener or Gateway",
  crowded: "its listener has another local limit on the same side of authentication",
  overtaken: "it runs between authentication and other filters, on a listener with exceptions",
} as const;

type LimitPosition = keyof typeof obstacleByPosition;

const isLimit = ({ counter }: RequestFilter): boolean => counter !== undefined;

/** Returns a function that says on which side of authentication the filter at an index runs. */
export function createAuthSideLookup(
  filters: readonly RequestFilter[],
): (index: number) => "anonymous" | "authenticated" {
  const firstAuthIndex = filters.findIndex((filter) => traitsOf(filter).authenticates && !isAlwaysSkipped(filter));
  return (index) => (firstAuthIndex === -1 || index < firstAuthIndex ? "anonymous" : "authenticated");
}

/** Whether other filters of a listener run between the limit at this index and its backstop, because of exceptions. */
export const isSeparatedFromBackstop = (filters: readonly RequestFilter[], index: number): boolean =>
  createAuthSideLookup(filters)(index) === "authenticated" &&
  index < filters.length - 1 &&
  filters.some(({ except }) => except);

function positionAt(filters: readonly RequestFilter[], index: number): LimitPosition {
  const sideAt = createAuthSideLookup(filters);
  const side = sideAt(index);
  if (filters.some((filter, at) => at !== index && isLimit(filter) && sideAt(at) === side)) return "crowded";
  return isSeparatedFromBackstop(filters, index) ? "overtaken" : side;
}

const limitKey = (table: string, position: string, counter = ""): string => `${table} ${position} ${counter}`;

const limitKeysOfHost = ({ routeTable, filters = [], routes }: VirtualHost): readonly string[] => [
  ...filters.flatMap((filter, index) =>
    isLimit(filter) && !isAlwaysSkipped(filter) ? limitKey(routeTable, positionAt(filters, index), filter.counter) : [],
  ),
  ...routes
    .flatMap(filtersOfRoute)
    .filter(isLimit)
    .map(({ counter }) => limitKey(routeTable, "rule", counter)),
];

const backstopMismatchOf = (limit: RequestFilter): string | undefined =>
  backstopMismatchReason(isEnvoyFilter(limit) ? parseLocalLimit({ name: "", typedConfig: limit.config }) : undefined);

/** Returns a function that gives the shared limits of a table, in an order that does not depend on that of edits. */
export function createSharedLimits(
  graph: Graph,
  virtualHosts: Table<VirtualHost>,
  maySplit: (table: string) => boolean,
): (table: string) => readonly SharedLimit[] {
  const hostsOfLimits = graph.index("hostsOfLimits", virtualHosts, limitKeysOfHost);
  const sharedLimits = graph.map("sharedLimits", {
    from: hostsOfLimits,
    compute: ([first = ""], key): SharedLimit | undefined => {
      const [table = "", ownPosition = ""] = key.split(" ", 2);
      const counter = key.slice(limitKey(table, ownPosition).length);
      const host = maySplit(table) ? virtualHosts.get(first) : undefined;
      const limit = host && filtersOfHost(host).find((filter) => filter.counter === counter);
      if (host === undefined || limit === undefined) return undefined;
      const uses = Object.entries(obstacleByPosition).flatMap(([position, obstacle]) => {
        const hosts = hostsOfLimits.get(limitKey(table, position, counter));
        return hosts ? { hosts, obstacle } : [];
      });
      if (!isInEveryPart(host.host) && uses.every(({ hosts }) => hosts.size === 1 && hosts.has(first)))
        return undefined;
      const obstacle =
        backstopMismatchOf(limit) ??
        uses.find((use) => use.obstacle)?.obstacle ??
        (uses.length > 1 ? "it runs after authentication for only some requests" : undefined);
      return { table, counter, name: limit.origin ? formatOrigin(limit.origin) : "a limit", obstacle };
    },
  });
  const ofTables = graph.index("sharedLimitsOfTables", sharedLimits, ({ table }) => [table]);
  return (table) => [...(ofTables.get(table) ?? [])].toSorted().flatMap((key) => sharedLimits.get(key) ?? []);
}
