// Deep-merges YAML mappings as Helm merges values.

/** As in Helm's values, a mapping is merged with its default, and null removes a key. */
export type Merged<T> = T extends readonly unknown[] | string | number | undefined
  ? T
  : { readonly [Key in keyof T]?: Merged<T[Key]> | null };

export const isMapping = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/**
 * Returns `base` deep-merged with `overrides`. `nulls` says what a null does: between values files it is kept, and over
 * the defaults it removes its key.
 */
export function mergeHelmValues(
  base: object,
  overrides: object,
  nulls: "keep" | "remove",
): Readonly<Record<string, unknown>> {
  const values = new Map<string, unknown>(Object.entries(base));
  for (const [name, value] of Object.entries(overrides)) {
    const before = values.get(name);
    if (value === null && nulls === "remove") values.delete(name);
    else if (isMapping(value)) values.set(name, mergeHelmValues(isMapping(before) ? before : {}, value, nulls));
    else if (value !== undefined) values.set(name, value);
  }
  return Object.fromEntries(values);
}
