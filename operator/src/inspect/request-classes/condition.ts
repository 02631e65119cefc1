import { RE2JS } from "re2js";
import { isIPv6 } from "node:net";
import { parseIpRange } from "../../core/lib/index.ts";

/** A part of a request: `path`, `method`, `host`, `client`, `header NAME` or `query NAME`. */
export type Subject = string;

export type Test = {
  readonly kind: "test";
  readonly on: Subject;
  /** `segments` is a prefix of whole segments, without a slash at its end. `range` is a CIDR range. */
  readonly by: "exact" | "prefix" | "segments" | "regex" | "present" | "range";
  readonly value: string;
};

/** A set of requests. */
export type Condition =
  | Test
  | { readonly kind: "all" | "any"; readonly of: readonly Condition[] }
  | { readonly kind: "not"; readonly of: Condition };

/** A condition in two forms. `when` is exact. `shown` is what the user has written, without our own additions. */
export type Described = { readonly when: Condition; readonly shown: Condition };

/** A request, as the values of its parts. Only a repeated header has several values. */
export type Sample = ReadonlyMap<Subject, readonly string[]>;

export const always: Condition = { kind: "all", of: [] };
export const never: Condition = { kind: "any", of: [] };

export const test = (on: Subject, by: Test["by"], value = ""): Test => ({ kind: "test", on, by, value });

export const not = (of: Condition): Condition =>
  of === always ? never : of === never ? always : of.kind === "not" ? of.of : { kind: "not", of };

function combine(kind: "all" | "any", parts: readonly Condition[], neutral: Condition): Condition {
  const of = parts.flatMap((part) => (part.kind === kind ? part.of : [part]));
  if (of.includes(not(neutral))) return not(neutral);
  return of.length > 1 ? { kind, of } : (of[0] ?? neutral);
}

export const all = (parts: readonly Condition[]): Condition => combine("all", parts, always);
export const any = (parts: readonly Condition[]): Condition => combine("any", parts, never);

/** The operands of a conjunction or disjunction. Any other condition is its own only operand. */
export const operandsOf = (kind: "all" | "any", condition: Condition): readonly Condition[] =>
  condition.kind === kind ? condition.of : [condition];

export const testsIn = (condition: Condition): readonly Test[] =>
  condition.kind === "test" ? [condition] : [condition.of].flat().flatMap(testsIn);

export function holds(condition: Condition, sample: Sample): boolean {
  switch (condition.kind) {
    case "test":
      return sample.get(condition.on)?.some((value) => accepts(condition, value)) ?? false;
    case "not":
      return !holds(condition.of, sample);
    case "all":
      return condition.of.every((part) => holds(part, sample));
    case "any":
      return condition.of.some((part) => holds(part, sample));
  }
}

export function accepts({ by, value: wanted }: Test, value: string): boolean {
  switch (by) {
    case "exact":
      return value === wanted;
    case "prefix":
      return value.startsWith(wanted);
    case "segments":
      return value === wanted || value.startsWith(`${wanted}/`);
    case "regex":
      return compile(wanted).matches(bytesOf(value));
    case "present":
      return true;
    case "range": {
      const [{ first, last }, address] = [parseIpRange(wanted), parseIpRange(value).first];
      return wanted.includes(":") === isIPv6(value) && first <= address && address <= last;
    }
  }
}

/** Envoy matches bytes, not characters. */
const bytesOf = (text: string): string => Buffer.from(text).toString("latin1");

const compiled = new Map<string, RE2JS>();
const maxCompiled = 2_000;

export function compile(pattern: string): RE2JS {
  const regex = compiled.get(pattern) ?? RE2JS.compile(bytesOf(pattern));
  if (compiled.size >= maxCompiled) compiled.clear();
  compiled.set(pattern, regex);
  return regex;
}
