// Some frameworks take the path from `X-Original-URL`, or the method from `X-HTTP-Method-Override`. A request could so
// take an open rule, and be served as one of a guarded rule. So a route removes these headers if it lacks such a guard,
// or if its own guards may decide by path or method.
import { backendsOf, filtersOfRoute, type Filters, type Route, type VirtualHost } from "../../core/ir/index.ts";
import { type Guard, type Guards, guardsOfRest, partsDecidingAt, satisfies } from "../../access/index.ts";
import { choosesClients, headersOf, overridingHeaders, shortNameOf, traitsOf } from "../../filters/index.ts";
import { otherSpellings } from "./headers.ts";
import type { RouteInit } from "./route-init.ts";

type Guarded = { readonly route: Route; readonly guards: Guards };

/** The distinct guards by which these routes choose their clients. A login's callback stands for no path of a backend. */
function demandsOf(routes: readonly Guarded[], more: readonly Guard[] = []): Pick<Guards, "some"> {
  const all = routes.flatMap(({ route, guards }) => (route.origin.kind === "HTTPFilter" ? [] : guards.some));
  const choosing = [...all, ...more].filter((guard) => guard.choosesClients);
  return { some: [...new Map(choosing.map((guard) => [[guard.id, ...guard.except].join(), guard])).values()] };
}

/** The guards whose server decides, by rules that we cannot see. */
const askingServer = new Set(["forwardAuth", "externalAuth", "ext_authz"]);

/** The server of `forwardAuth` gets our values in the last two, so it cannot judge those of the client. */
const ofServers = [...overridingHeaders.path, ...overridingHeaders.method, "x-original-uri", "x-original-method"];

const headersDecidingIn = (filters: Filters = []): readonly string[] =>
  filters
    .filter((each) => choosesClients(traitsOf(each)))
    .flatMap((each) =>
      askingServer.has(shortNameOf(each.filter))
        ? ofServers
        : partsDecidingAt(each).flatMap((part) => overridingHeaders[part]),
    );

/**
 * Returns a function that makes the Envoy routes of the host's route at `index` remove the headers. `all` has the
 * guards of each route, unless they cannot differ. `overlapping` gives the routes that share paths with one.
 */
export function createHeaderRemoval<G extends Guarded>(
  host: VirtualHost,
  all: readonly G[],
  overlapping: (own: G) => readonly G[],
) {
  const [ofHost, ofListener] = [demandsOf(all, guardsOfRest(host)), headersDecidingIn(host.filters)];
  const hasMethods = all.some(({ route }) => route.match.method !== undefined);

  function partsLeadingAway(own: G | undefined): readonly ("path" | "method")[] {
    if (own === undefined || satisfies(own.guards, ofHost)) return [];
    if (own.route.detours?.some(({ refused }) => refused?.method)) return ["path", "method"];
    const others = hasMethods
      ? overlapping(own).filter(({ route }) => route.match.method !== own.route.match.method)
      : [];
    return satisfies(own.guards, demandsOf(others)) ? ["path"] : ["path", "method"];
  }

  return (index: number, built: readonly RouteInit[]): readonly RouteInit[] => {
    const route = host.routes[index];
    if (route?.action.kind !== "forward") return built;
    const leadingAway = partsLeadingAway(all[index]).flatMap((part) => overridingHeaders[part]);
    const headers = new Set([...leadingAway, ...ofListener, ...headersDecidingIn(filtersOfRoute(route))]);
    if (headers.size === 0) return built;
    const names = [...headers].flatMap((name) => (isSetBy(host, route, name) ? [] : [name, ...otherSpellings(name)]));
    return built.map((each) => ({
      ...each,
      requestHeadersToRemove: [...(each.requestHeadersToRemove ?? []), ...names],
    }));
  };
}

/** Whether an author has chosen the header's value. */
const isSetBy = ({ filters = [] }: VirtualHost, route: Route, name: string): boolean =>
  [route, ...backendsOf(route)].some(({ requestHeaders }) =>
    requestHeaders?.set.some((each) => each.name.toLowerCase() === name),
  ) ||
  [...filters, ...filtersOfRoute(route)].some(
    (filter) => filter.except === undefined && headersOf(filter)?.writes?.includes(name),
  );
