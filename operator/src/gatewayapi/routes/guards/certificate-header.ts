// Protects `x-forwarded-client-cert` (XFCC), which backends trust, from being forged across namespaces. A tenant is the
// owner of a ListenerSet in another namespace than its Gateway, and may have its own client CA: README.md.
import {
  type ClientSettings,
  distrusting,
  type FilterList,
  mapBackends,
  type Route,
  routeBackendsOf,
  serviceChecksOf,
  type VirtualHost,
  withBackendFilterLists,
} from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import { namespaceOf } from "../../../core/kubernetes-facts/index.ts";
import { headerModifier, isEnvoyFilter, withoutCertificateTrust } from "../../../filters/index.ts";
import { backendOfCluster } from "../../backends/index.ts";
import { parseParentKey } from "../../listener-parents.ts";
import type { ListenerGroup } from "../../views.ts";
import { headersChangedByAuthor } from "../added-headers.ts";
import { clusterNamesOf } from "../forwarding/clusters-of.ts";

export const xfccHeaderName = "x-forwarded-client-cert";

/** A table whose keys are the Gateways that set the header. Edits of other client settings leave it unchanged. */
export const createXfccGateways = (graph: Graph, settings: Table<ClientSettings>): Table<true> =>
  graph.map("certificateForwarders", {
    from: settings,
    compute: (clients): true | undefined => (clients.certificateDetails === undefined ? undefined : true),
  });

/** Whether a backend, mirror or server of the route is in another namespace. */
export const crossesNamespaces = (route: Route): boolean =>
  clusterNamesOf(route).some(
    (cluster) => backendOfCluster(cluster)?.key.startsWith(`${route.origin.namespace}/`) === false,
  );

/** Whether the route's author tries to change the header where it is protected. */
export const changesProtectedXfcc = (route: Route): boolean =>
  headersChangedByAuthor(route).includes(xfccHeaderName) && crossesNamespaces(route);

/**
 * Finds, by its route table, the namespace of a ListenerSet that configures a CA and belongs to another team than its
 * Gateway.
 */
export function createTenantCaLookup(graph: Graph, groups: Table<ListenerGroup>) {
  const sets = graph.index("tenantAuthorities", groups, ({ gateway, namespace, listeners }) =>
    namespace === namespaceOf(gateway)
      ? []
      : listeners.flatMap(({ hasOwnAuthority, routeTable }) => (hasOwnAuthority && routeTable) ?? []),
  );
  return (routeTable: string): string | undefined => {
    const [set] = sets.get(routeTable) ?? [];
    return set && namespaceOf(parseParentKey(set).key);
  };
}

const xfccRemovalFilter = { filter: headerModifier.name, config: { set: [], add: [], remove: [xfccHeaderName] } };

/**
 * Removes XFCC for backends that must not trust the tenant's CA, which can sign any name. So the header reaches only
 * the backends of the tenant, and those of a team that has attached its own route to the listener. A cluster that
 * merges backends for sessions does not show who owns them.
 */
export function withoutTenantXfcc(route: Route, tenant: string | undefined): Route {
  const { action, origin } = route;
  if (tenant === undefined || action.kind !== "forward") return route;
  const trustsTenantCa = ({ cluster }: { readonly cluster: string }) =>
    [tenant, origin.namespace].includes(namespaceOf(backendOfCluster(cluster)?.key ?? ""));
  const backends = action.backends.map((backend) =>
    trustsTenantCa(backend)
      ? backend
      : withBackendFilterLists(backend, { serviceChecks: [xfccRemovalFilter, ...serviceChecksOf(backend)] }),
  );
  const mirrors = action.mirrors.map((mirror) =>
    trustsTenantCa(mirror) ? mirror : { ...mirror, withoutHeaders: [...(mirror.withoutHeaders ?? []), xfccHeaderName] },
  );
  return { ...route, action: { ...action, backends, mirrors } };
}

/**
 * Makes the access policies of the Gateway and of other teams' Services ignore certificates from the tenant's CA, since
 * it can sign any name.
 */
export function withTenantCaDistrusted(host: VirtualHost, tenantOf: () => string | undefined): VirtualHost {
  const hasChecks = (route: Route) => routeBackendsOf(route).some((backend) => serviceChecksOf(backend).length > 0);
  const tenant = host.filters || host.routes.some(hasChecks) ? tenantOf() : undefined;
  if (tenant === undefined) return host;
  const distrustInFilters = (filters: FilterList, routeNamespace?: string): FilterList =>
    filters.map((filter) => {
      const isForeign = ![tenant, routeNamespace].includes(filter.origin?.namespace);
      const changed = isForeign && isEnvoyFilter(filter) && withoutCertificateTrust(filter);
      return changed ? distrusting(changed, { kind: "foreign-authority", namespace: tenant }) : filter;
    });
  const routes = host.routes.map((route) =>
    mapBackends(route, (backend) =>
      withBackendFilterLists(backend, {
        serviceChecks: distrustInFilters(serviceChecksOf(backend), route.origin.namespace),
      }),
    ),
  );
  return { ...host, routes, ...(host.filters && { filters: distrustInFilters(host.filters) }) };
}
