// Takes a field of an object to the most that its schema and the API server admit.
import { type Path, type Schema, validate } from "@gatewright/crd-types/schema";
import { readObjects } from "../../operator/src/cluster/source/index.ts";
import { range } from "./costly-objects.ts";
import { schemaAt, valueAt, valuesOf, withValue } from "./fields.ts";
import type { Manifest } from "./manifest.ts";

/** What etcd stores. */
const maxObjectBytes = 1_500_000;

export const isStorable = (object: Manifest): boolean =>
  JSON.stringify(object).length <= maxObjectBytes && readObjects(object).problems.length === 0;

/** Adds the fields above a path, and chooses the member of each union that it passes. */
function withWayTo(object: Manifest, path: Path): Manifest {
  return path.reduce<Manifest>((whole, step, depth) => {
    const [above, here] = [path.slice(0, depth), path.slice(0, depth + 1)];
    if (valueAt(whole, here) !== undefined) return whole;
    const filled = withValue(whole, here, valuesOf(schemaAt(object.kind, here))[0]);
    const types = schemaAt(object.kind, [...above, "type"]).enum ?? [];
    const type = types.find((each) => String(each).toLowerCase() === String(step).toLowerCase());
    return type === undefined ? filled : withValue(filled, [...above, "type"], type);
  }, object);
}

function largestOf(schema: Schema, usual: unknown): readonly unknown[] {
  if (Array.isArray(usual)) return largestOf(schema.items ?? {}, usual[0]).map((item) => [item]);
  if (typeof usual === "number") return [schema.maximum ?? 2 ** 31 - 1];
  if (typeof usual !== "string") return [];
  const { maxLength = 500_000 } = schema;
  return [usual.padEnd(maxLength, "a"), usual.padStart(maxLength, "a."), "99999h", "1Ei", "64Mi"];
}

/** A value that differs from those for other indexes, as the items of many lists must. */
function varied(schema: Schema, value: unknown, index: number): unknown {
  if (Array.isArray(value)) return value;
  if (typeof value === "object" && value !== null)
    return Object.fromEntries(
      Object.entries(value).map(([name, inner]) => [
        name,
        /^(?:group|kind|type|protocol)$/.test(name) ? inner : varied(schema.properties?.[name] ?? {}, inner, index),
      ]),
    );
  const text = String(value);
  const ofText = text.endsWith("/8") ? `10.${index >> 8}.${index & 255}.0/24` : `${text}${index}`;
  const other = schema.enum?.[index] ?? (typeof value === "number" ? value + index : ofText);
  return index > 0 && validate(schema, other).length === 0 ? other : value;
}

/** Fills the list or map at a path, and halves it until the object can be stored. */
function withFullList(object: Manifest, path: Path): Manifest {
  const { items, additionalProperties, maxItems, maxProperties } = schemaAt(object.kind, path);
  if (items === undefined && typeof additionalProperties !== "object") return object;
  const [first] = Object.values(Object(valueAt(object, path)));
  const most = Math.min(maxItems ?? maxProperties ?? 5_000, maxObjectBytes / JSON.stringify([first]).length);
  for (let length = Math.floor(most); length > 1; length >>= 1) {
    // Another name would make a reference lead nowhere, which costs nothing.
    const same = String(path.at(-1)).endsWith("Refs") ? [range(length, () => first)] : [];
    const distinct = items
      ? range(length, (index) => varied(items, first, index))
      : Object.fromEntries(range(length, (index) => [`a${index}`, first]));
    const full = [...same, distinct].map((list) => withValue(object, path, list)).find(isStorable);
    if (full) return full;
  }
  return object;
}

/**
 * One object with the field's largest value, and one in which all lists on the way to it are full. None if the field does
 * not go with any of the `bases`.
 */
export function maximaOf(bases: readonly Manifest[], path: Path): readonly Manifest[] {
  const schema = schemaAt(bases[0]?.kind ?? "", path);
  const depthIn = (base: Manifest) => path.findLastIndex((_, at) => valueAt(base, path.slice(0, at + 1)) !== undefined);
  const usual = bases
    .toSorted((left, right) => depthIn(right) - depthIn(left))
    .slice(0, 3)
    // The other fields of an item may exclude this one.
    .flatMap((base) => [base, withValue(base, path.slice(0, Math.max(1, path.lastIndexOf(0))))])
    .map((base) => withWayTo(base, path))
    .values()
    .flatMap((base) => [base, ...valuesOf(schema).map((value) => withValue(base, path, value))])
    .find((each) => valueAt(each, path) !== undefined && isStorable(each));
  if (usual === undefined) return [];
  const largest = largestOf(schema, valueAt(usual, path))
    .map((value) => withValue(usual, path, value))
    .find(isStorable);
  const full = path.reduceRight<Manifest>((whole, _, depth) => withFullList(whole, path.slice(0, depth + 1)), usual);
  return full === usual ? [largest ?? usual] : [largest ?? [], full].flat();
}
