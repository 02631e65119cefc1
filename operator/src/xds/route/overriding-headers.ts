// Some frameworks take the path from `X-Original-URL`, or the method from `X-HTTP-Method-Override`. A request could so
// take an open rule, and be served as one of a guarded rule. So a route removes these headers if it lacks such a guard.
import { backendsOf, filtersOfRoute, type Route, type VirtualHost } from "../../core/ir/index.ts";
import { headersOf, overridingHeaders } from "../../filters/index.ts";
import { type Guard, type Guards, guardsOfRest, satisfies } from "./guards.ts";
import type { RouteInit } from "./route-init.ts";

type Guarded = { readonly route: Route; readonly guards: Guards };

/** The distinct guards by which these routes choose their clients. A login's callback stands for no path of a backend. */
function demandsOf(routes: readonly Guarded[], more: readonly Guard[] = []): Pick<Guards, "some"> {
  const all = routes.flatMap(({ route, guards }) => (route.origin.kind === "HTTPFilter" ? [] : guards.some));
  const choosing = [...all, ...more].filter(({ choosesClients }) => choosesClients);
  return { some: [...new Map(choosing.map((guard) => [[guard.id, ...guard.except].join(), guard])).values()] };
}

/**
 * Returns a function that makes the Envoy routes of one of a host's routes remove the headers. `overlapping` gives the
 * routes that share paths with it.
 */
export function createHeaderRemoval(host: VirtualHost, all: readonly Guarded[]) {
  const ofHost = demandsOf(all, guardsOfRest(host));
  const hasMethods = all.some(({ route }) => route.match.method !== undefined);
  return ({ route, guards }: Guarded, overlapping: () => readonly Guarded[], built: readonly RouteInit[]) => {
    if (route.action.kind !== "forward" || satisfies(guards, ofHost)) return built;
    const byMethod = hasMethods ? overlapping().filter((each) => each.route.match.method !== route.match.method) : [];
    const names = [
      ...overridingHeaders.path,
      ...(satisfies(guards, demandsOf(byMethod)) ? [] : overridingHeaders.method),
    ].filter((name) => !isSetBy(route, name));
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
