// Decides which large route tables are split by hostname into several parts (`splitRouteTables`), and says why others
// must stay whole: docs/adr/0129-split-route-tables.md
import { HTTPSProtocolType } from "@gatewright/crd-types/gateway/v1";
import {
  gatewayOf,
  isInEveryPart,
  parseRouteTableKey,
  type Proxy,
  reservedProxyFolders,
  type RouteTable,
  type VirtualHost,
} from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import type { TranslationSettings } from "../../inputs.ts";
import type { Problem } from "../../problem.ts";
import type { GatewaySide } from "../../views.ts";
import { createSharedLimits } from "./shared-limits.ts";
import type { TranslatedRouteTables } from "./tables.ts";

/** The decision for a table that is large enough to be split, at a Gateway that asks for it. */
export type SplitView = { readonly kind: "split" } | { readonly kind: "whole"; readonly problem: Problem };

export type ChainSources = {
  readonly proxies: Table<Proxy>;
  /** Has the key of each route table whose listener has HTTP/3 enabled. */
  readonly http3: Table<unknown>;
  readonly httpsTables?: HttpsTables;
};

type SplitTableSources = ChainSources &
  Pick<TranslatedRouteTables, "routeTables" | "virtualHostsOf"> & {
    readonly httpsTables: HttpsTables;
    readonly virtualHosts: Table<VirtualHost>;
  };

/** What the HTTPS listeners say of a route table. */
export type HttpsTables = {
  /** Whether its listener has an exact hostname. Copies do not count, since other namespaces can cause them. */
  readonly isOfOneHost: (table: string) => boolean;
  /** Whether its listener keeps a host from another team's wildcard, by a filter chain for that host. */
  readonly hasCopy: (table: string) => boolean;
};

export function createHttpsTables(graph: Graph, listenerGroups: GatewaySide["listenerGroups"]): HttpsTables {
  const traits = graph.index("traitsOfHttpsTables", listenerGroups, ({ listeners }) =>
    listeners.flatMap(({ protocol, hostname = "*", routeTable, isCopy, programmable }) =>
      protocol === HTTPSProtocolType && routeTable !== undefined
        ? [
            ...(isInEveryPart(hostname) || isCopy ? [] : [`host ${routeTable}`]),
            ...(isCopy && programmable ? [`copy ${routeTable}`] : []),
          ]
        : [],
    ),
  );
  return {
    isOfOneHost: (table) => traits.get(`host ${table}`) !== undefined,
    hasCopy: (table) => traits.get(`copy ${table}`) !== undefined,
  };
}

/** Why several filter chains may serve a table. Each would count rate limits on its own. */
export function multipleChainsReason(table: string, { proxies, http3, httpsTables }: ChainSources): string | undefined {
  if (http3.get(table)) return "its listener has HTTP/3 enabled";
  if (httpsTables?.hasCopy(table)) return "its listener keeps an owned host from another namespace's wildcard listener";
  const proxy = proxies.get(gatewayOf(parseRouteTableKey(table).proxy));
  if (proxy === undefined) return "it belongs to the mesh";
  return proxy.clients?.trustedProxies?.kind === "addresses" ? "its Gateway has trustedProxies.addresses" : undefined;
}

const defaultMinHosts = 100;

/** Envoy holds each route of a wildcard host 256 times. */
const maxWildcardRoutes = 100;

const unsplitView = (message: string): SplitView => ({
  kind: "whole",
  problem: { reason: "Unsupported", message: `the route table is not split, because ${message}`, isWarning: true },
});

/** Both results are by the key of a route table. A table stays whole if its parts would treat a request differently. */
export function createSplitTables(
  graph: Graph,
  sources: SplitTableSources,
  { keyModuleFolder = reservedProxyFolders.config }: TranslationSettings,
): { readonly splitViews: Table<SplitView>; readonly routeTables: Table<RouteTable> } {
  const { proxies, httpsTables, routeTables, virtualHostsOf, virtualHosts } = sources;
  const tablesWithExtensions = graph.index("extendedHosts", virtualHosts, ({ routeTable, rerouting, modules }) =>
    (rerouting ?? modules) ? [routeTable] : [],
  );
  const wildcards = graph.index("wildcardHosts", virtualHosts, ({ routeTable, host }) =>
    isInEveryPart(host) ? [routeTable] : [],
  );
  const minHosts = graph.map("minHostsOfSplitTables", {
    from: proxies,
    compute: ({ deployment: { splitRouteTables } }) =>
      splitRouteTables && (splitRouteTables.minHosts ?? defaultMinHosts),
  });
  /** Undefined if the table can never be split. This decides the filter chain, so it must not depend on routes. */
  function minHostsOf(table: string): number | undefined {
    const threshold = minHosts.get(gatewayOf(parseRouteTableKey(table).proxy));
    return threshold !== undefined && threshold > 1 && httpsTables.isOfOneHost(table) ? undefined : threshold;
  }
  const sharedLimitsOf = createSharedLimits(graph, virtualHosts, (table) => minHostsOf(table) !== undefined);

  function hasLargeWildcards(table: string): boolean {
    const keys = wildcards.get(table) ?? new Set();
    const sizeOf = (key: string) => Math.max(1, virtualHosts.get(key)?.routes.length ?? 0);
    return (
      keys.size > maxWildcardRoutes || keys.values().reduce((sum, key) => sum + sizeOf(key), 0) > maxWildcardRoutes
    );
  }

  // This is separate from the views, so that a new host does not repeat this search.
  const blockers = graph.map("obstaclesToSplitting", {
    from: routeTables,
    compute: (_, table) => {
      if (minHostsOf(table) === undefined) return undefined;
      if (tablesWithExtensions.get(table))
        return unsplitView("a TrafficExtension can move its requests to other hosts");
      for (const { name, obstacle = multipleChainsReason(table, sources) } of sharedLimitsOf(table))
        if (obstacle !== undefined)
          return unsplitView(
            `${name} counts the requests of several hostnames, and the parts cannot share its count: ${obstacle}`,
          );
      return hasLargeWildcards(table)
        ? unsplitView(
            `its wildcard hostnames have more than ${maxWildcardRoutes} matches, which each part would repeat`,
          )
        : undefined;
    },
  });
  const splitViews = graph.map("splitViews", {
    from: routeTables,
    compute: (_, table): SplitView | undefined => {
      const threshold = minHostsOf(table);
      if (threshold === undefined || (virtualHostsOf.get(table)?.size ?? 0) < threshold) return undefined;
      return blockers.get(table) ?? { kind: "split" };
    },
  });
  return {
    splitViews,
    routeTables: graph.map("routeTablesWithSplitting", {
      from: routeTables,
      compute: (table, key): RouteTable => {
        if (minHostsOf(key) === undefined) return table;
        if (splitViews.get(key)?.kind !== "split") return { ...table, keyModuleFolder, staysWhole: true };
        const sharedCounters = sharedLimitsOf(key).map(({ counter }) => counter);
        return { ...table, keyModuleFolder, ...(sharedCounters.length > 0 && { sharedCounters }) };
      },
    }),
  };
}
