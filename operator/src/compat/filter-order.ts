// The functions by which earlier releases ordered filters. Today `orderFilters` does that.
import { refuseAll } from "../filters/index.ts";
import { moveGuardsAfterClaims } from "../gatewayapi/order/order.ts";
import { sortListenerFilters } from "../gatewayapi/order/ranks.ts";
import * as routes from "../gatewayapi/routes/index.ts";

export const afterTheirLogin = moveGuardsAfterClaims;

export const inUnwrittenOrder = sortListenerFilters;

/** The listener is not known here. It may provide claims, so no guard may be closed for the lack of them. */
const anyListener = [refuseAll];

export const routeWhere: typeof routes.routeForClass = (settings, rule, route, kind) =>
  routes.withFiltersInRunOrder(routes.routeForClass(settings, rule, route, kind), anyListener, () => settings);
