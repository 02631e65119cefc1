// Reads manifests, which may have any form: an app can be wrong, and surroundings come from files.

export { entriesIn, isWithin } from "@gatewright/crd-types/internal";

export type Fields = Readonly<Record<string, unknown>>;

export const isFields = (value: unknown): value is Fields => typeof value === "object" && value !== null;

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
