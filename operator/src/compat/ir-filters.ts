// Filters have one shape in the IR now, and traits instead of lists of names.
import type { RequestFilter, RouteAction, SessionPersistence, VirtualHost } from "../core/ir/index.ts";
import {
  type ExternalAuth as Auth,
  extensionFilterNames,
  reselectsRoute,
  restrictsAccess,
  type ServerCall,
  type Traits,
  traitsOf,
  traitsOfName,
} from "../filters/index.ts";
import { otherGuards } from "../gatewayapi/filters/guard.ts";

export { defaultExtensionFilters, extensionFilterNames } from "../filters/index.ts";
export { countedFor } from "../gatewayapi/filters/index.ts";

type Calling<Kind, Config> = Config & { readonly kind: Kind; readonly cluster: string };

/** @deprecated Use `RequestFilter`. */
export type ExternalAuth = Calling<"external-auth", Auth & { readonly authority: string }>;
/** @deprecated Use `RequestFilter`. */
export type ForwardAuth = Calling<
  "forward-auth",
  ServerCall & { readonly method: string; readonly responseHeaders: readonly string[]; readonly signInUrl?: string }
>;
/** @deprecated Use `RequestFilter`. */
export type ErrorPages = Calling<"error-pages", ServerCall & { readonly statuses: readonly number[] }>;
/** @deprecated One of `extensionFilterNames`. */
export type ExtensionFilterName = `envoy.filters.http.${string}`;

/** @deprecated */
export const mayWait = (filter: RequestFilter): boolean => traitsOf(filter).isInstant !== true;

const namesWhere = (has: (traits: Traits) => boolean | undefined): readonly string[] =>
  extensionFilterNames.filter((name) => has(traitsOfName(name)));

/** @deprecated Like the following lists, it lacks our own filters. */
export const guardFilters = [...namesWhere(({ isGuard }) => isGuard), ...otherGuards];
export const accessGuards = [...namesWhere(restrictsAccess), ...otherGuards];
export const authenticationFilters = namesWhere(({ authenticates }) => authenticates);
export const changingExtensionFilters = namesWhere(({ changesMessages }) => changesMessages);
export const instantExtensionFilters = namesWhere(({ isInstant }) => isInstant);
export const reselectingExtensionFilters = namesWhere(reselectsRoute);
export const restrictingFilters = namesWhere(({ isGuard, restricts }) => isGuard ?? restricts);
export const routeChoosingExtensionFilters = namesWhere(({ choosesRouteAnew }) => choosesRouteAnew);

/** A filter in the shape that the IR of earlier releases had. */
export type EarlierFilter =
  ExternalAuth | ForwardAuth | ErrorPages | SessionPersistence | { readonly kind: "respond"; readonly status: number };

export function currentFilterOf(filter: RequestFilter | EarlierFilter): RequestFilter {
  if ("filter" in filter) return filter;
  const names = {
    "external-auth": "externalAuth",
    "forward-auth": "forwardAuth",
    "error-pages": "errorPages",
    session: "sessionPersistence",
    respond: "respond",
  };
  const authority = "authority" in filter ? filter.authority : "";
  return {
    filter: names[filter.kind],
    config: filter,
    ...("cluster" in filter && { servers: [{ cluster: filter.cluster, authority }] }),
  };
}

const currentAction = (action: RouteAction): RouteAction =>
  action.kind === "forward"
    ? {
        ...action,
        backends: action.backends.map(({ filters, ...backend }) => ({
          ...backend,
          ...(filters && {
            filters: { first: filters.first.map(currentFilterOf), last: filters.last.map(currentFilterOf) },
          }),
        })),
      }
    : action;

/** Converts the filters of a virtual host, of its routes and of their backends. */
export const currentHostOf = ({ filters, routes, ...host }: VirtualHost): VirtualHost => ({
  ...host,
  ...(filters && { filters: filters.map(currentFilterOf) }),
  routes: routes.map((route) => ({
    ...route,
    action: currentAction(route.action),
    ...(route.filters && { filters: route.filters.map(currentFilterOf) }),
  })),
});
