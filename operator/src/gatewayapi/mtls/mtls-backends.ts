// Builds the clusters with which Envoys call a port with mTLS. They connect to its receiver: the Envoy on the pod's
// node.
//
// A ServiceImport with `mtls` sets up only the caller, with the server name and identity of a local Service, so the
// exporting cluster enforces its own guards. Exported filters would need their Secrets, and would rely on each
// importer. The importer cannot see the guards, so it assumes some: it caches nothing, and protects forwarding headers.
// It needs a policy of its own, since it may have no such Service.
//
// The import's IP is not captured, because its author could name any address. Clusters share one trust domain.
// Otherwise Envoy would need roots for each cluster, and each list of callers an entry for each. Clusters do not
// coordinate their switch to mTLS, so the exporter must allow plain text until all importers have switched.
import {
  type Cluster,
  enrolledPortKey,
  type MeshTrust,
  nodesConfiguration,
  nodeSpiffeId,
  serverNameOf,
  serviceId,
} from "../../core/ir/index.ts";
import { describeBackend, formatBackendName, parseBackendName } from "../backend-objects.ts";
import {
  type BackendReader,
  type BackendView,
  type GuardBypassChecks,
  mtlsClusterName,
  parseBackendKey,
} from "../backends/index.ts";
import { type EnrolledPort, isFilteredByReceiver } from "../enrolment.ts";
import type { Enrolments } from "./enrolments.ts";

/** Gives ports with mTLS a cluster that calls their receivers. */
export const withMtls =
  (read: BackendReader, { ports, trust }: Enrolments): BackendReader =>
  (key) => {
    const view = read(key);
    const backend = parseBackendKey(key);
    if (view.kind === "invalid" || backend.transport === "udp") return view;
    const enrolled = ports.get(enrolledPortKey({ service: formatBackendName(backend), port: backend.port }));
    if (enrolled === undefined) return view;
    const meshTrust = trust.get(nodesConfiguration);
    const refusal = whyUnusable(enrolled, view.cluster);
    if (refusal !== undefined || meshTrust === undefined) return invalidBackend(enrolled, refusal);
    const anyNode = nodeSpiffeId(meshTrust.trustDomain, "");
    return {
      ...view,
      ...(enrolled.step !== "receiving" && { cluster: mtlsClientCluster(view.cluster, enrolled, meshTrust) }),
      enrolled: {
        policy: enrolled.policy,
        plain: view.cluster,
        ...(enrolled.callers.some(({ value }) => value.startsWith(anyNode)) && { admitsNodes: true }),
        ...(isFilteredByReceiver(enrolled) && { receiver: enrolled.isImported ? "exporter" : "own" }),
      },
    };
  };

/**
 * Exempts a ServiceImport that is called with mTLS from the check for bypassed guards: the receiver runs the guards of
 * the Service with the import's name.
 */
export const exemptMtlsImports = (bypasses: GuardBypassChecks, { portsOf }: Enrolments): GuardBypassChecks => ({
  ...bypasses,
  ofImport: (key, portName) => {
    const enrolled = portsOf.get(formatBackendName({ kind: "ServiceImport", key }));
    const isReceived = enrolled?.some((each) => each.portName === portName && isFilteredByReceiver(each));
    return isReceived ? undefined : bypasses.ofImport(key, portName);
  },
});

function whyUnusable(
  { problem, carries }: EnrolledPort,
  { protocol, tls, endpoints, traffic }: Cluster,
): string | undefined {
  if (problem !== undefined) return problem.message;
  if (endpoints.kind === "dns" || traffic?.usesClusterIp) return "it has endpoints that are not pods";
  // Over plain TCP, the client itself would write the headers that the receiver trusts to come from the caller's Envoy.
  if (carries === "requests" && protocol === "tcp")
    return "the port is for HTTP, so it does not accept raw connections";
  if (carries === "connections" && tls !== undefined) return "Envoy can add TLS to the pod only on a port for HTTP";
  return undefined;
}

const invalidBackend = ({ service, port, policy }: EnrolledPort, why = ""): BackendView => ({
  kind: "invalid",
  reason: "InvalidBackend",
  message: `port ${port} of ${describeBackend(service)} cannot be used with the mtls of ServicePolicy ${policy}: ${why}`,
});

/**
 * The cluster that calls a port's receivers with mTLS. It has no backend TLS or PROXY protocol: those are for the pod,
 * so the receiver adds them.
 */
function mtlsClientCluster(plain: Cluster, enrolled: EnrolledPort, trust: MeshTrust): Cluster {
  const { tls: _tls, proxyProtocol: _proxyProtocol, ...rest } = plain;
  const { port, carries } = enrolled;
  // A ServiceImport stands for the Services with its name.
  const { key: service } = parseBackendName(enrolled.service);
  return {
    ...rest,
    name: mtlsClusterName(plain.name),
    mtls: {
      ...trust,
      serverName: serverNameOf({ service, port }, carries),
      serviceId: serviceId(trust.trustDomain, service),
      carries,
    },
  };
}
