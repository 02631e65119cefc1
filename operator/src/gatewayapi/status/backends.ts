import type { XBackendTrafficPolicy } from "@gatewright/crd-types/gateway-x/v1alpha1";
import type { Graph } from "../../core/lib/index.ts";
import type { BackendKind, StoredKinds } from "../../core/store/index.ts";
import { formatBackendName } from "../backend-objects.ts";
import { backendDefinitionOf } from "../backends/index.ts";
import { problemsOfConditions } from "../conditions.ts";
import { externalNameDenialReason } from "../gateway/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import type { DesiredCondition } from "../views.ts";
import { ancestorsStatus, servicesInMesh } from "./ancestors.ts";
import type { AncestorFinder } from "./backend-tls.ts";
import { deriveStatuses } from "./derive.ts";
import type { StatusSources } from "./sources.ts";

/**
 * Builds a table of desired statuses for each kind of backend that has a status, such as XBackend, and one for
 * XBackendTrafficPolicy. Each status has an entry for every Gateway that uses the backend. `backendReports` gives a
 * backend's conditions, and `backendLimits` says whether a Gateway's class denies external DNS names.
 */
export function createBackendStatuses(
  graph: Graph,
  { store: { objects }, settings }: TranslationInputs,
  { backendReports, backendTraffic, backendLimits }: StatusSources,
  { reaching: gatewaysReferencing }: AncestorFinder,
) {
  /**
   * Builds the status of one object, with an entry in `list` for each Gateway that uses `backends`. Undefined if none
   * of our Gateways does and other controllers may exist, since the object may be meant for one of them.
   */
  function buildPerGatewayStatus(
    object: StoredKinds[BackendKind] | XBackendTrafficPolicy | undefined,
    backends: readonly string[],
    conditionsForGateway: (gateway?: string) => readonly DesiredCondition[],
    list: "ancestors" | "parents" = "ancestors",
  ) {
    if (object === undefined) return undefined;
    const ancestors = gatewaysReferencing(backends).map((gateway) => ({
      gateway,
      conditions: conditionsForGateway(gateway),
    }));
    const status = ancestorsStatus(object, ancestors, settings, servicesInMesh(backends, gatewaysReferencing), list);
    if (status[list] === undefined && !settings.isOnlyController) return undefined;
    const conditions = new Set([...conditionsForGateway(), ...ancestors.flatMap((each) => each.conditions)]);
    return { generation: object.metadata.generation ?? 0, status, problems: problemsOfConditions([...conditions]) };
  }

  const statusTablesByKind = [...backendReports].map(([kind, report]) => {
    const compute = (_: unknown, key: string) => {
      const conditionsForGateway = (gateway?: string) =>
        report.conditionsOf(key, () =>
          gateway === undefined ? undefined : externalNameDenialReason(backendLimits.get(gateway)),
        );
      const backends = [formatBackendName({ kind, key })];
      return buildPerGatewayStatus(
        objects[kind].get(key),
        backends,
        conditionsForGateway,
        backendDefinitionOf(kind).statusList,
      );
    };
    return [kind, deriveStatuses(graph, kind, { from: report.keys, compute })] as const;
  });
  return {
    ...Object.fromEntries(statusTablesByKind),
    XBackendTrafficPolicy: deriveStatuses(graph, "XBackendTrafficPolicy", {
      from: backendTraffic.views,
      compute: ({ accepted, services }, key) =>
        buildPerGatewayStatus(objects.XBackendTrafficPolicy.get(key), services, () => [accepted]),
    }),
  };
}
