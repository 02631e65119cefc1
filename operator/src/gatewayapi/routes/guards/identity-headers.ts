// Finds the headers in which a rule's authentication tells the backend who the client is. If another rule removes such
// a header, this also removes its other spellings, such as `x_user` for `x-user`.
import {
  filterPathOf,
  filtersInOrder,
  filtersOfRoute,
  type HeaderChange,
  mapBackends,
  type Route,
  routeBackendsOf,
  type VirtualHost,
} from "../../../core/ir/index.ts";
import { headerModifier, identityHeadersOf, isFilterOf, normalName, traitsOf } from "../../../filters/index.ts";
import { writesOf } from "../added-headers.ts";

/** Clients send their own credentials in these, so no backend takes them on trust. */
const credentialHeaders = new Set(["authorization", "cookie"]);

export const identitiesOf = (route: Route): readonly string[] =>
  [
    ...new Set(
      filtersOfRoute(route)
        .filter((filter) => traitsOf(filter).authenticates)
        .flatMap(identityHeadersOf)
        .map((name) => name.toLowerCase()),
    ),
  ].filter((name) => !credentialHeaders.has(name));

const replacedBy = (change: HeaderChange | undefined): readonly string[] =>
  change ? [...change.set.map(({ name }) => name), ...change.remove].map(normalName) : [];

/** Whether no backend of a route gets the client's value of a header. */
export const replacesHeader = (host: VirtualHost, route: Route, name: string): boolean =>
  routeBackendsOf(route).every(({ requestHeaders, filters }) =>
    [
      ...[route.requestHeaders, requestHeaders].flatMap(replacedBy),
      ...filtersInOrder(filterPathOf(host, route, filters)).flatMap((filter) =>
        isFilterOf(headerModifier, filter) ? replacedBy(filter.config) : writesOf(filter),
      ),
    ].includes(normalName(name)),
  );

/** A name with more words than this has too many spellings, so only those with one separator are removed. */
const maxWords = 5;

/** Many backends read `_` and `.` in a name as `-`. A route can remove headers only by their names. */
function spellingsOf(name: string): readonly string[] {
  const [first = "", ...rest] = name.split(/[-_.]/);
  const separators = ["-", "_", "."];
  return rest.length < maxWords
    ? rest.reduce((starts, word) => starts.flatMap((start) => separators.map((each) => start + each + word)), [first])
    : separators.map((each) => [first, ...rest].join(each));
}

/** If a rule removes a header that another rule's authentication sets, it removes each spelling, as that filter does. */
export function withoutSpelledIdentities(host: VirtualHost): VirtualHost {
  const removes = (route: Route) =>
    [route, ...routeBackendsOf(route)].some((each) => each.requestHeaders?.remove.length);
  const identities = new Set(host.routes.some(removes) ? host.routes.flatMap(identitiesOf) : []);
  if (identities.size === 0) return host;
  function widened<T extends Pick<Route, "requestHeaders">>(owner: T, own: readonly string[]): T {
    const { requestHeaders: change } = owner;
    const names = change?.remove.filter((name) => identities.has(name) && !own.includes(normalName(name))) ?? [];
    if (change === undefined || names.length === 0) return owner;
    const remove = [...new Set([...change.remove, ...names.flatMap(spellingsOf)])];
    return { ...owner, requestHeaders: { ...change, remove } };
  }
  const routes = host.routes.map((route) => {
    if (!removes(route)) return route;
    // A filter of the rule has already removed the client's spellings of the headers that it writes.
    const own = filtersOfRoute(route).flatMap(writesOf);
    return mapBackends(widened(route, own), (backend) => widened(backend, own));
  });
  return { ...host, routes };
}
