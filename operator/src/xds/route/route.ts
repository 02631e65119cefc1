// Builds the Envoy routes for one route of the IR, with extra ones for CORS preflights, upgrades, sessions and uploads.
import {
  type BackendFilters,
  type HeaderChange,
  isSubstituteResponse,
  pathChangeOf,
  type Route,
} from "../../core/ir/index.ts";
import {
  buildDirectResponse,
  isFilterOf,
  isRegisteredFilter,
  mayCreateDotSegment,
  rewriteCheck,
  sessionPersistence,
} from "../../filters/index.ts";
import { corsFilter, type FilterConfigs, type FilterLayout, filtersOfRoute } from "../filters/index.ts";
import { ownConnectionFilters } from "../clusters/own-connections.ts";
import type { ProblemDetail } from "../resource.ts";
import { buildOverrides } from "../traffic-extension/index.ts";
import { withBufferOfRule } from "./buffers.ts";
import { corsCopiesByOrigin, preflightAction } from "./cors-redirect.ts";
import {
  corsConfig,
  credentialsHeader,
  echoesHeaders,
  forbidsCredentials,
  removeCredentialsHeader,
  variesByOrigin,
  varyByOrigin,
} from "./cors.ts";
import { type BackendConfigsOf, buildForward, hasPerBackendHeaders } from "./forward.ts";
import { findImmutableHeader, headerEdit, requestEdit, separateHostChange } from "./headers.ts";
import { buildMatch, buildPreflightMatch, matchViolations, narrowToBarePreflights, narrowToSession } from "./match.ts";
import { pinFilters, pinnedRoutes } from "./pin.ts";
import { buildRedirect, locationEdits } from "./redirect.ts";
import { type RouteInit, statusRoute } from "./route-init.ts";
import { hasPlainRetry, routerSettings } from "./retries.ts";
import { upgradeRoutes } from "./upgrades.ts";
import { splitRouteByMethod, uploadRoutes } from "./uploads.ts";

/** The routes that the CORS policy needs come first. */
export function buildRoute(route: Route, layout: FilterLayout): readonly RouteInit[] {
  const leadingFilters = leadingFiltersOf(route);
  const backendConfigsOf = (backend?: BackendFilters) => layout.share(route, leadingFilters, backend).configs;
  const filterConfigs = { ...layout.route(route, leadingFilters).configs, ...buildOverrides(route) };
  const request = requestEdit(
    hasPerBackendHeaders(route.action) ? undefined : separateHostChange(route.requestHeaders).rest,
  );
  const response = headerEdit(route.responseHeaders);
  const isByMethod = layout.retriesByMethod === true && hasPlainRetry(route);
  const {
    requestHeadersToAdd = [],
    requestHeadersToRemove = [],
    ...settings
  } = routerSettings(route.action, isByMethod);
  const built = withBufferOfRule(route, {
    ...settings,
    name: route.name,
    match: buildMatch(route.match),
    action: buildAction(route, backendConfigsOf),
    requestHeadersToAdd: [...request.add, ...requestHeadersToAdd],
    requestHeadersToRemove: [...request.remove, ...requestHeadersToRemove],
    responseHeadersToAdd: [
      ...(route.action.kind === "redirect" ? locationEdits(route.action) : []),
      ...response.add,
      ...(route.cors || filtersOfRoute(route).some(variesByOrigin) ? [varyByOrigin] : []),
    ],
    responseHeadersToRemove: [...response.remove, ...(corsForbidsCredentials(route) ? [credentialsHeader] : [])],
    typedPerFilterConfig: withCors(filterConfigs, route.cors),
  });
  const { cors } = route;
  const mainRoutes = [
    ...pinnedRoutes(built, route),
    ...upgradeRoutes(built, route, layout, leadingFilters),
    ...sessionRoutes(built, route, backendConfigsOf),
    built,
  ].flatMap((each) => (isByMethod ? splitRouteByMethod(each) : [...uploadRoutes(each, route), each]));
  if (cors === undefined) return mainRoutes;
  const isLocalReply = route.action.kind !== "forward" && !isSubstituteResponse(route.action);
  const hasPreflightRoute = isLocalReply || needsPreflightRoute(route);
  const match = hasPreflightRoute ? buildPreflightMatch(route.match) : buildMatch(route.match);
  const preflight = isLocalReply ? { ...built, action: preflightAction, responseHeadersToAdd: [] } : built;
  const routes = [
    ...(hasPreflightRoute ? [{ ...preflight, match }] : []),
    ...(isLocalReply ? corsCopiesByOrigin(built, route) : []),
    ...mainRoutes,
  ];
  if (!echoesHeaders(cors)) return routes;
  const withoutEcho = withCors(filterConfigs, { ...cors, allowHeaders: [] });
  return [{ ...preflight, match: narrowToBarePreflights(match), typedPerFilterConfig: withoutEcho }, ...routes];
}

/**
 * Builds a route that returns 500 in place of one that cannot be served, so that its requests do not fall through.
 * Undefined if even its match is invalid for Envoy.
 */
export function buildFailingRoute({ name, match }: Route): RouteInit | undefined {
  return matchViolations(match).length === 0 ? statusRoute(name, buildMatch(match), 500) : undefined;
}

/** Finds what Envoy's code rejects beyond its field rules, and what it would silently ignore. */
export function envoyRouteViolations(route: Route, layout: FilterLayout): readonly ProblemDetail[] {
  const headers = headerChanges(route).flatMap(([path, change]) => {
    const name = findImmutableHeader(change);
    return name === undefined ? [] : [{ path, message: `Envoy does not let the header ${name} be changed` }];
  });
  // A filter without a chain entry would not run, and it might be a guard.
  const filters = filtersOfRoute(route).filter(({ filter }) => !isRegisteredFilter(filter));
  return [
    ...matchViolations(route.match),
    ...headers,
    ...filters.map(({ filter }) => ({ path: "typed_per_filter_config", message: `the filter ${filter} is not known` })),
    ...[layout.excess?.(route, leadingFiltersOf(route)) ?? []].flat().map((message) => ({ path: "", message })),
  ];
}

function headerChanges(route: Route): readonly (readonly [string, HeaderChange | undefined])[] {
  const { action } = route;
  const backends = action.kind === "forward" ? action.backends : [];
  return [route, ...backends].flatMap((owner) => [
    ["request_headers", separateHostChange(owner.requestHeaders).rest] as const,
    ["response_headers", owner.responseHeaders] as const,
  ]);
}

function buildAction(route: Route, backendConfigsOf: BackendConfigsOf): NonNullable<RouteInit["action"]> {
  const { action, match } = route;
  switch (action.kind) {
    case "forward":
      return { case: "route", value: buildForward(action, route, backendConfigsOf) };
    case "redirect":
      return { case: "redirect", value: buildRedirect(action, match) };
    case "respond":
      return { case: "directResponse", value: buildDirectResponse(action) };
  }
}

const needsPreflightRoute = ({ match: { method, headers, marks } }: Route) =>
  (method !== undefined && method !== "OPTIONS") || headers.length > 0 || marks !== undefined;

const corsForbidsCredentials = (route: Route): boolean =>
  route.cors?.allowCredentials === false || filtersOfRoute(route).some(forbidsCredentials);

const credentialsHeaderFilters = (route: Route) =>
  corsForbidsCredentials(route) && filtersOfRoute(route).some(({ servers }) => servers !== undefined)
    ? [removeCredentialsHeader]
    : [];

function rewriteFilters({ action }: Route) {
  const config = pathChangeOf({ action });
  return config?.kind === "regex" && mayCreateDotSegment(config.pattern, config.substitution)
    ? rewriteCheck.build({ filter: rewriteCheck.name, config }).filters
    : [];
}

const leadingFiltersOf = (route: Route) => [
  ...credentialsHeaderFilters(route),
  ...pinFilters(route),
  ...rewriteFilters(route),
  ...ownConnectionFilters(route),
];

const withCors = (configs: FilterConfigs, cors: Route["cors"]): FilterConfigs =>
  cors ? { [corsFilter]: corsConfig(cors), ...configs } : configs;

/**
 * If a backend of the rule is missing, its share of the requests fails. This builds a route, placed before the rule's
 * own, that keeps requests with a session out of that share, since their backend exists.
 */
function sessionRoutes(built: RouteInit, route: Route, backendConfigsOf: BackendConfigsOf): readonly RouteInit[] {
  const { action, filters = [] } = route;
  const session = filters.find((filter) => isFilterOf(sessionPersistence, filter))?.config;
  if (session === undefined || action.kind !== "forward" || action.failing === undefined) return [];
  const { failing: _, ...mainRoutes } = action;
  // Envoy rejects weights that add up to 0. Rules with sessions have one cluster, so any other weight will do.
  const backends = mainRoutes.backends.map((backend) => ({ ...backend, weight: backend.weight || 1 }));
  return [
    {
      ...built,
      match: narrowToSession(buildMatch(route.match), session),
      action: { case: "route", value: buildForward({ ...mainRoutes, backends }, route, backendConfigsOf) },
    },
  ];
}
