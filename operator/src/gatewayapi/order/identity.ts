// Keeps clients from forging the identity headers that an authentication filter (`login`) sets: a guard, such as
// `rbac`, that checks such a header too early runs again afterwards. docs/reference/filter-laws.md
import type { FilterList, RequestFilter } from "../../core/ir/index.ts";
import { identityHeadersOf, normalName, traitsOf } from "../../filters/index.ts";

/**
 * An authentication filter may replace these headers, but a guard that runs before it is meant to see the client's
 * values.
 */
const credentials = new Set(["authorization", "cookie"]);

const namesOf = (login: RequestFilter): readonly string[] => identityHeadersOf(login).map(normalName);

/**
 * A header that `guard` checks, and that `login` sets but none of the `earlier` filters does. If the guard runs before
 * `login`, it sees the client's value.
 */
export function forgeableHeader(guard: RequestFilter, login: RequestFilter, earlier: FilterList): string | undefined {
  const { comparedHeaders } = traitsOf(guard);
  return (
    comparedHeaders &&
    namesOf(login).find(
      (name) =>
        comparedHeaders.includes(name) &&
        !credentials.has(name) &&
        !earlier.some((each) => namesOf(each).includes(name)),
    )
  );
}

/** Whether a second run of the guard has no side effects. A limit would count twice. */
export const isRepeatable = (guard: RequestFilter): boolean => traitsOf(guard).limit === undefined;

/** The guards among `earlier` that have checked the client's value of a header that `login`, the next filter, sets. */
const checkedTooEarly = (login: RequestFilter, earlier: FilterList): FilterList =>
  earlier.filter((guard) => !guard.isRepeated && isRepeatable(guard) && forgeableHeader(guard, login, earlier));

/**
 * A guard cannot always run after the authentication filter that sets its header: that filter may belong to a later
 * list, and so to another owner. Such a guard runs a second time, so that a forged header admits nobody. This repeats
 * each such guard that `isOwn` accepts, after the last authentication filter of the list that sets one of its headers.
 */
export function withRepeatedChecks(
  list: FilterList,
  before: FilterList,
  isOwn: (guard: RequestFilter) => boolean = () => true,
): FilterList {
  if (![...before, ...list].some((filter) => traitsOf(filter).comparedHeaders)) return list;
  const misled = list.map((login, at) => checkedTooEarly(login, [...before, ...list.slice(0, at)]).filter(isOwn));
  return list.flatMap((filter, at) => [
    filter,
    ...(misled[at] ?? [])
      .filter((guard) => !misled.slice(at + 1).some((later) => later.includes(guard)))
      .map((guard) => ({ ...guard, isRepeated: true }) as const),
  ]);
}
