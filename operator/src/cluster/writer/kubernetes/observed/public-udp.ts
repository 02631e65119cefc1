import type { Service } from "@gatewright/crd-types/core/v1";
import type { PublicUdp } from "../../../../gatewayapi/index.ts";
import { awsUdpProblem, http3RefusedAnnotation } from "../../../../core/kubernetes-facts/index.ts";

const loadBalancerHostsOf = ({ status }: Service): readonly string[] =>
  (status?.loadBalancer?.ingress ?? []).flatMap(({ ip = "", hostname = "" }) => ip || hostname || []);

/** For each port number of the Services, whether and where clients can reach that port by UDP, as HTTP/3 needs. */
export const publicUdpOf = (services: readonly Service[]): Readonly<Record<number, PublicUdp>> =>
  Object.fromEntries(
    services.flatMap(({ spec }) => spec?.ports ?? []).map(({ port }) => [port, udpReachabilityOf(services, port)]),
  );

/** Why the load balancer of a TCP port does not serve UDP beside it. */
function udpProblem(tcp: Service, udp: Service | undefined, port: number): string | undefined {
  if (udp === undefined && tcp.metadata.annotations?.[http3RefusedAnnotation] !== undefined) {
    const remedy = `set spec.proxy.service.udp in a MeshConfig, or remove the annotation ${http3RefusedAnnotation} to try again`;
    return `the load balancer of Service ${tcp.metadata.name} failed with UDP; ${remedy}`;
  }
  return udp === undefined || udp === tcp ? awsUdpProblem(tcp, port) : undefined;
}

function udpReachabilityOf(services: readonly Service[], port: number): PublicUdp {
  const exposed = services.filter(({ spec }) => spec?.type === "LoadBalancer" || spec?.type === "NodePort");
  const findServicePort = ({ spec }: Service, wanted: string) =>
    spec?.ports?.find((each) => each.port === port && (each.protocol ?? "TCP") === wanted);
  const [tcp, udp] = ["TCP", "UDP"].map((protocol) =>
    (exposed.length > 0 ? exposed : services).find((each) => findServicePort(each, protocol)),
  );
  const message = tcp && udpProblem(tcp, udp, port);
  if (message !== undefined) return { kind: "closed", message };
  const pending = { kind: "pending" } as const;
  if (udp === undefined) return pending;
  if (udp.spec?.type === "NodePort") return { kind: "open", port: findServicePort(udp, "UDP")?.nodePort ?? port };
  if (udp.spec?.type !== "LoadBalancer") return { kind: "open", port };
  const [host] = loadBalancerHostsOf(udp);
  const hasFailed = udp.status?.loadBalancer?.ingress?.some(({ ports }) => ports?.some(({ error }) => Boolean(error)));
  if (host === undefined || hasFailed) return pending;
  return { kind: "open", port, ...(tcp && !loadBalancerHostsOf(tcp).includes(host) && { host }) };
}
