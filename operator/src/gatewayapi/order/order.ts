// Sorts the HTTP filters of a listener, rule or backend into running order. A guard is any filter that fails closed.
// The fixed order is the default for classes without named defaults, because an upgrade to `AsWritten` would change
// what their guards see. With `AsWritten`, a list that cannot run is refused instead of reordered: the Gateway API
// forbids moving a listener's filters, and a reordered list would no longer say what happens.
import type { FilterList, RequestFilter, VirtualHost } from "../../core/ir/index.ts";
import {
  authenticates,
  countsByIdentity,
  decidesByClaims,
  hasOrderNeed,
  isRateLimit,
  mayPauseStream,
  mayReroute,
  metadataReadBy,
  rateLimitsBeforeAuth,
  traitsOf,
} from "../../filters/index.ts";
import type { ClassFilters } from "../views.ts";
import { givesClaims, missingClaimsStubFor, providesClaimsFor } from "./claims.ts";
import { sortByFilterPhase, sortByFilterRank, sortListenerFilters, sortRuleFilters } from "./ranks.ts";
import { pausesRequests } from "./swaps.ts";
import { forgeableHeader } from "./identity.ts";
import { metadataDependencyOn } from "./metadata.ts";

type FilterTest = (filter: RequestFilter) => boolean;

/** The filters of one listener, rule or backend. */
export type FilterLists = {
  /** For a listener of a ListenerSet: the filters that target its Gateway, which may have another owner. */
  readonly inherited?: FilterList;
  /** The filters that are attached to their targets, and so have no written order. */
  readonly targeting?: FilterList;
  /** The filters that the object lists. */
  readonly written?: FilterList;
};

export type OrderContext = {
  /** A `backend` is a backendRef or a Service. */
  readonly place: "listener" | "rule" | "backend";
  readonly settings: Pick<ClassFilters, "order" | "isAsWritten"> | undefined;
  /** The filters that each request has passed before it gets here. */
  readonly before?: FilterList;
};

/**
 * Returns the filters in the order in which they run. It ranks them, and then moves each to where it gets what it
 * needs. With `ordering: AsWritten`, the written filters keep their order wherever Envoy can run them that way. The
 * caller rejects a list for which `orderProblemsIn` finds that this is not enough.
 */
export function orderFilters(lists: FilterLists, { place: level, settings, before = [] }: OrderContext): FilterList {
  const { inherited = [], targeting = [] } = lists;
  const { order = [], isAsWritten = false } = settings ?? {};
  const written = level === "listener" ? (lists.written ?? []) : recordLaterAuthFilters(lists.written ?? []);
  const inPhases = (filters: FilterList) => (isAsWritten ? sortByFilterPhase(filters) : filters);
  const rankedTargeting = inPhases((level === "backend" ? sortByFilterRank : sortListenerFilters)(targeting, order));
  const unlisted = isAsWritten && level !== "listener" ? recordLaterAuthFilters(rankedTargeting) : rankedTargeting;
  const ranked = [
    ...unlisted,
    ...(isAsWritten || level === "listener"
      ? written
      : (level === "rule" ? sortRuleFilters : sortByFilterRank)(written, order)),
  ];
  const isPinned: FilterTest = (filter) => isAsWritten && written.includes(filter);
  const orderedInherited = moveGuardsAfterInputs(
    inPhases(sortListenerFilters(inherited, order)),
    before,
    () => true,
    () => false,
  );
  const orderedOwn = moveGuardsAfterInputs(
    ranked,
    [...before, ...orderedInherited],
    (filter) => unlisted.includes(filter),
    isPinned,
  );
  const all = orderByNeeds([...orderedInherited, ...orderedOwn], isPinned);
  // CORS has its own entry at the start of Envoy's chain, directly after the listener's filters.
  return level === "listener" ? all : movedToEnd(all, (filter) => !traitsOf(filter).isCors);
}

/**
 * Records in each rate limit the authentication filters that are written after it, since it must count their failed
 * attempts.
 */
const recordLaterAuthFilters = (filters: FilterList): FilterList =>
  filters.map((filter, index) => {
    const authFilters = isRateLimit(traitsOf(filter)) ? filters.slice(index + 1).filter(authenticates) : [];
    return authFilters.length === 0 ? filter : { ...filter, precedes: authFilters.map((login) => login.filter) };
  });

/** Moves some of the first `count` filters to the end of that group. */
function movedToEnd<F>(filters: readonly F[], moves: (filter: F) => boolean, count = filters.length): readonly F[] {
  const head = filters.slice(0, count);
  return [...head.filter((filter) => !moves(filter)), ...head.filter(moves), ...filters.slice(count)];
}

/** Moves guards after the filters of their list that provide the metadata, headers or claims that they check. */
function moveGuardsAfterInputs(
  filters: FilterList,
  before: FilterList,
  isUnlisted: FilterTest,
  isPinned: FilterTest,
): FilterList {
  const withMetadata = moveGuardsAfterWriters(
    filters,
    before,
    (each) => metadataReadBy(each).length > 0 && !isPinned(each),
    // Several filters may write one entry, such as from a header and from a cookie. The guard waits for all of them.
    (guard, writer, earlier) => metadataDependencyOn(guard, writer, earlier.slice(0, earlier.lastIndexOf(guard))),
  );
  return moveGuardsAfterClaims(
    moveGuardsAfterWriters(withMetadata, before, isUnlisted, forgeableHeader),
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
export function moveGuardsAfterClaims<F extends RequestFilter>(
  filters: readonly F[],
  before: FilterList,
  isPinned: FilterTest = () => false,
): readonly F[] {
  const isGuard = (filter: RequestFilter) => decidesByClaims(traitsOf(filter));
  const guardsLackingClaims = filters.filter((filter) => isGuard(filter) && !providesClaimsFor(before, filter));
  if (guardsLackingClaims.length === 0) return filters;
  const claimProviderIndex = (guard: RequestFilter) => filters.findIndex((filter) => givesClaims(filter, guard));
  const failsOpen = (guard: F) =>
    guardsLackingClaims.includes(guard) && claimProviderIndex(guard) < 0 && traitsOf(guard).opensWithoutClaims;
  const closed = filters.map((each) => (failsOpen(each) ? missingClaimsStubFor(each) : each));
  return movedToEnd(
    closed,
    (each) => isGuard(each) && !isPinned(each),
    Math.max(...guardsLackingClaims.map(claimProviderIndex)) + 1,
  );
}

/** Moves the filters that need authentication or the whole body to a position where they get it. */
export const orderByNeeds = (filters: FilterList, isPinned: FilterTest = () => false): FilterList =>
  moveBodyReadersFirst(moveLimitsAfterAuth(filters, isPinned), isPinned);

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

/**
 * Moves a listener's global limits after its other filters, if these may change a request's route. Such a limit counts
 * only requests whose route has a backend. A limit before an authentication filter stays, because it must count failed
 * attempts. With `ordering: AsWritten` all stay, and `xds` gives them a temporary route.
 */
export function withLimitsAfterRouting(host: VirtualHost, settingsOf: () => OrderContext["settings"]): VirtualHost {
  const { filters = [] } = host;
  if (!filters.some(isGlobalLimit) || !mayReroute(host) || settingsOf()?.isAsWritten) return host;
  return { ...host, filters: moveGlobalLimitsLast(filters) };
}

const isGlobalLimit: FilterTest = (filter) => traitsOf(filter).limit === "global";

/** The fixed order of a listener's filters on the hosts where a request can change its route. */
export function moveGlobalLimitsLast(filters: FilterList): FilterList {
  const limitsBeforeAuth = rateLimitsBeforeAuth(filters);
  return movedToEnd(filters, (filter) => isGlobalLimit(filter) && !limitsBeforeAuth.includes(filter));
}
