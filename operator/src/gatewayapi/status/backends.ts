import type { XBackendTrafficPolicy } from "@gatewright/crd-types/gateway-x/v1alpha1";
import type { Graph } from "../../core/lib/index.ts";
import type { BackendKind, StoredKinds } from "../../core/store/index.ts";
import { formatBackendName } from "../backend-objects.ts";
import { definitionOf } from "../backends/index.ts";
import { problemsOfConditions } from "../conditions.ts";
import { deniedNames } from "../gateway/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import type { DesiredCondition } from "../views.ts";
import { ancestorsStatus, inMesh } from "./ancestors.ts";
import type { AncestorFinder } from "./backend-tls.ts";
import { deriveStatuses } from "./derive.ts";
import type { StatusSources } from "./sources.ts";

/** The statuses of backends and of XBackendTrafficPolicies, by kind. They have an entry for each Gateway. */
export function createBackendStatuses(
  graph: Graph,
  { store: { objects }, settings }: TranslationInputs,
  { backendReports, backendTraffic, backendLimits }: StatusSources,
  { reaching }: AncestorFinder,
) {
  /** Undefined if none of our Gateways reaches the object, since it may then be meant for another controller. */
  function statusAtGateways(
    object: StoredKinds[BackendKind] | XBackendTrafficPolicy | undefined,
    backends: readonly string[],
    conditionsAt: (gateway?: string) => readonly DesiredCondition[],
    list: "ancestors" | "parents" = "ancestors",
  ) {
    if (object === undefined) return undefined;
    const ancestors = reaching(backends).map((gateway) => ({ gateway, conditions: conditionsAt(gateway) }));
    const status = ancestorsStatus(object, ancestors, settings, inMesh(backends, reaching), list);
    if (status[list] === undefined && !settings.isOnlyController) return undefined;
    const conditions = new Set([...conditionsAt(), ...ancestors.flatMap((each) => each.conditions)]);
    return { generation: object.metadata.generation ?? 0, status, problems: problemsOfConditions([...conditions]) };
  }

  const ofBackends = [...(backendReports ?? [])].map(([kind, report]) => {
    const compute = (_: unknown, key: string) => {
      const conditionsAt = (gateway?: string) =>
        report.conditionsOf(key, () => (gateway === undefined ? undefined : deniedNames(backendLimits.get(gateway))));
      const backends = [formatBackendName({ kind, key })];
      return statusAtGateways(objects[kind].get(key), backends, conditionsAt, definitionOf(kind).statusList);
    };
    return [kind, deriveStatuses(graph, kind, { from: report.keys, compute })] as const;
  });
  return {
    ...Object.fromEntries(ofBackends),
    XBackendTrafficPolicy: deriveStatuses(graph, "XBackendTrafficPolicy", {
      from: backendTraffic.views,
      compute: ({ accepted, services }, key) =>
        statusAtGateways(objects.XBackendTrafficPolicy.get(key), services, () => [accepted]),
    }),
  };
}
