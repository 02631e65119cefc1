import type { UpstreamMtls } from "./mtls.ts";
import type { Origin } from "./origin.ts";
import type { RequestFilter } from "./request-filter.ts";
import type { Shedding, TrafficPolicy } from "./traffic-policy.ts";

/** A backend as proxies see it. Named by identity and policy (`namespace/service|port|…`), never by the route that uses it, so routes share it. */
export type Cluster = {
  readonly name: string;
  readonly origin: Origin;
  readonly endpoints: /** By EDS; the resource in the `endpoints` table has the cluster's own name. */
    | { readonly kind: "eds" }
    /** The cluster never has endpoints, because connections to the backend are not allowed. */
    | { readonly kind: "none" }
    /** For upgrades: each attempt goes to the next of these clusters. */
    | { readonly kind: "attempts"; readonly clusters: readonly string[] }
    /** A request or connection goes to the first of these that takes it. */
    | { readonly kind: "failover"; readonly members: readonly FailoverMember[] }
    /** For a receiver: this port of the pod that the caller has dialled, with the caller's version of HTTP. */
    | { readonly kind: "pod"; readonly port: number }
    /** An external name: resolved by Envoy. */
    | { readonly kind: "dns"; readonly hostname: string; readonly port: number };
  /** From the Service port's `appProtocol`. */
  readonly protocol: "http1" | "http2" | "websocket" | "tcp" | "udp";
  readonly connectTimeoutMs: number;
  /**
   * Set if only rules with a `retry` of their own use the cluster. Any other cluster has the default retry policy,
   * which Envoy would prefer to that of a route. Statistics and access logs call the cluster `statsName`.
   */
  readonly ruleRetries?: { readonly statsName: string };
  /** A rule with sessions uses it. Its draining endpoints still get the requests of their sessions. */
  readonly hasSessions?: true;
  /** Like `hasSessions`, for a rule's own cluster, whose weighted endpoints stand for several backends. */
  readonly keepsSessions?: true;
  /** For the attempts of upgrades on a rule with sessions: it takes the endpoint of the session from the request's metadata. */
  readonly followsSession?: true;
  /** A filter names the endpoints for each request, in its metadata. */
  readonly followsPicker?: true;
  /** Connections use TLS, and Envoy verifies the backend's certificate. */
  readonly tls?: UpstreamTls;
  /** It leads to an enrolled port. Never together with `tls` or `proxyProtocol`. A cluster that tries others has that of the first. */
  readonly mtls?: UpstreamMtls;
  /** Connections begin with a header of this version of the PROXY protocol. */
  readonly proxyProtocol?: "V1" | "V2";
  /** As in `ClientSettings`. */
  readonly keepaliveMs?: number;
  /** Each connection of a client has connections to the backend of its own. */
  readonly isPerClient?: true;
  readonly traffic?: TrafficPolicy;
  /** Filters with the trait `runsInCluster`. Never empty. */
  readonly credentials?: readonly RequestFilter[];
  /** Credentials get their tokens through it. */
  readonly servesTokens?: true;
  /** For sessions with standbys: it has the endpoints of these clusters, and uses later ones only while the earlier have none. */
  readonly priorities?: readonly string[];
  /** Set for a member of failover clusters, which recognize its endpoints by it. */
  readonly label?: string;
};

/** A primary or a standby. The failover cluster adds its credentials, and sheds its load. */
export type FailoverMember = Pick<Cluster, "credentials"> & {
  readonly cluster: string;
  readonly label: string;
  readonly isHttp2?: true;
  /** Replaces the host of its requests. */
  readonly host?: string;
  readonly shedding?: Shedding;
};

/** The clusters of the primary and its standbys. Empty for a cluster without standbys. */
export const membersOf = ({ endpoints, priorities = [] }: Cluster): readonly string[] =>
  endpoints.kind === "failover" ? endpoints.members.map(({ cluster }) => cluster) : priorities;

/** The host that calls to a backend name if nothing better is known. */
export function hostOf({ origin: { kind, namespace, name }, tls, endpoints }: Cluster): string {
  if (kind === "Service") return `${name}.${namespace}.svc`;
  if (kind === "ServiceImport") return `${name}.${namespace}.svc.clusterset.local`;
  return tls?.serverName || (endpoints.kind === "dns" ? endpoints.hostname : `${name}.${namespace}.svc`);
}

export type UpstreamTls = {
  /** Sent as SNI. */
  readonly serverName: string;
  readonly authorities:
    | { readonly kind: "system" }
    /** Any certificate is accepted. */
    | { readonly kind: "unverified" }
    /** Never empty. */
    | { readonly kind: "bundle"; readonly pem: string };
  /** The client certificate for backends that request one: a name in the `secrets` table. */
  readonly clientCertificate?: string;
  /** The backend's certificate must have one of these. Empty only if it is not verified. */
  readonly subjectAltNames: readonly { readonly kind: "dns" | "uri"; readonly value: string }[];
};

/** The addresses of a cluster. Their changes skip the batch of route changes. */
export type Endpoints = {
  readonly cluster: string;
  /** Sorted by address and port. Draining ones are listed only for sessions. */
  readonly addresses: readonly EndpointAddress[];
};

export type EndpointAddress = {
  readonly address: string;
  readonly port: number;
  readonly zone?: string;
  /** The topology hints: the zones and nodes whose clients should prefer it. Never empty. */
  readonly forZones?: readonly string[];
  readonly forNodes?: readonly string[];
  /** The relative weight. Either all endpoints have one, or none. */
  readonly weight?: number;
  /** Its cluster's place in `priorities`. Default: 0. */
  readonly priority?: number;
  /** Gets only requests of existing sessions, and only if the cluster keeps sessions. */
  readonly isDraining?: true;
};

/** The name of a cluster in Envoy's statistics, where a dot would end it. */
export const statsNameOf = ({ ruleRetries, name }: Cluster): string =>
  (ruleRetries?.statsName ?? name).replaceAll(".", "_");
