import { isFields, listAt, valueAt } from "./json.ts";

/** Puts the nulls of a MeshConfig's patches back into its manifest. cdk8s drops them, but each removes a field. */
export function restorePatchNulls(manifest: unknown, props: unknown): void {
  const field = "spec.proxy.patches";
  for (const [index, patch] of listAt(props, field).entries())
    restore(valueAt(manifest, `${field}[${index}].value`), valueAt(patch, "value"));
}

function restore(written: unknown, given: unknown): void {
  if (!isFields(written) || !isFields(given)) return;
  for (const [key, value] of Object.entries(given))
    if (value === null) Reflect.set(written, key, value);
    else restore(written[key], value);
}
