// A Service's port can have only one HTTPFilter with `scope: chain`. This reports the conflict on the newer ones.
import { type HTTPFilter, HTTPFilterReasonConflicted } from "@gatewright/crd-types/config/v1";
import { objectKey } from "../../core/store/index.ts";
import type { Problem } from "../problem.ts";
import { filterScopeOf, hasInboundScope } from "./form.ts";
import { backendTargetsOf, type FilterTarget } from "./targets.ts";

export const hasChainScope = ({ spec }: Pick<HTTPFilter, "spec">): boolean =>
  filterScopeOf(spec) === "chain" && !hasInboundScope(spec);

export function chainConflicts(filter: HTTPFilter, older: readonly HTTPFilter[]): readonly Problem[] {
  if (!hasChainScope(filter)) return [];
  return backendTargetsOf(filter).flatMap((target) => {
    const first = older.find(
      (other) => hasChainScope(other) && backendTargetsOf(other).some((taken) => targetsOverlap(taken, target)),
    );
    if (first === undefined) return [];
    const { namespace = "", name = "" } = first.metadata;
    return [conflictProblem(target, chainConflictMessage(objectKey(namespace, name)))];
  });
}

const targetsOverlap = (left: FilterTarget, right: FilterTarget): boolean =>
  left.service === right.service && (left.port === undefined || right.port === undefined || left.port === right.port);

export const chainConflictMessage = (older: string): string => `the older HTTPFilter ${older} also has scope chain`;

export const conflictProblem = ({ service, field }: FilterTarget, conflict: string): Problem => ({
  reason: HTTPFilterReasonConflicted,
  field,
  message: `this filter has no effect for Service ${service}: ${conflict}`,
});
