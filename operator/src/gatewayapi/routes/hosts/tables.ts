// Builds the route tables (Envoy's RouteConfigurations), and decides whether each gets its virtual hosts by VHDS.
import {
  configurationTraits,
  filtersOfHost,
  gatewayOf,
  parseRouteTableKey,
  resourceUseKey,
  type RouteTable,
  routeTableName,
  type VirtualHost,
} from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import { isHttp } from "../../attach/index.ts";
import type { ClassView, GatewaySide, ListenerGroup } from "../../views.ts";
import { clusterNamesOf, clustersCalledBy, jwksFallbackClusters } from "../forwarding/clusters-of.ts";

/**
 * A route table with at least this many hosts uses VHDS, unless the class sets another threshold. To Envoy, a table
 * that switches to or from VHDS is a new table, which drains open connections. With 0, no table ever switches.
 */
const defaultVhdsThreshold = 0;

/** The keys of the route tables that are served. Adding a listener to such a route table does not change the result. */
export function createServedRouteTables(
  graph: Graph,
  groups: Table<ListenerGroup>,
  /** Tables whose keys are those of further route tables. */
  extraTables: readonly Table<unknown>[] = [],
): Table<true> {
  const users = graph.index("routeTableUsers", groups, ({ listeners }) =>
    listeners.flatMap(({ programmable, protocol, routeTable }) =>
      programmable && isHttp(protocol) ? (routeTable ?? []) : [],
    ),
  );
  return graph.join<true>("liveRouteTables", { keysOf: [users, ...extraTables], compute: () => true });
}

export type TranslatedRouteTables = {
  readonly routeTables: Table<RouteTable>;
  readonly virtualHostsOf: Table<ReadonlySet<string>>;
  readonly clusterUses: Table<ReadonlySet<string>>;
};

/** Also indexes their hosts and the clusters in use. The cost of an edit does not depend on the number of hosts. */
export function createRouteTables(
  graph: Graph,
  { classes, gateways }: Pick<GatewaySide, "classes" | "gateways">,
  servedTables: Table<true>,
  virtualHosts: Table<VirtualHost>,
): TranslatedRouteTables {
  const settingsOf = (routeTable: string): ClassView["mesh"] => {
    const gateway = gateways.get(gatewayOf(parseRouteTableKey(routeTable).proxy));
    return gateway === undefined ? undefined : classes.get(gateway.className)?.mesh;
  };

  const virtualHostsOf = graph.index("virtualHostsOf", virtualHosts, ({ routeTable }) => [routeTable]);

  const clusterUses = graph.index("hostClusterUses", virtualHosts, (host) =>
    [
      ...host.routes.flatMap(clusterNamesOf),
      ...clustersCalledBy(host.filters ?? []),
      ...jwksFallbackClusters(filtersOfHost(host)),
    ].map((cluster) => resourceUseKey(host.proxy, cluster)),
  );

  const routeTables = graph.join<RouteTable>("routeTables", {
    keysOf: [servedTables],
    compute: (key) => {
      const threshold = settingsOf(key)?.spec?.virtualHostDiscovery?.threshold ?? defaultVhdsThreshold;
      const hosts = virtualHostsOf.get(key)?.size ?? 0;
      const { proxy } = parseRouteTableKey(key);
      const discovery = hosts >= threshold && configurationTraits(proxy).discoversHosts ? "vhds" : "inline";
      return { proxy, discovery, name: routeTableName(key, discovery) };
    },
  });

  return { routeTables, virtualHostsOf, clusterUses };
}
