import { type RequestFilter, virtualHostKey } from "../../core/ir/index.ts";
import { deepEqual, type Graph } from "../../core/lib/index.ts";
import { anyHost, isHttp, widerHostnames } from "../attach/index.ts";
import type { GatewaySide, ListenerView } from "../views.ts";
import { presentingFilters } from "./client-certificate.ts";

/** Returns the listener filters that run before route selection for a host of a route table; undefined if there are none. */
export type HostFilters = (routeTable: string, host: string) => readonly RequestFilter[] | undefined;

/** Listeners share a route table. A host belongs to the listener with the most specific hostname. */
export function createHostFilters(
  graph: Graph,
  { listenerGroups, clientCertificates }: Pick<GatewaySide, "listenerGroups" | "clientCertificates">,
): HostFilters {
  const filtering = graph.index("filteringListeners", listenerGroups, ({ listeners }) =>
    listeners.flatMap((listener) => (listener.filters === undefined ? [] : (hostKeyOf(listener)?.routeTable ?? []))),
  );
  // Changes when the first listener of a table gets filters, or the last one loses them.
  const filtered = graph.derive<true>("filteredRouteTables", { keysOf: [filtering], compute: () => true });
  const stating = graph.index("listenersAtHost", listenerGroups, ({ listeners }) =>
    listeners.flatMap((listener) => hostKeyOf(listener)?.key ?? []),
  );
  const filtersAt = graph.derive<readonly RequestFilter[]>("filtersAtHost", {
    keysOf: [stating],
    compute: (key) => {
      const groups = [...(stating.get(key) ?? [])].flatMap((parent) => listenerGroups.get(parent) ?? []);
      for (const { gateway, listeners } of groups) {
        const { filters } = listeners.find((listener) => hostKeyOf(listener)?.key === key) ?? {};
        if (filters !== undefined) return presentingFilters(filters, clientCertificates.get(gateway));
      }
      return nothing;
    },
    equal: deepEqual,
  });

  return (routeTable, host) => {
    if (filtered.get(routeTable) === undefined) return undefined;
    for (const hostname of [host, ...widerHostnames(host)]) {
      const filters = filtersAt.get(virtualHostKey(routeTable, hostname));
      if (filters !== undefined) return filters.length === 0 ? undefined : filters;
    }
    return undefined;
  };
}

const nothing: readonly RequestFilter[] = [];

function hostKeyOf({ programmable, protocol, hostname = anyHost, routeTable }: ListenerView) {
  if (!programmable || !isHttp(protocol) || routeTable === undefined) return undefined;
  return { routeTable, key: virtualHostKey(routeTable, hostname) };
}
