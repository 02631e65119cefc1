// Access to untrusted values of any type.

export type Fields = Readonly<Record<string, unknown>>;

export const isFields = (value: unknown): value is Fields =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** The field of a value that may not be an object. */
export const fieldOf = (value: unknown, name: string): unknown => (isFields(value) ? value[name] : undefined);

/** The value at a path of fields; undefined if one of them is missing. */
export const fieldAt = (value: unknown, ...path: readonly string[]): unknown => path.reduce(fieldOf, value);

/** The paths of the values in `before` that `after` lacks. A list or an empty object counts as one value. */
export function removedFields(before: unknown, after: unknown): readonly (readonly string[])[] {
  const entries = Object.entries(fieldsOf(before));
  if (entries.length === 0) return before !== undefined && after === undefined ? [[]] : [];
  return entries.flatMap(([name, value]) => removedFields(value, fieldOf(after, name)).map((path) => [name, ...path]));
}

export const fieldsOf = (value: unknown): Fields => (isFields(value) ? value : {});

export const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

export const textOf = (value: unknown): string => (typeof value === "string" ? value : "");

/** Parses JSON, or returns undefined if the text is not JSON. The error is dropped, since it may quote a secret. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
