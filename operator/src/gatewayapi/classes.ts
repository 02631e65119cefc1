import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import {
  type GatewayClass,
  GatewayClassConditionStatusAccepted,
  GatewayClassConditionStatusSupportedVersion,
  GatewayClassReasonAccepted,
  GatewayClassReasonInvalidParameters,
  GatewayClassReasonSupportedVersion,
  GatewayClassReasonUnsupportedVersion,
} from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../core/lib/index.ts";
import { keyOf, objectKey, storedKinds } from "../core/store/index.ts";
import { isFalse, isTrue } from "./conditions.ts";
import type { Inputs, Rejection } from "./inputs.ts";
import { recall, recallReference } from "./memory.ts";
import { effectivePart, meshConfigProblem, neglectedPart } from "./mesh-config.ts";
import { formatKind } from "./messages.ts";
import { describeProblem, type Problem, type Subject } from "./problem.ts";
import type { ClassView, DesiredCondition } from "./views.ts";
import { unreadProblem } from "./unread.ts";

/** The Gateway API release that our types and rules come from. */
const gatewayApiVersion = "v1.7.1";

/** The GatewayClasses that name us as their controller, by name. */
export function createClasses(graph: Graph, inputs: Inputs): Table<ClassView> {
  const { store, settings, quarantine, classesInUse } = inputs;
  const { GatewayClass, MeshConfig } = store.objects;
  return graph.join<ClassView>("classes", {
    keysOf: classesInUse ? [GatewayClass, classesInUse] : [GatewayClass],
    compute: (name) => {
      // Users delete a class by mistake, or to change the immutable `controllerName`.
      const stated = GatewayClass.get(name);
      const isOurs = stated
        ? stated.spec.controllerName === settings.controllerName
        : recall(inputs, "GatewayClass", name);
      if (!isOurs) return undefined;
      const parametersRef = stated?.spec.parametersRef ?? (classesInUse && recallReference(inputs, name));
      const owner = { metadata: {}, ...stated, spec: parametersRef ? { parametersRef } : {} };
      const parameters = resolveParameters(owner, settings.rootNamespace, MeshConfig);
      const view =
        parameters.kind === "invalid"
          ? viewInvalid(parameters.problem, recall(inputs, "GatewayClass", name)?.config)
          : viewClass(parameters, quarantine);
      return { ...view, conditions: [...view.conditions, versionCondition(inputs)] };
    },
  });
}

type GoodParameters = { readonly kind: "none" } | { readonly kind: "mesh"; readonly mesh: MeshConfig };
type Parameters = GoodParameters | { readonly kind: "invalid"; readonly problem: Problem };

const invalid = (message: string, subject?: Subject): Parameters => ({
  kind: "invalid",
  problem: {
    reason: GatewayClassReasonInvalidParameters,
    field: "spec.parametersRef",
    ...(subject && { subject }),
    message,
  },
});

/** Resolves the `parametersRef` of a GatewayClass or an XMesh. */
export function resolveParameters(
  owner: { readonly metadata: unknown; readonly spec: Pick<GatewayClass["spec"], "parametersRef"> },
  rootNamespace: string,
  meshConfigs: Table<MeshConfig>,
): Parameters {
  const unread = unreadProblem(owner, GatewayClassReasonInvalidParameters);
  if (unread !== undefined) return { kind: "invalid", problem: unread };
  const ref = owner.spec.parametersRef;
  if (ref === undefined) return { kind: "none" };
  const { group, kind, name, namespace } = ref;
  if (group !== storedKinds.MeshConfig.group || kind !== "MeshConfig")
    return invalid(`kind ${formatKind(ref)} is not supported; ${storedKinds.MeshConfig.group}/MeshConfig is`);
  if (namespace !== rootNamespace) return invalid(`namespace must be ${rootNamespace}`);
  const key = objectKey(namespace, name);
  const mesh = meshConfigs.get(key);
  if (mesh === undefined)
    return invalid(`MeshConfig ${key} does not exist`, { kind: "MeshConfig", key, trouble: "missing" });
  const problem = meshConfigProblem(mesh, rootNamespace);
  return problem === undefined
    ? { kind: "mesh", mesh }
    : invalid(`MeshConfig ${key}: ${describeProblem(problem)}`, { kind: "MeshConfig", key, trouble: "invalid" });
}

function versionCondition({ unavailable }: Inputs): DesiredCondition {
  const state = unavailable?.get("GatewayClass");
  return state?.kind === "unsupported"
    ? isFalse(GatewayClassConditionStatusSupportedVersion, {
        reason: GatewayClassReasonUnsupportedVersion,
        message: state.message,
      })
    : isTrue(
        GatewayClassConditionStatusSupportedVersion,
        GatewayClassReasonSupportedVersion,
        `Gateway API ${gatewayApiVersion}`,
      );
}

function viewInvalid(problem: Problem, before: MeshConfig | undefined): ClassView {
  const served = before === undefined ? "" : "; existing Gateways keep their last valid parameters";
  const refused = isFalse(GatewayClassConditionStatusAccepted, { ...problem, message: `${problem.message}${served}` });
  return {
    conditions: [refused],
    accepted: false,
    isInEffect: before !== undefined,
    ...(before?.metadata.name && { mesh: before }),
  };
}

function viewClass(parameters: GoodParameters, quarantine: Table<Rejection>): ClassView {
  const { mesh } = parameters.kind === "mesh" ? parameters : {};
  const neglected = mesh && neglectedPart(mesh, quarantine);
  const message = mesh && neglected && `MeshConfig ${keyOf(mesh)}: ${describeProblem(neglected)}`;
  return {
    conditions: [isTrue(GatewayClassConditionStatusAccepted, GatewayClassReasonAccepted, message)],
    accepted: true,
    isInEffect: true,
    ...(mesh && { mesh: effectivePart(mesh, quarantine) }),
  };
}
