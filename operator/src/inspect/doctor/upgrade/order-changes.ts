// Finds the filters that ran in another order while their class sorted them by rank. It errs on the side of naming a
// pair: it does not know that a guard was moved behind the filter whose claims or metadata it needs.
import { filtersOfRule, type RequestFilter } from "../../../core/ir/index.ts";
import { authenticates, callsAuthServer, isRateLimit, traitsOf } from "../../../filters/index.ts";
import {
  type RulesView,
  sortByFilterRank,
  sortListenerFilters,
  swapEffectOf,
  toWrittenFilter,
} from "../../../gatewayapi/index.ts";

type Entry = Parameters<typeof swapEffectOf>[0];
type Filters = readonly RequestFilter[];

/** `order` is the class's `extensionFilters.order`. */
export const orderChangesOfRules = ({ rules }: RulesView, order: readonly string[]): readonly string[] =>
  rules.flatMap(({ order: written, routes: [first] }, index) =>
    [
      ...orderChangesOfTargeting(first ? filtersOfRule(first.route) : [], order),
      ...(written?.lists ?? []).flatMap(({ place, entries }) => {
        const filters = entries.flatMap(({ filter }) => filter ?? []);
        return swapsIn(entries, place === "rule" ? rankedInRule(filters, order) : sortByFilterRank(filters, order));
      }),
    ].map((each) => `in spec.rules[${index}], ${each}`),
  );

/** The filters that target an object were not sorted into phases. `running` has all its filters in their new order. */
export function orderChangesOfTargeting(running: Filters, order: readonly string[]): readonly string[] {
  const targeting = running.filter(({ isTargeting }) => isTargeting);
  const entries = targeting.map((each) => toWrittenFilter(each, ""));
  return swapsIn(entries, sortListenerFilters(targeting, order));
}

/** In a rule, error pages, the GeoIP lookup and calls of authentication servers came before the ranks. */
function rankedInRule(filters: Filters, order: readonly string[]): Filters {
  const upToServer = filters.slice(0, filters.findLastIndex(callsAuthServer) + 1);
  const first = [
    ...filters.filter((each) => traitsOf(each).replacesResponses).toReversed(),
    ...filters.filter((each) => upToServer.length > 0 && traitsOf(each).provides === "country"),
    ...upToServer.filter((each) => callsAuthServer(each) || isRateLimit(traitsOf(each))),
  ];
  return [...new Set([...first, ...sortByFilterRank(filters, order)])];
}

/** Describes each pair of `entries` that `ran` the other way round, if a client or a backend could tell. */
function swapsIn(entries: readonly Entry[], ran: Filters): readonly string[] {
  function positionOf({ filter, does }: Entry): number {
    if (does === "cors" || (filter && traitsOf(filter).isCors)) return -1;
    return filter === undefined || traitsOf(filter).storesResponses ? Infinity : ran.indexOf(filter);
  }
  // A limit that is written before a login has always stayed there. Only a written filter has a field.
  const stayed = ({ filter: limit, field }: Entry, { filter: login }: Entry) =>
    field !== "" && limit && login && isRateLimit(traitsOf(limit)) && authenticates(login);
  return entries.flatMap((second, end) =>
    entries.slice(0, end).flatMap((first) => {
      const effect = positionOf(second) < positionOf(first) && !stayed(first, second) && swapEffectOf(first, second);
      return effect ? `${second.title} would no longer run before ${first.title} (until now, ${effect})` : [];
    }),
  );
}
