// Lists and renames the Envoy clusters that a route uses: for backends, failover, mirrors and the calls of filters.
import {
  type Cluster,
  failoverMemberClusters,
  filtersOfBackend,
  filtersOfRule,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  type WeightedBackend,
} from "../../../core/ir/index.ts";
import { isFilterOf, sessionPersistence } from "../../../filters/index.ts";
import { sessionOf } from "../rule-filters/backend-filters.ts";

/** The names by which a rule refers to a backend's cluster, and to the clusters of its failover backends. */
export function clusterRefsOf(cluster: Cluster): Pick<WeightedBackend, "cluster" | "members"> {
  const members = failoverMemberClusters(cluster);
  return { cluster: cluster.name, ...(members.length > 0 && { members }) };
}

/** Returns a copy of a backend or mirror with `rename` applied to each of its cluster names. */
export const withRenamedClusters = <T extends Pick<WeightedBackend, "cluster" | "upgradeClusters" | "members">>(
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
  ...clustersCalledBy(filtersOfRule(rule)),
];

/** Names of the clusters in which a route keeps sessions, whether the rule or the backend asks for them. */
export function clustersWithSessions(route: Route): readonly string[] {
  const ruleHasSession = filtersOfRule(route).some((filter) => isFilterOf(sessionPersistence, filter));
  return routeBackendsOf(route)
    .filter((backend) => ruleHasSession || sessionOf(backend) !== undefined)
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
  ...clustersCalledBy(filtersOfBackend(filters)),
];

export const clustersCalledBy = (filters: readonly RequestFilter[]): readonly string[] =>
  filters.flatMap(({ servers = [] }) => servers.map(({ cluster }) => cluster));

/**
 * Names of the clusters from which Envoy itself fetches an identity provider's new keys while no operator responds. The
 * filters also work without these clusters.
 */
export const jwksFallbackClusters = (filters: readonly RequestFilter[]): readonly string[] =>
  filters.flatMap(({ keySources = [] }) => keySources.flatMap(({ fallback }) => fallback?.cluster ?? []));
