import {
  mapRouteFilters,
  type RequestFilter,
  type Route,
  type RouteDefaults,
  type WeightedBackend,
} from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import { traitsOf } from "../../../filters/index.ts";
import { backendOfCluster, clientCertClusterName, type RouteClusterRefs } from "../../backends/index.ts";
import type { GatewaySide, RulesView } from "../../views.ts";
import { clusterNamesOf, clustersWithSessions, withRenamedClusters } from "../forwarding/clusters-of.ts";
import { needsBufferClusters, withRouteDefaults } from "../forwarding/defaults.ts";

// Switches routes to the variants of their clusters that present a Gateway's client certificate to backends, and lists
// the clusters that each route then needs. Rules are translated without Gateways, and name the plain cluster.

/** A backend or mirror, with the clusters that present this certificate. */
export const targetWithCertificate = <T extends Pick<WeightedBackend, "cluster" | "upgradeClusters" | "members">>(
  target: T,
  certificate: string | undefined,
): T => withRenamedClusters(target, (name) => clientCertClusterName(name, certificate));

/** A route for a proxy that presents this certificate to backends. */
export function routeWithCertificate(route: Route, certificate: string | undefined): Route {
  if (certificate === undefined) return route;
  const withFilterCertificates = mapRouteFilters(route, (list) => filtersWithCertificate(list, certificate));
  const { action } = withFilterCertificates;
  if (action.kind !== "forward") return withFilterCertificates;
  const backends = action.backends.map((each) => targetWithCertificate(each, certificate));
  const mirrors = action.mirrors.map((each) => targetWithCertificate(each, certificate));
  return { ...withFilterCertificates, action: { ...action, backends, mirrors } };
}

/**
 * Makes the filters of a route or a listener present the Gateway's client certificate to their servers. A filter that
 * runs in a backend's cluster is left alone, because all Gateways share that filter.
 */
export const filtersWithCertificate = <F extends RequestFilter>(
  filters: readonly F[],
  certificate: string | undefined,
): readonly F[] =>
  filters.map((filter) =>
    filter.servers && !traitsOf(filter).runsInCluster
      ? {
          ...filter,
          servers: filter.servers.map((server) => ({
            ...server,
            cluster: clientCertClusterName(server.cluster, certificate),
          })),
        }
      : filter,
  );

/**
 * Whether a Gateway's hosts use only the clusters that `withRouteDefaults` names. With a budget for buffers, the
 * cluster of a route with a large buffer also depends on the filters that the class leaves out.
 */
const defaultsDecideClusters = (defaults: RouteDefaults | undefined, routes: readonly Route[]): boolean =>
  defaults !== undefined &&
  !routes.some((route) => defaults[route.origin.kind]?.countsBuffers && needsBufferClusters(route));

/** The clusters that each route uses at its Gateways, by `routeKey`. */
export const createRouteClusters = (
  graph: Graph,
  { attachments, clientCertificates }: Pick<GatewaySide, "attachments" | "clientCertificates">,
  rules: Table<RulesView>,
  defaults?: Table<RouteDefaults>,
): Table<RouteClusterRefs> =>
  graph.map("routeClusters", {
    sharesParts: true,
    from: rules,
    compute: (view, key): RouteClusterRefs => {
      const parents = attachments.get(key)?.parents ?? [];
      const certificates = new Set([undefined, ...parents.map(({ gateway }) => clientCertificates.get(gateway))]);
      const variantsOf = (names: readonly string[]) => [
        ...new Set(names.flatMap((name) => [...certificates].map((each) => clientCertClusterName(name, each)))),
      ];
      const declaredRoutes = view.rules.flatMap(({ routes }) => routes.map(({ route }) => route));
      // A default retry, or a budget for buffers, makes a rule use another variant of its clusters.
      const defaultedRoutes = parents.flatMap(({ gateway }) => {
        const gatewayDefaults = defaults?.get(gateway);
        return gatewayDefaults ? declaredRoutes.map((route) => withRouteDefaults(route, gatewayDefaults)) : [];
      });
      const sessionClusters = [...declaredRoutes, ...defaultedRoutes].flatMap(clustersWithSessions);
      const isReplaced =
        defaultedRoutes.length > 0 &&
        parents.every(({ gateway }) => defaultsDecideClusters(defaults?.get(gateway), declaredRoutes));
      // The events about missing endpoints find a route's own cluster only by its name without defaults.
      const kept = isReplaced
        ? view.clusters.filter(({ name }) => backendOfCluster(name) === undefined)
        : view.clusters;
      return {
        clusters: variantsOf([...kept.map(({ name }) => name), ...defaultedRoutes.flatMap(clusterNamesOf)]),
        ...(sessionClusters.length > 0 && { withSessions: variantsOf(sessionClusters) }),
        ...(view.weighted && { weighted: view.weighted }),
      };
    },
  });
