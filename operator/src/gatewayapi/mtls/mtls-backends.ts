// An enrolled port as its callers see it.
import {
  type Cluster,
  enrolledPortKey,
  type MeshTrust,
  nodesConfiguration,
  serverNameOf,
  serviceId,
} from "../../core/ir/index.ts";
import { type BackendReader, type BackendView, overMtls, parseBackendKey } from "../backends/index.ts";
import { type EnrolledPort, isFilteredByReceiver } from "../enrolment.ts";
import type { Enrolments } from "./enrolments.ts";

/** Gives enrolled ports a cluster that calls their receivers. */
export const withMtls =
  (read: BackendReader, { ports, trust }: Enrolments): BackendReader =>
  (key) => {
    const view = read(key);
    const { kind, key: service, port, transport } = parseBackendKey(key);
    if (view.kind === "invalid" || kind !== "Service" || transport === "udp") return view;
    const enrolled = ports.get(enrolledPortKey({ service, port }));
    if (enrolled === undefined) return view;
    const meshTrust = trust.get(nodesConfiguration);
    const refusal = refusalOf(enrolled, view.cluster);
    if (refusal !== undefined || meshTrust === undefined) return refused(enrolled, refusal);
    return {
      ...view,
      ...(enrolled.step !== "receiving" && { cluster: calling(view.cluster, enrolled, meshTrust) }),
      enrolled: { policy: enrolled.policy, isFiltered: isFilteredByReceiver(enrolled), plain: view.cluster },
    };
  };

function refusalOf({ problem, carries }: EnrolledPort, { protocol, tls, endpoints }: Cluster): string | undefined {
  if (problem !== undefined) return problem.message;
  if (endpoints.kind === "dns") return "it has endpoints that are not pods";
  // The client would write the headers in which the receiver trusts the caller's Envoy.
  if (carries === "requests" && protocol === "tcp") return "the port is for HTTP, so it takes only requests";
  if (carries === "connections" && tls !== undefined) return "Envoy can add TLS to the pod only on a port for HTTP";
  return undefined;
}

const refused = ({ service, port, policy }: EnrolledPort, why = ""): BackendView => ({
  kind: "invalid",
  reason: "InvalidBackend",
  message: `port ${port} of Service ${service} cannot be used with the mtls of ServicePolicy ${policy}: ${why}`,
});

/** TLS and the PROXY protocol are for the pod, so the receiver adds them. */
function calling(plain: Cluster, enrolled: EnrolledPort, trust: MeshTrust): Cluster {
  const { tls: _tls, proxyProtocol: _proxyProtocol, ...rest } = plain;
  const { service, carries } = enrolled;
  return {
    ...rest,
    name: overMtls(plain.name),
    mtls: {
      ...trust,
      serverName: serverNameOf(enrolled, carries),
      serviceId: serviceId(trust.trustDomain, service),
      carries,
    },
  };
}
