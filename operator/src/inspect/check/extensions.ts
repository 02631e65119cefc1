import { type Problem, statusKey, unsupportedPatches, validateExtension } from "../../gatewayapi/index.ts";
import type { Reporter } from "./reporter.ts";
import type { Translated } from "./translate.ts";

/**
 * Whether a problem is only a warning, because the Gateway may be in other files, or the object may be meant for Istio.
 * A problem with a `subject`, such as a named target that is missing, gets its severity from the reporter.
 */
const isMild = ({ reason, subject }: Problem): boolean =>
  subject === undefined &&
  ["TargetNotFound", "TargetNotServed", "NoMatchingListener", "UnsupportedValue"].includes(reason);

/** Reports the problems of TrafficExtensions and EnvoyFilters. A script is checked even if it selects no Gateway in the files. */
export function tellExtensions(translated: Translated, reporter: Reporter, isComplete: boolean): void {
  const { store, statuses, sitesSelectedBy } = translated;
  // Without `targetRefs`, an object selects Gateways by namespace and labels. Selecting none is not a problem if the
  // files have no Gateway at all and the cluster may have one.
  const isMoot = ({ reason, field }: Problem) =>
    reason === "TargetNotFound" && field === undefined && !isComplete && store.objects.Gateway.size() === 0;
  for (const kind of ["TrafficExtension", "EnvoyFilter"] as const)
    for (const key of store.objects[kind].keys()) {
      const object = store.objects[kind].get(key);
      const own =
        object?.kind === "TrafficExtension" ? validateExtension(object, [object.metadata.namespace ?? ""]) : undefined;
      const problems = statuses.get(statusKey(kind, key))?.problems ?? [];
      const stated = problems.some(isMoot) ? [] : problems;
      // The status of an EnvoyFilter that selects nothing says nothing of its patches.
      const isUnjudged =
        object?.kind === "EnvoyFilter" && stated.length > 0 && [...sitesSelectedBy(kind, key)].length === 0;
      const all: readonly Problem[] = [
        ...(own?.problems ?? []),
        ...(own?.warnings ?? []).map(asWarning),
        ...(isUnjudged ? unsupportedPatches(object).map(asWarning) : []),
        ...stated,
      ];
      for (const problem of new Map(all.map((each) => [`${each.field} ${each.message}`, each])).values())
        reporter.tellProblem(kind, key, isMild(problem) ? asWarning(problem) : problem);
    }
}

const asWarning = (problem: Problem): Problem => ({
  ...problem,
  ...(problem.closesRules && { reason: "closed-rule" }),
  isWarning: true,
});
