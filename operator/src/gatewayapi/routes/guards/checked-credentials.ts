// Keeps a password or API key in the namespace of the filter that checks it. It may open the hosts of every team, so no
// backend, mirror, server or script of another namespace gets it: docs/reference/isolation.md
import { pathsOverlap } from "../../../access/index.ts";
import {
  type FilterList,
  type FilterPath,
  filterPathOf,
  filtersBefore,
  filtersInOrder,
  filtersOfHost,
  filtersOfRoute,
  filtersOfRule,
  isAlwaysSkipped,
  isSkippedOnRule,
  keyOfOrigin,
  mapBackends,
  namespaceOfDestination,
  type Origin,
  type RequestFilter,
  type Route,
  routeBackendsOf,
  serviceChecksOf,
  type VirtualHost,
  type WeightedBackend,
  withBackendFilterLists,
  withRuleFilters,
} from "../../../core/ir/index.ts";
import {
  backendCredential,
  credentialRemoval,
  digestsOfUsers,
  headerUseOf,
  isEnvoyFilter,
  isFilterOf,
  keptHeaders,
  passwordRemoval,
  shortNameOf,
  traitsOf,
  withheldBy,
} from "../../../filters/index.ts";
import { namespaceOfCluster } from "../../backends/index.ts";
import { namedHeaderWrites } from "../added-headers.ts";
import { runsOnHost } from "./skipped-passwords.ts";

/** The credential that a filter leaves in requests, unless its author has said that anybody may get it. */
function credentialLeftBy(filter: RequestFilter) {
  const { origin, except } = filter;
  if (origin === undefined || !traitsOf(filter).authenticates || !isEnvoyFilter(filter)) return undefined;
  const { config } = filter;
  const { checks } = headerUseOf(filter) ?? {};
  if (checks === undefined || config.forwardsCredential || config.consumes || isAlwaysSkipped(filter)) return undefined;
  if (checks.isHidden && except === undefined) return undefined;
  return { filter, origin, places: checks.places, isPassword: shortNameOf(filter.filter) === "basicAuth" };
}

type Credential = NonNullable<ReturnType<typeof credentialLeftBy>>;

const isOutside = ({ origin }: Credential, namespace: string | undefined): boolean =>
  namespace !== undefined && namespace !== origin.namespace;

const isInQueryOrCookie = ({ places }: Credential): boolean => (places.parameters ?? places.cookies) !== undefined;

const checksToo = ({ places }: Credential, filter: RequestFilter): boolean =>
  headerUseOf(filter)?.checks?.places.headers.some((name) => places.headers.includes(name)) === true;

const writes = ({ places }: Credential, filter: RequestFilter): boolean =>
  namedHeaderWrites(filter).some((name) => places.headers.includes(name));

const isOfStandby = (filter: RequestFilter) => isFilterOf(backendCredential, filter) && filter.config.isOfStandby;

function onlyCompares(filter: RequestFilter): boolean {
  const { isGuard, limit, storesResponses } = traitsOf(filter);
  return (isGuard ?? limit ?? storesResponses) !== undefined && namedHeaderWrites(filter).length === 0;
}

/** Whether a filter could show the credential to another namespace. `author` is that of a filter without an origin. */
function exposes(credential: Credential, filter: RequestFilter, author: string): boolean {
  const { headers } = credential.places;
  if (!isOutside(credential, filter.origin?.namespace ?? filter.author ?? author)) return false;
  const { runsCode, changesAnyHeader, limit, runsInCluster } = traitsOf(filter);
  const use = headerUseOf(filter);
  if (use?.checks || runsInCluster) return false;
  const callsOthers = filter.servers?.some(({ cluster }) => isOutside(credential, namespaceOfCluster(cluster)));
  if (runsCode || changesAnyHeader || (callsOthers && !limit) || writes(credential, filter)) return true;
  const reads = isInQueryOrCookie(credential) || headers.some((name) => use?.reads(name));
  return use !== undefined && reads && !onlyCompares(filter);
}

const saves = ({ places }: Credential, filter: RequestFilter): boolean =>
  isFilterOf(keptHeaders, filter) &&
  !filter.config.restores &&
  filter.config.names.some((name) => places.headers.includes(name));

const leadsOutside = (credential: Credential, { cluster, members = [], merges = [] }: WeightedBackend): boolean =>
  [...[cluster, ...members].map(namespaceOfCluster), ...merges.map(namespaceOfDestination)].some((namespace) =>
    isOutside(credential, namespace),
  );

const mayBeSkippedOn = ({ filter }: Credential, host: VirtualHost, route?: Route): boolean =>
  filter.except?.some(({ path }) => !route || (host.ignoresCase ?? pathsOverlap(path, route.match.path))) === true;

/**
 * The filter that removes a credential after the filters `passed`, which follow its check. The header may by now have a
 * value that is meant for the backend: a filter has replaced it, or the request has skipped the check.
 */
function removalOf(credential: Credential, passed: FilterList, host: VirtualHost, route?: Route): FilterList {
  const { filter, origin: withholds, places, isPassword } = credential;
  if (passed.some((each) => keyOfOrigin(withheldBy(each)) === keyOfOrigin(withholds))) return [];
  if (isSkippedOnRule(filter)) {
    // Browsers send a password to all paths of a host, unless another login has replaced it.
    const isReplaced = passed.some((each) => each.except === undefined && checksToo(credential, each));
    if (!isPassword || isReplaced || !runsOnHost(filter, host)) return [];
  }
  const mayBeSkipped = mayBeSkippedOn(credential, host, route);
  const isWritten = passed.some((each) => writes(credential, each) && !traitsOf(each).runsInCluster);
  const mayBeWritten = passed.some((each) => traitsOf(each).changesAnyHeader ?? headerUseOf(each)?.writesUnnamed);
  const isInAuthorization = places.headers.includes("authorization");
  if (isPassword && isInAuthorization && (mayBeSkipped || isWritten || mayBeWritten))
    return [{ filter: passwordRemoval.name, config: { users: digestsOfUsers(filter.config), withholds } }];
  const replaced = passed
    .filter((each) => !each.except && !each.servers && !isOfStandby(each))
    .flatMap(namedHeaderWrites);
  const headers = places.headers.filter((name) => !replaced.includes(name));
  if (headers.length === 0 && !isInQueryOrCookie(credential)) return [];
  // A key looks like any token, so the requests that skip its check keep their `Authorization`.
  const except = isInAuthorization && mayBeSkipped && filter.except;
  return [{ filter: credentialRemoval.name, config: { ...places, headers, withholds }, ...(except && { except }) }];
}

type ListContext = {
  readonly host: VirtualHost;
  readonly route?: Route;
  /** The filters that run before the list. */
  readonly before: FilterList;
  /** Whether the request takes the credential to another namespace at the end of the list. */
  readonly leaves?: (credential: Credential) => boolean;
};

/** Adds each removal as late as it can run, so that other logins, policies and limits still see the credential. */
function withRemovals(list: FilterList, { host, route, before, leaves }: ListContext): FilterList {
  const all = [...before];
  const removalsIf = (isNeeded: (credential: Credential) => boolean | undefined) =>
    all.flatMap((filter, at) => {
      const credential = credentialLeftBy(filter);
      return credential && isNeeded(credential) ? removalOf(credential, all.slice(at + 1), host, route) : [];
    });
  const isExposedBy = (credential: Credential, filter: RequestFilter) =>
    exposes(credential, filter, (route?.origin ?? credential.origin).namespace);
  const mayLeave = (credential: Credential) =>
    (route ? filtersOfRoute(route) : list).some((filter) => isExposedBy(credential, filter)) ||
    (route !== undefined && routeBackendsOf(route).some((backend) => leadsOutside(credential, backend)));
  for (const next of list) {
    // What is saved before a removal would be restored after it.
    const removals = removalsIf((each) => isExposedBy(each, next) || (saves(each, next) && mayLeave(each)));
    const early = next.isEarly && next.origin && { isEarly: next.isEarly, origin: next.origin };
    all.push(...removals.map((each) => (early ? { ...each, ...early } : each)), next);
  }
  if (leaves) all.push(...removalsIf(leaves));
  return all.length === before.length + list.length ? list : all.slice(before.length);
}

function confinedInRoute(original: Route, host: VirtualHost): Route {
  const mirrors = original.action.kind === "forward" ? original.action.mirrors : [];
  // A mirror's copy can lose headers, but no part of its query or its cookies.
  const leavesBy = (credential: Credential, backend: WeightedBackend) =>
    leadsOutside(credential, backend) ||
    (isInQueryOrCookie(credential) &&
      mirrors.some(({ cluster }) => isOutside(credential, namespaceOfCluster(cluster))));
  const inList = (path: FilterPath, owner: keyof FilterPath, leaves?: ListContext["leaves"]) =>
    withRemovals(path[owner], { host, route: original, before: filtersBefore(path, owner), ...(leaves && { leaves }) });

  const checked = mapBackends(original, (backend) =>
    withBackendFilterLists(backend, {
      serviceChecks: inList(filterPathOf(host, original, backend.filters), "serviceChecks"),
    }),
  );
  const backends = routeBackendsOf(checked);
  // One removal for the whole rule costs Envoy less than one for each backend.
  const leavesRule = (credential: Credential) =>
    backends.length > 0 && backends.every((each) => each.filters === undefined && leavesBy(credential, each));
  const base = filterPathOf(host, checked);
  const serviceChecks = [...new Set(backends.flatMap(serviceChecksOf))].filter(
    (each) => withheldBy(each) === undefined || backends.length === 1,
  );
  const rule = inList({ ...base, serviceChecks }, "rule", leavesRule);
  const route = mapBackends(rule === filtersOfRule(checked) ? checked : withRuleFilters(checked, rule), (backend) => {
    const path = { ...filterPathOf(host, checked, backend.filters), rule };
    const backendRef = inList(path, "backendRef");
    const serviceChanges = inList({ ...path, backendRef }, "serviceChanges", (each) => leavesBy(each, backend));
    return withBackendFilterLists(backend, { backendRef, serviceChanges });
  });
  if (route.action.kind !== "forward" || mirrors.length === 0) return route;
  const confinedMirrors = mirrors.map((mirror) => {
    const kept = credentialsAtMirror(host, route, mirror.cluster).flatMap(({ places }) => places.headers);
    const withoutHeaders = [...new Set([...(mirror.withoutHeaders ?? []), ...kept])];
    return kept.length === 0 ? mirror : { ...mirror, withoutHeaders };
  });
  return { ...route, action: { ...route.action, mirrors: confinedMirrors } };
}

/** The credentials of other namespaces that the filters of a route leave in the requests that a mirror copies. */
const credentialsAtMirror = (host: VirtualHost, route: Route, cluster: string): readonly Credential[] =>
  routeBackendsOf(route).flatMap(({ filters }) =>
    filtersInOrder(filterPathOf(host, route, filters)).flatMap((filter, at, all) => {
      const credential = credentialLeftBy(filter);
      const isLeft =
        credential &&
        isOutside(credential, namespaceOfCluster(cluster)) &&
        removalOf(credential, all.slice(at + 1), host, route).length > 0;
      return isLeft ? credential : [];
    }),
  );

export function withConfinedCredentials(original: VirtualHost): VirtualHost {
  if (!filtersOfHost(original).some(credentialLeftBy)) return original;
  const { filters } = original;
  const host = filters ? { ...original, filters: withRemovals(filters, { host: original, before: [] }) } : original;
  return { ...host, routes: host.routes.map((route) => confinedInRoute(route, host)) };
}

/** The HTTPFilters whose password or key is kept from somebody on a route of a finished host. */
export const withheldCredentialsOf = (host: VirtualHost, route: Route): readonly Origin[] => [
  ...filtersOfHost({ ...host, routes: [route] }).flatMap((each) => withheldBy(each) ?? []),
  ...(route.action.kind === "forward" ? route.action.mirrors : [])
    .flatMap(({ cluster }) => credentialsAtMirror(host, route, cluster))
    .map(({ origin }) => origin),
];
