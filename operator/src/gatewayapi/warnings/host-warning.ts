import {
  exceptedRouteKey,
  matchesByPathAlone,
  type Origin,
  parseRouteTableKey,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import type { Problem } from "../problem.ts";

/** A warning that shows on a virtual host. `about` is the object whose status reports it, as `kind namespace/name`. */
export type HostWarning = { readonly about: string; readonly problem: Problem };

export const warn = (origin: Origin, problem: Problem): HostWarning => ({ about: exceptedRouteKey(origin), problem });

/** Whether a user has written the route, so that it is neither a copy nor the path of a login. */
export const isRule = ({ origin, skips }: Route): boolean => skips === undefined && origin.kind.endsWith("Route");

export const takesAll = ({ match }: Route): boolean =>
  matchesByPathAlone(match) && match.path.kind === "prefix" && match.path.value === "/";

/** The routes of a host up to the first that takes all requests. */
export const reachableRoutes = ({ routes }: VirtualHost): readonly Route[] =>
  routes.slice(0, routes.findIndex(takesAll) + 1 || undefined);

export const isPlain = ({ routeTable }: { readonly routeTable: string }): boolean =>
  parseRouteTableKey(routeTable).httpsListener === undefined;
