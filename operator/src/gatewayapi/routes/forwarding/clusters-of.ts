// Lists and renames the Envoy clusters that a route uses: for backends, failover, mirrors and the calls of filters.
import {
  type Cluster,
  filtersOfBackend,
  filtersOfRule,
  membersOf,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  type WeightedBackend,
} from "../../../core/ir/index.ts";
import { isFilterOf, sessionPersistence } from "../../../filters/index.ts";
import { sessionOf } from "../rule-filters/backend-filters.ts";

/** The names by which a rule refers to a backend's cluster, and to the clusters of its standbys. */
export function clusterRefsOf(cluster: Cluster): Pick<WeightedBackend, "cluster" | "members"> {
  const members = membersOf(cluster);
  return { cluster: cluster.name, ...(members.length > 0 && { members }) };
}

/** A backend or mirror whose clusters all have other names. */
export const withClusters = <T extends Pick<WeightedBackend, "cluster" | "upgradeClusters" | "members">>(
  target: T,
  rename: (cluster: string) => string,
): T => ({
  ...target,
  cluster: rename(target.cluster),
  ...(target.upgradeClusters && { upgradeClusters: target.upgradeClusters.map(rename) }),
  ...(target.members && { members: target.members.map(rename) }),
});

/** Names of the clusters that a route sends requests to, and that its filters call. */
export const clusterNamesOf = ({ action, ...rule }: Route): readonly string[] => [
  ...(action.kind === "forward" ? [...action.backends, ...action.mirrors].flatMap(clustersOfBackend) : []),
  ...serversCalledBy(filtersOfRule(rule)),
];

/** Names of the clusters in which a route keeps sessions, whether the rule or the backend asks for them. */
export function clustersWithSessions(route: Route): readonly string[] {
  const hasOwn = filtersOfRule(route).some((filter) => isFilterOf(sessionPersistence, filter));
  return routeBackendsOf(route)
    .filter((backend) => hasOwn || sessionOf(backend) !== undefined)
    .flatMap(({ cluster, upgradeClusters = [] }) => [cluster, ...upgradeClusters]);
}

const clustersOfBackend = ({
  cluster,
  upgradeClusters = [],
  members = [],
  filters,
}: Pick<WeightedBackend, "cluster" | "upgradeClusters" | "members" | "filters">): readonly string[] => [
  cluster,
  ...upgradeClusters,
  ...members,
  ...serversCalledBy(filtersOfBackend(filters)),
];

export const serversCalledBy = (filters: readonly RequestFilter[]): readonly string[] =>
  filters.flatMap(({ servers = [] }) => servers.map(({ cluster }) => cluster));

/**
 * Names of the clusters from which Envoy itself fetches an identity provider's new keys while no operator responds. The
 * filters also work without these clusters.
 */
export const keyServersOf = (filters: readonly RequestFilter[]): readonly string[] =>
  filters.flatMap(({ keySources = [] }) => keySources.flatMap(({ fallback }) => fallback?.cluster ?? []));
