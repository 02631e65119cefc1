// Derives a Gateway's placement from its Services, pods and nodes: its addresses, and where its Envoys bind.
import { isIP } from "node:net";
import type { Service } from "@gatewright/crd-types/core/v1";
import { awsProblemsOf } from "../../../../core/kubernetes-facts/index.ts";
import type { PlacedAddress, Placement } from "../../../../gatewayapi/index.ts";
import type { ReadyPod } from "./proxy-parts.ts";

export type ProxyNetworkState = {
  readonly services: readonly Service[];
  /** The addresses of nodes by name, for host ports and Services of type NodePort. */
  readonly nodeAddresses: ReadonlyMap<string, readonly string[]>;
  readonly readyPods: readonly ReadyPod[];
  /** Whether the proxies are meant to take ports of their nodes. */
  readonly hasHostPorts?: boolean;
  /** Ports that the proxy itself needs, with the reason. */
  readonly reservedPorts: ReadonlyMap<number, string>;
};

/** Envoys bind the listeners' ports even before there is an address, so that the first client is served. */
export function observedPlacement({
  services,
  reservedPorts,
  hasHostPorts = false,
  ...nodes
}: ProxyNetworkState): Placement {
  const hasIPv6 = services.some(({ spec }) => spec?.ipFamilies?.includes("IPv6") === true);
  const isExternal = hasHostPorts || !services.every(isClusterInternal);
  // The cluster IPs: first those of ClusterIP Services, then those of LoadBalancer and NodePort Services. Within each
  // group, the Gateway's main Service comes first.
  const internal = [
    ...services.filter(isClusterInternal),
    ...services.filter((service) => !isClusterInternal(service)),
  ].flatMap(clusterAddresses);
  const serviceAddresses = services.flatMap((service) => externalAddresses(service, nodes));
  const hosts = nodes.readyPods.filter(({ hostPorts }) => hostPorts.length > 0);
  const external =
    serviceAddresses.length > 0 ? serviceAddresses : addressesOfNodes(services[0]?.spec, nodes.nodeAddresses, hosts);
  const boundPorts = commonHostNetworkPorts(nodes.readyPods);
  // If no Service has an external address but the pods have host ports, clients use those, so we report no problem of a
  // load balancer.
  const balancerProblem = serviceAddresses.length === 0 && hasHostPorts ? undefined : balancerProblemOf(services);
  return {
    ...(balancerProblem !== undefined && { balancerProblem }),
    addresses: distinctAddresses(isExternal ? external : internal),
    ...(isExternal && internal.length > 0 && { furtherAddresses: distinctAddresses(internal) }),
    // Bind a dual-stack socket only if a Service has IPv6. Then the pods have IPv6 too; otherwise binding might fail.
    bind: (port) => (hasIPv6 ? { address: "::", port, ipv4Compat: true } : { address: "0.0.0.0", port }),
    unavailablePorts: reservedPorts,
    ...(boundPorts && { onlyPorts: boundPorts }),
  };
}

/**
 * The ports that all pods in the host's network have reserved. An Envoy there may bind only these, since another
 * Gateway may have the others.
 */
function commonHostNetworkPorts(pods: readonly ReadyPod[]): readonly number[] | undefined {
  const lists = pods.filter(({ hostNetwork }) => hostNetwork).map(({ hostPorts }) => hostPorts);
  return lists[0]?.filter((port) => lists.every((list) => list.includes(port)));
}

const isClusterInternal = ({ spec }: Service): boolean => spec?.type !== "LoadBalancer" && spec?.type !== "NodePort";

function clusterAddresses({ spec }: Service): readonly PlacedAddress[] {
  const clusterIPs = spec?.clusterIPs ?? [spec?.clusterIP ?? ""];
  return clusterIPs
    .filter((ip) => isIP(ip) !== 0)
    .map((value) => ({ type: "IPAddress", value, routability: "Cluster" }));
}

type NodesAndPods = Pick<ProxyNetworkState, "nodeAddresses" | "readyPods">;

function externalAddresses({ spec, status }: Service, nodes: NodesAndPods): readonly PlacedAddress[] {
  if (spec?.type === "LoadBalancer")
    return (status?.loadBalancer?.ingress ?? []).flatMap(({ ip = "", hostname = "" }): readonly PlacedAddress[] => [
      ...(ip === "" ? [] : [{ type: "IPAddress", value: ip } as const]),
      ...(hostname === "" ? [] : [{ type: "Hostname", value: hostname } as const]),
    ]);
  if (spec?.type !== "NodePort") return [];
  return addressesOfNodes(
    spec,
    nodes.nodeAddresses,
    spec.externalTrafficPolicy === "Local" ? nodes.readyPods : undefined,
  );
}

/** The addresses of all nodes, or of those with one of the pods, in the IP families of the Service. */
function addressesOfNodes(
  spec: Service["spec"],
  nodeAddresses: NodesAndPods["nodeAddresses"],
  pods: readonly ReadyPod[] | undefined,
): readonly PlacedAddress[] {
  const ipFamilies = spec?.ipFamilies ?? ["IPv4"];
  const names = pods && new Set(pods.map(({ node }) => node));
  return [...nodeAddresses]
    .filter(([name]) => names?.has(name) ?? true)
    .flatMap(([, addresses]) => addresses)
    .filter((ip) => ipFamilies.includes(isIP(ip) === 6 ? "IPv6" : "IPv4"))
    .map((value) => ({ type: "IPAddress", value }));
}

/** Removes duplicates, since two Services may share the address of a load balancer. */
const distinctAddresses = (addresses: readonly PlacedAddress[]): readonly PlacedAddress[] => [
  ...new Map(addresses.map((address) => [`${address.type} ${address.value}`, address])).values(),
];

/** Why the load balancers of a Gateway do not serve all of its ports; undefined if nothing says so. */
export function balancerProblemOf(services: readonly Service[]): string | undefined {
  const balancers = services.filter(({ spec }) => spec?.type === "LoadBalancer");
  const served = new Set(balancers.filter(hasAddress).flatMap(protocolsOf));
  const problems = balancers.flatMap((service) => {
    const protocols = protocolsOf(service);
    const errors = loadBalancerErrorsOf(service);
    const isMixed = protocols.length > 1;
    // Most cloud providers report a refused protocol only in an event, so we infer the refusal when no load balancer
    // with an address has that protocol. If none has an address yet, one with a single protocol is probably just
    // pending.
    const isUnserved = protocols.some((protocol) => !served.has(protocol)) && (isMixed || served.size > 0);
    if (errors.length === 0 && !isUnserved) return awsProblemsOf(service);
    const what = errors.length > 0 ? `reports ${errors.join(", ")}` : "has no address yet (see its events)";
    return [`the load balancer of Service ${service.metadata.name} ${what}${isMixed ? mixedProtocolHint : ""}`];
  });
  return problems.length === 0 ? undefined : problems.join("; ");
}

const mixedProtocolHint = "; if it cannot combine TCP and UDP, set spec.proxy.service.udp in a MeshConfig";

const hasAddress = ({ status }: Service): boolean =>
  (status?.loadBalancer?.ingress ?? []).some(({ ip = "", hostname = "" }) => ip !== "" || hostname !== "");

const protocolsOf = ({ spec }: Service): readonly string[] => [
  ...new Set((spec?.ports ?? []).map(({ protocol = "TCP" }) => protocol)),
];

/**
 * The errors that a load balancer reports in its Service's status:
 * https://github.com/kubernetes/enhancements/tree/master/keps/sig-network/1435-mixed-protocol-lb
 */
function loadBalancerErrorsOf({ status }: Service): readonly string[] {
  const ofConditions = (status?.conditions ?? [])
    .filter(({ type, status: conditionStatus }) => type === "LoadBalancerPortsError" && conditionStatus === "True")
    .map(({ reason, message }) => (message === "" ? reason : `${reason} (${message})`));
  const ofPorts = (status?.loadBalancer?.ingress ?? [])
    .flatMap(({ ports = [] }) => ports)
    // The API's schema calls `error` required, but a healthy port lacks it.
    .filter(({ error }) => Boolean(error))
    .map(({ port, protocol, error }) => `${error} for ${protocol} port ${port}`);
  return [...new Set([...ofConditions, ...ofPorts])];
}
