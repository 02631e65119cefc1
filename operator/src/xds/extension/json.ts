import type { JsonValue } from "@bufbuild/protobuf";

/** A mapping, as parsers of YAML and JSON give it. */
export function isPlainObject(value: unknown): value is { readonly [key: string]: unknown } {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

export function isJson(value: unknown): value is JsonValue {
  switch (typeof value) {
    case "string":
    case "boolean":
    case "number":
      return true;
    default:
      if (value === null) return true;
      if (Array.isArray(value)) return value.every(isJson);
      return isPlainObject(value) && Object.values(value).every(isJson);
  }
}

/** Sorts the keys of all objects: the same configuration, written in another order, must give the same bytes. */
export function sortKeys(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return value.map(sortKeys);
  if (typeof value !== "object" || value === null) return value;
  const keys = Object.keys(value).toSorted();
  return Object.fromEntries(keys.map((key) => [key, sortKeys(value[key] ?? null)]));
}

/**
 * The longest text that a filter's configuration may have, since it is sent with every route that uses it. This is far
 * beyond any sensible configuration, and is checked in a few hundred milliseconds.
 */
const maxTextLength = 256 * 1024;
const maxValues = 20_000;
/** The deepest nesting that we accept. Envoy's own parsers stop at 100. */
const maxDepth = 50;

/** Says why a value is too large to be looked at further. Does not recurse, since the depth is not yet known to be small. */
export function jsonSizeProblem(root: unknown): string | undefined {
  const pending: { readonly value: unknown; readonly depth: number }[] = [{ value: root, depth: 0 }];
  let valueCount = 0;
  let textLength = 0;
  for (let next = pending.pop(); next !== undefined; next = pending.pop()) {
    const { value, depth } = next;
    valueCount++;
    if (depth > maxDepth) return `is nested more than ${maxDepth} levels deep`;
    if (typeof value === "string") textLength += value.length;
    else if (Array.isArray(value)) for (const item of value) pending.push({ value: item, depth: depth + 1 });
    else if (isPlainObject(value)) {
      for (const [key, item] of Object.entries(value)) {
        textLength += key.length;
        pending.push({ value: item, depth: depth + 1 });
      }
    }
    if (valueCount + pending.length > maxValues) return `has more than ${maxValues} values`;
    if (textLength > maxTextLength) return `has more than ${maxTextLength / 1024} KiB of text`;
  }
  return undefined;
}
