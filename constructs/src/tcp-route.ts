import type { Construct } from "constructs";
import * as api from "./generated/tcp-route.ts";
import type * as inputs from "./generated/inputs/gateway/v1.ts";
import { placeOf } from "./references.ts";
import { attachmentOf, labelIfPublic, routeOptions, type Backends, backendsOf, type RouteOptions } from "./route.ts";
import { objectOf, pathOf, requireKnown } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type TcpRouteOptions = RouteOptions & {
  /** Weighted backends. */
  readonly backends: Backends<inputs.TCPRouteRule>;
};

/**
 * Sends all connections of a port to backends.
 *
 * @example
 * ```ts
 * const postgres = gateway.addListener("postgres", gw.Listener.tcp({ port: 5432 }));
 * new gw.TcpRoute(chart, "database", { parents: [postgres], backends: [service] });
 * ```
 */
export class TcpRoute extends api.TcpRoute {
  constructor(scope: Construct, id: string, props: TcpRouteOptions | api.TcpRouteInput) {
    requireKnown<TcpRouteOptions>(pathOf(scope, id), props, [...routeOptions, "backends"]);
    const namespace = placeOf(scope, props.metadata);
    const object = objectOf<inputs.TCPRouteSpec, TcpRouteOptions>(props, ({ backends, ...options }) => ({
      ...attachmentOf(namespace, options),
      rules: [{ backendRefs: backendsOf(namespace, backends) }],
    }));
    super(scope, id, object);
    labelIfPublic(this, props);
    validateAtSynth(this);
  }
}
