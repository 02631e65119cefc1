// Builds failover for requests between members: the clusters of a primary backend and of its failover backends. Envoy's
// composite cluster sends attempt N to entry N of its list, or to the next entry that has a healthy endpoint.
// Connections and sessions use priorities instead.
//
// Edits of routes do not rebuild clusters, so their health state survives. Each member is listed three times in a row,
// so that a single endpoint that refuses connections causes no failover. With a rule's own `retry`, members take turns;
// otherwise a small number of retries would never leave the primary. Envoy cannot pause an upload, so attempts have no
// backoff and a larger buffer. Members get a health check that only connects: outlier detection counts timeouts, with
// which one client could move all others to a failover backend.
//
// A single cluster with priorities needs one protocol, and cannot mix names and addresses. Sessions need it anyway,
// since Envoy looks for their endpoint only in the route's cluster. An aggregate cluster chooses by health alone, so
// requests would fail until a health check notices. TCP needs it anyway, since Envoy's TCP proxy does not count
// attempts; there, one failed connection ejects an endpoint.
import { PreviousPrioritiesConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/retry/priority/previous_priorities/v3/previous_priorities_config_pb";
import {
  type Cluster,
  type FailoverMember,
  failoverMemberClusters,
  type WeightedBackend,
} from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { defaultRetryPolicy, noBackoffPolicy, type RetryPolicyInit } from "../retry-policy.ts";
import { typedFilter } from "../typed-config.ts";

/**
 * How many attempts each member (the primary or a failover backend) gets before the request goes to the next. There are
 * several, so that a single endpoint that refuses connections causes no failover.
 */
const attemptsPerMember = 3;

/** How many attempts the list covers for a rule with its own retries. A later attempt finds no endpoint. */
const maxAttemptsOfRule = 32;

/** Lists the member for each attempt. A rule's own retries may be few, so each of them goes to the next member. */
export function clusterPerAttempt(members: readonly FailoverMember[], hasRuleRetries: boolean): readonly string[] {
  const names = members.map(({ cluster }) => cluster);
  const attempts = hasRuleRetries
    ? Array.from({ length: Math.ceil(maxAttemptsOfRule / names.length) }, () => names).flat()
    : names.flatMap((name) => Array.from({ length: attemptsPerMember }, () => name));
  // Envoy skips to later entries only. So the earlier members are listed again at the end, and take the attempts of
  // later members that have no endpoints.
  return [...attempts, ...names.slice(0, -1)];
}

/** The retry policy of a cluster, which applies to rules without a `retry` of their own. */
export function retryPolicyOf(cluster: Cluster): RetryPolicyInit {
  const members = failoverMemberClusters(cluster).length;
  if (members === 0) return defaultRetryPolicy;
  const policy = { ...defaultRetryPolicy, numRetries: members * attemptsPerMember - 1 };
  return cluster.priorities === undefined ? policy : { ...policy, ...nextPriorityAfter(attemptsPerMember) };
}

/**
 * Adapts a rule's own retry policy to backends with failover: each retry goes to the next member, by default at once.
 */
export function withFailoverRetries(policy: RetryPolicyInit, backends: readonly WeightedBackend[]): RetryPolicyInit {
  const failoverBackends = backends.filter(({ members }) => members);
  if (failoverBackends.length === 0) return policy;
  return {
    ...noBackoffPolicy,
    ...policy,
    ...(failoverBackends.some(({ isMerged }) => isMerged) && nextPriorityAfter(1)),
  };
}

function nextPriorityAfter(attempts: number): RetryPolicyInit {
  const value = packAny(PreviousPrioritiesConfigSchema, { updateFrequency: attempts });
  return { retryPriority: typedFilter("envoy.retry_priorities.previous_priorities", value) };
}

/**
 * Envoy's overprovisioning factor, in percent. With this value, a priority keeps all traffic while one endpoint in
 * 10,000 is healthy. By default, traffic spills over to the next priority below 72 %.
 */
export const noSpilloverFactor = 1_000_000;
