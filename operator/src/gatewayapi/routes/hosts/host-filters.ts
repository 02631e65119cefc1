// Finds the listener filters of each virtual host. Listeners can share a route table, and a host belongs to the one
// with the most specific hostname.
import { type RequestFilter, virtualHostKey } from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import { namespaceOf } from "../../../core/kubernetes-facts/index.ts";
import { anyHost, isHttp, widerHostnames } from "../../attach/index.ts";
import { parseParentKey } from "../../listener-parents.ts";
import { withRepeatedChecks } from "../../order/index.ts";
import type { GatewaySide, ListenerView } from "../../views.ts";
import { filtersWithCertificate } from "../guards/client-certificate.ts";
import { protectGatewayHeaders } from "../guards/owned-headers.ts";

/** Returns the listener filters that run before route selection for a host of a route table; undefined if there are none. */
export type HostFilters = (routeTable: string, host: string) => readonly RequestFilter[] | undefined;

export function createHostFilters(
  graph: Graph,
  { listenerGroups, clientCertificates }: Pick<GatewaySide, "listenerGroups" | "clientCertificates">,
  xfccGateways: Table<true>,
): HostFilters {
  const parentsWithFilters = graph.index("filteringListeners", listenerGroups, ({ listeners }) =>
    listeners.flatMap((listener) => (listener.filters === undefined ? [] : (hostKeyOf(listener)?.routeTable ?? []))),
  );
  // The route tables that have a listener with filters. An entry changes only when the table's first listener gets
  // filters, or its last one loses them.
  const tablesWithFilters = graph.join<true>("filteredRouteTables", {
    keysOf: [parentsWithFilters],
    compute: () => true,
  });
  const parentsByHost = graph.index("listenersAtHost", listenerGroups, ({ listeners }) =>
    listeners.flatMap((listener) => hostKeyOf(listener)?.key ?? []),
  );
  const filtersAt = graph.map("filtersAtHost", {
    from: parentsByHost,
    compute: (parents, key): readonly RequestFilter[] => {
      for (const parent of parents) {
        const group = listenerGroups.get(parent);
        const { filters } = group?.listeners.find((listener) => hostKeyOf(listener)?.key === key) ?? {};
        if (group === undefined || filters === undefined) continue;
        const [namespace = ""] = group.gateway.split("/");
        const isOfTenant = !parseParentKey(parent).key.startsWith(`${namespace}/`);
        const own = isOfTenant
          ? protectGatewayHeaders(
              withAuthor(filters, namespaceOf(parseParentKey(parent).key)),
              namespace,
              xfccGateways.get(group.gateway) === true,
            )
          : filters;
        return withRepeatedChecks(filtersWithCertificate(own, clientCertificates.get(group.gateway)), []);
      }
      return noFilters;
    },
  });

  return (routeTable, host) => {
    if (tablesWithFilters.get(routeTable) === undefined) return undefined;
    for (const hostname of [host, ...widerHostnames(host)]) {
      const filters = filtersAt.get(virtualHostKey(routeTable, hostname));
      if (filters !== undefined) return filters.length === 0 ? undefined : filters;
    }
    return undefined;
  };
}

const withAuthor = (filters: readonly RequestFilter[], author: string): readonly RequestFilter[] =>
  filters.map((filter) => (filter.origin === undefined && filter.servers ? { author, ...filter } : filter));

const noFilters: readonly RequestFilter[] = [];

function hostKeyOf({ programmable, protocol, hostname = anyHost, routeTable }: ListenerView) {
  if (!programmable || !isHttp(protocol) || routeTable === undefined) return undefined;
  return { routeTable, key: virtualHostKey(routeTable, hostname) };
}
