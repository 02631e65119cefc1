// Chooses how a virtual host refuses path traversal such as `/..;x/`. By default a filter of the chain does, which
// costs a request 2 %. A virtual host switches that filter off if it needs no check, or if it refuses such paths with a
// route instead.
//
// A host needs no check if all its rules forward every path unchanged and without filters: a client could ask for the
// resolved path anyway. Having no guard is not enough, since a rule for `/public` alone is meant to hide
// the rest. The route costs 0.2 %, but Envoy compiles its regex for each host at each edit, so only hosts with filters
// get it. It arrives in one resource with their guards. The filter is on by default, and stays on under filters and
// extensions of the listener, which can move a request that has matched no route.
import { filtersOfRoute, type Route, type VirtualHost } from "../../core/ir/index.ts";
import {
  disabledEntryConfig,
  dotSegmentMatchers,
  dotSegmentsFilterName,
  type FilterConfigs,
} from "../filters/index.ts";
import { everyPath, type RouteInit, statusRoute } from "./route-init.ts";

export const ambiguousPathRouteName = "ambiguous-path";

type DotSegmentsCheck = { readonly configs: FilterConfigs; readonly routes: readonly RouteInit[] };

const checkByFilter: DotSegmentsCheck = { configs: {}, routes: [] };
const noCheck: DotSegmentsCheck = { configs: { [dotSegmentsFilterName]: disabledEntryConfig }, routes: [] };
const checkByRoute: DotSegmentsCheck = {
  ...noCheck,
  routes: [statusRoute(ambiguousPathRouteName, { ...everyPath, headers: dotSegmentMatchers }, 400)],
};

/** The check's routes go before those of the host's rules. */
export function dotSegmentsCheck({ filters, rerouting, routes }: VirtualHost): DotSegmentsCheck {
  // Filters and extensions of the listener run before the route is final, and must not see such a path either.
  if (filters !== undefined || rerouting !== undefined) return checkByFilter;
  // A host with filters gets the route: compared with those filters, it adds little to the size of the route table.
  if (routes.some((route) => filtersOfRoute(route).length > 0)) return checkByRoute;
  return routes.every(forwardsEveryPath) ? noCheck : checkByFilter;
}

/**
 * Whether a rule forwards every path unchanged. A host with only such rules needs no check: however the backend reads a
 * path, the client could have asked for that path directly.
 */
const forwardsEveryPath = ({ match: { path }, action }: Route): boolean =>
  path.kind === "prefix" && path.value === "/" && action.kind === "forward" && action.rewrite?.path === undefined;
