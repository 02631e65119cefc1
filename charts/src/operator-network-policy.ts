import { ApiObject, Chart } from "cdk8s";
import type { Construct } from "constructs";
import { labels, name, type OperatorOptions, ports, selectorLabels } from "./operator-options.ts";

/**
 * Allows ingress only to xDS (with mTLS), metrics and the admission webhook, and between replicas to the dashboard. xDS
 * is open to all namespaces, since Envoys run in any. NetworkPolicies do not block the kubelet's probes.
 */
export class OperatorNetworkPolicy extends Chart {
  constructor(scope: Construct, id: string, { namespace }: Pick<OperatorOptions, "namespace">) {
    super(scope, id);
    new ApiObject(this, "network-policy", {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name, namespace, labels },
      spec: {
        podSelector: { matchLabels: selectorLabels },
        policyTypes: ["Ingress"],
        ingress: [
          {
            from: [{ namespaceSelector: {} }],
            ports: [ports.ads, ports.metrics].map((port) => ({ port, protocol: "TCP" })),
          },
          // Replicas fetch the dashboard's data from each other. Users come by port forwarding, which no policy
          // prevents.
          {
            from: [{ podSelector: { matchLabels: selectorLabels } }],
            ports: [{ port: ports.dashboard, protocol: "TCP" }],
          },
          // The webhook is open to all sources: API servers run outside of the pod network, so no selector matches
          // them.
          { ports: [{ port: ports.webhook, protocol: "TCP" }] },
        ],
      },
    });
  }
}

/** Also lets the nodes' proxies reach xDS. They connect from the nodes' addresses, which no selector matches; mTLS authenticates them. */
export class MeshNetworkPolicy extends Chart {
  constructor(scope: Construct, id: string, { namespace }: Pick<OperatorOptions, "namespace">) {
    super(scope, id);
    new ApiObject(this, "network-policy", {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: `${name}-mesh`, namespace, labels },
      spec: {
        podSelector: { matchLabels: selectorLabels },
        policyTypes: ["Ingress"],
        ingress: [{ ports: [{ port: ports.ads, protocol: "TCP" }] }],
      },
    });
  }
}
