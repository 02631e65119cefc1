import { type Problem, statusKey, unmetNeeds, unsupportedPatches, validateExtension } from "../../gatewayapi/index.ts";
import type { Reporter } from "./reporter.ts";
import type { Translated } from "./translate.ts";

/**
 * Whether a problem is only a warning, because the Gateway may be in other files, or the object may be meant for Istio.
 * A problem with a `subject`, such as a named target that is missing, gets its severity from the reporter.
 */
const isMild = ({ reason, subject }: Problem): boolean =>
  subject === undefined && ["TargetNotFound", "NoMatchingListener", "UnsupportedValue"].includes(reason);

/** Reports the problems of TrafficExtensions and EnvoyFilters. A script is checked even if it selects no Gateway in the files. */
export function tellExtensions(translated: Translated, reporter: Reporter, isComplete: boolean): void {
  const { store, statuses } = translated;
  // Without `targetRefs`, an object selects Gateways by namespace and labels. That it finds none is no problem if the
  // files have no Gateway at all, and the cluster may have one.
  const isMoot = ({ reason, field }: Problem) =>
    reason === "TargetNotFound" && field === undefined && !isComplete && store.objects.Gateway.size() === 0;
  for (const kind of ["TrafficExtension", "EnvoyFilter"] as const)
    for (const key of store.objects[kind].keys()) {
      const object = store.objects[kind].get(key);
      const own =
        object?.kind === "TrafficExtension" ? validateExtension(object, [object.metadata.namespace ?? ""]) : undefined;
      const stated = (statuses.get(statusKey(kind, key))?.problems ?? []).filter((problem) => !isMoot(problem));
      const all: readonly Problem[] = [
        ...(own?.problems ?? []),
        ...(own?.warnings ?? []).map(asWarning),
        ...(stated.length > 0 ? hiddenProblems(kind, key, translated) : []),
        ...stated,
      ];
      for (const problem of new Map(all.map((each) => [`${each.field} ${each.message}`, each])).values())
        reporter.tellProblem(kind, key, isMild(problem) ? asWarning(problem) : problem);
    }
}

/** What the status would say after its present problems were solved. */
function hiddenProblems(
  kind: "TrafficExtension" | "EnvoyFilter",
  key: string,
  translated: Translated,
): readonly Problem[] {
  const { store, settings, classes, extensionPlans, sitesSelectedBy } = translated;
  const object = store.objects[kind].get(key);
  if (object === undefined || settings === undefined) return [];
  const selects = [...sitesSelectedBy(kind, key)].length > 0;
  if (object.kind === "EnvoyFilter") return selects ? [] : unsupportedPatches(object).map(asWarning);
  const byClass = [...(extensionPlans.get(key) ?? classes).keys()]
    .toSorted()
    .map((className) => unmetNeeds(object, { className, mesh: classes.get(className)?.mesh }, { store, settings }));
  if (selects) return byClass.flat();
  // Report only the problems under the class that finds the fewest: the object is most likely meant for that class, or
  // else for Istio.
  const [fewest = []] = byClass.toSorted((one, other) => one.length - other.length);
  return fewest.map((problem) => (problem.subject?.trouble === "missing" ? problem : asWarning(problem)));
}

const asWarning = (problem: Problem): Problem => ({ ...problem, isWarning: true });
