export {
  /** @deprecated */ ambiguousPathRoute,
  /** @deprecated */ buildMatch,
  /** @deprecated */ buildRouteTable,
  /** @deprecated */ buildVirtualHost,
} from "../xds/route/index.ts";

/**
 * The name of the route that an upgrade request, such as a WebSocket's, has until it has passed the filters of its
 * listener.
 * @deprecated
 */
export const upgradeRoute = "upgrade";
