// Restores the nulls that cdk8s drops from free-form JSON, such as a plugin's configuration, where null is a value.
import { isFields, partsOf, valueAt } from "./json.ts";
import { settled } from "./options.ts";

/** In Envoy's messages, a null means "not set". Only the fields of these names have free-form JSON. */
const envoyJson = String.raw`.*\.(value|json_?[fF]ormat|filter_?[mM]etadata)`;

/** The fields with free-form JSON, by kind. */
const freeForm: Readonly<Record<string, RegExp>> = {
  EnvoyFilter: new RegExp(String.raw`^spec\.configPatches\[\d+\]\.patch\.value${envoyJson}$`),
  HTTPFilter: new RegExp(String.raw`^spec\.(moduleOverride\.filterConfig|typedConfig${envoyJson})$`),
  MeshConfig: /^spec\.proxy\.patches\[\d+\]\.value$/,
  TrafficExtension: /^spec\.(dynamicModule\.filterConfig|wasm\.pluginConfig)$/,
};

/** Puts the nulls of the free-form JSON in `spec` back into the manifest. */
export function restoreNulls(manifest: { readonly kind: string }, spec: () => unknown): void {
  const pattern = freeForm[manifest.kind];
  for (const { field, value } of pattern ? partsOf(settled(spec()), "spec") : [])
    if (pattern?.test(field)) restore(valueAt(manifest, field), value);
}

function restore(written: unknown, given: unknown): void {
  if (!isFields(written) || !isFields(given)) return;
  for (const [key, value] of Object.entries(given))
    if (value === null && written[key] === undefined) Reflect.set(written, key, value);
    else restore(written[key], value);
}
