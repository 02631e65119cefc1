// Open connections keep their filter chain, and so the name of its route table: docs/adr/0003-route-table-names-carry-discovery.md.
import { misdirected, type Placement } from "../../gatewayapi/index.ts";
import {
  capturedRouteTable,
  discoveryOf,
  gatewayOf,
  type Ir,
  nodesConfiguration,
  parseCapturedRouteTable,
  parseRouteTableKey,
  parseUseKey,
  parseVirtualHostKey,
  routeTableName,
  useKey,
  type VirtualHost,
  virtualHostName,
} from "../../core/ir/index.ts";
import { deepEqual, type Graph, type Resource, type ResourceType, type Table } from "../../core/lib/index.ts";
import { buildDrainingTable, buildRouteTable, buildVirtualHost, type XdsTables } from "../../xds/index.ts";
import type { RemovedTable } from "./removed-tables.ts";
import { successorOf } from "./table-successors.ts";

/** By `useKey(proxy, resource name)`. */
export type DrainingTables = { readonly [type in ResourceType]?: Table<Resource> };

type Sources = {
  readonly ir: Ir;
  readonly xds: XdsTables;
  readonly placements: Table<Placement>;
  readonly removed: Table<RemovedTable>;
};

const proxyOf = (name: string) => parseRouteTableKey(name).proxy;

/** Builds current routes under the names of removed tables. Their last content would lack new guards, and name clusters that are gone. */
export function createDrainingTables(graph: Graph, { ir, xds, placements, removed }: Sources): DrainingTables {
  const successors = graph.derive("successors of route tables", {
    keysOf: [removed],
    compute: (name) => {
      const table = removed.get(name);
      return table && placements.get(gatewayOf(proxyOf(name))) && successorOf(name, table, ir);
    },
    equal: deepEqual,
  });
  const hostNames = graph.index("draining host names", successors, ({ hosts }, table) =>
    hosts.keys().map((host) => virtualHostName(table, host)),
  );
  const hosts = graph.derive<VirtualHost>("draining hosts", {
    keysOf: [hostNames],
    compute: (name) => {
      const { routeTable, host } = parseVirtualHostKey(name);
      const proxy = proxyOf(name);
      const key = successors.get(routeTable)?.hosts.get(host);
      const original = key === undefined ? undefined : ir.virtualHosts.get(key);
      return { ...(original ?? { routes: [misdirected(proxy)] }), proxy, routeTable, host };
    },
    equal: deepEqual,
  });
  const builtHosts = graph.derive("draining host builds", {
    keysOf: [hosts],
    compute: (name) => {
      const host = hosts.get(name);
      return host && buildVirtualHost(host, host.routeTable).encoded;
    },
  });

  function buildForGateway(name: string) {
    const successor = successors.get(name);
    if (successor === undefined) return undefined;
    const { table = name } = successor;
    const discovery = discoveryOf(name);
    const inline = discovery === "vhds" ? [] : [...successor.hosts.keys()];
    const encoded = inline.flatMap((host) => builtHosts.get(virtualHostName(name, host)) ?? []);
    return buildRouteTable({ name, discovery }, encoded, xds.limitsIn(table), xds.modulesIn(table));
  }

  /** Consumers fall back to the producer's routes. */
  function buildForNodes(name: string) {
    const successor = routeTableName(capturedRouteTable(parseCapturedRouteTable(name)), "inline");
    return buildDrainingTable(name, xds.route.get(useKey(nodesConfiguration, successor)));
  }

  const tableUses = graph.index("draining route uses", removed, (_, name) => [useKey(proxyOf(name), name)]);
  const hostUses = graph.index("draining virtualHost uses", hosts, ({ proxy, routeTable }, name) =>
    discoveryOf(routeTable) === "vhds" ? [useKey(proxy, name)] : [],
  );
  return {
    route: graph.derive<Resource>("draining route", {
      keysOf: [tableUses],
      compute: (key) => {
        const { proxy, name } = parseUseKey(key);
        const table = proxy === nodesConfiguration ? buildForNodes(name) : buildForGateway(name);
        // The publisher notices the flag only with a new version.
        return table && { ...table, name, version: `${table.version}-draining`, isDraining: true };
      },
    }),
    virtualHost: graph.derive<Resource>("draining virtualHost", {
      keysOf: [hostUses],
      compute: (key) => {
        const { name } = parseUseKey(key);
        const host = builtHosts.get(name);
        return host && { ...host, name };
      },
    }),
  };
}
