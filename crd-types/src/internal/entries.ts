// Walks a JSON value, and gives each member its field path, such as `spec.rules[0].name`.

export type Entry = { readonly field: string; readonly key: string; readonly value: unknown };

/** All members of a value, at any depth. `key` is empty for the items of lists. */
export function entriesIn(value: unknown, at = ""): readonly Entry[] {
  if (typeof value !== "object" || value === null) return [];
  const own = Array.isArray(value)
    ? [...value].map((item, index) => ({ field: `${at}[${index}]`, key: "", value: item }))
    : Object.entries(value).map(([key, inner]) => ({ field: at === "" ? key : `${at}.${key}`, key, value: inner }));
  return own.flatMap((entry) => [entry, ...entriesIn(entry.value, entry.field)]);
}

/** Whether `field` is `outer`, or a part of it. */
export const isWithin = (field: string, outer: string): boolean =>
  outer === "" || field === outer || field.startsWith(`${outer}.`) || field.startsWith(`${outer}[`);
