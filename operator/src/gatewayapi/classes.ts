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
import { keptConfig, lastGoodReference, lastKnownGood } from "./last-known-good.ts";
import { mergeSettings } from "./merge-settings.ts";
import { effectivePart, ignoredPart, meshConfigProblem } from "./mesh-config.ts";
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
  const served = classesInUse && graph.index("servedClasses", store.objects.Gateway, classesThatServed);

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
      const stated = GatewayClass.get(name);
      const isOurs = stated
        ? stated.spec.controllerName === settings.controllerName
        : lastKnownGood(inputs, "GatewayClass", name);
      if (!isOurs) return undefined;
      const parametersRef = stated?.spec.parametersRef ?? (classesInUse && lastGoodReference(inputs, name));
      const owner = { metadata: {}, ...stated, spec: parametersRef ? { parametersRef } : {} };
      const parameters = resolveParameters(owner, settings.rootNamespace, MeshConfig);
      const isFirst = stated !== undefined && isNewInstall(name, stated);
      const last = () => lastKnownGood(inputs, "GatewayClass", name);
      const implied = () => (isFirst ? latestDefaults : ((classesInUse && last()?.defaults) ?? settings.defaults));
      const defaultsName = stated?.metadata.annotations?.[defaultsAnnotation] ?? implied() ?? "none";
      const view = viewOf(parameters, defaultsName, last, inputs);
      return { ...view, conditions: [...view.conditions, versionCondition(inputs)], ...(isFirst && { isNew: true }) };
    },
  });
}

/** The class of a Gateway, if its status shows that an operator has served it, and has not merely rejected it. */
export function classesThatServed({ spec, status }: Gateway): readonly string[] {
  const isRefused = status?.conditions?.some((each) => each.type === "Accepted" && each.status === "False");
  return status?.listeners && (!isRefused || status.addresses?.length) ? [spec.gatewayClassName] : [];
}

/** The MeshConfig of a class, without its named defaults. */
export const statedConfigOf = (view: ClassView | undefined): MeshConfig | undefined =>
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
function viewOf(
  parameters: ClassParameters,
  defaultsName: string,
  last: () => LastValidSettings | undefined,
  inputs: TranslationInputs,
): ClassView {
  const { quarantine, settings } = inputs;
  const { mesh } = parameters.kind === "mesh" ? parameters : {};
  const usable = mesh && withLastValidOwners(effectivePart(mesh, quarantine), () => last()?.config);
  const defaults = isDefaultsName(defaultsName) ? defaultsName : last()?.defaults;
  const { contradiction, ...present } = settingsOf(usable, defaults, settings.rootNamespace);
  const unusable = parameters.kind === "invalid" ? parameters.problem : contradiction;
  const problem = unusable ?? (isDefaultsName(defaultsName) ? undefined : unknownName(defaultsName));
  if (problem === undefined) {
    const ignored = mesh && ignoredPart(mesh, quarantine);
    const message = mesh && ignored && `MeshConfig ${storeKeyOf(mesh)}: ${describeProblem(ignored)}`;
    const conditions = [trueCondition(GatewayClassConditionStatusAccepted, GatewayClassReasonAccepted, message)];
    return { conditions, accepted: true, isInEffect: true, ...present };
  }
  const before = last();
  const message = `${problem.message}${before ? "; existing Gateways keep their last valid parameters" : ""}`;
  const refused = {
    conditions: [falseCondition(GatewayClassConditionStatusAccepted, { ...problem, message })],
    accepted: false,
  };
  if (before === undefined) return { ...refused, isInEffect: false };
  if (unusable === undefined) return { ...refused, isInEffect: true, ...present };
  const kept = before.config.metadata.name ? before.config : undefined;
  const { contradiction: _, ...former } = settingsOf(
    kept,
    contradiction ? before.defaults : defaults,
    settings.rootNamespace,
  );
  return { ...refused, isInEffect: true, ...former };
}

function settingsOf(
  stated: MeshConfig | undefined,
  defaults: DefaultsName | undefined,
  namespace: string,
): Pick<ClassView, "mesh" | "defaults" | "stated"> & { readonly contradiction?: Problem } {
  if (defaults === undefined || defaults === "none") return stated ? { mesh: stated } : {};
  const { spec, contradiction } = mergeSettings({ defaults, ofClass: stated?.spec });
  const message = `with the defaults ${defaults}, ${contradiction}; set both`;
  return {
    mesh: { ...(stated ?? keptConfig({ metadata: { namespace } })), spec },
    defaults,
    ...(stated && { stated }),
    ...(contradiction && {
      contradiction: { reason: GatewayClassReasonInvalidParameters, field: "spec.parametersRef", message },
    }),
  };
}

const unknownName = (name: string): Problem => ({
  reason: GatewayClassReasonInvalidParameters,
  field: `metadata.annotations[${JSON.stringify(defaultsAnnotation)}]`,
  message: `no defaults have the name ${JSON.stringify(name)}; the names are ${formatList(defaultsNames.map((each) => `"${each}"`))}`,
});
