// Returns 400 for lower-case methods. Over HTTP/2 and HTTP/3, Envoy accepts any method. A guard for
// `POST` lets `post` through, but Django and Flask read it as `POST`. We cannot tell whether a script or server decides
// by the method, so each host with a guard refuses such methods, as Envoy does over HTTP/1.1.
import { filtersOfRoute, type RequestFilter, type Route, type VirtualHost } from "../../core/ir/index.ts";
import { mayHaveGuards } from "../../access/index.ts";
import {
  buildRespond,
  regexHeaderMatcher,
  restrictsAccess,
  stringMatchSpecifier,
  traitsOf,
} from "../../filters/index.ts";
import { everyPath, type RouteInit, statusRoute } from "./route-init.ts";

export const methodCaseRouteName = "ambiguous-method";

const lowerCaseMethodMatchers = [regexHeaderMatcher(":method", ".*[a-z].*")];

const refusalRoute = statusRoute(methodCaseRouteName, { ...everyPath, headers: lowerCaseMethodMatchers }, 400);

/** The same refusal as a filter. Its first test spares most requests the regex. */
export const methodCaseFilter = buildRespond({ status: 400 }, [
  { name: ":method", headerMatchSpecifier: stringMatchSpecifier("exact", "GET"), invertMatch: true },
  ...lowerCaseMethodMatchers,
]);

/** The routes that refuse methods in lower case. They go before the routes of the host's rules. */
export const methodCaseRoutes = ({ filters = [], rerouting, routes }: VirtualHost): readonly RouteInit[] =>
  rerouting !== undefined || filters.some(mayDecideByMethod) || routes.some(isGuarded) ? [refusalRoute] : [];

const isGuarded = (route: Route): boolean =>
  mayHaveGuards(route) && (route.match.method !== undefined || filtersOfRoute(route).some(mayDecideByMethod));

function mayDecideByMethod(filter: RequestFilter): boolean {
  const traits = traitsOf(filter);
  return restrictsAccess(traits) || (traits.restricts ?? traits.runsCode ?? traits.changesAnyHeader) === true;
}
