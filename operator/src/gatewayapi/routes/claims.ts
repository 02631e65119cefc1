// A guard that decides by claims needs a login before it: docs/adr/0077-guards-get-what-they-decide-by.md
import { isStandIn, type RequestFilter, type Route, type VirtualHost } from "../../core/ir/index.ts";
import { claimKeysOf, claimsNamespace, isEnvoyFilter, refuseAll, traitsOf } from "../../filters/index.ts";
import { backendsOf, byOwner, foreignTo, titleOf } from "./additions.ts";

const verifiesClaims = (filter: RequestFilter): boolean => traitsOf(filter).verifiesClaims === true;
const needsClaims = (filter: RequestFilter): boolean => traitsOf(filter).needsClaims === true;

/**
 * Whether the filter is the stand-in for a guard that gets no claims. The stand-in refuses all requests, since the
 * guard itself would let through clients that it is meant to refuse.
 */
export const lacksClaims = ({ filter, origin }: RequestFilter): boolean =>
  filter === refuseAll.filter && origin !== undefined;

/**
 * Whether a login stores its claims under a key that the guard reads. A login in the opaque form (`typedConfig`) stores
 * them under the key that its author chose, or not at all.
 */
const givesClaims = (login: RequestFilter, guard: RequestFilter): boolean =>
  verifiesClaims(login) && claimKeysOf(guard).some((key) => claimKeysOf(login).includes(key));

/**
 * Whether `guard` knows the claims of every request that gets past these filters. That also holds if one of them
 * refuses all requests.
 */
export const settlesClaims = (filters: readonly RequestFilter[], guard: RequestFilter): boolean =>
  filters.some((filter) => givesClaims(filter, guard) || filter.filter === refuseAll.filter);

/**
 * Orders the filters of one owner, such as a listener or a Service, which run after the filters `before`. A guard that
 * needs claims moves behind the first of `filters` that provides them. It never moves behind a later owner's login,
 * because that owner could then choose the claims.
 */
export function afterTheirLogin<F extends RequestFilter>(
  filters: readonly F[],
  before: readonly RequestFilter[],
): readonly F[] {
  const waiting = filters.filter((filter) => needsClaims(filter) && !settlesClaims(before, filter));
  if (waiting.length === 0) return filters;
  const loginOf = (guard: F): number => filters.findIndex((filter) => givesClaims(filter, guard));
  const opens = (guard: F) => waiting.includes(guard) && loginOf(guard) < 0 && traitsOf(guard).opensWithoutClaims;
  const closed = filters.map((each) => (opens(each) ? { ...each, ...refuseAll } : each));
  const end = Math.max(...waiting.map(loginOf)) + 1;
  const head = closed.slice(0, end);
  return [...head.filter((filter) => !needsClaims(filter)), ...head.filter(needsClaims), ...closed.slice(end)];
}

function mayWriteClaims(filter: RequestFilter): boolean {
  const { runsCode, writesMetadata } = traitsOf(filter);
  if (verifiesClaims(filter) || runsCode) return true;
  return writesMetadata === true && isEnvoyFilter(filter) && Buffer.from(filter.config.value).includes(claimsNamespace);
}

/**
 * Describes the guards that would decide by claims which another team has chosen. The filters `ofSet` belong to a
 * ListenerSet in another namespace than its Gateway, and run before the guards of Services. A Service's guards may rely
 * on their claims only if the Service's owner has written the route.
 */
export function foreignClaimsOf(ofSet: readonly RequestFilter[], route: Route): readonly string[] {
  const guards = backendsOf(route).flatMap(({ filters }) => byOwner(filters).first.filter(needsClaims));
  return foreignTo(route.origin.namespace, guards).flatMap((guard) =>
    foreignTo(guard.origin?.namespace, ofSet)
      .filter(mayWriteClaims)
      .map((filter) => `${titleOf(filter)} could write the claims by which ${titleOf(guard)} decides`),
  );
}

/**
 * Makes sure that each guard which decides by claims gets them, or else fails closed. This works on a virtual host,
 * because only there are the filters of listener, Services and rule known together.
 */
export const withKnownClaims = (host: VirtualHost): VirtualHost => ({
  ...host,
  routes: host.routes.map((route) => inRoute(route, host.filters)),
});

function inRoute(route: Route, ofListener: readonly RequestFilter[] = []): Route {
  const { action, filters = [], extensions } = route;
  const backends = action.kind === "forward" ? action.backends : [];
  const isConcerned =
    extensions.some(needsClaims) ||
    backends.some(({ filters: own }) => own !== undefined && [...own.first, ...own.last].some(needsClaims));
  if (!isConcerned || isStandIn(action)) return route;
  // The rule's filters run for every backend, so they can rely only on a login that each Service has.
  const firsts = backends.map((backend) => backend.filters?.first ?? []);
  const isCommon = (guard: RequestFilter) => firsts.every((first) => settlesClaims(first, guard));
  const ofServices = extensions.filter(needsClaims).every(isCommon) ? firsts.flat() : [];
  const settled = backends.map((backend) => {
    if (backend.filters === undefined) return backend;
    const { first, last } = backend.filters;
    const beforeLast = [...ofListener, ...first, ...filters, ...extensions];
    return {
      ...backend,
      filters: { first: afterTheirLogin(first, ofListener), last: afterTheirLogin(last, beforeLast) },
    };
  });
  return {
    ...route,
    extensions: afterTheirLogin(extensions, [...ofListener, ...ofServices, ...filters]),
    action: action.kind === "forward" ? { ...action, backends: settled } : action,
  };
}
