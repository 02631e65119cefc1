// Browsers send a password to all paths of a host, also to those that skip its login. `forwardPassword: false` holds there
// too. The removal comes last, so that other logins can read the header, and is left out if a later filter owns it.
import {
  filtersOfRoute,
  filtersOnWay,
  mapBackends,
  type RequestFilter,
  type Route,
  type VirtualHost,
  wayOf,
  withLists,
} from "../../core/ir/index.ts";
import { headersOf, isEnvoyFilter, isLoginServer, passwordRemoval, shortNameOf } from "../../filters/index.ts";
import { writesOf } from "./additions.ts";
import { overlap } from "./exceptions.ts";

const removal = { filter: passwordRemoval.name, config: {} };

const mayLeavePassword = (filter: RequestFilter): boolean =>
  filter.except !== undefined && isEnvoyFilter(filter) && filter.config.consumes !== undefined;

const ownsHeader = (filter: RequestFilter): boolean =>
  shortNameOf(filter.filter) === "basicAuth" ||
  (isLoginServer(filter) && headersOf(filter)?.writesUnnamed === true) ||
  writesOf(filter).includes("authorization");

export function withoutSkippedPasswords(route: Route, host: VirtualHost): Route {
  if (!host.filters?.some(mayLeavePassword) && !filtersOfRoute(route).some(mayLeavePassword)) return route;
  const isSkipped = (filter: RequestFilter) =>
    mayLeavePassword(filter) && filter.except?.some(({ path }) => host.ignoresCase ?? overlap(path, route.match.path));
  return mapBackends(route, (backend) => {
    const all = filtersOnWay(host, route, backend);
    const at = all.findLastIndex(isSkipped);
    if (at === -1 || all.slice(at + 1).some((each) => each.except === undefined && ownsHeader(each))) return backend;
    return withLists(backend, { serviceChanges: [...wayOf(host, route, backend.filters).serviceChanges, removal] });
  });
}
