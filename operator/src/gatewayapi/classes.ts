// Translates our GatewayClasses: their conditions, and their settings from a MeshConfig and the named defaults (a
// preset that an annotation selects). If these become invalid, the last valid settings stay in effect.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import {
  type Gateway,
  type GatewayClass,
  GatewayClassConditionStatusAccepted,
  GatewayClassConditionStatusSupportedVersion,
  GatewayClassReasonAccepted,
  GatewayClassReasonInvalidParameters,
  GatewayClassReasonSupportedVersion,
  GatewayClassReasonUnsupportedVersion,
} from "@gatewright/crd-types/gateway/v1";
import {
  type DefaultsName,
  defaultsAnnotation,
  defaultsNames,
  isDefaultsName,
  latestDefaults,
} from "@gatewright/crd-types/internal";
import type { Graph, Table } from "../core/lib/index.ts";
import { objectKey, storedKinds, storeKeyOf } from "../core/store/index.ts";
import { falseCondition, trueCondition } from "./conditions.ts";
import type { TranslationInputs } from "./inputs.ts";
import { lastGoodParametersRef, lastKnownGood, toSavedMeshConfig } from "./last-known-good.ts";
import { mergeSettings } from "./merge-settings.ts";
import { effectiveMeshConfig, ignoredSettingsProblem, meshConfigProblem } from "./mesh-config.ts";
import { formatKind, formatList } from "./messages.ts";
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
    if (!served || (spec.parametersRef && metadata.annotations?.[defaultsAnnotation] !== undefined)) return false;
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
      const lastValidSettings = () => lastKnownGood(inputs, "GatewayClass", name);
      const impliedDefaults = () =>
        isNewInstallation ? latestDefaults : ((classesInUse && lastValidSettings()?.defaults) ?? settings.defaults);
      const defaultsName = declared?.metadata.annotations?.[defaultsAnnotation] ?? impliedDefaults() ?? latestDefaults;
      const view = buildClassView(parameters, defaultsName, lastValidSettings, inputs);
      return {
        ...view,
        conditions: [...view.conditions, versionCondition(inputs)],
        ...(isNewInstallation && { isNew: true }),
      };
    },
  });
}

/** The class of a Gateway, if its status shows that an operator has served it, and has not merely rejected it. */
export function classOfServedGateway({ spec, status }: Gateway): readonly string[] {
  const isRefused = status?.conditions?.some((each) => each.type === "Accepted" && each.status === "False");
  return status?.listeners && (!isRefused || status.addresses?.length) ? [spec.gatewayClassName] : [];
}

/** The MeshConfig of a class, without its named defaults. */
export const meshConfigWithoutDefaults = (view: ClassView | undefined): MeshConfig | undefined =>
  view?.defaults ? view.stated : view?.mesh;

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

type LastValidSettings = { readonly config: MeshConfig; readonly defaults?: DefaultsName };

/** An invalid MeshConfig or name of defaults keeps its last valid value, so edits of the other still apply. */
function buildClassView(
  parameters: ClassParameters,
  defaultsName: string,
  lastValidSettings: () => LastValidSettings | undefined,
  inputs: TranslationInputs,
): ClassView {
  const { quarantine, settings } = inputs;
  const { mesh } = parameters.kind === "mesh" ? parameters : {};
  const usable = mesh && withLastValidOwners(effectiveMeshConfig(mesh, quarantine), () => lastValidSettings()?.config);
  const defaults = isDefaultsName(defaultsName) ? defaultsName : lastValidSettings()?.defaults;
  const { contradiction, ...currentSettings } = mergeWithDefaults(usable, defaults, settings.rootNamespace);
  const unusable = parameters.kind === "invalid" ? parameters.problem : contradiction;
  const problem = unusable ?? (isDefaultsName(defaultsName) ? undefined : unknownDefaultsProblem(defaultsName));
  if (problem === undefined) {
    const ignored = mesh && ignoredSettingsProblem(mesh, quarantine);
    const message = mesh && ignored && `MeshConfig ${storeKeyOf(mesh)}: ${describeProblem(ignored)}`;
    const conditions = [trueCondition(GatewayClassConditionStatusAccepted, GatewayClassReasonAccepted, message)];
    return { conditions, accepted: true, isInEffect: true, ...currentSettings };
  }
  const before = lastValidSettings();
  const message = `${problem.message}${before ? "; existing Gateways keep their last valid parameters" : ""}`;
  const refused = {
    conditions: [falseCondition(GatewayClassConditionStatusAccepted, { ...problem, message })],
    accepted: false,
  };
  if (before === undefined) return { ...refused, isInEffect: false };
  if (unusable === undefined) return { ...refused, isInEffect: true, ...currentSettings };
  const kept = before.config.metadata.name ? before.config : undefined;
  const { contradiction: _, ...previousSettings } = mergeWithDefaults(
    kept,
    contradiction ? before.defaults : defaults,
    settings.rootNamespace,
  );
  return { ...refused, isInEffect: true, ...previousSettings };
}

function mergeWithDefaults(
  declared: MeshConfig | undefined,
  defaults: DefaultsName | undefined,
  namespace: string,
): Pick<ClassView, "mesh" | "defaults" | "stated"> & { readonly contradiction?: Problem } {
  if (defaults === undefined || defaults === "none") return declared ? { mesh: declared } : {};
  const { spec, contradiction } = mergeSettings({ defaults, ofClass: declared?.spec });
  const message = `with the defaults ${defaults}, ${contradiction}; set both`;
  return {
    mesh: { ...(declared ?? toSavedMeshConfig({ metadata: { namespace } })), spec },
    defaults,
    ...(declared && { stated: declared }),
    ...(contradiction && {
      contradiction: { reason: GatewayClassReasonInvalidParameters, field: "spec.parametersRef", message },
    }),
  };
}

const unknownDefaultsProblem = (name: string): Problem => ({
  reason: GatewayClassReasonInvalidParameters,
  field: `metadata.annotations[${JSON.stringify(defaultsAnnotation)}]`,
  message: `no defaults have the name ${JSON.stringify(name)}; the names are ${formatList(defaultsNames.map((each) => `"${each}"`))}`,
});
