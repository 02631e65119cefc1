// Helps to check manifests that were written for Istio.
import { groupOf } from "@gatewright/crd-types";
import { dump } from "js-yaml";
import { type Fields, fieldsOf, isFields, listOf, textOf } from "../../core/lib/index.ts";
import { storedKinds } from "../../core/store/index.ts";

/** For Istio's WasmPlugin, a hint with the YAML of the equivalent TrafficExtension. Undefined for other objects. */
export function replacementHint({ apiVersion, kind, metadata, spec }: Fields): string | undefined {
  const { group } = storedKinds.TrafficExtension;
  if (kind !== "WasmPlugin" || groupOf(textOf(apiVersion)) !== group) return undefined;
  const { name, namespace, labels, annotations } = fieldsOf(metadata);
  const { "kubectl.kubernetes.io/last-applied-configuration": _, ...kept } = fieldsOf(annotations);
  const { selector, targetRef, targetRefs, phase, priority, match, ...wasm } = fieldsOf(spec);
  const targets = [...(targetRef ? [targetRef] : []), ...listOf(targetRefs)];
  const extension = {
    apiVersion: `${group}/v1alpha1`,
    kind: "TrafficExtension",
    metadata: { name, namespace, labels, ...(Object.keys(kept).length > 0 && { annotations: kept }) },
    spec: {
      selector,
      ...(targets.length > 0 && { targetRefs: targets }),
      ...(phase !== "UNSPECIFIED_PHASE" && { phase }),
      priority,
      match,
      wasm,
    },
  };
  return `replace it with\n${dump(extension, { lineWidth: -1, skipInvalid: true }).trimEnd()}`;
}

/**
 * Replaces a TrafficExtension's `sha256` by a well-formed one. Examples often abbreviate or omit the hash; the object
 * would then be invalid and not be translated, which would hide its other problems.
 */
export function withWellFormedHash(extension: Fields): Fields {
  const complete = (code: unknown) =>
    isFields(code) && ("sha256" in code || "url" in code) ? { ...code, sha256: "0".repeat(64) } : code;
  const spec = Object.entries(fieldsOf(extension["spec"])).map(([name, value]) => [name, complete(value)]);
  return { ...extension, spec: Object.fromEntries(spec) };
}
