// Envoy counts failures and open requests for a whole cluster, whichever route has sent them. So another namespace gets
// a copy of each cluster that acts on such counts.
//
// Otherwise its route with a timeout of 1 ms could eject the owner's endpoints. Envoy cannot count timeouts apart from
// failed connections, and rewrites, headers and mirrors cause failures too. With a copy for each route, clusters and
// health checks would multiply, and a limit would lose its meaning.
import type { Cluster, FailoverMember } from "../../core/ir/index.ts";
import { backendOfCluster, forNamespace } from "./cluster-name.ts";

/** Whether what happens to one request can make the cluster refuse another, or send it elsewhere. */
export const countsRequests = ({ traffic: { outliers, limits, shedding, retryBudget } = {} }: Cluster): boolean =>
  (outliers ?? limits ?? shedding ?? retryBudget) !== undefined;

const needsCopy = (member: FailoverMember, namespace: string): boolean =>
  member.countsRequests === true && backendOfCluster(member.cluster)?.key.startsWith(`${namespace}/`) !== true;

/** The copy of a backend's cluster for a namespace. That of a failover cluster tries the copies of its members. */
export function copyFor(cluster: Cluster, namespace: string): Cluster {
  const { endpoints } = cluster;
  const copy = { ...cluster, name: forNamespace(cluster.name, namespace) };
  if (endpoints.kind !== "failover") return copy;
  const members = endpoints.members.map((member) =>
    needsCopy(member, namespace) ? { ...member, cluster: forNamespace(member.cluster, namespace) } : member,
  );
  return { ...copy, endpoints: { ...endpoints, members } };
}

/** The cluster by which the objects of a namespace reach a backend: the backend's own, or a copy. */
export function usedBy(cluster: Cluster, namespace: string): Cluster {
  const { endpoints, origin } = cluster;
  const isApart =
    endpoints.kind === "failover"
      ? endpoints.members.some((member) => needsCopy(member, namespace))
      : origin.namespace !== namespace && countsRequests(cluster);
  return isApart ? copyFor(cluster, namespace) : cluster;
}
