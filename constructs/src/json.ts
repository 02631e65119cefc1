// Reads manifests, which may have any form: an app can be wrong, and surroundings come from files.

export { entriesIn } from "@gatewright/crd-types/internal";

export type Fields = Readonly<Record<string, unknown>>;

export const isFields = (value: unknown): value is Fields => typeof value === "object" && value !== null;

export const isUnset = (value: unknown): boolean => value === undefined || value === null;

/** Whether a value is NaN or infinite, which JSON cannot represent. */
export const isNotFinite = (value: unknown): boolean => typeof value === "number" && !Number.isFinite(value);

/** Whether a value is a list or an object literal, and not an instance of a class such as a construct. */
export const isPlain = (value: unknown): value is object =>
  Array.isArray(value) || (isFields(value) && Object.getPrototypeOf(value) === Object.prototype);

/** A copy of a list or an object literal, in which `change` has replaced each item or field by a value of its type. */
export const mapParts = <Whole extends object>(whole: Whole, change: (part: unknown) => unknown): Whole =>
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the keys and the types stay.
  (Array.isArray(whole)
    ? whole.map((item) => change(item))
    : Object.fromEntries(Object.entries(whole).map(([key, part]) => [key, change(part)]))) as Whole;

type Part = { readonly field: string; readonly value: unknown };

/** The value at `field`, and all that its lists and object literals contain. */
export function partsOf(value: unknown, field: string): readonly Part[] {
  const parts: Part[] = [];
  function visit(inner: unknown, at: string): void {
    parts.push({ field: at, value: inner });
    if (Array.isArray(inner)) for (const [index, item] of inner.entries()) visit(item, `${at}[${index}]`);
    else if (isPlain(inner)) for (const [key, part] of Object.entries(inner)) visit(part, `${at}.${key}`);
  }
  visit(value, field);
  return parts;
}

/** Converts a field name to camelCase. Envoy accepts both snake_case and camelCase. */
export const camelCase = (name: string): string => name.replace(/_(\w)/g, (_, first: string) => first.toUpperCase());

/** The value at a field such as `spec.rules[0].filters`. */
export const valueAt = (value: unknown, field: string): unknown =>
  (field.match(/[^.[\]]+/g) ?? []).reduce((inner, step) => (isFields(inner) ? inner[step] : undefined), value);

export function listAt(value: unknown, field: string): readonly unknown[] {
  const list = valueAt(value, field);
  return Array.isArray(list) ? list : [];
}

export function textAt(value: unknown, field: string): string | undefined {
  const text = valueAt(value, field);
  return typeof text === "string" ? text : undefined;
}

/** A copy in which `change` has replaced each text, number and boolean. It must keep their types. */
export const mapValues = <Whole>(whole: Whole, change: (value: unknown) => unknown): Whole =>
  JSON.parse(JSON.stringify(whole), (_, value: unknown) => (isFields(value) ? value : change(value)));
