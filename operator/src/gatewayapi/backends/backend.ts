// Translates a port of a Service to an Envoy cluster, with its protocol, BackendTLSPolicy and ServicePolicy.
import type { ServicePolicySpec } from "@gatewright/crd-types/config/v1";
import type { Service, ServicePort } from "@gatewright/crd-types/core/v1";
import type { EndpointSlice } from "@gatewright/crd-types/discovery/v1";
import type { Cluster, RequestFilter, SessionPersistence } from "../../core/ir/index.ts";
import { compareText } from "../../core/lib/index.ts";
import { type BackendProtocol, h2c, needsTls, parseAppProtocol } from "./app-protocol.ts";
import type { BackendId, BackendTransport } from "./backend-id.ts";
import { backendClusterName, unverifiedClusterName } from "./cluster-name.ts";
import {
  type BackendTls,
  type BackendTlsView,
  clusterIpOf,
  clusterSettingsOfPolicy,
  type ServicePolicies,
} from "../policies/index.ts";
import type { CauseSubject, Problem } from "../problem.ts";
import { findSlicePort, isEndpointReady, portSource, type PortSource } from "./endpoint-port.ts";
import { externalEndpointProblem, type InClusterDnsNames } from "./hostname.ts";
import { describeBackend, formatBackendName, missingBackendCause } from "../backend-objects.ts";
import type { GuardLoss } from "../guard-losses.ts";
import { declaresPlainText, describeLostTls, type LostTlsLookup } from "./lost-tls.ts";
import type { PodSelector } from "./selectors.ts";

/** A resolved port of a backend, in a table keyed by `formatBackendKey`. */
export type BackendView =
  | {
      readonly kind: "service";
      readonly cluster: Cluster;
      readonly endpoints: EndpointsSource;
      readonly session?: SessionPersistence;
      readonly picker?: BackendEndpointPicker;
      /** The key of an HTTPFilter, valid or not, that is meant to keep some clients away from this backend. */
      readonly guard?: string;
      /** Set if `guard` is the key of a TrafficExtension instead. */
      readonly guardKind?: "TrafficExtension";
      /** The guards that this port has lost. Never empty. */
      readonly losses?: readonly GuardLoss[];
      /** The keys of the TrafficExtensions of this port that opt in to running at Gateways. Never empty. */
      readonly extensions?: readonly string[];
      /** Set if the traffic that rules forward to this backend needs further clusters, for credentials or failover. */
      readonly forwarded?: ForwardingClusters;
      /**
       * Set if this transport forwards connections, and failover backends that accept only HTTP requests are left out.
       */
      readonly lacksStandbys?: true;
      readonly enrolled?: MtlsBackend;
    }
  | ({ readonly kind: "invalid"; readonly reason: InvalidReason } & Pick<Problem, "subject" | "message">);

/** A port whose ServicePolicy sets `mtls`. */
export type MtlsBackend = {
  readonly policy: string;
  /**
   * Set if requests pass a receiver, the Envoy on the pod's node. `own`: it is in this cluster, and runs the backend's
   * filters. `exporter`: it is in another cluster, and runs the filters of the Service there.
   */
  readonly receiver?: "own" | "exporter";
  /**
   * Set if the port's `callers` name a node. That matters because a node uses its identity for the calls of filters
   * from any namespace.
   */
  readonly admitsNodes?: true;
  /** The cluster that the port would have without mTLS. */
  readonly plain: Cluster;
};

export type ForwardingClusters = {
  /** The backend's cluster with its credentials added. */
  readonly cluster: Cluster;
  /**
   * Set if the backend has failover backends. `standbys` has the cluster of each, and `servers` has the keys of the
   * backends that Envoy calls to get their credentials.
   */
  readonly failover?: {
    readonly cluster: Cluster;
    /**
     * Replaces `cluster` for rules with sessions. Set only if some failover backend has the same settings as the
     * primary.
     */
    readonly forSessions?: Cluster;
    readonly standbys: readonly Cluster[];
    readonly servers: readonly string[];
  };
};

/** Resolves a backend by its `formatBackendKey`. */
export type BackendReader = (key: string) => BackendView;

/**
 * The filter that chooses a backend's endpoints, and the cluster of the server that it asks. The filter may call a
 * variant of that cluster.
 */
export type BackendEndpointPicker = { readonly filter: RequestFilter; readonly cluster: Cluster };

type InvalidReason = "BackendNotFound" | "GuardLost" | "InvalidBackend" | "RefNotPermitted" | "UnsupportedProtocol";

/** How the endpoints of a Service's port are found in EndpointSlices. */
export type EndpointsSource = PortSource & {
  /** The IP family whose endpoints are used, since a dual-stack Service lists each pod in two slices. */
  readonly preferredFamily: "IPv4" | "IPv6" | undefined;
  /** Set for a backend that selects pods itself. */
  readonly selector?: PodSelector;
  /** The ports of each pod. Default: `targetPort`. */
  readonly podPorts?: readonly number[];
  /**
   * The IP of a ServiceImport, or a cluster IP. With `isOnly` it is always used; otherwise only while there is no
   * EndpointSlice.
   */
  readonly imported?: { readonly address: string; readonly port: number; readonly isOnly: boolean };
};

export const connectTimeoutMs = 5_000;

export const invalidBackend = (reason: InvalidReason, message: string, subject?: CauseSubject): BackendView => ({
  kind: "invalid",
  reason,
  ...(subject && { subject }),
  message,
});

export const missingBackend = (backend: BackendId): BackendView => ({
  kind: "invalid",
  reason: "BackendNotFound",
  ...missingBackendCause(formatBackendName(backend)),
});

/** The backend for a cluster that has a DNS name, but no Service. */
export const urlBackend = (cluster: Cluster): BackendView => ({
  kind: "service",
  cluster,
  endpoints: { ...portSource(undefined, "TCP"), preferredFamily: undefined },
});

export type BackendSources = {
  /** The Service, or a backend of another kind in the form of a Service. */
  readonly service: Service | undefined;
  /** The Service's EndpointSlices of type FQDN, sorted by name. */
  readonly fqdnSlices: readonly EndpointSlice[];
  readonly policyFor: BackendTls["policyFor"];
  readonly settingsFor: ServicePolicies["settingsFor"];
  readonly lostTlsOf?: LostTlsLookup | undefined;
  readonly clusterNames: InClusterDnsNames;
  /** Describes the guard that requests to the port of this name would bypass, if there is one. */
  readonly bypassAt?: (portName: string) => string | undefined;
};

export function translateBackend(
  backend: BackendId & { readonly transport: BackendTransport },
  { service, fqdnSlices, clusterNames, bypassAt, lostTlsOf, ...policies }: BackendSources,
): BackendView {
  const { port: number, transport } = backend;
  const name = formatBackendName(backend);
  const title = describeBackend(name);
  if (service === undefined) return missingBackend(backend);
  const isExternalName = service.spec?.type === "ExternalName";
  const l4Protocol = transport === "udp" ? "UDP" : "TCP";
  const port = service.spec?.ports?.find(
    (candidate) => candidate.port === number && protocolOfPort(candidate) === l4Protocol,
  );
  if (port === undefined && !isExternalName) return unknownPortError(title, service, number, l4Protocol);
  const bypass = guardBypassAtPort(port, bypassAt);
  if (bypass !== undefined) return invalidBackend("RefNotPermitted", `${title} cannot be used: ${bypass}`);
  const { policy, spec, settings, appProtocol } = policiesOf(name, port, transport, policies);
  const protocol = backendProtocolOf(appProtocol, transport, policy !== undefined);
  if (protocol === undefined)
    return invalidBackend(
      "UnsupportedProtocol",
      `port ${number} of ${title} has the appProtocol ${port?.appProtocol}, which is not supported`,
    );
  const lostTls = policy ? undefined : lostTlsAt(backend, port, lostTlsOf);
  if (lostTls !== undefined)
    return invalidBackend("GuardLost", `port ${number} of ${title} ${describeLostTls(lostTls, transport, protocol)}`);
  const endpoints = endpointsSource(service, port, l4Protocol);
  const dns = isExternalName ? externalNameOf(service, number) : fqdnEndpoint(fqdnSlices, endpoints);
  const dnsError = dns && dnsEndpointError(dns, title, isExternalName, clusterNames);
  if (dnsError !== undefined) return dnsError;
  const cluster = {
    ...clusterOf(backend, backendClusterName(backend, protocol.mark, policy !== undefined), protocol, dns),
    ...settings,
    ...(hasAffinity(service, spec?.loadBalancing) && { hasAffinity: true as const }),
  };
  const view = withTlsPolicy(cluster, endpoints, policy);
  return routeToClusterIp(view, spec, service, number) ?? view;
}

const lostTlsAt = (
  backend: BackendId & { readonly transport: BackendTransport },
  port: ServicePort | undefined,
  lostTlsOf: LostTlsLookup | undefined,
) => (isRawTransport(backend.transport) || declaresPlainText(port) ? undefined : lostTlsOf?.(backend));

const externalNameOf = ({ spec }: Service, port: number) => ({ hostname: spec?.externalName ?? "", port });

function dnsEndpointError(
  dns: { readonly hostname: string; readonly port: number },
  title: string,
  isExternalName: boolean,
  clusterNames: InClusterDnsNames,
): BackendView | undefined {
  if (dns.hostname === "") return invalidBackend("BackendNotFound", `${title} has no externalName`);
  const problem = externalEndpointProblem(dns, clusterNames);
  const what = `${isExternalName ? "externalName" : "the endpoint"} ${JSON.stringify(dns.hostname)}`;
  return problem && invalidBackend(problem.reason, `${what} of ${title} ${problem.message}`);
}

/** The backend with the Service's cluster IP in place of its endpoints, if its policy asks for that. */
function routeToClusterIp(
  view: BackendView,
  spec: ServicePolicySpec | undefined,
  service: Service,
  port: number,
): BackendView | undefined {
  const address = spec?.routeTo === "ClusterIP" ? clusterIpOf(service) : undefined;
  if (address === undefined || view.kind === "invalid" || view.cluster.endpoints.kind !== "eds") return undefined;
  return {
    ...view,
    cluster: { ...view.cluster, traffic: { ...view.cluster.traffic, usesClusterIp: true } },
    endpoints: { ...view.endpoints, imported: { address, port, isOnly: true } },
  };
}

/**
 * Whether the Service's `sessionAffinity` applies. A policy's load balancing replaces it. But a policy's hash applies
 * only to requests, so connections keep the affinity.
 */
const hasAffinity = ({ spec }: Service, loadBalancing: ServicePolicySpec["loadBalancing"]): boolean =>
  spec?.sessionAffinity === "ClientIP" && (loadBalancing === undefined || loadBalancing.hashBy !== undefined);

const guardBypassAtPort = (port: ServicePort | undefined, bypassAt: BackendSources["bypassAt"]) =>
  bypassAt?.(port?.name ?? "");

type TlsPolicy = Pick<BackendTlsView, "tls">;

const appProtocols = { HTTP1: "http", HTTP2: "http2", Auto: "http" } as const;

/** Looks up the BackendTLSPolicy and the ServicePolicy of a port. */
function policiesOf(
  service: string,
  port: ServicePort | undefined,
  transport: BackendTransport,
  { policyFor, settingsFor }: Pick<BackendSources, "policyFor" | "settingsFor">,
) {
  const { name = "", appProtocol } = port ?? {};
  const spec = transport === "udp" ? undefined : settingsFor(service, name);
  if (spec === "unread") return { policy: { tls: undefined }, spec: undefined, settings: undefined, appProtocol };
  const policy = isRawTransport(transport) ? undefined : (policyFor(service, name) ?? unverifiedTls(spec));
  // A port that asks for TLS never gets plain text, whatever version of HTTP is set. And without TLS, there is no ALPN.
  const lacksTls = policy === undefined && (needsTls(appProtocol) || spec?.protocol === "Auto");
  return {
    policy,
    spec,
    settings: spec && clusterSettingsOfPolicy(spec),
    appProtocol: spec?.protocol === undefined || lacksTls ? appProtocol : appProtocols[spec.protocol],
  };
}

const unverifiedTls = (spec: ServicePolicySpec | undefined): TlsPolicy | undefined =>
  spec?.unverifiedTLS && {
    tls: { serverName: spec.unverifiedTLS.hostname ?? "", authorities: { kind: "unverified" }, subjectAltNames: [] },
  };

export const backendOriginOf = ({ kind, key }: BackendId): Cluster["origin"] => {
  const [namespace = "", name = ""] = key.split("/");
  return { kind, namespace, name };
};

const clusterOf = (
  backend: BackendId,
  name: string,
  { protocol }: BackendProtocol,
  dns: ReturnType<typeof fqdnEndpoint>,
): Cluster => ({
  name,
  origin: backendOriginOf(backend),
  endpoints: dns === undefined ? { kind: "eds" } : { kind: "dns", ...dns },
  protocol,
  connectTimeoutMs,
});

/**
 * A backend with the TLS of its policy. Without a usable CA there is no connection to the backend: requests get 503.
 */
function withTlsPolicy(cluster: Cluster, endpoints: EndpointsSource, policy: TlsPolicy | undefined): BackendView {
  const view = { kind: "service", cluster, endpoints } as const;
  if (policy === undefined) return view;
  const { tls } = policy;
  if (tls === undefined) return { ...view, cluster: { ...cluster, endpoints: { kind: "none" } } };
  const name = tls.authorities.kind === "unverified" ? unverifiedClusterName(cluster.name) : cluster.name;
  return { ...view, cluster: { ...cluster, tls, name } };
}

/** Whether the transport forwards bytes unchanged. */
export const isRawTransport = (transport: BackendTransport): transport is "tcp" | "udp" =>
  transport === "tcp" || transport === "udp";

export function backendProtocolOf(
  appProtocol: string | undefined,
  transport: BackendTransport,
  isTls: boolean,
): BackendProtocol | undefined {
  // The protocol on a passed-through connection is unknown.
  if (isRawTransport(transport)) return { protocol: transport, mark: transport };
  if (transport === "reencrypt") return { protocol: "tcp", mark: "tcp" };
  const stated = parseAppProtocol(appProtocol, isTls);
  // gRPC needs HTTP/2, whether the Service says so or not.
  return stated && transport === "grpc" ? h2c : stated;
}

const protocolOfPort = ({ protocol = "TCP" }: ServicePort): string => protocol;

function unknownPortError(title: string, service: Service, number: number, l4Protocol: string): BackendView {
  const other = service.spec?.ports?.find(({ port }) => port === number);
  if (other !== undefined)
    return invalidBackend(
      "UnsupportedProtocol",
      `port ${number} of ${title} is ${protocolOfPort(other)}, not ${l4Protocol}`,
    );
  return invalidBackend("BackendNotFound", `${title} has no port ${number}`);
}

const endpointsSource = (
  { spec }: Service,
  port: ServicePort | undefined,
  protocol: PortSource["protocol"],
): EndpointsSource => ({
  ...portSource(port, protocol, spec?.ports),
  preferredFamily: spec?.ipFamilies?.length === 2 ? asFamily(spec.ipFamilies[0]) : undefined,
});

const asFamily = (family: string | undefined): "IPv4" | "IPv6" | undefined =>
  family === "IPv4" || family === "IPv6" ? family : undefined;

/**
 * The host and port from EndpointSlices with FQDNs. EDS carries only addresses, so Envoy resolves such an endpoint by
 * DNS. Only the alphabetically first name is used.
 */
function fqdnEndpoint(
  slices: readonly EndpointSlice[],
  source: EndpointsSource,
): { readonly hostname: string; readonly port: number } | undefined {
  const found = slices.flatMap(({ endpoints = [], ports = [] }) => {
    const port = findSlicePort(ports, source);
    if (port === undefined) return [];
    return endpoints
      .filter(isEndpointReady)
      .flatMap(({ addresses: [hostname] }) => (hostname === undefined ? [] : [{ hostname, port }]));
  });
  return found.toSorted((left, right) => compareText(left.hostname, right.hostname)).at(0);
}
