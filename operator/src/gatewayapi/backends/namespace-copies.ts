// Envoy keeps outlier detection, circuit breakers and retry budgets per cluster, whichever route sends the requests. So
// another namespace gets its own copy of each cluster that uses them.
// Otherwise, that namespace's route with a timeout of 1 ms could eject the owner's endpoints. Envoy cannot count
// timeouts separately from failed connections, and rewrites, headers and mirrors cause failures too. With a copy for
// each route, clusters and health checks would multiply, and a limit would lose its meaning.
import type { Cluster, FailoverMember } from "../../core/ir/index.ts";
import { backendOfCluster, bufferLimitedClusterName, type BufferUse, namespaceClusterName } from "./cluster-name.ts";

/**
 * Whether a buffer counts against a budget. A buffer up to the default HTTP/2 stream window does not, since any request
 * can use that much.
 */
export const isLargeBuffer = (bytes: number): boolean => bytes > 2 ** 19;

/** What each request to a cluster can buffer by the cluster's own settings. */
export const clusterBufferBytes = ({ traffic: { buffers } = {} }: Cluster): number =>
  Math.max(buffers?.connectionBytes ?? 0, buffers?.http2?.initialStreamWindowSize ?? 0);

/** Whether the outcome of one request can make the cluster refuse another, or send it elsewhere. */
export function hasSharedRequestState(cluster: Cluster): boolean {
  const { outliers, limits, shedding, retryBudget } = cluster.traffic ?? {};
  return (outliers ?? limits ?? shedding ?? retryBudget) !== undefined || isLargeBuffer(clusterBufferBytes(cluster));
}

const needsCopy = (member: FailoverMember, namespace: string): boolean =>
  member.countsRequests === true && backendOfCluster(member.cluster)?.key.startsWith(`${namespace}/`) !== true;

/**
 * A copy of a cluster under another name. The copy of a failover cluster tries the copies of the members that
 * `shouldCopy` one.
 */
function renamedCopyOf(
  cluster: Cluster,
  rename: (name: string) => string,
  shouldCopy: (member: FailoverMember) => boolean,
): Cluster {
  const { endpoints } = cluster;
  const copy = { ...cluster, name: rename(cluster.name) };
  if (endpoints.kind !== "failover") return copy;
  const members = endpoints.members.map((member) =>
    shouldCopy(member) ? { ...member, cluster: rename(member.cluster) } : member,
  );
  return { ...copy, endpoints: { ...endpoints, members } };
}

/** The copy of a backend's cluster for a namespace. */
export const copyForNamespace = (cluster: Cluster, namespace: string): Cluster =>
  renamedCopyOf(
    cluster,
    (name) => namespaceClusterName(name, namespace),
    (member) => needsCopy(member, namespace),
  );

/**
 * The copy of a cluster for the rules that have a large buffer, so that only their requests count against the buffer
 * budget.
 */
export const copyForBuffer = (cluster: Cluster, use: BufferUse): Cluster =>
  renamedCopyOf(
    cluster,
    (name) => bufferLimitedClusterName(name, use),
    () => true,
  );

/** The cluster by which the objects of a namespace reach a backend: the backend's own, or a copy. */
export function clusterForNamespace(cluster: Cluster, namespace: string): Cluster {
  const { endpoints, origin } = cluster;
  const needsOwnCopy =
    endpoints.kind === "failover"
      ? endpoints.members.some((member) => needsCopy(member, namespace))
      : origin.namespace !== namespace && hasSharedRequestState(cluster);
  return needsOwnCopy ? copyForNamespace(cluster, namespace) : cluster;
}
