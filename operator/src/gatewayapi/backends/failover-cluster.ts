// A failover cluster has no endpoints of its own. It tries its members, which are variants of the backends' own clusters.
import { type Cluster, type FailoverMember, type HealthCheck, maySpeakHttp2 } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { headerUseOf } from "../../filters/index.ts";
import {
  failoverName,
  memberName,
  parseVariant,
  upgradeClustersOf,
  withClientCertificate,
  withoutMarks,
  withPriorities,
} from "./cluster-name.ts";
import { countsRequests } from "./namespace-copies.ts";

export const credentialHeadersOf = ({ credentials = [] }: Cluster): readonly string[] =>
  credentials.flatMap((each) => headerUseOf(each)?.writes ?? []);

/** A backend's own cluster, with its credentials. */
type FailoverBackend = Cluster & Pick<FailoverMember, "host">;

/** Builds the cluster that tries `backends` in order: the primary, then its standbys. */
export function failoverCluster(backends: readonly [FailoverBackend, ...FailoverBackend[]]): Cluster {
  const [{ name, origin, protocol, connectTimeoutMs, mtls, traffic: { retryBudget } = {} }] = backends;
  const members = backends.map(
    (each, index): FailoverMember => ({
      cluster: memberName(each.name, index === backends.length - 1),
      label: withoutMarks(each.name),
      ...(maySpeakHttp2(each) && { isHttp2: true }),
      ...(countsRequests(each) && { countsRequests: true }),
      ...(each.host && { host: each.host }),
      ...(each.credentials && { credentials: each.credentials }),
      ...(each.traffic?.shedding && { shedding: each.traffic.shedding }),
    }),
  );
  const names = members.map(({ cluster }) => cluster);
  // Envoy reads these settings from the cluster that the route names.
  const hashBy = backends.find(({ traffic }) => traffic?.hashBy)?.traffic?.hashBy;
  return {
    name: failoverName(name, names, backends.flatMap(credentialHeadersOf)),
    origin,
    protocol,
    connectTimeoutMs,
    endpoints: { kind: "failover", members },
    ...(mtls && { mtls }),
    ...((hashBy ?? retryBudget) && { traffic: { ...(hashBy && { hashBy }), ...(retryBudget && { retryBudget }) } }),
    ...(backends.some(({ isPerClient }) => isPerClient) && { isPerClient: true }),
  };
}

/**
 * Gives each member the cluster that fits this variant of the failover cluster: with the same client certificate, and
 * with HTTP/1.1 if the variant is for upgrade requests.
 */
export function membersFor(members: readonly FailoverMember[], variant: string): readonly FailoverMember[] {
  const { certificate, upgrade } = parseVariant(variant);
  return members.map((member) => ({
    ...member,
    cluster: withClientCertificate(
      upgrade && member.isHttp2 ? upgradeClustersOf(member.cluster)[1] : member.cluster,
      certificate,
    ),
  }));
}

/**
 * The health check for members that have none. Without it, each request would wait for the connect timeout of a primary
 * whose node is gone.
 */
const connectCheck: HealthCheck = { intervalMs: 1_000, timeoutMs: 2_000, unhealthyThreshold: 2, healthyThreshold: 3 };

/**
 * Outlier detection that ejects an endpoint on its first failure. Envoy's TCP proxy picks a member by health alone, so
 * without the ejection its next attempt would go to the member that has just failed.
 */
const atFirstFailure = { errors: 1, ejectionMs: 1_000, maxPercent: 100 };

/**
 * Adds health checks to a backend's own cluster, to make it a member. The last member needs none, because no other
 * could take its requests.
 */
export function memberCluster(own: Cluster, isLast: boolean): Cluster {
  const { shedding: _, ...traffic } = own.traffic ?? {};
  const checks = { healthCheck: connectCheck, ...(own.protocol === "tcp" && { outliers: atFirstFailure }) };
  return { ...own, label: withoutMarks(own.name), traffic: isLast ? traffic : { ...checks, ...traffic } };
}

const settingsOf = ({ name: _name, origin: _origin, ...settings }: FailoverBackend) => settings;

/**
 * Builds the cluster for sessions with standbys. Envoy keeps sessions only within the cluster that a route names, so
 * this one has the endpoints of the primary, and of the standbys that have the same settings. Returns undefined if
 * there are no such standbys. `name` is that of the primary's cluster with its credentials.
 */
export function sessionCluster(
  name: string,
  primary: Cluster,
  standbys: readonly FailoverBackend[],
): Cluster | undefined {
  const alike = standbys.filter((each) => deepEqual(settingsOf(each), settingsOf(primary)));
  if (primary.endpoints.kind !== "eds" || alike.length === 0) return undefined;
  const priorities = [primary, ...alike].map((each) => each.name);
  const traffic = { healthCheck: connectCheck, ...primary.traffic };
  return { ...primary, name: withPriorities(name, priorities), priorities, traffic };
}
