// Builds route tables for draining connections. When a route table is removed or renamed, open connections keep their
// filter chain, and still use the table's old name. Under that name they get the routes of its successor, the current
// table.
//
// A removed table stays current for as long as an Envoy subscribes to it. With its last content, open connections would
// miss every guard (such as an authentication filter) that is added later. A replica that starts after the removal
// knows only the table's name, which lacks the hostname, so it returns 421.
//
// A table also gets a new name when it switches between RDS and VHDS. If an update only added `vhds`, Envoy would empty
// the table until the hosts arrive. For a new name, it keeps the old listener until it has them. That drains
// connections, and meanwhile each edit is sent twice and both tables count their rate limits. So
// `virtualHostDiscovery.threshold` is unset by default, and all tables use VHDS, with which an edit sends one host and
// not the whole table.
import { anyHost, misdirectedRoute, type Placement } from "../../gatewayapi/index.ts";
import {
  capturedRouteTableKey,
  configurationTraits,
  discoveryModeOf,
  gatewayOf,
  type Ir,
  keyOfPart,
  parseCapturedRouteTable,
  parseResourceUseKey,
  parseRouteTableKey,
  parseVirtualHostKey,
  resourceUseKey,
  routeTableKeyOf,
  type VirtualHost,
  virtualHostName,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { ResourceType, XdsResource } from "../../core/envoy-facts/index.ts";
import {
  assemblePart,
  buildDrainingTable,
  buildRouteTable,
  buildVirtualHost,
  type XdsTables,
} from "../../xds/index.ts";
import type { RemovedTable } from "./removed-tables.ts";
import { createPartSuccessors, isPartOfEarlierForm, type Successor, successorOf } from "./table-successors.ts";

/** The resources of removed route tables, by `resourceUseKey(proxy, resource name)`. */
export type DrainingTables = { readonly [type in ResourceType]?: Table<XdsResource> };

type DrainingSources = {
  readonly ir: Ir;
  readonly xds: XdsTables;
  readonly placements: Table<Placement>;
  readonly removed: Table<RemovedTable>;
};

const proxyOfTable = (name: string) => parseRouteTableKey(name).proxy;

/**
 * Returns the xDS resources of the removed route tables, rebuilt from their successors. If these tables kept their last
 * content, they would lack new guards, and name clusters that are gone.
 */
export function createDrainingTables(graph: Graph, { ir, xds, placements, removed }: DrainingSources): DrainingTables {
  const successorOfPart = createPartSuccessors(graph, ir, removed);
  const successors = graph.map("successors of route tables", {
    from: removed,
    compute: (table, name) => {
      if (!placements.get(gatewayOf(proxyOfTable(name))) || isPartOfEarlierForm(name, ir)) return undefined;
      return keyOfPart(name) ? successorOfPart(name) : successorOf(name, table, ir);
    },
  });
  const hostNames = graph.index("draining host names", successors, ({ hosts }, table) =>
    hosts.keys().map((host) => virtualHostName(table, host)),
  );
  const hosts = graph.join<VirtualHost>("draining hosts", {
    keysOf: [hostNames],
    compute: (name) => {
      const { routeTable, host } = parseVirtualHostKey(name);
      const proxy = proxyOfTable(name);
      const key = successors.get(routeTable)?.hosts.get(host);
      const original = key === undefined ? undefined : ir.virtualHosts.get(key);
      // If the host is gone, its requests get 421, which tells clients to use another connection.
      return { ...(original ?? { routes: [misdirectedRoute(proxy)] }), proxy, routeTable, host };
    },
  });
  const builtHosts = graph.map("draining host builds", {
    from: hosts,
    compute: (host) => buildVirtualHost(host, host.routeTable).encoded,
    equal: Object.is,
  });

  function buildForGateway(name: string) {
    if (isPartOfEarlierForm(name, ir)) return xds.buildPart(name, wildcardStandIn(name));
    const successor = successors.get(name);
    if (successor === undefined) return undefined;
    if (keyOfPart(name)) return buildPart(name, successor);
    const inlineHosts = discoveryModeOf(name) === "vhds" ? [] : [...successor.hosts.keys()];
    const encoded = inlineHosts.flatMap((host) => builtHosts.get(virtualHostName(name, host)) ?? []);
    return assembleTable(name, successor.table ?? name, encoded);
  }

  /** The host that refuses the requests of wildcard hosts that are too large for parts. */
  function wildcardStandIn(part: string) {
    const routeTable = routeTableKeyOf(part);
    if (!ir.routeTables.get(routeTable)?.hasLargeWildcards) return undefined;
    const proxy = proxyOfTable(part);
    const host = { proxy, routeTable, host: anyHost, routes: [misdirectedRoute(proxy)] };
    const { encoded } = buildVirtualHost(host, part);
    return encoded && { host, encoded };
  }

  function buildPart(name: string, successor: Successor) {
    const own = [...successor.hosts.keys()].flatMap((domain) => {
      const key = virtualHostName(name, domain);
      const [host, encoded] = [hosts.get(key), builtHosts.get(key)];
      return host && encoded ? { host, encoded } : [];
    });
    const rateLimits = [...successor.hosts.values()].flatMap((key) => (key === undefined ? [] : xds.limitsOfHost(key)));
    return assemblePart({ name }, own, rateLimits, xds.modulesIn(successor.table ?? name));
  }

  function assembleTable(name: string, table: string, encoded: Parameters<typeof buildRouteTable>[1]) {
    return buildRouteTable(
      { name, discovery: discoveryModeOf(name) },
      encoded,
      xds.limitsIn(table),
      xds.modulesIn(table),
    );
  }

  /**
   * Builds a removed route table of the mesh. If it held the consumer routes of a client namespace, those clients fall
   * back to the routes of the Service's own namespace.
   */
  function buildForMesh(name: string) {
    const own = routeTableKeyOf(name);
    const table = [own, capturedRouteTableKey(parseCapturedRouteTable(own))].find((key) => ir.routeTables.get(key));
    if (table === undefined) return buildDrainingTable(name, undefined);
    const copies = [...(ir.virtualHostsOf.get(table) ?? [])]
      .toSorted()
      .flatMap((key) => ir.virtualHosts.get(key) ?? []);
    return assembleTable(
      name,
      table,
      copies.flatMap((host) => buildVirtualHost(host, name).encoded ?? []),
    );
  }

  const tableUses = graph.index("draining route uses", removed, (_, name) => [
    resourceUseKey(proxyOfTable(name), name),
  ]);
  const hostUses = graph.index("draining virtualHost uses", hosts, ({ proxy, routeTable }, name) =>
    discoveryModeOf(routeTable) === "vhds" ? [resourceUseKey(proxy, name)] : [],
  );
  return {
    route: graph.join<XdsResource>("draining route", {
      keysOf: [tableUses],
      compute: (key) => {
        const { proxy, name } = parseResourceUseKey(key);
        const table = configurationTraits(proxy).parentKind === "Service" ? buildForMesh(name) : buildForGateway(name);
        // The version changes too, because the publisher notices `isDraining` only with a new version.
        return table && { ...table, name, version: `${table.version}-draining`, isDraining: true };
      },
      equal: Object.is,
    }),
    virtualHost: graph.join<XdsResource>("draining virtualHost", {
      keysOf: [hostUses],
      compute: (key) => {
        const { name } = parseResourceUseKey(key);
        const host = builtHosts.get(name);
        return host && { ...host, name };
      },
      equal: Object.is,
    }),
  };
}
