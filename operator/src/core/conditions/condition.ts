// Sets of requests, and how they combine.

/** A part of a request: `path`, `method`, `host`, `client`, `header NAME` or `query NAME`. */
export type Subject = string;

export type Test = {
  readonly kind: "test";
  readonly on: Subject;
  /** `segments` is a prefix of whole path segments, without a trailing slash. `range` is a CIDR range. */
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

/** The operands of a conjunction or disjunction. For any other condition, the condition itself. */
export const operandsOf = (kind: "all" | "any", condition: Condition): readonly Condition[] =>
  condition.kind === kind ? condition.of : [condition];
