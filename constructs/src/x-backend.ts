import type { Construct } from "constructs";
import * as api from "./generated/x-backend.ts";
import type * as inputs from "./generated/inputs/gateway-x/v1alpha1.ts";
import { type CommonOptions, objectOf, pathOf, requireKnown } from "./spec.ts";
import { validateAtSynth } from "./validation.ts";

type Destination =
  /** A DNS name outside the cluster. */
  | { readonly hostname: string; readonly podLabels?: never }
  /** The labels of pods in the same namespace. */
  | { readonly podLabels: Readonly<Record<string, string>>; readonly hostname?: never };

export type XBackendOptions = CommonOptions &
  Destination &
  Pick<inputs.BackendSpec, "protocol" | "tls" | "sessionPersistence"> & { readonly port: number };

const specOf = ({ hostname, podLabels, port, ...settings }: XBackendOptions): inputs.BackendSpec => ({
  type: hostname === undefined ? "EndpointSelector" : "ExternalHostname",
  ...(hostname !== undefined && { externalHostname: { hostname } }),
  ...(podLabels !== undefined && { endpointSelector: { matchLabels: podLabels } }),
  port: { number: port },
  ...settings,
});

/**
 * Pods or an external host as a backend, with its protocol, TLS and sessions.
 *
 * @example
 * ```ts
 * const cart = new gw.XBackend(chart, "cart-pods", { podLabels: { app: "cart" }, port: 8080 });
 * new gw.HttpRoute(chart, "site", { parents: [gateway], rules: [{ backends: [gw.Backend.fromXBackend(cart)] }] });
 * ```
 */
export class XBackend extends api.XBackend {
  readonly port: number;

  constructor(scope: Construct, id: string, props: XBackendOptions | api.XBackendInput) {
    const known = ["hostname", "podLabels", "port", "protocol", "tls", "sessionPersistence"] as const;
    requireKnown<XBackendOptions>(pathOf(scope, id), props, known);
    const object = objectOf(props, specOf);
    super(scope, id, object);
    this.port = object.spec.port?.number ?? 0;
    validateAtSynth(this);
  }
}
