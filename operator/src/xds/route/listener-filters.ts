import type { Route, VirtualHost } from "../../core/ir/index.ts";
import {
  corsFilter,
  earlyPlace,
  type FilterConfigs,
  listenerFilters,
  openBackendPlaces,
  openRulePlaces,
  switchedOn,
} from "../filters/index.ts";
import type { RouteInit } from "./route-init.ts";

export type FilteredHost = {
  readonly typedPerFilterConfig: FilterConfigs;
  /** Comes after all other routes. */
  readonly lastRoute: RouteInit;
};

/**
 * Settings for a virtual host whose listener has filters or early extensions. Envoy enables chain entries by a
 * request's initial route, but these filters may move it to another. So every request matches some route, and an entry
 * that any route uses is enabled for all.
 */
export const filterHost = ({ routes, filters }: VirtualHost): FilteredHost => ({
  typedPerFilterConfig: { ...switchedOnFor(routes), ...(filters && listenerFilters(filters)) },
  lastRoute: { name: "none", match: everyPath, action: { case: "directResponse", value: { status: 404 } } },
});

const everyPath: NonNullable<RouteInit["match"]> = { pathSpecifier: { case: "prefix", value: "/" } };

const switchedOnFor = (routes: readonly Route[]): FilterConfigs => ({
  ...(routes.some(({ cors }) => cors !== undefined) && { [corsFilter]: switchedOn }),
  ...(routes.some(({ filters, extensions }) => filters !== undefined || extensions.length > 0) && openRulePlaces),
  ...(routes.some(({ extensions }) => extensions.some(({ isEarly }) => isEarly)) && { [earlyPlace]: switchedOn }),
  ...(routes.some(hasBackendFilters) && openBackendPlaces),
});

const hasBackendFilters = ({ action }: Route): boolean =>
  action.kind === "forward" && action.backends.some(({ filters }) => filters !== undefined);
