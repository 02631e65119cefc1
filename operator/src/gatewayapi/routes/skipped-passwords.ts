// Browsers send a password to all paths of a host, also to those that skip its login. `forwardPassword: false` holds there
// too. The removal comes last, so that other logins can read the header, and is left out if a later filter owns it.
import { overlap, takesAll } from "../../access/index.ts";
import {
  filtersOfRoute,
  filtersOnWay,
  isSkippedOnRule,
  keyOfOrigin,
  mapBackends,
  type RequestFilter,
  type Route,
  type VirtualHost,
  sequenceOf,
  wayOf,
  waysOf,
  withLists,
} from "../../core/ir/index.ts";
import { remembering } from "../../core/lib/index.ts";
import { headersOf, isEnvoyFilter, isLoginServer, passwordRemoval, shortNameOf } from "../../filters/index.ts";
import { writesOf } from "./additions.ts";

const removal = { filter: passwordRemoval.name, config: {} };

const mayLeavePassword = (filter: RequestFilter): boolean =>
  filter.except !== undefined && isEnvoyFilter(filter) && filter.config.consumes !== undefined;

const ownsHeader = (filter: RequestFilter): boolean =>
  shortNameOf(filter.filter) === "basicAuth" ||
  (isLoginServer(filter) && headersOf(filter)?.writesUnnamed === true) ||
  writesOf(filter).includes("authorization");

/** The filters that run for some request to a host. A browser has no password for a host on which it is never asked for one. */
const askingOn = remembering((host: VirtualHost) => {
  const ofRules = host.routes.flatMap((route) => waysOf(host, route).flatMap(sequenceOf));
  const ofRest = host.routes.some(({ match }) => takesAll(match)) ? [] : (host.filters ?? []);
  return new Set([...ofRules, ...ofRest].flatMap((each) => (isSkippedOnRule(each) ? [] : keyOfOrigin(each.origin))));
});

export function withoutSkippedPasswords(route: Route, host: VirtualHost): Route {
  if (!host.filters?.some(mayLeavePassword) && !filtersOfRoute(route).some(mayLeavePassword)) return route;
  const isSkipped = (filter: RequestFilter) =>
    mayLeavePassword(filter) &&
    filter.except?.some(({ path, hostnames, ...rest }) => {
      const isWholeHost = hostnames && path === undefined && Object.keys(rest).length === 0;
      return !isWholeHost && (host.ignoresCase ?? overlap(path, route.match.path));
    }) &&
    askingOn(host).has(keyOfOrigin(filter.origin));
  return mapBackends(route, (backend) => {
    const all = filtersOnWay(host, route, backend);
    const at = all.findLastIndex(isSkipped);
    if (at === -1 || all.slice(at + 1).some((each) => each.except === undefined && ownsHeader(each))) return backend;
    return withLists(backend, { serviceChanges: [...wayOf(host, route, backend.filters).serviceChanges, removal] });
  });
}
