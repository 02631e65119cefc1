// The parameters of an extension's code, with the values of its `valuesFrom`.
import { hash } from "node:crypto";
import type { TrafficExtension, TrafficExtensionSpec } from "@gatewright/crd-types/extensions/v1alpha1";
import { canonicalConfigJson } from "../../core/ir/index.ts";
import { Sensitive } from "../../core/lib/index.ts";
import { objectKey, type Store } from "../../core/store/index.ts";
import type { ValueReader } from "../../filters/index.ts";
import type { ModuleValues } from "../../modules/index.ts";
import { entryText } from "../entry-text.ts";
import { createValueReader, fillValuesForCode } from "../filters/index.ts";
import type { Problem } from "../problem.ts";
import type { Grants } from "../refs/index.ts";

function withValues(
  { lua, wasm, dynamicModule, valuesFrom = [] }: TrafficExtensionSpec,
  values: Pick<ValueReader, "text" | "reject">,
) {
  if (lua) return fillValuesForCode("lua.filterContext", lua.filterContext, valuesFrom, values);
  return wasm
    ? fillValuesForCode("wasm.pluginConfig", wasm.pluginConfig, valuesFrom, values)
    : fillValuesForCode("dynamicModule.filterConfig", dynamicModule?.filterConfig, valuesFrom, values);
}

const hasParameters = ({ lua, valuesFrom = [] }: TrafficExtensionSpec): boolean =>
  valuesFrom.length > 0 || lua?.filterContext !== undefined;

/** What is wrong with the parameters, whatever their values are. */
export function parametersProblem(spec: TrafficExtensionSpec): Problem | undefined {
  if (!hasParameters(spec)) return undefined;
  if ((spec.wasm?.pluginConfigText ?? spec.dynamicModule?.filterConfigText) !== undefined)
    return {
      reason: "Invalid",
      field: "spec.valuesFrom",
      message: "fills JSON fields, so it cannot be combined with a text configuration",
    };
  const filled = withValues(spec, { text: () => "" });
  return "message" in filled ? { reason: "Invalid", ...filled } : undefined;
}

/** The parameters as JSON, or why a value is missing. Undefined if a script has none, or a module needs no values. */
export function readParameters(
  { metadata, spec }: TrafficExtension,
  { objects }: Store,
  grants: Grants,
): string | Problem | undefined {
  if (!hasParameters(spec)) return undefined;
  const reader = createValueReader(objects, grants, metadata.namespace ?? "");
  const filled = withValues(spec, reader);
  return (
    reader.problems[0] ?? ("message" in filled ? { reason: "Invalid", ...filled } : canonicalConfigJson(filled.config))
  );
}

const entriesOf = ({ metadata, spec }: TrafficExtension, { objects }: Store) =>
  (spec.valuesFrom ?? []).map(({ field, kind = "Secret", name, key }) => {
    const source = objects[kind].get(objectKey(metadata.namespace ?? "", name));
    return { field, kind, text: (source && entryText(source, key)) ?? "", version: source?.metadata.resourceVersion };
  });

export function moduleValuesOf(object: TrafficExtension, store: Store): ModuleValues | undefined {
  const entries = entriesOf(object, store);
  if (entries.length === 0) return undefined;
  const version = valuesVersionOf(object, store).join(" ");
  return {
    version,
    byVersion: { [version]: Object.fromEntries(entries.map(({ field, text }) => [field, new Sensitive(text)])) },
    hasSecrets: entries.some(({ kind }) => kind === "Secret"),
  };
}

/**
 * A version that changes with each value. Replicas store it, so it is a hash of the value only for a file, which has no
 * resourceVersion.
 */
export const valuesVersionOf = (object: TrafficExtension, store: Store): readonly string[] =>
  entriesOf(object, store).map(({ text, version }) => version ?? hash("sha256", text).slice(0, 8));
