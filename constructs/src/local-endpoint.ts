import type { Construct } from "constructs";
import { EndpointSlice } from "./generated/endpoint-slice.ts";
import { knownOptions } from "./options.ts";
import { listPorts, portsOf } from "./ports.ts";
import { requireKind } from "./references.ts";
import type { Referable } from "./shapes.ts";
import { type CommonOptions, pathOf } from "./spec.ts";

export type LocalEndpointOptions = CommonOptions & {
  /** A Service of the app. */
  readonly service: Referable<"Service">;
  /** The port on 127.0.0.1 on which your server listens. */
  readonly port: number;
  /**
   * The port of the Service whose requests go there.
   * @default - its only port
   */
  readonly servicePort?: number;
};

/**
 * Sends the requests for a Service to a port of this machine, in `gatewright standalone`. It is an EndpointSlice that a
 * cluster would reject, so put it into a chart that you do not apply to a cluster.
 *
 * @example
 * ```ts
 * new gw.LocalEndpoint(chart, "local-cart", { service, port: 3000 });
 * ```
 */
export class LocalEndpoint extends EndpointSlice {
  constructor(scope: Construct, id: string, options: LocalEndpointOptions) {
    const path = pathOf(scope, id);
    const known = ["service", "port", "servicePort", "metadata"] as const;
    const { service, port, servicePort, metadata } = knownOptions(path, options, known);
    const origin = requireKind(`${path}: service`, service, ["Service"]);
    const all = portsOf(origin);
    const ports = all.filter((each) => each.port === (servicePort ?? each.port));
    if (new Set(ports.map((each) => each.port)).size !== 1) {
      const has = all.length === 0 ? "no port that the app knows" : `the ports ${listPorts(all)}`;
      throw new TypeError(`${path}: servicePort must name a port of Service ${origin.name}, which has ${has}`);
    }
    super(scope, id, {
      metadata: {
        ...metadata,
        namespace: origin.namespace ?? "default",
        labels: { ...metadata?.labels, "kubernetes.io/service-name": origin.name },
      },
      addressType: "IPv4",
      endpoints: [{ addresses: ["127.0.0.1"] }],
      ports: ports.map(({ name, protocol }) => ({ port, ...(name && { name }), ...(protocol && { protocol }) })),
    });
  }
}
