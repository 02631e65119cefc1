// Boolean conditions on HTTP requests: tests of a path, method, header and so on, combined by and, or and not.

/** A part of a request: `path`, `method`, `host`, `client`, `header NAME` or `query NAME`. */
export type RequestPart = string;

export type PartTest = {
  readonly kind: "test";
  readonly on: RequestPart;
  /** `segments` is a prefix of whole path segments, without a trailing slash. `range` is a CIDR range. */
  readonly by: "exact" | "prefix" | "segments" | "regex" | "present" | "range";
  readonly value: string;
};

/** A set of requests. */
export type RequestCondition =
  | PartTest
  | { readonly kind: "all" | "any"; readonly of: readonly RequestCondition[] }
  | { readonly kind: "not"; readonly of: RequestCondition };

/** A condition in two forms. `when` is exact. `shown` is what the user has written, without our own additions. */
export type DescribedCondition = { readonly when: RequestCondition; readonly shown: RequestCondition };

export const always: RequestCondition = { kind: "all", of: [] };
export const never: RequestCondition = { kind: "any", of: [] };

export const test = (on: RequestPart, by: PartTest["by"], value = ""): PartTest => ({ kind: "test", on, by, value });

export const not = (of: RequestCondition): RequestCondition =>
  of === always ? never : of === never ? always : of.kind === "not" ? of.of : { kind: "not", of };

function combine(kind: "all" | "any", parts: readonly RequestCondition[], neutral: RequestCondition): RequestCondition {
  const of = parts.flatMap((part) => (part.kind === kind ? part.of : [part]));
  if (of.includes(not(neutral))) return not(neutral);
  return of.length > 1 ? { kind, of } : (of[0] ?? neutral);
}

export const all = (parts: readonly RequestCondition[]): RequestCondition => combine("all", parts, always);
export const any = (parts: readonly RequestCondition[]): RequestCondition => combine("any", parts, never);

/** The operands of a conjunction or disjunction. For any other condition, the condition itself. */
export const operandsOf = (kind: "all" | "any", condition: RequestCondition): readonly RequestCondition[] =>
  condition.kind === kind ? condition.of : [condition];
