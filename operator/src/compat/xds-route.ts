// Keeps the released import path `xds/route` working for existing programs. The operator does not use it.
import { buildHostForChain as buildHost } from "./earlier-layout.ts";
import { currentHostOf } from "./running-order.ts";

export {
  /** @deprecated */ ambiguousPathRouteName as ambiguousPathRoute,
  /** @deprecated */ buildMatch,
  /** @deprecated */ buildRouteTable,
} from "../xds/route/index.ts";

/**
 * The name of the route that an upgrade request, such as a WebSocket's, has until it has passed the filters of its
 * listener.
 * @deprecated
 */
export const upgradeRoute = "upgrade";

/** @deprecated */
export const buildVirtualHost: typeof buildHost = (host, ...rest) => buildHost(currentHostOf(host), ...rest);
