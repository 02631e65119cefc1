import type { Filter } from "./scope.ts";

/**
 * The purposes of HTTPFilters, in the order in which the imported class runs them. The filter for `access` is an
 * `rbac`.
 */
const purposes = ["errors", "geoip", "auth", "rate", "access", "blocked", "login", "body", "not-found", "headers"];

function rankOf(filter: Filter): number {
  const rank = "spec" in filter ? purposes.indexOf(filter.purpose) : -1;
  if (rank >= 0) return rank;
  return "type" in filter && filter.type === "CORS" ? -1 : purposes.length;
}

/**
 * Sorts the filters of a rule into the order in which they run, so that they behave the same in a class with `ordering:
 * AsWritten`.
 */
export const inRunningOrder = (filters: readonly Filter[]): readonly Filter[] =>
  filters.toSorted((left, right) => rankOf(left) - rankOf(right));
