import { takesAll } from "../../access/index.ts";
import {
  exceptedRouteKey,
  type Origin,
  parseRouteTableKey,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import type { Problem } from "../problem.ts";

/** A warning that shows on a virtual host. `about` is the object whose status reports it, as `kind namespace/name`. */
export type HostWarning = { readonly about: string; readonly problem: Problem };

export const warn = (origin: Origin, problem: Problem): HostWarning => ({ about: exceptedRouteKey(origin), problem });

/** Whether a user has written the route, so that it is neither a copy nor a path of an OIDC filter. */
export const isRule = ({ origin, skips }: Route): boolean => skips === undefined && origin.kind.endsWith("Route");

/** The routes of a host up to the first that matches all requests. */
export const reachableRoutes = ({ routes }: VirtualHost): readonly Route[] =>
  routes.slice(0, routes.findIndex(({ match }) => takesAll(match)) + 1 || undefined);

export const isPlain = ({ routeTable }: { readonly routeTable: string }): boolean =>
  parseRouteTableKey(routeTable).httpsListener === undefined;
