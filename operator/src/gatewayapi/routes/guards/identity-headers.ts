// Keeps a client's own copy of an identity header, in which authentication tells a backend who the client is, from
// reaching that backend on other rules. That includes its other spellings, such as `x_user` for `x-user`.
import {
  configurationTraits,
  destinationOf,
  type FilterList,
  filterPathOf,
  filtersInOrder,
  gatewayOf,
  isSkippedOnRule,
  pathChangeOf,
  type RequestFilter,
  serviceChecksOf,
  withBackendFilterLists,
  filtersOfRoute,
  mapBackends,
  type Route,
  routeBackendsOf,
  type VirtualHost,
} from "../../../core/ir/index.ts";
import {
  canonicalHeaderName,
  headersSetByMutation,
  headerUseOf,
  identityHeadersOf,
  identityRemoval,
  isEnvoyFilter,
  traitsOf,
} from "../../../filters/index.ts";
import { isRepeatable } from "../../order/index.ts";
import { namedHeaderWrites } from "../added-headers.ts";
import { assumedHeadersOf, clientNamingHeadersOf, type TrustedHeaderLookup } from "./trusted-headers.ts";

/** Clients send their own credentials in these, so no backend takes them on trust. */
const credentialHeaders = new Set(["authorization", "cookie"]);

const routeIdentityHeaders = (route: Route): readonly string[] =>
  [
    ...new Set(
      filtersOfRoute(route)
        .filter((filter) => traitsOf(filter).authenticates)
        .flatMap(identityHeadersOf)
        .map((name) => name.toLowerCase()),
    ),
  ].filter((name) => !credentialHeaders.has(name));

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

const isGrpcServer = (filter: RequestFilter): boolean => assumedHeadersOf(filter).length > 0;

/** Whether a filter of the listener may be the source of a header that it does not declare. */
function maySetAtListener(filter: RequestFilter, name: string): boolean {
  if (isGrpcServer(filter)) return !isSkippedOnRule(filter);
  const { changesAnyHeader, authenticates, runsCode } = traitsOf(filter);
  if (!runsCode) return changesAnyHeader === true && authenticates === true;
  const code = isEnvoyFilter(filter) ? Buffer.from(filter.config.value).toString() : JSON.stringify(filter.config);
  const writes = code.matchAll(/:(?:replace|add)\(\s*\\?["']([\w.-]+)/g);
  return writes.some(([, written = ""]) => canonicalHeaderName(written) === name);
}

/** A request that skips an authentication filter or a `geoIP` loses its headers too. */
const replacesHeader = (filter: RequestFilter, name: string): boolean =>
  clientNamingHeadersOf(filter).includes(name) ||
  (filter.except === undefined && headersSetByMutation(filter).replaced.includes(name));

/** Whether a listener's filter keeps a client from choosing the header that selects a route. */
export const mayComeFromListener = (filter: RequestFilter, name: string): boolean =>
  replacesHeader(filter, name) || maySetAtListener(filter, name);

/** Whether a filter may write or rely on the header. An authentication filter may read it as its credential. */
function mayUseHeader(filter: RequestFilter, name: string): boolean {
  const { changesAnyHeader, changesMessages, comparedHeaders = [], writesMetadata } = traitsOf(filter);
  return (
    changesAnyHeader === true ||
    isGrpcServer(filter) ||
    comparedHeaders.includes(name) ||
    namedHeaderWrites(filter).includes(name) ||
    ((changesMessages ?? writesMetadata ?? filter.servers) !== undefined && headerUseOf(filter)?.reads(name) === true)
  );
}

/** With more spellings than this, a filter's patterns cost less than a list of names in each route. */
const maxSpellings = 64;

/**
 * Envoy's router removes headers at almost no cost, but only after all filters, by exact names, and here for all
 * backends alike. A rule that rewrites paths may later borrow the filters of another.
 */
function canRouterRemove(host: VirtualHost, route: Route, names: readonly string[]): boolean {
  const added = [route, ...routeBackendsOf(route)].flatMap(({ requestHeaders }) => requestHeaders?.add ?? []);
  return (
    host.rerouting === undefined &&
    pathChangeOf(route) === undefined &&
    names.reduce((sum, name) => sum + 3 ** (name.split("-").length - 1), 0) <= maxSpellings &&
    !added.some(({ name }) => names.includes(canonicalHeaderName(name))) &&
    !filtersOfRoute(route).some((filter) => names.some((name) => mayUseHeader(filter, name)))
  );
}

/** Removes the headers that a route's backends trust, unless the route's requests get them from a filter. */
export function withoutForgedIdentities(route: Route, host: VirtualHost, trustedBy: TrustedHeaderLookup): Route {
  const { action, origin } = route;
  // In the mesh, a pod passes on the identity that a Gateway has given it.
  if (action.kind !== "forward" || !configurationTraits(host.proxy).isAtEdge) return route;
  function forgeable(destinations: readonly string[], filters: () => FilterList): readonly string[] {
    const trusted = (asksServer: boolean) =>
      destinations.flatMap((each) => trustedBy(gatewayOf(host.proxy), origin, each, asksServer));
    if (trusted(false).length === 0) return [];
    const { listener } = filterPathOf(host, route);
    return [...new Set(trusted(filters().some((filter) => isGrpcServer(filter) && filter.except === undefined)))]
      .filter((name) => !filters().some((filter) => replacesHeader(filter, name)))
      .filter((name) => !listener.some((filter) => maySetAtListener(filter, name)))
      .toSorted();
  }
  const ofBackends = action.backends.map((backend) =>
    forgeable(backend.merges ?? [destinationOf(backend)], () =>
      filtersInOrder(filterPathOf(host, route, backend.filters)),
    ),
  );
  const ofMirrors = action.mirrors.map((mirror) =>
    forgeable([destinationOf(mirror)], () => filtersInOrder(filterPathOf(host, route))),
  );
  const withheldHeaders = [...new Set([...ofBackends, ...ofMirrors].flat())];
  if (withheldHeaders.length === 0) return route;
  const mirrors = action.mirrors.map((mirror, at) => {
    const withoutHeaders = [...(mirror.withoutHeaders ?? []), ...(ofMirrors[at] ?? [])];
    return withoutHeaders.length === 0 ? mirror : { ...mirror, withoutHeaders };
  });
  const marked = { ...route, action: { ...action, mirrors }, withheldHeaders };
  const [names = []] = ofBackends;
  // The listener's guards have run before the rule was known, and so have seen the client's own copy.
  const misledBy = (removed: readonly string[]) =>
    filterPathOf(host, route).listener.filter(
      (guard) =>
        !guard.isRepeated &&
        isRepeatable(guard) &&
        traitsOf(guard).comparedHeaders?.some((name) => removed.includes(name)),
    );
  if (
    names.length > 0 &&
    misledBy(names).length === 0 &&
    ofBackends.every((each) => each.join() === names.join()) &&
    canRouterRemove(host, route, names)
  ) {
    const { set = [], add = [], remove = [] } = route.requestHeaders ?? {};
    const spellings = names.flatMap(headerSpellingsOf).filter((each) => !set.some(({ name }) => name === each));
    return { ...marked, requestHeaders: { set, add, remove: [...new Set([...remove, ...spellings])] } };
  }
  return mapBackends(marked, (backend, at) => {
    const removal = { filter: identityRemoval.name, config: ofBackends[at] ?? [] };
    if (removal.config.length === 0) return backend;
    const repeated = misledBy(removal.config).map((guard) => ({ ...guard, isRepeated: true }) as const);
    return withBackendFilterLists(backend, { serviceChecks: [removal, ...repeated, ...serviceChecksOf(backend)] });
  });
}
