// Reads the annotation by which an object suppresses warnings of the checks, by the names of their rules.

export const acknowledgeAnnotation = "gatewright.dev/acknowledge";

/** The object need not be valid. */
export function acknowledgedBy(object: unknown): readonly string[] {
  const stated = ["metadata", "annotations", acknowledgeAnnotation].reduce(
    (value, field): unknown => (typeof value === "object" && value !== null ? Reflect.get(value, field) : undefined),
    object,
  );
  return typeof stated === "string" ? stated.split(/[\s,]+/).filter((name) => name !== "") : [];
}
