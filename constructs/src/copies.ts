// A construct keeps its options as they were at the call. Otherwise an app that reuses a list could take a guard from an
// earlier rule.
import { isPlain, mapParts, partsOf } from "./json.ts";
import { isLate } from "./options.ts";
import { isNamedObject, withOriginOf } from "./origins.ts";

const originals = new WeakMap<object, object>();
/** The keys and values that a list or an object had when it was last copied. */
const contents = new WeakMap<object, readonly unknown[]>();

/** Copies lists and plain objects at any depth. Constructs and late values stay themselves. */
export function copyOf<Value>(value: Value): Value {
  if (!isPlain(value) || isLate(value) || isNamedObject(value)) return value;
  const copy = withOriginOf(value, mapParts(value, copyOf));
  originals.set(copy, value);
  contents.set(value, Object.entries(value).flat());
  return copy;
}

function isEditedInVain(copy: unknown): boolean {
  const original = isPlain(copy) ? originals.get(copy) : undefined;
  if (original === undefined) return false;
  const [before = [], now] = [contents.get(original), Object.entries(original).flat()];
  return (
    before.length !== now.length || now.some((each, at) => !Object.is(each, before[at])) || isEditedInVain(original)
  );
}

/** The fields of a spec whose originals were edited after their last use. Until 0.6.0, most such edits had an effect. */
export const editedInVain = (spec: unknown): readonly string[] =>
  partsOf(spec, "spec").flatMap(({ field, value }) => (isEditedInVain(value) ? field : []));
