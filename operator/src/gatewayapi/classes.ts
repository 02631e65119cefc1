// Translates our GatewayClasses: their conditions, and their settings from a MeshConfig and the defaults. If these
// become invalid, the last valid settings stay in effect.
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
import { objectKey, storedKinds, storeKeyOf } from "../core/store/index.ts";
import { classOfServedGateway } from "../stored/index.ts";
import { falseCondition, trueCondition } from "./conditions.ts";
import type { TranslationInputs } from "./inputs.ts";
import { lastGoodParametersRef, lastKnownGood, toSavedMeshConfig } from "./last-known-good.ts";
import { mergeSettings } from "./merge-settings.ts";
import { effectiveMeshConfig, ignoredSettingsProblem, meshConfigProblem } from "./mesh-config.ts";
import { formatKind } from "./messages.ts";
import { withLastValidOwners } from "./owner-list.ts";
import { type CauseSubject, describeProblem, type Problem } from "./problem.ts";
import type { ClassView, DesiredCondition } from "./views.ts";
import { unreadProblem } from "./unread.ts";

/** The Gateway API release that our types and rules come from. */
const gatewayApiVersion = "v1.7.1";

export function createClasses(graph: Graph, inputs: TranslationInputs): Table<ClassView> {
  const { store, settings, classesInUse } = inputs;
  const { GatewayClass, MeshConfig } = store.objects;
  const served = classesInUse && graph.index("servedClasses", store.objects.Gateway, classOfServedGateway);

  /** Whether the class belongs to a new installation. Tools that render a chart cannot tell that from an upgrade. */
  function isNewInstall(name: string, { metadata, spec, status }: GatewayClass): boolean {
    if (!served || spec.parametersRef) return false;
    const kept = lastKnownGood(inputs, "GatewayClass", name);
    if (kept !== undefined) return kept.isNew === true;
    return (
      (name === settings.ownClass || metadata.labels?.["app.kubernetes.io/part-of"] === "gatewright") &&
      !status?.conditions?.some((each) => each.type === "Accepted" && each.status === "True") &&
      served.get(name) === undefined
    );
  }

  return graph.join<ClassView>("classes", {
    keysOf: classesInUse ? [GatewayClass, classesInUse] : [GatewayClass],
    compute: (name) => {
      // Users delete a class by mistake, or to change the immutable `controllerName`.
      const declared = GatewayClass.get(name);
      const isOurs = declared
        ? declared.spec.controllerName === settings.controllerName
        : lastKnownGood(inputs, "GatewayClass", name);
      if (!isOurs) return undefined;
      const parametersRef = declared?.spec.parametersRef ?? (classesInUse && lastGoodParametersRef(inputs, name));
      const owner = { metadata: {}, ...declared, spec: parametersRef ? { parametersRef } : {} };
      const parameters = resolveParameters(owner, settings.rootNamespace, MeshConfig);
      const isNewInstallation = declared !== undefined && isNewInstall(name, declared);
      const view = buildClassView(parameters, () => lastKnownGood(inputs, "GatewayClass", name)?.config, inputs);
      return {
        ...view,
        conditions: [...view.conditions, versionCondition(inputs)],
        ...(isNewInstallation && { isNew: true }),
      };
    },
  });
}

type ValidParameters = { readonly kind: "none" } | { readonly kind: "mesh"; readonly mesh: MeshConfig };
type ClassParameters = ValidParameters | { readonly kind: "invalid"; readonly problem: Problem };

const invalid = (message: string, subject?: CauseSubject): ClassParameters => ({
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
): ClassParameters {
  const unread = unreadProblem(owner, GatewayClassReasonInvalidParameters);
  if (unread !== undefined) return { kind: "invalid", problem: unread };
  const ref = owner.spec.parametersRef;
  if (ref === undefined) return { kind: "none" };
  const { group, kind, name, namespace } = ref;
  if (group !== storedKinds.MeshConfig.group || kind !== "MeshConfig")
    return invalid(`kind ${formatKind(ref)} is not supported; use ${storedKinds.MeshConfig.group}/MeshConfig`);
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

function versionCondition({ unavailable }: TranslationInputs): DesiredCondition {
  const state = unavailable?.get("GatewayClass");
  return state?.kind === "unsupported"
    ? falseCondition(GatewayClassConditionStatusSupportedVersion, {
        reason: GatewayClassReasonUnsupportedVersion,
        message: state.message,
      })
    : trueCondition(
        GatewayClassConditionStatusSupportedVersion,
        GatewayClassReasonSupportedVersion,
        `Gateway API ${gatewayApiVersion}`,
      );
}

function buildClassView(
  parameters: ClassParameters,
  lastValid: () => MeshConfig | undefined,
  { quarantine, settings: { rootNamespace } }: TranslationInputs,
): ClassView {
  const { mesh } = parameters.kind === "mesh" ? parameters : {};
  const usable = mesh && withLastValidOwners(effectiveMeshConfig(mesh, quarantine), lastValid);
  const { contradiction, settings } = withDefaults(usable, rootNamespace);
  const problem = parameters.kind === "invalid" ? parameters.problem : contradiction;
  if (problem === undefined) {
    const ignored = mesh && ignoredSettingsProblem(mesh, quarantine);
    const message = mesh && ignored && `MeshConfig ${storeKeyOf(mesh)}: ${describeProblem(ignored)}`;
    const conditions = [trueCondition(GatewayClassConditionStatusAccepted, GatewayClassReasonAccepted, message)];
    return { conditions, accepted: true, isInEffect: true, ...settings };
  }
  const before = lastValid();
  const message = `${problem.message}${before ? "; existing Gateways keep their last valid parameters" : ""}`;
  return {
    conditions: [falseCondition(GatewayClassConditionStatusAccepted, { ...problem, message })],
    accepted: false,
    isInEffect: before !== undefined,
    ...(before && withDefaults(before.metadata.name ? before : undefined, rootNamespace).settings),
  };
}

function withDefaults(
  stated: MeshConfig | undefined,
  namespace: string,
): { readonly settings: Pick<ClassView, "mesh" | "stated">; readonly contradiction?: Problem } {
  const { spec, contradiction } = mergeSettings({ ofClass: stated?.spec });
  const mesh = { ...(stated ?? toSavedMeshConfig({ metadata: { namespace } })), spec };
  const message = `with the defaults, ${contradiction}; set both`;
  return {
    settings: { mesh, ...(stated && { stated }) },
    ...(contradiction && {
      contradiction: { reason: GatewayClassReasonInvalidParameters, field: "spec.parametersRef", message },
    }),
  };
}
