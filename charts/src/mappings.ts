// Deep-merges YAML mappings as Helm merges values.

/** As in Helm's values, a mapping is merged with its default, and null removes a key. */
export type Merged<T> = T extends readonly unknown[] | string | number | undefined
  ? T
  : { readonly [Key in keyof T]?: Merged<T[Key]> | null };

export const isMapping = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Between files, a null is kept; over the defaults, it removes its key. */
export function merged(under: object, over: object, nulls: "keep" | "remove"): Readonly<Record<string, unknown>> {
  const values = new Map<string, unknown>(Object.entries(under));
  for (const [name, value] of Object.entries(over)) {
    const before = values.get(name);
    if (value === null && nulls === "remove") values.delete(name);
    else if (isMapping(value)) values.set(name, merged(isMapping(before) ? before : {}, value, nulls));
    else if (value !== undefined) values.set(name, value);
  }
  return Object.fromEntries(values);
}
