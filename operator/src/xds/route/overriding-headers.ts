// Some frameworks take the path from `X-Original-URL`, or the method from `X-HTTP-Method-Override`. A request could so
// take an open rule, and be served as one of a guarded rule. So a route removes these headers if it lacks such a guard,
// or if the policies of its own guards decide by path or method.
import { backendsOf, filtersOfRoute, type Filters, type Route, type VirtualHost } from "../../core/ir/index.ts";
import { choosesClients, headersOf, overridingHeaders, partsDecidingAt, traitsOf } from "../../filters/index.ts";
import { type Guard, type Guards, guardsOfRest, satisfies } from "./guards.ts";
import type { RouteInit } from "./route-init.ts";

type Guarded = { readonly route: Route; readonly guards: Guards };

/** The distinct guards by which these routes choose their clients. A login's callback stands for no path of a backend. */
function demandsOf(routes: readonly Guarded[], more: readonly Guard[] = []): Pick<Guards, "some"> {
  const all = routes.flatMap(({ route, guards }) => (route.origin.kind === "HTTPFilter" ? [] : guards.some));
  const choosing = [...all, ...more].filter((guard) => guard.choosesClients);
  return { some: [...new Map(choosing.map((guard) => [[guard.id, ...guard.except].join(), guard])).values()] };
}

const partsDecidingIn = (filters: Filters = []) =>
  filters.filter((each) => choosesClients(traitsOf(each))).flatMap(partsDecidingAt);

/**
 * Returns a function that makes the Envoy routes of the host's route at `index` remove the headers. `all` has the
 * guards of each route, unless they cannot differ. `overlapping` gives the routes that share paths with one.
 */
export function createHeaderRemoval<G extends Guarded>(
  host: VirtualHost,
  all: readonly G[],
  overlapping: (own: G) => readonly G[],
) {
  const [ofHost, ofListener] = [demandsOf(all, guardsOfRest(host)), partsDecidingIn(host.filters)];
  const hasMethods = all.some(({ route }) => route.match.method !== undefined);

  function partsLeadingAway(own: G | undefined): readonly ("path" | "method")[] {
    if (own === undefined || satisfies(own.guards, ofHost)) return [];
    const others = hasMethods
      ? overlapping(own).filter(({ route }) => route.match.method !== own.route.match.method)
      : [];
    return satisfies(own.guards, demandsOf(others)) ? ["path"] : ["path", "method"];
  }

  return (index: number, built: readonly RouteInit[]): readonly RouteInit[] => {
    const route = host.routes[index];
    if (route?.action.kind !== "forward") return built;
    const parts = new Set([...partsLeadingAway(all[index]), ...ofListener, ...partsDecidingIn(filtersOfRoute(route))]);
    if (parts.size === 0) return built;
    const names = [...parts].flatMap((part) => overridingHeaders[part]).filter((name) => !isSetBy(route, name));
    return built.map((each) => ({
      ...each,
      requestHeadersToRemove: [...(each.requestHeadersToRemove ?? []), ...names],
    }));
  };
}

/** Whether the route's author has chosen the header's value. */
const isSetBy = (route: Route, name: string): boolean =>
  [route, ...backendsOf(route)].some(({ requestHeaders }) =>
    requestHeaders?.set.some((each) => each.name.toLowerCase() === name),
  ) || filtersOfRoute(route).some((filter) => filter.except === undefined && headersOf(filter)?.writes?.includes(name));
