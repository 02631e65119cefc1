import type { XBackendTrafficPolicy } from "@gatewright/crd-types/gateway-x/v1alpha1";
import { fieldOf, listOf, type Table, textOf } from "../../core/lib/index.ts";
import type { BackendKind, StoredKinds } from "../../core/store/index.ts";
import { formatBackendName } from "../backend-objects.ts";
import { type BackendReport, definitionOf } from "../backends/index.ts";
import { problemsIn } from "../conditions.ts";
import { type BackendLimits, deniedNames } from "../gateway/index.ts";
import type { BackendTrafficView } from "../policies/index.ts";
import type { DesiredCondition, DesiredStatus } from "../views.ts";
import { ancestorsStatus, inMesh } from "./ancestors.ts";

type Surroundings = {
  readonly controllerName: string;
  readonly isOnlyController?: true;
  readonly backendLimits: Table<BackendLimits>;
  /** The Gateways that connect to any of these backends. */
  readonly reaching: (backends: readonly string[]) => readonly string[];
};

type Status = Omit<DesiredStatus, "kind" | "key"> | undefined;

export function backendStatus(
  key: string,
  object: StoredKinds[BackendKind],
  report: BackendReport,
  around: Surroundings,
): Status {
  const conditionsAt = (gateway?: string) =>
    report.conditionsOf(key, () =>
      gateway === undefined ? undefined : deniedNames(around.backendLimits.get(gateway)),
    );
  const { kind } = object;
  return statusAtGateways(object, [formatBackendName({ kind, key })], conditionsAt, {
    ...around,
    list: definitionOf(kind).statusList ?? "ancestors",
  });
}

export const backendTrafficStatus = (
  policy: XBackendTrafficPolicy,
  { accepted, services }: BackendTrafficView,
  around: Surroundings,
): Status => statusAtGateways(policy, services, () => [accepted], { ...around, list: "ancestors" });

/**
 * The status of a backend or its policy, with an entry for each Gateway. Undefined if none of our Gateways reaches the
 * object, since it may then be meant for another controller.
 */
function statusAtGateways(
  { metadata: { generation = 0 }, status }: StoredKinds[BackendKind] | XBackendTrafficPolicy,
  backends: readonly string[],
  conditionsAt: (gateway?: string) => readonly DesiredCondition[],
  { controllerName, isOnlyController, reaching, list }: Surroundings & { readonly list: "ancestors" | "parents" },
): Status {
  const ancestors = reaching(backends).map((gateway) => ({ gateway, conditions: conditionsAt(gateway) }));
  const services = inMesh(backends, reaching);
  const present = listOf(fieldOf(status, list)).map((entry) => ({
    controllerName: textOf(fieldOf(entry, "controllerName")),
  }));
  const told = ancestorsStatus(ancestors, { generation, controllerName, services, present }, list);
  if (told[list] === undefined && !isOnlyController) return undefined;
  const conditions = new Set([...conditionsAt(), ...ancestors.flatMap((each) => each.conditions)]);
  return { generation, status: told, problems: problemsIn([...conditions]) };
}
