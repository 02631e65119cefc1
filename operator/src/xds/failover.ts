// Envoy's composite cluster sends attempt N to entry N of its list, or to the next entry that has a healthy endpoint:
// docs/adr/0097. Connections and sessions go by priorities.
import { PreviousPrioritiesConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/retry/priority/previous_priorities/v3/previous_priorities_config_pb";
import { type Cluster, type FailoverMember, membersOf } from "../core/ir/index.ts";
import { packAny } from "../core/proto/index.ts";
import { defaultRetryPolicy } from "./retry-policy.ts";

/** One endpoint that refuses connections does not make a backend fail. */
const triesOfMember = 3;

/** An attempt beyond the list finds no endpoint. */
const maxAttemptsOfRule = 32;

/** A rule's own retries may be few, so each goes to the next member. */
export function attemptsOf(members: readonly FailoverMember[], hasRuleRetries: boolean): readonly string[] {
  const names = members.map(({ cluster }) => cluster);
  const attempts = hasRuleRetries
    ? Array.from({ length: Math.ceil(maxAttemptsOfRule / names.length) }, () => names).flat()
    : names.flatMap((name) => Array.from({ length: triesOfMember }, () => name));
  // If the later members have no endpoints, the earlier ones get their attempts.
  return [...attempts, ...names.slice(0, -1)];
}

/** For rules without a `retry` of their own. */
export function retryPolicyOf(cluster: Cluster): typeof defaultRetryPolicy {
  const members = membersOf(cluster).length;
  if (members === 0) return defaultRetryPolicy;
  const policy = { ...defaultRetryPolicy, numRetries: members * triesOfMember - 1 };
  if (cluster.priorities === undefined) return policy;
  const value = packAny(PreviousPrioritiesConfigSchema, { updateFrequency: triesOfMember });
  const name = "envoy.retry_priorities.previous_priorities";
  return { ...policy, retryPriority: { name, configType: { case: "typedConfig", value } } };
}

/** In percent. With it, a priority keeps all traffic while one endpoint in 10,000 is healthy. Envoy's default shares it below 72 %. */
export const keepsAllFactor = 1_000_000;
