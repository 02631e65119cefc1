// Sorts the HTTP filters of a listener, rule or backend into running order. A list that cannot run as written is
// refused instead of reordered: the Gateway API forbids moving a listener's filters, and a reordered list would no
// longer say what happens.
import type { FilterList, RequestFilter } from "../../core/ir/index.ts";
import {
  authenticates,
  countsByIdentity,
  decidesByClaims,
  hasOrderNeed,
  isRateLimit,
  mayPauseStream,
  metadataReadBy,
  traitsOf,
} from "../../filters/index.ts";
import { givesClaims, missingClaimsStubFor, providesClaimsFor } from "./claims.ts";
import { sortByFilterPhase, sortByFilterRank, sortListenerFilters } from "./ranks.ts";
import { pausesRequests } from "./swaps.ts";
import { comparesHeaderSetBy, forgeableHeader } from "./identity.ts";
import { metadataDependencyOn } from "./metadata.ts";

type FilterTest = (filter: RequestFilter) => boolean;

/** The filters of one listener, rule or backend. */
export type FilterLists = {
  /** For a listener of a ListenerSet: the filters that target its Gateway, which may have another owner. */
  readonly inherited?: FilterList;
  /** For such a listener: the filters of the wider listeners whose hosts it takes, in the order that they have there. */
  readonly taken?: FilterList;
  /** The filters that are attached to their targets, and so have no written order. */
  readonly targeting?: FilterList;
  /** The filters that the object lists. */
  readonly written?: FilterList;
};

type OrderContext = {
  /** A `backend` is a backendRef or a Service. */
  readonly place: "listener" | "rule" | "backend";
  /** The class's `extensionFilters.order`. */
  readonly order?: readonly string[] | undefined;
  /** The filters that each request has passed before it gets here. */
  readonly before?: FilterList;
};

/**
 * Returns the filters in the order in which they run. It ranks the targeting filters, and then moves each to where it
 * gets what it needs. The written filters keep their order wherever Envoy can run them that way. The caller rejects a
 * list for which `orderProblemsIn` finds that this is not enough.
 */
export function orderFilters(lists: FilterLists, { place, order = [], before = [] }: OrderContext): FilterList {
  const { inherited = [], taken = [], targeting = [] } = lists;
  const flagged = (filters: FilterList) => (place === "listener" ? filters : flagLimitsBeforeAuth(filters));
  const rank = place === "backend" ? sortByFilterRank : sortListenerFilters;
  const unlisted = flagged(sortByFilterPhase(rank(targeting, order)));
  const written = flagged(lists.written ?? []);
  const isPinned: FilterTest = (filter) => written.includes(filter);
  const orderedInherited = [
    ...moveGuardsAfterInputs(sortByFilterPhase(sortListenerFilters(inherited, order)), before, () => false),
    ...taken,
  ];
  const orderedOwn = moveGuardsAfterInputs([...unlisted, ...written], [...before, ...orderedInherited], isPinned);
  const all = moveBodyReadersFirst(moveLimitsAfterAuth([...orderedInherited, ...orderedOwn], isPinned), isPinned);
  // CORS has its own entry at the start of Envoy's chain, directly after the listener's filters.
  return place === "listener" ? all : movedToEnd(all, (filter) => !traitsOf(filter).isCors);
}

const flagLimitsBeforeAuth = (filters: FilterList): FilterList =>
  filters.map((filter, index) =>
    filter.origin && isRateLimit(traitsOf(filter)) && filters.slice(index + 1).some(authenticates)
      ? { ...filter, countsFailedLogins: true }
      : filter,
  );

/** Moves some of the first `count` filters to the end of that group. */
function movedToEnd<F>(filters: readonly F[], moves: (filter: F) => boolean, count = filters.length): readonly F[] {
  const head = filters.slice(0, count);
  return [...head.filter((filter) => !moves(filter)), ...head.filter(moves), ...filters.slice(count)];
}

/** Moves targeting guards after the filters that provide the metadata, headers or claims that they check. */
function moveGuardsAfterInputs(filters: FilterList, before: FilterList, isPinned: FilterTest): FilterList {
  const withMetadata = moveGuardsAfterWriters(
    filters,
    before,
    (each) => metadataReadBy(each).length > 0 && !isPinned(each),
    // Several filters may write one entry, such as from a header and from a cookie. The guard waits for all of them.
    (guard, writer, earlier) => metadataDependencyOn(guard, writer, earlier.slice(0, earlier.lastIndexOf(guard))),
  );
  return moveGuardsAfterClaims(
    moveGuardsAfterWriters(
      withMetadata,
      before,
      (each) => !isPinned(each),
      (guard, writer, earlier) =>
        forgeableHeader(guard, writer, earlier) ?? (!isPinned(writer) && comparesHeaderSetBy(guard, writer, earlier)),
    ),
    before,
    isPinned,
  );
}

/** Moves each guard that `moves` after the last filter of its list from which it `awaits` something. */
function moveGuardsAfterWriters(
  filters: FilterList,
  before: FilterList,
  moves: FilterTest,
  awaits: (guard: RequestFilter, writer: RequestFilter, earlier: FilterList) => unknown,
): FilterList {
  return filters.filter(moves).reduce((list, guard) => {
    const at = list.indexOf(guard);
    const end = list.findLastIndex(
      (writer, index) => index > at && awaits(guard, writer, [...before, ...list.slice(0, index)]),
    );
    return end === -1 ? list : list.toSpliced(at, 1).toSpliced(end, 0, guard);
  }, filters);
}

/**
 * Moves each guard that checks claims after the first of `filters` that provides them. It never moves after a later
 * owner's authentication filter, because that owner could then choose the claims. A guard that gets no claims, and
 * would then admit everybody, is replaced by a filter that refuses all requests.
 */
function moveGuardsAfterClaims(filters: FilterList, before: FilterList, isPinned: FilterTest): FilterList {
  const isGuard = (filter: RequestFilter) => decidesByClaims(traitsOf(filter));
  const guardsLackingClaims = filters.filter((filter) => isGuard(filter) && !providesClaimsFor(before, filter));
  if (guardsLackingClaims.length === 0) return filters;
  const claimProviderIndex = (guard: RequestFilter) => filters.findIndex((filter) => givesClaims(filter, guard));
  const failsOpen = (guard: RequestFilter) =>
    guardsLackingClaims.includes(guard) && claimProviderIndex(guard) < 0 && traitsOf(guard).opensWithoutClaims;
  const closed = filters.map((each) => (failsOpen(each) ? missingClaimsStubFor(each) : each));
  return movedToEnd(
    closed,
    (each) => isGuard(each) && !isPinned(each),
    Math.max(...guardsLackingClaims.map(claimProviderIndex)) + 1,
  );
}

/** Moves the limits that count by client identity after all authentication filters. */
const moveLimitsAfterAuth = (filters: FilterList, isPinned: FilterTest): FilterList =>
  movedToEnd(
    filters,
    (filter) => countsByIdentity(traitsOf(filter)) && !isPinned(filter),
    filters.findLastIndex(authenticates) + 1,
  );

/** Moves the filters that need the whole body ahead of all others that may pause a request. */
function moveBodyReadersFirst(filters: FilterList, isPinned: FilterTest): FilterList {
  const needsBody = (filter: RequestFilter) => hasOrderNeed(traitsOf(filter), "wholeBody");
  const start = filters.findIndex(
    (filter) => (isPinned(filter) ? pausesRequests : mayPauseStream)(filter) && !needsBody(filter),
  );
  if (start === -1) return filters;
  return [...filters.slice(0, start), ...movedToEnd(filters.slice(start), (filter) => !needsBody(filter))];
}
