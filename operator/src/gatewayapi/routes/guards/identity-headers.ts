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
import {
  canonicalHeaderName,
  headerModifier,
  identityHeadersOf,
  isFilterOf,
  traitsOf,
} from "../../../filters/index.ts";
import { namedHeaderWrites } from "../added-headers.ts";

/** Clients send their own credentials in these, so no backend takes them on trust. */
const credentialHeaders = new Set(["authorization", "cookie"]);

export const routeIdentityHeaders = (route: Route): readonly string[] =>
  [
    ...new Set(
      filtersOfRoute(route)
        .filter((filter) => traitsOf(filter).authenticates)
        .flatMap(identityHeadersOf)
        .map((name) => name.toLowerCase()),
    ),
  ].filter((name) => !credentialHeaders.has(name));

const headersReplacedBy = (change: HeaderChange | undefined): readonly string[] =>
  change ? [...change.set.map(({ name }) => name), ...change.remove].map(canonicalHeaderName) : [];

/** Whether no backend of a route gets the client's value of a header. */
export const replacesHeader = (host: VirtualHost, route: Route, name: string): boolean =>
  routeBackendsOf(route).every(({ requestHeaders, filters }) =>
    [
      ...[route.requestHeaders, requestHeaders].flatMap(headersReplacedBy),
      ...filtersInOrder(filterPathOf(host, route, filters)).flatMap((filter) =>
        isFilterOf(headerModifier, filter) ? headersReplacedBy(filter.config) : namedHeaderWrites(filter),
      ),
    ].includes(canonicalHeaderName(name)),
  );

/** A name with more words than this has too many spellings, so only those with one separator are removed. */
const maxWords = 5;

/** Many backends read `_` and `.` in a name as `-`. A route can remove headers only by their names. */
function headerSpellingsOf(name: string): readonly string[] {
  const [first = "", ...rest] = name.split(/[-_.]/);
  const separators = ["-", "_", "."];
  return rest.length < maxWords
    ? rest.reduce((starts, word) => starts.flatMap((start) => separators.map((each) => start + each + word)), [first])
    : separators.map((each) => [first, ...rest].join(each));
}

/** If a rule removes a header that another rule's authentication sets, it removes each spelling, as that filter does. */
export function removeIdentitySpellings(host: VirtualHost): VirtualHost {
  const removesHeaders = (route: Route) =>
    [route, ...routeBackendsOf(route)].some((each) => each.requestHeaders?.remove.length);
  const identityHeaders = new Set(host.routes.some(removesHeaders) ? host.routes.flatMap(routeIdentityHeaders) : []);
  if (identityHeaders.size === 0) return host;
  function withAllSpellingsRemoved<T extends Pick<Route, "requestHeaders">>(
    owner: T,
    filterWrittenHeaders: readonly string[],
  ): T {
    const { requestHeaders: change } = owner;
    const names =
      change?.remove.filter(
        (name) => identityHeaders.has(name) && !filterWrittenHeaders.includes(canonicalHeaderName(name)),
      ) ?? [];
    if (change === undefined || names.length === 0) return owner;
    const remove = [...new Set([...change.remove, ...names.flatMap(headerSpellingsOf)])];
    return { ...owner, requestHeaders: { ...change, remove } };
  }
  const routes = host.routes.map((route) => {
    if (!removesHeaders(route)) return route;
    // A filter of the rule has already removed the client's spellings of the headers that it writes.
    const filterWrittenHeaders = filtersOfRoute(route).flatMap(namedHeaderWrites);
    return mapBackends(withAllSpellingsRemoved(route, filterWrittenHeaders), (backend) =>
      withAllSpellingsRemoved(backend, filterWrittenHeaders),
    );
  });
  return { ...host, routes };
}
