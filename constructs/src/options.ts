// Validates the options of constructs, and resolves late ones: a cdk8s `Lazy` or token, known only at synthesis. In
// JavaScript no compiler notices a misspelt option, and a route could then lack its hosts or its authentication.
import { Lazy } from "cdk8s";
import { isPlain, mapParts, partsOf } from "./json.ts";

const namesIn = (options: object): readonly string[] =>
  Object.entries(options).flatMap(([name, value]) => (value === undefined ? [] : [name]));

/** Returns `options`, or throws if it has others than `known`. `owner` names the construct or function. */
export function knownOptions<Options extends object>(
  owner: string,
  options: Options,
  known: readonly (keyof Options & string)[],
): Options {
  const list = known.join(", ");
  if (typeof options !== "object" || options === null || Array.isArray(options))
    throw new TypeError(`${owner}: the options must be an object with any of ${list}`);
  const unknown = namesIn(options).filter((name) => !known.some((each) => each === name));
  if (unknown.length === 0) return options;
  throw new TypeError(
    `${owner}: unknown option${unknown.length > 1 ? "s" : ""} ${unknown.join(", ")}; it takes ${list}`,
  );
}

/**
 * Throws if `options` has the API field `field`. The construct fills that field from `option`, so the two would clash.
 */
export function rejectField(owner: string, options: object, field: string, option: string): void {
  if (namesIn(options).includes(field)) throw new TypeError(`${owner}: unknown option ${field}; use ${option}`);
}

/**
 * Returns the list. Throws if it is not a list, or has an undefined item, such as a construct that is not created yet.
 */
export function requireList<Item>(option: string, list: readonly Item[]): readonly Item[] {
  if (!Array.isArray(list)) throw new TypeError(`the option ${option} must be a list`);
  const gap = list.findIndex((item) => item === undefined || item === null);
  if (gap !== -1) throw new TypeError(`${option}[${gap}] is ${list[gap]}`);
  return list;
}

/** Whether cdk8s asks for the value only at synthesis: it is a `Lazy`, or a token with a method `resolve`. */
export const isLate = (value: unknown): value is Lazy | { readonly resolve: () => unknown } =>
  value instanceof Lazy ||
  (typeof value === "object" && value !== null && "resolve" in value && typeof value.resolve === "function");

/** The current value of a late value. Other values are returned as they are. */
export const produced = (value: unknown): unknown =>
  isLate(value) ? produced(value instanceof Lazy ? value.produce() : value.resolve()) : value;

/** Applies `convert` to a value: at once, or at synthesis if the value is late. */
export function whenKnown<Given, Result>(value: Given, convert: (value: Given) => Result): Result {
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a late value stands for a value of its own type.
  return isLate(value) ? Lazy.any({ produce: () => convert(produced(value) as Given) }) : convert(value);
}

/** The current value, with late values resolved at any depth. */
export function settled(given: unknown): unknown {
  const value = produced(given);
  return isPlain(value) ? mapParts(value, settled) : value;
}

/** Like `whenKnown`, but it also waits for the late values within the value. */
export function whenAllKnown<Given, Result>(value: Given, convert: (value: Given) => Result): Result {
  const isKnown = !partsOf(value, "").some((part) => isLate(part.value));
  return whenKnown<Given, Result>(isKnown ? value : Lazy.any({ produce: () => settled(value) }), convert);
}

/** Turns values by name, such as headers, into the API's list. */
export const namedValues = (values: Readonly<Record<string, string>>) =>
  whenKnown(values, (known) => Object.entries(known).map(([name, value]) => ({ name, value })));

/** A copy of the list that an option has. The list and its items may be late. */
export function listOf<Item>(option: string, list: readonly Item[]): readonly Item[];
export function listOf<Item, Result>(
  option: string,
  list: readonly Item[],
  convert: (item: Item) => Result,
): readonly Result[];
export function listOf(
  option: string,
  list: readonly unknown[],
  convert = (item: unknown) => item,
): readonly unknown[] {
  return whenKnown(list, (items) => requireList(option, items).map((item) => whenKnown(item, convert)));
}
