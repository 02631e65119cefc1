// HTTP/3 never costs a Gateway its TCP load balancer, and is announced where clients reach it.
import assert from "node:assert/strict";
import type { Service } from "@gatewright/crd-types/core/v1";
import { http3RefusedAnnotation } from "../../operator/src/core/kubernetes-facts/index.ts";
import { withServableHttp3Ports } from "../../operator/src/cluster/infra/index.ts";
import { publicUdpOf } from "../../operator/src/cluster/writer/kubernetes/observed/public-udp.ts";
import { balancerProblemOf } from "../../operator/src/cluster/writer/kubernetes/observed/proxy-placement.ts";
import { healthy, openHealthyCluster } from "../support/healthy-cluster.ts";

function clusterWith(clients: object) {
  const cluster = openHealthyCluster();
  cluster.write({ ...healthy("MeshConfig shop/own"), spec: { clients: { http3: { enabled: true }, ...clients } } });
  return cluster;
}

const [tcp, udp] = [
  { port: 443, protocol: "TCP", nodePort: 30_001 },
  { port: 443, protocol: "UDP", nodePort: 30_002 },
];
const service = (ports: readonly object[], ip?: string, { type = "LoadBalancer", annotations = {}, error = "" } = {}) =>
  ({
    metadata: { name: "web", annotations },
    spec: { type, ports },
    status: { loadBalancer: { ingress: ip === undefined ? [] : [{ ip, ports: [{ ...udp, error }] }] } },
  }) as unknown as Service;

describe("HTTP/3 in a cluster", () => {
  const refused = service([tcp], "192.0.2.1", { annotations: { [http3RefusedAnnotation]: "true" } });

  it("joins a load balancer that works, and leaves one that fails for good", () => {
    const proxy = clusterWith({}).ir.proxies.get("shop/web") ?? assert.fail();
    const outcome = (main: Service | undefined) => {
      const { ports, deployment } = withServableHttp3Ports(proxy, main);
      if (deployment.service?.annotations?.[http3RefusedAnnotation]) return "refused";
      return ports.some(({ isForHttp3 }) => isForHttp3) ? "joins" : "waits";
    };
    assert.deepEqual([undefined, service([tcp])].map(outcome), ["waits", "waits"]);
    assert.deepEqual([service([tcp], "192.0.2.1"), service([tcp, udp], "192.0.2.1")].map(outcome), ["joins", "joins"]);
    for (const main of [service([tcp, udp]), service([tcp, udp], "192.0.2.1", { error: "Mixed" }), refused])
      assert.equal(outcome(main), "refused");
  });

  describe("at AWS, whose controllers report no error", () => {
    const prefix = "service.beta.kubernetes.io/aws-load-balancer";
    const enabled = { [`${prefix}-enable-tcp-udp-listener`]: "true" };
    const [classic, network] = ["a1-2.eu-west-1.elb.amazonaws.com", "k8s-web-1.elb.eu-west-1.amazonaws.com"];
    const loadBalancerClass = "service.k8s.aws/nlb";
    const needsAnnotation = /add service.beta.kubernetes.io\/aws-load-balancer-enable-tcp-udp-listener: "true"/;
    const needsService = /stops updating Service web .*spec.proxy.service.udp/;
    for (const [what, hostname, spec, annotations, advice] of [
      ["the cloud provider", classic, {}, {}, needsService],
      ["the cloud provider, which ignores the annotation", `${network}.cn`, {}, enabled, needsService],
      ["the Load Balancer Controller", network, { loadBalancerClass }, {}, needsAnnotation],
      ["that controller by annotation", network, {}, { [`${prefix}-type`]: "external" }, needsAnnotation],
      ["that controller and its annotation", network, { loadBalancerClass }, enabled, undefined],
      ["another provider", "lb.example.com", {}, {}, undefined],
    ] as const)
      it(`${advice ? "stays off and says what to set" : "is served"} with ${what}`, () => {
        const proxy = clusterWith({}).ir.proxies.get("shop/web") ?? assert.fail();
        const status = { loadBalancer: { ingress: [{ hostname }] } };
        const [alone, mixed] = [[tcp], [tcp, udp]].map(
          (ports) =>
            ({
              metadata: { name: "web", annotations },
              spec: { type: "LoadBalancer", ports, ...spec },
              status,
            }) as unknown as Service,
        ) as [Service, Service];
        for (const main of [alone, mixed]) {
          assert.equal(
            withServableHttp3Ports(proxy, main).ports.some(({ isForHttp3 }) => isForHttp3),
            advice === undefined,
          );
          if (advice) assert.match(String(Reflect.get(publicUdpOf([main])[443] ?? {}, "message")), advice);
        }
        assert.equal(publicUdpOf([mixed])[443]?.kind, advice ? "closed" : "open");
        // A UDP listener stays in the Service, so the Gateway says it.
        assert.match(balancerProblemOf([mixed]) ?? "", advice ?? /^$/);
        assert.equal(balancerProblemOf([alone]), undefined);
      });
  });

  it("is announced at the public port and address", () => {
    const at = (...services: readonly Service[]) => publicUdpOf(services)[443] ?? assert.fail();
    assert.deepEqual(at(service([tcp, udp], "192.0.2.1")), { kind: "open", port: 443 });
    assert.deepEqual(at(service([tcp, udp], undefined, { type: "NodePort" })), { kind: "open", port: 30_002 });
    assert.partialDeepStrictEqual(at(service([tcp], "192.0.2.1"), service([udp], "192.0.2.2")), { host: "192.0.2.2" });
    assert.equal(at(service([tcp], "192.0.2.1"), service([udp])).kind, "pending");
    assert.equal(at(refused).kind, "closed");
  });

  it("is refused on a port with an extension for connections", () => {
    const cluster = clusterWith({});
    assert.ok(cluster.ir.listeners.get("shop/web|443|quic"));
    const targetRefs = [{ group: "gateway.networking.k8s.io", kind: "GatewayClass", name: "gatewright" }];
    const wasm = { url: "oci://registry.test/guard:1", type: "NETWORK" };
    const script = healthy("TrafficExtension gatewright-system/script");
    cluster.write({ ...script, spec: { targetRefs, phase: "AUTHN", wasm } });
    assert.equal(cluster.ir.listeners.get("shop/web|443|quic"), undefined);
    assert.match(JSON.stringify(cluster.statuses.get("Gateway shop/web")?.status), /which QUIC would bypass/);
  });

  it("is refused where the PROXY protocol is required", () => {
    const { ir, statuses } = clusterWith({ proxyProtocol: "Required" });
    assert.ok(![...ir.listeners.keys()].some((key) => ir.listeners.get(key)?.quic));
    assert.ok(!ir.proxies.get("shop/web")?.ports.some(({ isForHttp3 }) => isForHttp3));
    assert.match(
      JSON.stringify(statuses.get("Gateway shop/web")?.status),
      /HTTP\/3 is not served: clients.proxyProtocol/,
    );
  });
});
