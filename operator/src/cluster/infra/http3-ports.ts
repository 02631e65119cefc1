import type { Service } from "@gatewright/crd-types/core/v1";
import type { Proxy, ProxyPort } from "../../core/ir/index.ts";
import { awsUdpProblem, http3RefusedAnnotation } from "../../core/kubernetes-facts/index.ts";

/**
 * Decides whether the UDP ports for HTTP/3 are added to the Gateway's main Service. A load balancer may refuse the
 * whole Service if it has both TCP and UDP. So the ports are added only once the load balancer has an address, and are
 * removed if it then reports an error or loses the address. AWS reports no errors, so there they are added only if we
 * know that the load balancer can serve them.
 */
export function withServableHttp3Ports(proxy: Proxy, mainService: Service | undefined): Proxy {
  const { ports, deployment } = proxy;
  const { type = "LoadBalancer", udp, annotations } = deployment.service ?? {};
  const http3Ports = ports.filter(({ isForHttp3 }) => isForHttp3);
  if (http3Ports.length === 0 || udp !== undefined || (mainService?.spec?.type ?? type) !== "LoadBalancer")
    return proxy;
  const isHealthy = isLoadBalancerHealthy(mainService);
  const hasUdpPorts = mainService?.spec?.ports?.some(
    (each) => each.protocol === "UDP" && http3Ports.some(({ port }) => port === each.port),
  );
  const isRefused =
    mainService?.metadata.annotations?.[http3RefusedAnnotation] !== undefined || (hasUdpPorts === true && !isHealthy);
  const isServable = ({ port }: ProxyPort) =>
    mainService === undefined || awsUdpProblem(mainService, port) === undefined;
  if (isHealthy && !isRefused)
    return { ...proxy, ports: ports.filter((each) => !http3Ports.includes(each) || isServable(each)) };
  const service = { ...deployment.service, annotations: { ...annotations, [http3RefusedAnnotation]: "true" } };
  return {
    ...proxy,
    ports: ports.filter((each) => !http3Ports.includes(each)),
    ...(isRefused && { deployment: { ...deployment, service } }),
  };
}

function isLoadBalancerHealthy(mainService: Service | undefined): boolean {
  const { loadBalancer: { ingress = [] } = {}, conditions = [] } = mainService?.status ?? {};
  return (
    ingress.length > 0 &&
    !ingress.some((each) => each.ports?.some(({ error }) => Boolean(error))) &&
    !conditions.some((each) => each.type === "LoadBalancerPortsError" && each.status === "True")
  );
}
