// Prevents SSRF by external hostnames: they must not lead into the cluster, to loopback or to a metadata server.
import { reservedProxyPorts } from "../../core/ir/index.ts";
import { loopbackDomains, metadataServers } from "../../core/lib/index.ts";

/** Tells which DNS names are internal to the Kubernetes cluster. */
export type InClusterDnsNames = {
  /** The domain of the cluster's DNS. */
  readonly domain: string;
  /** Whether there is a Service, by `namespace/name`. */
  readonly hasService: (key: string) => boolean;
};

/** The domain of multi-cluster Services. https://kep.k8s.io/1645 */
const clustersetDomain = "clusterset.local";

export const defaultDnsDomain = "cluster.local";

/** Names inside the cluster end in `svc` or `pod`, and neither is a public top-level domain. */
const shortDomains = ["svc", "pod"];

export type HostnameProblem = { readonly reason: "BackendNotFound" | "RefNotPermitted"; readonly message: string };

const forbidden = (message: string): HostnameProblem => ({ reason: "RefNotPermitted", message });

/**
 * Why Envoy may not connect to a hostname, as a phrase that follows the name; undefined if it may. An external name
 * needs no ReferenceGrant, so it must not lead to anything inside the cluster. IP addresses belong in EndpointSlices,
 * where the API server checks them.
 */
export function hostnameProblem(
  hostname: string,
  { domain, hasService }: InClusterDnsNames,
): HostnameProblem | undefined {
  const name = hostname.toLowerCase().replace(/\.$/, "");
  if (parsesAsIpAddress(name)) return forbidden("is an IP address, which belongs in an EndpointSlice");
  if (!isHostname(name)) return { reason: "BackendNotFound", message: "is not a DNS name" };
  if (isInDomains(name, loopbackDomains)) return forbidden("is the proxy itself");
  if (isInDomains(name, metadataServers)) return forbidden("is the metadata server of a cloud");
  const labels = name.split(".");
  if (labels.length === 1) return forbidden("is a short name; use a fully qualified one");
  const [service = "", namespace = ""] = labels.slice(-2);
  const isOfCluster =
    isInDomains(name, [domain.toLowerCase(), defaultDnsDomain, clustersetDomain, ...shortDomains]) ||
    // A name may have a third label in front, which names a pod of the Service.
    (labels.length <= 3 && hasService(`${namespace}/${service}`));
  return isOfCluster ? forbidden("is an in-cluster name; refer to the Service in backendRefs instead") : undefined;
}

/**
 * Like `hostnameProblem`, but also refuses the ports that the proxy uses for itself, since the owner of a name can make
 * it resolve to the proxy.
 */
export const externalEndpointProblem = (
  { hostname, port }: { readonly hostname: string; readonly port: number },
  names: InClusterDnsNames,
): HostnameProblem | undefined =>
  hostnameProblem(hostname, names) ??
  (Object.values<number>(reservedProxyPorts).includes(port)
    ? forbidden(`cannot be used with port ${port}, which the proxy reserves for itself`)
    : undefined);

const isInDomains = (name: string, domains: readonly string[]): boolean =>
  domains.some((domain) => name === domain || name.endsWith(`.${domain}`));

/**
 * Whether a resolver reads the name as an address: `127.1`, `0x7f.1`, `017700000001` and `2130706433` are all
 * 127.0.0.1. No name ends in a number. https://url.spec.whatwg.org/#ends-in-a-number-checker
 */
const parsesAsIpAddress = (name: string): boolean =>
  /(^|\.)(\d+|0x[\da-f]*)$/.test(name) || /^\[?[\da-f.]*:[\da-f:.]*(%.*)?\]?$/.test(name);

/** Whether a name is a valid hostname. Envoy refuses to resolve anything else. */
const isHostname = (name: string): boolean =>
  name.length <= 253 && /^[a-z0-9_]([-a-z0-9_]*[a-z0-9_])?(\.[a-z0-9_]([-a-z0-9_]*[a-z0-9_])?)*$/.test(name);
