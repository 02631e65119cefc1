import type { LabelSelector } from "../generated/api/meta/v1.ts";

type Labels = Readonly<Record<string, string>>;

/**
 * Whether labels match a selector. As in Kubernetes, all terms must match. An empty selector matches everything, a
 * malformed one nothing.
 */
export function matchesSelector({ matchLabels = {}, matchExpressions = [] }: LabelSelector, labels: Labels): boolean {
  const valueOf = (key: string) => (Object.hasOwn(labels, key) ? labels[key] : undefined);
  return (
    Object.entries(matchLabels).every(([key, value]) => valueOf(key) === value) &&
    matchExpressions.every(({ key, operator, values = [] }) => {
      const value = valueOf(key);
      switch (operator) {
        case "In":
          return value !== undefined && values.includes(value);
        case "NotIn":
          return values.length > 0 && (value === undefined || !values.includes(value));
        case "Exists":
          return value !== undefined;
        case "DoesNotExist":
          return value === undefined;
        default:
          return false;
      }
    })
  );
}
