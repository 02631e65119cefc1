// The saved copy of the settings of a GatewayClass, an XMesh or a Gateway, in the ConfigMaps `gatewright-settings-*`.
// Releases 0.4.0 and 0.5.0 saved only XMeshes, and classes that had a MeshConfig. `defaults` came with 0.7.0.
import type { MeshConfig } from "@gatewright/crd-types/config/v1";
import type { Service } from "@gatewright/crd-types/core/v1";
import { fieldAt, type Fields, fieldsOf, parseJson, textOf } from "../core/lib/index.ts";
import { mergePatch, objectKey, ownLabels } from "../core/kubernetes-facts/index.ts";
import { currentDefaults } from "./retired-values.ts";
import { type ConfigMapData, joinText, splitText } from "./saved-text.ts";

/** The values by which a MeshConfig asked for a behaviour that is gone, and that can decide whether a guard holds. */
export const formerBehaviours = [
  { path: ["extensionFilters", "ordering"], value: "Fixed", removal: { extensionFilters: { ordering: null } } },
  { path: ["gatewayOverrides"], value: "Replace", removal: { gatewayOverrides: null } },
] as const;

export type SettingsCopy = {
  readonly kind: "GatewayClass" | "XMesh" | "Gateway";
  readonly key: string;
  /** What else was saved about the owner, such as the `uid` and the `className` of a Gateway. */
  readonly owner: Fields;
  /** Whether a class or an XMesh had the default settings that all have now. */
  readonly hadDefaults: boolean;
  /** Of the MeshConfig. Its name is empty if the owner had none. */
  readonly metadata: Fields & { readonly name: string; readonly namespace: string };
  readonly spec: Fields;
};

/** Undefined if the copy is damaged. */
export function readSettingsCopy(data: ConfigMapData): SettingsCopy | undefined {
  const { owner: saved, name, namespace, spec, ...version } = fieldsOf(parseJson(joinText(data)));
  const { kind, name: key, defaults, ...owner } = fieldsOf(saved);
  if (kind !== "GatewayClass" && kind !== "XMesh" && kind !== "Gateway") return undefined;
  return {
    kind,
    key: textOf(key),
    owner,
    // These two sets differ in no response.
    hadDefaults: defaults === "0.7" || defaults === currentDefaults,
    metadata: { ...version, name: textOf(name), namespace: textOf(namespace) },
    spec: fieldsOf(spec),
  };
}

/**
 * A copy says how its owner was served, so it leaves out the values that had no effect. After a rollback, release 0.8.0
 * takes the `defaults` of a class from it, and so keeps our behaviour.
 */
export function formatSettingsCopy(
  { kind, key: name, ...more }: Pick<SettingsCopy, "kind" | "key">,
  { metadata, spec: stated }: MeshConfig,
): ConfigMapData {
  const spec = formerBehaviours
    .filter(({ path, value }) => fieldAt(stated, ...path) === value)
    .reduce<unknown>((rest, { removal }) => mergePatch(rest, removal), stated);
  const owner = { kind, name, ...(kind !== "Gateway" && { defaults: currentDefaults }), ...more };
  return splitText(JSON.stringify({ owner, ...metadata, spec }));
}

/**
 * Releases up to 0.5.0 saved nothing about Gateways. But a Gateway's Service shows that it was served, and by which
 * class.
 */
export function gatewayServedBy({ metadata: { namespace = "", labels, ownerReferences } }: Service) {
  const owner = ownerReferences?.find(({ kind }) => kind === "Gateway");
  if (owner === undefined || labels?.[ownLabels.managedBy] !== "gatewright") return undefined;
  const className = labels[ownLabels.gatewayClass] ?? "";
  return { kind: "Gateway", key: objectKey(namespace, owner.name), uid: owner.uid, className } as const;
}
