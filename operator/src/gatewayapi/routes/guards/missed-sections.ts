// Finds the guards whose `sectionName` matches no listener or port of their target, as after a rename. Such a guard may
// have been meant for any section.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { routeBackendsOf } from "../../../core/ir/index.ts";
import type { Graph } from "../../../core/lib/index.ts";
import type { Store } from "../../../core/store/index.ts";
import { formatBackendName } from "../../backend-objects.ts";
import { backendAsService, backendOfCluster } from "../../backends/index.ts";
import { backendTargetsOf, isMeantToRestrict, missingTargetProblem, parentTargetsOf } from "../../filters/index.ts";
import { parseParentKey } from "../../listener-parents.ts";
import type { RuleView } from "../../views.ts";

/** Returns the key of such an HTTPFilter for this Gateway or ListenerSet, or for a backend of the rule. */
export type MistargetedGuardLookup = (parent: string, rule?: RuleView) => string | undefined;

export function createMistargetedLookup(graph: Graph, store: Store): MistargetedGuardLookup {
  const unmatchedTargetsOf = (filter: HTTPFilter): readonly string[] => [
    ...parentTargetsOf(filter).flatMap(({ parent, listener }) => {
      const { kind, key } = parseParentKey(parent);
      const listeners = listener === undefined ? undefined : store.objects[kind].get(key)?.spec.listeners;
      return listeners?.every(({ name }) => name !== listener) ? parent : [];
    }),
    ...backendTargetsOf(filter).flatMap((target) =>
      target.port !== undefined && missingTargetProblem(target, backendAsService(store, target.service))
        ? target.service
        : [],
    ),
  ];
  const guardsWithSectionName = graph.index("guardsOfSections", store.objects.HTTPFilter, ({ spec }, key) =>
    spec.targetRefs?.some(({ sectionName }) => sectionName) && isMeantToRestrict(spec) ? [key] : [],
  );
  const unmatchedTargets = graph.map("missedSections", {
    from: guardsWithSectionName,
    compute: (_, key): readonly string[] | undefined => {
      const filter = store.objects.HTTPFilter.get(key);
      return filter && unmatchedTargetsOf(filter);
    },
  });
  const byTarget = graph.index("guardsOfMissingSections", unmatchedTargets, (targets) => targets);

  return (parent, rule) => {
    const backends = (rule?.routes ?? [])
      .flatMap(({ route }) => routeBackendsOf(route))
      .flatMap(({ cluster }) => backendOfCluster(cluster) ?? []);
    return [parent, ...backends.map(formatBackendName)]
      .flatMap((target) => [...(byTarget.get(target) ?? [])])
      .toSorted()[0];
  };
}
