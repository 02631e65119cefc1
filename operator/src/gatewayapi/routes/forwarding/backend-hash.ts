// Whether a hash chooses among the weighted backends of a rule. The ServicePolicies of the backends say so.
import type { HashSource, TrafficPolicy } from "../../../core/ir/index.ts";
import { deepEqual } from "../../../core/lib/index.ts";
import type { RuleReport } from "../report.ts";

/** A backend with a weight above 0. `field` is its place in the rule. */
export type Candidate = { readonly field: string; readonly cluster: string; readonly traffic: TrafficPolicy };

const unhashed =
  "the hash in this backend's ServicePolicy chooses only the pod, so a client moves between the rule's backends: set loadBalancing.hashAcrossBackends to true, or to false if that is intended";

/**
 * What the rule hashes to choose a backend: the `hashBy` of the first backend whose policy asks for that. Beside an
 * invalid backend, even a single one needs the hash, or its users would get the other's failures at random.
 */
export function hashOfBackends(
  candidates: readonly Candidate[],
  hasInvalid: boolean,
  report: RuleReport,
): readonly HashSource[] | undefined {
  const [first, ...others] = candidates.filter(({ traffic }) => traffic.hashesBackends);
  if (new Set(candidates.map(({ cluster }) => cluster)).size < 2) return hasInvalid ? first?.traffic.hashBy : undefined;
  if (first === undefined) {
    const silent = candidates.find(({ traffic }) => traffic.hashBy && traffic.hashesBackends === undefined);
    if (silent) report.remark(silent.field, unhashed, "unhashed-backends");
    return undefined;
  }
  const overruled = `the hashBy in this backend's ServicePolicy chooses only the pod, because the hashBy of ${first.field} chooses the backend: give both the same hashBy`;
  for (const { field, traffic } of others)
    if (!deepEqual(traffic.hashBy, first.traffic.hashBy)) report.remark(field, overruled, "unhashed-backends");
  return first.traffic.hashBy;
}
