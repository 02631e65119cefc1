// The tables in which Envoy remembers the clients of local limits. One client can fill every table that is keyed by a
// header, so we count each of those. A table that is keyed by address or identity fills only with many real clients,
// which seldom happens at several limits at once, so we count such tables only once.
import { filtersOfRoute, type RequestFilter, sequenceOf, type VirtualHost, waysOf } from "../../core/ir/index.ts";
import { backstopBuckets, clientsIn, countingIn, fillTimesNear, traitsOf } from "../../filters/index.ts";
import { sidesIn } from "../routes/index.ts";

/** Tables with the same name are one. */
export type LimitTable = { readonly name: string; readonly clients: number };

const isLimit = (filter: RequestFilter): boolean => traitsOf(filter).limit === "local";

export const limitTablesOf = ({ routeTable, filters = [], routes }: VirtualHost): readonly LimitTable[] => [
  ...tablesOfList(routeTable, "listener", filters),
  ...routes
    .filter((route) => filtersOfRoute(route).some(isLimit))
    .flatMap((route) => waysOf({}, route))
    .flatMap((way) => tablesOfList(routeTable, "route", sequenceOf(way))),
];

/** A limit has a table of its own, and shares the pools of a backstop: docs/adr/0019-limits-stand-in-the-route-table.md */
function tablesOfList(routeTable: string, section: string, filters: readonly RequestFilter[]): readonly LimitTable[] {
  const sideAt = sidesIn(filters);
  return filters.flatMap((filter, index) => {
    const clients = clientsIn(filter);
    if (clients === 0) return [];
    const counting = countingIn(filter);
    const isChosen = counting?.keys !== "given";
    const own = { name: isChosen ? `${routeTable} ${filter.counter}` : "given", clients };
    if (counting === undefined) return own;
    const backstop = `${isChosen ? routeTable : "given"} ${section} ${sideAt(index)} ${counting.mode}`;
    const pools = fillTimesNear(counting).map((seconds) => `${backstop} ${seconds}`);
    return [own, ...pools.map((name) => ({ name, clients: backstopBuckets.perPool }))];
  });
}
