// Reads the annotation by which an object suppresses warnings of the checks, by the names of their rules.

export const acknowledgeAnnotation = "gatewright.dev/acknowledge";

/** The object need not be valid. */
export function acknowledgedBy(object: unknown): readonly string[] {
  const stated = ["metadata", "annotations", acknowledgeAnnotation].reduce(
    (value, field): unknown => (typeof value === "object" && value !== null ? Reflect.get(value, field) : undefined),
    object,
  );
  return typeof stated === "string" ? withRenamedRules(stated.split(/[\s,]+/).filter((name) => name !== "")) : [];
}

/** Up to 0.7.0, some warnings of `closed-rule` had the rule `no-effect`. Their acknowledgements still hold. */
export const withRenamedRules = (names: readonly string[]): readonly string[] =>
  names.includes("no-effect") ? [...names, "closed-rule"] : names;
