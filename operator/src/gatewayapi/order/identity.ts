// Nothing that a client sends may stand for a header that a login sets: docs/reference/filter-laws.md
import type { Filters, RequestFilter } from "../../core/ir/index.ts";
import { identityHeadersOf, normalName, traitsOf } from "../../filters/index.ts";

/** A login may replace these headers, but a guard before it means the client's own. */
const credentials = new Set(["authorization", "cookie"]);

const namesOf = (login: RequestFilter): readonly string[] => identityHeadersOf(login).map(normalName);

/**
 * A header by which `guard` decides, and which `login` sets although none of the `earlier` filters has. If the guard
 * runs before that login, it gets the client's own copy.
 */
export function forgeableHeader(guard: RequestFilter, login: RequestFilter, earlier: Filters): string | undefined {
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

/** Whether a second run of the guard has no other effect than its verdict. A limit would count twice. */
export const isRepeatable = (guard: RequestFilter): boolean => traitsOf(guard).limit === undefined;

/** The guards among `earlier` that have decided by the client's own copy of a header which `login`, the next filter, sets. */
const misledBefore = (login: RequestFilter, earlier: Filters): Filters =>
  earlier.filter((guard) => !guard.isRepeated && isRepeatable(guard) && forgeableHeader(guard, login, earlier));

/**
 * A guard cannot always wait for the login that sets its header: the login may belong to a later list, and so to another
 * owner. Such a guard runs a second time, so that a forged header gets nobody in. This repeats each misled guard that
 * `isOwn` accepts, behind the last login of the list that sets one of its headers.
 */
export function withSecondVerdicts(
  list: Filters,
  before: Filters,
  isOwn: (guard: RequestFilter) => boolean = () => true,
): Filters {
  if (![...before, ...list].some((filter) => traitsOf(filter).comparedHeaders)) return list;
  const misled = list.map((login, at) => misledBefore(login, [...before, ...list.slice(0, at)]).filter(isOwn));
  return list.flatMap((filter, at) => [
    filter,
    ...(misled[at] ?? [])
      .filter((guard) => !misled.slice(at + 1).some((later) => later.includes(guard)))
      .map((guard) => ({ ...guard, isRepeated: true }) as const),
  ]);
}
