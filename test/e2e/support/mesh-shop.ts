// The Services `cart` and `tax` of the namespace `shop`, and requests to them.
import assert from "node:assert/strict";
import type { PodResponse } from "../../../operator/src/mesh/node/testing/index.ts";
import { mergePatch } from "../../../operator/src/core/kubernetes-facts/index.ts";
import { parseDocuments } from "../../support/golden.ts";
import { type MeshNode, openMeshNode } from "./mesh-node.ts";

export const settings = (mesh = "{ enabled: true, consumerRoutes: Allow }") => `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: { name: gatewright }
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: { group: config.aether.io, kind: MeshConfig, name: default, namespace: gatewright-system }
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: { name: default, namespace: gatewright-system }
spec: { mesh: ${mesh} }
`;

/** The endpoint of `loop` is the capture port. */
export const clusterIPs = { cart: "10.96.0.10", tax: "10.96.0.11", loop: "10.96.0.12" } as const;
export const clusterIPv6 = "fd00:96::10";

export const service = (name: "cart" | "tax", pod: string) => `
apiVersion: v1
kind: Service
metadata: { name: ${name}, namespace: shop, annotations: { gatewright.dev/removed-guards: "owner, only-shop, cart, tax" } }
spec:
  clusterIP: ${clusterIPs[name]}
  clusterIPs: [${clusterIPs[name]}${name === "cart" ? `, "${clusterIPv6}"` : ""}]
  ports: [{ name: http, port: 80, targetPort: 8080 }, { name: tcp, port: 9090, targetPort: 8080 }]
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { name: ${name}-1, namespace: shop, labels: { kubernetes.io/service-name: ${name} } }
addressType: IPv4
ports: [{ name: http, port: 8080 }, { name: tcp, port: 8080 }]
endpoints: [{ addresses: [${pod}], conditions: { ready: true } }]
`;

export const route = (namespace: string, name: string, mark: string, more = "") => `
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: { name: ${name}, namespace: ${namespace} }
spec:
  parentRefs: [{ group: "", kind: Service, name: cart, namespace: shop }]
  rules:${more}
    - filters: [{ type: ResponseHeaderModifier, responseHeaderModifier: { set: [{ name: x-route, value: ${mark} }] } }]
      backendRefs: [{ name: cart, namespace: shop, port: 80 }]
`;

export const tcpRoute = `
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: { name: cart, namespace: shop }
spec:
  parentRefs: [{ group: "", kind: Service, name: cart, port: 9090 }]
  rules: [{ backendRefs: [{ name: tax, port: 80 }] }]
`;

export const url = `http://${clusterIPs.cart}/`;
export const hasMark = (mark: string | undefined) => (answer: PodResponse) =>
  answer.kind === "response" && answer.headers["x-route"] === mark;
export const outcomeOf = (answer: PodResponse): string =>
  answer.kind === "failed" ? answer.message : `${answer.status} ${String(answer.headers["x-route"] ?? "direct")}`;
export const bodyOf = (answer: PodResponse): Readonly<Record<string, unknown>> =>
  answer.kind === "response" ? JSON.parse(answer.body) : assert.fail(answer.message);

type Load = { readonly stop: () => Promise<{ readonly answered: number; readonly failures: readonly string[] }> };

/** Sends one request after the other, by four at a time. */
export function startLoad(send: () => Promise<PodResponse>): Load {
  const running = new AbortController();
  let answered = 0;
  const failures: string[] = [];
  async function run(): Promise<void> {
    while (!running.signal.aborted) {
      const answer = await send();
      if (answer.kind === "response" && answer.status === 200) answered++;
      else failures.push(answer.kind === "failed" ? answer.message : `status ${answer.status}`);
    }
  }
  const senders = [run(), run(), run(), run()];
  return {
    stop: async () => {
      running.abort();
      await Promise.all(senders);
      return { answered, failures };
    },
  };
}

/** A node with a pod for each Service and a client in each of `shop` and `blog`. The agent is not started yet. */
export async function openShop(isBridged = false): Promise<MeshNode> {
  const node = await openMeshNode(["shop-client", "blog-client", "cart", "tax"], isBridged);
  const { network } = node;
  const [cart, tax] = [network.pod("cart").address, network.pod("tax").address];
  network.proxy([
    [clusterIPs.cart, 80, cart],
    [clusterIPs.cart, 9090, cart],
    [clusterIPv6, 80, network.pod("cart").address6],
    [clusterIPs.tax, 80, tax],
    [clusterIPs.loop, 80, network.addresses[0], 15_001],
  ]);
  node.apply([settings(), service("cart", cart), service("tax", tax)].join("---"));
  for (const pod of ["shop-client", "cart", "tax"]) node.locate(pod, "shop");
  node.locate("blog-client", "blog");
  return node;
}

/** Lets the ports of a guard open while Envoy is gone. */
export const mayFailOpen = (filter: string): string =>
  JSON.stringify(
    mergePatch(parseDocuments(filter)[0], {
      metadata: { annotations: { "gatewright.dev/acknowledge": "mesh-fails-open" } },
    }),
  );
