// Closes hosts and whole configurations for which a step of translation throws. It relies on as few steps as it can.
import { RouteConfigurationSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import {
  type Ir,
  type Listener,
  nodesConfiguration,
  parseResourceUseKey,
  resourceUseKey,
  type VirtualHost,
} from "../core/ir/index.ts";
import type { ResourceType, XdsResource } from "../core/envoy-facts/index.ts";
import type { Table } from "../core/lib/index.ts";
import { buildFilterChain } from "./listeners/filter-chain.ts";
import { buildListener } from "./listeners/listener.ts";
import { encodeResource, resourceOf } from "./resource.ts";
import { buildVirtualHost } from "./route/index.ts";
import type { HostBuilds, XdsTables } from "./tables.ts";

type Override = <V>(table: Table<V>, key: string, value: V | undefined) => void;
type ResourceTables = { readonly [type in ResourceType]?: Table<XdsResource> };

const closedTable = (name: string) =>
  encodeResource(RouteConfigurationSchema, {
    name,
    virtualHosts: [
      {
        name: "closed",
        domains: ["*"],
        routes: [
          {
            match: { pathSpecifier: { case: "prefix", value: "" } },
            action: { case: "directResponse", value: { status: 500 } },
          },
        ],
      },
    ],
  });

/** The bug may be in the code that builds any host. */
function tryToBuild(host: VirtualHost, table: string) {
  try {
    return buildVirtualHost(host, table);
  } catch {
    return undefined;
  }
}

function encodeListener(listener: Listener) {
  const [chain] = listener.filterChains;
  const context = { routeTableName: () => undefined, scopedRoutes: () => undefined, hasSecret: () => false };
  return buildListener(listener, () => chain && buildFilterChain({ chain, listener, networkExtensions: [] }, context))
    .encoded;
}

/** `draining` has the resources that only draining connections use. */
export const createResourceCloser = (ir: Ir, xds: XdsTables & HostBuilds, draining: ResourceTables = {}) => ({
  hostCarriers: [xds.route, xds.virtualHost],

  closeHost(key: string, host: VirtualHost, override: Override): Table<unknown> | undefined {
    const table = ir.routeTables.get(host.routeTable);
    const build = table && tryToBuild(host, table.name);
    override(xds.hostBuilds, key, table && build && { ...build, table });
    return build?.encoded && xds.hostBuilds;
  },

  /**
   * Route tables return 500, also on connections that are open. A Gateway loses its listeners. The mesh loses its
   * clusters instead, because connections that no listener captures would go straight to their pods. For the same
   * reason it gets `meshListeners`, which refuse all connections.
   */
  closeConfigurations(closed: ReadonlySet<string>, meshListeners: readonly Listener[], override: Override): void {
    if (closed.size === 0) return;
    for (const listener of meshListeners) {
      const { proxy, name } = listener;
      const encoded = encodeListener(listener);
      if (encoded)
        override(xds.listener, resourceUseKey(proxy, name), resourceOf(encoded, { proxy, type: "listener", name }));
    }
    for (const tables of [xds, draining] satisfies ResourceTables[])
      for (const type of ["listener", "route", "virtualHost", "cluster", "endpoint"] as const) {
        const table: Table<XdsResource> | undefined = tables[type];
        for (const key of table?.keys() ?? []) {
          const { proxy, name } = parseResourceUseKey(key);
          const isKept = proxy === nodesConfiguration ? type === "listener" : type === "cluster" || type === "endpoint";
          if (table === undefined || isKept || !closed.has(proxy)) continue;
          override(table, key, type === "route" ? resourceOf(closedTable(name), { proxy, type, name }) : undefined);
        }
      }
  },
});
