// Formats and parses Envoy cluster names, `backend|port|marks|certificate`. Marks name the protocol and variant. It
// names no route, so routes share the cluster, and an edit of a route never renames it.
import { hash } from "node:crypto";
import { objectKey } from "../../core/store/index.ts";
import { type BackendId, filterOfUrlBackend, formatBackendKey, parseBackendKey } from "./backend-id.ts";

const tlsMark = "tls";

/**
 * The marks for TLS that an XBackend sets, without and with a client certificate of its own. An XBackend never presents
 * the certificate of a Gateway.
 */
const ownTlsMarks = { server: "server-tls", mutual: "mutual-tls" } as const;

/** How a cluster uses TLS. `true` means TLS with the client certificate of the Gateway, if that has one. */
export type TlsUse = boolean | keyof typeof ownTlsMarks;

const markOfTls = (use: TlsUse): string | undefined => (use === true ? tlsMark : use ? ownTlsMarks[use] : undefined);

const joinMarks = (...marks: readonly (string | undefined)[]): string =>
  marks.filter((each) => each !== undefined).join("+");

export function tlsUseOf(cluster: string): TlsUse {
  const { marks } = parseClusterName(cluster);
  return ([true, "server", "mutual"] as const).find((use) => marks.includes(markOfTls(use) ?? "")) ?? false;
}

/** The mark of the cluster variant for rules that set `retry`. */
const ruleRetriesMark = "rule-retries";

/** Names the cluster of a backend. `mark` stands for the protocol, and is undefined for HTTP/1.1. */
export function backendClusterName(backend: BackendId, mark: string | undefined, tls: TlsUse): string {
  const port = formatBackendKey(backend);
  const marks = joinMarks(mark, markOfTls(tls));
  return marks === "" ? port : `${port}|${marks}`;
}

const unverifiedMark = "unverified";

/** Names the variant of a TLS cluster that accepts any certificate. A GatewayClass may forbid such clusters. */
export const unverifiedCluster = (cluster: string): string => `${cluster}+${unverifiedMark}`;

export const isUnverified = (cluster: string): boolean =>
  cluster.includes(unverifiedMark) && parseClusterName(cluster).marks.includes(unverifiedMark);

function parseClusterName(cluster: string): {
  readonly port: string;
  readonly marks: readonly string[];
  readonly certificate: string | undefined;
} {
  const [service = "", port = "", marks = "", certificate] = cluster.split("|");
  return { port: `${service}|${port}`, marks: marks === "" ? [] : marks.split("+"), certificate };
}

/** The keys of the backends that a cluster may come from. */
export function backendKeysOfCluster(cluster: string): readonly string[] {
  const { port, marks } = parseClusterName(cluster);
  if (marks.includes("udp")) return [`${port}|udp`];
  if (marks.includes("tcp")) return [`${port}|tcp`, `${port}|reencrypt`];
  return [port, `${port}|grpc`];
}

/** Names the variant of a cluster that presents a Gateway's client certificate. Only TLS clusters have one. */
export const withClientCertificate = (cluster: string, certificate: string | undefined): string =>
  certificate !== undefined && parseClusterName(cluster).marks.includes(tlsMark)
    ? `${cluster}|${certificate}`
    : cluster;

/** The cluster for rules that set `retry`. Apply it before `withClientCertificate`. */
export const withRuleRetries = (cluster: string): string => withMark(cluster, ruleRetriesMark);

function withMark(cluster: string, mark: string): string {
  const { port, marks } = parseClusterName(cluster);
  return `${port}|${joinMarks(...marks, mark)}`;
}

/** A cluster's name without the marks of its variants: only the backend and its port. */
export const withoutMarks = (cluster: string): string => parseClusterName(cluster).port;

const idOf = (parts: readonly string[]): string => hash("sha256", parts.join()).slice(0, 8);

/**
 * Names the variant of a cluster that adds credentials. The name depends on the headers that carry them. So a new
 * header means a new cluster, and a route uses that cluster only after the update that also makes it hide the header.
 */
export const withCredentials = (cluster: string, headers: readonly string[]): string =>
  withMark(cluster, `credentials-${idOf(headers)}`);

/**
 * Names the variant of a cluster that uses mTLS. Since the name differs, one update of a route changes both its cluster
 * and its filters.
 */
export const mtlsCluster = (cluster: string): string => withMark(cluster, "mtls");

const podMark = "pod-";

/** Names the cluster by which a receiver of mTLS reaches one port of its pods. */
export const podCluster = (cluster: string, port: number): string => withMark(cluster, `${podMark}${port}`);

export const isPodCluster = (cluster: string): boolean =>
  cluster.includes(podMark) && parseClusterName(cluster).marks.some((mark) => mark.startsWith(podMark));

const namespaceMark = "for-";

/** Names the copy of a cluster that one other namespace uses. Apply it before the marks of other variants. */
export const namespaceCluster = (cluster: string, namespace: string): string =>
  withMark(cluster, namespaceMark + namespace);

const bufferMark = "buffer-";

/** The rules of one namespace whose filters can buffer this many bytes of a request. */
export type BufferUse = { readonly namespace: string; readonly bytes: number };

/**
 * Names the variant of a cluster that counts only the requests of these rules. It may be applied before or after
 * `withRuleRetries` and `upgradeClustersOf`, with the same result.
 */
export function withBuffer(cluster: string, { namespace, bytes }: BufferUse): string {
  const { port, marks } = parseClusterName(cluster);
  const at = marks.findIndex((mark) => mark === ruleRetriesMark || upgradeMarks.some((each) => each === mark));
  return `${port}|${joinMarks(...marks.toSpliced(at === -1 ? marks.length : at, 0, `${bufferMark}${bytes}-${namespace}`))}`;
}

function parseBufferMark(mark: string): BufferUse {
  const [, bytes, ...namespace] = mark.split("-");
  return { namespace: namespace.join("-"), bytes: Number(bytes) };
}

const tokensMark = "tokens";

/** Names the variant of a cluster through which Envoy fetches the tokens for credentials. */
export const tokenCluster = (cluster: string): string => withMark(cluster, tokensMark);

const memberMarks = ["member", "last-member"] as const;

/** Names the variant of a backend's cluster that serves as a member of a failover cluster. */
export const memberName = (cluster: string, isLast: boolean): string =>
  withMark(cluster, isLast ? "last-member" : "member");

/**
 * Names a failover cluster. The name depends on the members and on the `headers` of their credentials, so after a
 * change, routes switch only once the new cluster is warm. It has a variant for a client certificate if one of the
 * members has one.
 */
export function failoverName(primary: string, members: readonly string[], headers: readonly string[]): string {
  const id = idOf([...members, ...headers]);
  const tls = members.some((member) => tlsUseOf(member) === true);
  const { port, marks } = parseClusterName(primary);
  return `${port}|${joinMarks(marks.includes("tcp") ? "tcp" : undefined, `failover-${id}`, markOfTls(tls))}`;
}

/** Names the cluster that has the endpoints of all the clusters `priorities`, and prefers them in that order. */
export const withPriorities = (cluster: string, priorities: readonly string[]): string =>
  withMark(cluster, `priorities-${idOf(priorities)}`);

const upgradeMarks = ["upgrades", "http1", "session-upgrades", "session-http1", "session-http2"] as const;

/**
 * Names the clusters for upgrade requests, such as WebSockets, to a backend with HTTP/2: the one that the route names,
 * and the two that this one tries. Apply it before `withClientCertificate`.
 */
export function upgradeClustersOf(
  cluster: string,
  hasSessions = false,
): readonly [upgrades: string, http1: string, http2: string] {
  const { port, marks } = parseClusterName(cluster);
  const marked = (mark: (typeof upgradeMarks)[number]) => `${port}|${[...marks, mark].join("+")}`;
  return hasSessions
    ? [marked("session-upgrades"), marked("session-http1"), marked("session-http2")]
    : [marked("upgrades"), marked("http1"), cluster];
}

const pickerMarks = { anyTls: "any-tls", watched: "watched" } as const;

export type PickerVariant = {
  /** Whether the cluster uses TLS and accepts any certificate, whatever the class says of `unverifiedTLS`. */
  readonly anyTls?: boolean;
  /** Whether the cluster has a health check even if no policy asks for one. */
  readonly watched?: boolean;
};

/** Names the cluster by which Envoy calls a backend's endpoint picker. Apply it before `withClientCertificate`. */
export function pickerCluster(cluster: string, { anyTls, watched }: PickerVariant): string {
  const secured = anyTls ? withMark(cluster, pickerMarks.anyTls) : cluster;
  return watched ? withMark(secured, pickerMarks.watched) : secured;
}

export type ClusterVariant = {
  /** The name of the backend's own cluster. */
  readonly base: string;
  readonly certificate: string | undefined;
  readonly ruleRetries: boolean;
  /** Set for a copy that only this namespace uses. */
  readonly namespace?: string;
  readonly buffer?: BufferUse;
  readonly upgrade?: (typeof upgradeMarks)[number];
  readonly servesTokens?: true;
  readonly anyTls?: true;
  readonly watched?: true;
  readonly member?: (typeof memberMarks)[number];
};

/**
 * The inverse of `namespaceCluster`, `withBuffer`, `withRuleRetries`, `upgradeClustersOf`, `memberName`,
 * `tokenCluster`, `pickerCluster` and `withClientCertificate`.
 */
export function parseVariant(cluster: string): ClusterVariant {
  const { port, marks, certificate } = parseClusterName(cluster);
  const upgrade = upgradeMarks.find((mark) => marks.includes(mark));
  const member = memberMarks.find((mark) => marks.includes(mark));
  const copy = marks.find((mark) => mark.startsWith(namespaceMark));
  const buffer = marks.find((mark) => mark.startsWith(bufferMark));
  const ofVariants = [ruleRetriesMark, tokensMark, upgrade, member, copy, buffer, ...Object.values(pickerMarks)];
  const own = marks.filter((mark) => !ofVariants.includes(mark));
  return {
    base: own.length === 0 ? port : `${port}|${own.join("+")}`,
    certificate,
    ruleRetries: marks.includes(ruleRetriesMark),
    ...(copy && { namespace: copy.slice(namespaceMark.length) }),
    ...(buffer && { buffer: parseBufferMark(buffer) }),
    ...(upgrade && { upgrade }),
    ...(member && { member }),
    ...(marks.includes(tokensMark) && { servesTokens: true }),
    ...(marks.includes(pickerMarks.anyTls) && { anyTls: true }),
    ...(marks.includes(pickerMarks.watched) && { watched: true }),
  };
}

const weightedMark = "weighted";

/**
 * Names a cluster that belongs to one route, and has the weighted endpoints of several backends. `share` identifies the
 * rule, or is `udp` for a UDPRoute. The name cannot collide with that of a Service port's cluster.
 */
export const weightedClusterName = (namespace: string, route: string, share = "udp", tls: TlsUse = false): string =>
  `${namespace}/${route}|${share}|${joinMarks(weightedMark, markOfTls(tls))}`;

export const isWeighted = (cluster: string): boolean => parseClusterName(cluster).marks.includes(weightedMark);

/** The cluster by which a TrafficExtension calls a Service. It has Istio's name, which existing scripts and plugins use. */
export const calloutCluster = ({
  namespace,
  name,
  port,
}: {
  readonly namespace: string;
  readonly name: string;
  readonly port: number;
}): string => `outbound|${port}||${name}.${namespace}.svc.cluster.local`;

/** The backend key for a name made by `calloutCluster`; undefined for any other cluster. */
export function backendOfCallout(cluster: string): string | undefined {
  const [, port, name = "", namespace = ""] = /^outbound\|(\d+)\|\|([^.]+)\.([^.]+)\./.exec(cluster) ?? [];
  return port && formatBackendKey({ kind: "Service", key: objectKey(namespace, name), port: Number(port) });
}

/** The backend of a cluster. Undefined for a route's weighted cluster, and for the cluster of a URL. */
export function backendOfCluster(cluster: string): BackendId | undefined {
  if (isWeighted(cluster) || filterOfUrlBackend(parseClusterName(cluster).port) !== undefined) return undefined;
  const { kind, key, port } = parseBackendKey(backendOfCallout(cluster) ?? cluster);
  return { kind, key, port };
}

export const namespaceOfCluster = (cluster: string): string | undefined => backendOfCluster(cluster)?.key.split("/")[0];

/** Whether two clusters are variants for the same backend, or for the same rule. */
export const isSameDestination = (left: string, right: string): boolean =>
  parseClusterName(left).port === parseClusterName(right).port;

/** The cluster's name without the client certificate that `withClientCertificate` adds. */
export const withoutCertificate = (cluster: string): string => cluster.split("|", 3).join("|");
