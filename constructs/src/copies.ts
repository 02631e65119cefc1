// Deep-copies the options of constructs, and tracks later edits of the originals. Otherwise an app that reuses a list
// could remove an auth filter from an earlier rule. Later additions take effect, or a guard that is pushed
// onto a list would vanish.
import { isPlain, mapParts, partsOf } from "./json.ts";
import { isLate } from "./options.ts";
import { isNamedObject, withOriginOf } from "./origins.ts";

/** The keys and values of a list or an object. */
type Contents = readonly (readonly [string, unknown])[];

const sources = new WeakMap<object, { readonly original: object; readonly contents: Contents }>();
/** The contents of an original when it was last copied. */
const lastContents = new WeakMap<object, Contents>();

const isOption = (value: unknown): value is object => isPlain(value) && !isLate(value) && !isNamedObject(value);

/** Copies lists and plain objects at any depth. Constructs and late values (`Lazy` and tokens) are not copied. */
export function copyOf<Value>(value: Value): Value {
  if (!isOption(value)) return value;
  const [copy, contents] = [withOriginOf(value, mapParts(value, copyOf)), Object.entries(value)];
  sources.set(copy, { original: value, contents });
  lastContents.set(value, contents);
  return copy;
}

/** Whether `now` contains everything that `before` did; for a list, in the same order. */
function containsAll(now: Contents, before: Contents, isList: boolean): boolean {
  if (!isList) {
    const fields = new Map(now);
    return before.every(([key, value]) => value === undefined || Object.is(fields.get(key), value));
  }
  const found = now.reduce((at, [, item]) => (at < before.length && Object.is(item, before[at]?.[1]) ? at + 1 : at), 0);
  return found === before.length;
}

const isSame = (one: Contents, other: Contents): boolean =>
  one.length === other.length &&
  one.every(([key, value], at) => key === other[at]?.[0] && Object.is(value, other[at][1]));

/**
 * What the app has done to an option after passing it. Only `filled` has an effect.
 * - `filled`: it has added items or fields.
 * - `extended`: it has added some, and passed the result elsewhere.
 * - `changed`: it has removed or replaced some after the last use.
 */
export type Edit = "filled" | "extended" | "changed";

/** Returns how a copy's original was edited, and the copy with that edit's top-level additions. */
function applyEdits<Copy extends object>(copy: Copy): { readonly edit: Edit | undefined; readonly value: Copy } {
  const source = sources.get(copy);
  if (source === undefined) return { edit: undefined, value: copy };
  const { original, contents } = source;
  // The result of a factory is itself a copy.
  const { edit, value: current } = applyEdits(original);
  const [now, last = []] = [Object.entries(current), lastContents.get(original)];
  if (isSame(now, contents)) return { edit, value: copy };
  if (!containsAll(now, contents, Array.isArray(copy)))
    return { edit: isSame(now, last) ? edit : "changed", value: copy };
  if (!isSame(last, contents)) return { edit: "extended", value: copy };
  const copies = new Map(contents.map(([key, part]) => [part, Reflect.get(copy, key)]));
  const value = mapParts(current, (part) => copies.get(part) ?? part);
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a copy has the type of its original.
  return { edit: "filled", value: withOriginOf(copy, value) as Copy };
}

const isAsCopied = (part: unknown): boolean =>
  !isOption(part) || (applyEdits(part).value === part && Object.values(part).every(isAsCopied));

/**
 * A spec with everything that the app has added to its originals since. Returns the spec itself if there is nothing.
 * Late values stay as they are.
 */
export function filledIn(spec: unknown): unknown {
  if (!isOption(spec)) return spec;
  const { value } = applyEdits(spec);
  if (value === spec && Object.values(spec).every(isAsCopied)) return spec;
  const filled = mapParts(value, filledIn);
  return isSame(Object.entries(filled), Object.entries(spec)) ? spec : withOriginOf(spec, filled);
}

export const editsIn = (spec: unknown): readonly { readonly field: string; readonly edit: Edit }[] =>
  partsOf(spec, "spec").flatMap(({ field, value }) => {
    const edit = isOption(value) ? applyEdits(value).edit : undefined;
    return edit === undefined ? [] : { field, edit };
  });
