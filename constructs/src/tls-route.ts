import type { Construct } from "constructs";
import * as api from "./generated/tls-route.ts";
import type * as inputs from "./generated/inputs/gateway/v1.ts";
import { listOf } from "./options.ts";
import { placeOf } from "./references.ts";
import { attachmentOf, labelIfPublic, routeOptions, type Backends, backendsOf, type RouteOptions } from "./route.ts";
import { objectOf, pathOf, requireKnown } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

export type TlsRouteOptions = RouteOptions & {
  /** Server names (SNI) to match. */
  readonly hostnames: readonly string[];
  /** Weighted backends. */
  readonly backends: Backends<inputs.TLSRouteRule>;
};

/**
 * Routes TLS connections to backends by SNI. The listener decides between passthrough and terminate.
 *
 * @example
 * ```ts
 * const tls = gateway.addListener("tls", gw.Listener.tlsPassthrough({ port: 8443 }));
 * new gw.TlsRoute(chart, "vault", { parents: [tls], hostnames: ["vault.example.com"], backends: [service] });
 * ```
 */
export class TlsRoute extends api.TlsRoute {
  constructor(scope: Construct, id: string, props: TlsRouteOptions | api.TlsRouteInput) {
    requireKnown<TlsRouteOptions>(pathOf(scope, id), props, [...routeOptions, "hostnames", "backends"]);
    const namespace = placeOf(scope, props.metadata);
    const object = objectOf<inputs.TLSRouteSpec, TlsRouteOptions>(props, ({ hostnames, backends, ...options }) => ({
      ...attachmentOf(namespace, options),
      hostnames: listOf("hostnames", hostnames),
      rules: [{ backendRefs: backendsOf(namespace, backends) }],
    }));
    super(scope, id, object);
    labelIfPublic(this, props);
    validateAtSynth(this);
  }
}
