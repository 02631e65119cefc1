// Says which filter chains serve a route table.
import { HTTPSProtocolType } from "@gatewright/crd-types/gateway/v1";
import { gatewayOf, isInEveryPart, parseRouteTableKey, type Proxy } from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import type { GatewaySide } from "../../views.ts";

export type ChainSources = {
  readonly proxies: Table<Proxy>;
  /** Has the key of each route table whose listener has HTTP/3 enabled. */
  readonly http3: Table<unknown>;
  readonly httpsTables?: HttpsTables;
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
