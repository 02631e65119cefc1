import type { Service } from "@gatewright/crd-types/core/v1";
import { awsProblemsOf } from "../../../../core/lib/index.ts";

/** Why the load balancers of a Gateway do not serve all of its ports; undefined if nothing says so. */
export function balancerProblemOf(services: readonly Service[]): string | undefined {
  const balancers = services.filter(({ spec }) => spec?.type === "LoadBalancer");
  const served = new Set(balancers.filter(hasAddress).flatMap(protocolsOf));
  const problems = balancers.flatMap((service) => {
    const protocols = protocolsOf(service);
    const errors = errorsOf(service);
    const isMixed = protocols.length > 1;
    // Most cloud providers report a refused protocol only in an event, so we infer the refusal when no load balancer
    // with an address has that protocol. If none has an address yet, one with a single protocol is probably just
    // pending.
    const isMissed = protocols.some((protocol) => !served.has(protocol)) && (isMixed || served.size > 0);
    if (errors.length === 0 && !isMissed) return awsProblemsOf(service);
    const what = errors.length > 0 ? `reports ${errors.join(", ")}` : "has no address yet (see its events)";
    return [`the load balancer of Service ${service.metadata.name} ${what}${isMixed ? mixedHint : ""}`];
  });
  return problems.length === 0 ? undefined : problems.join("; ");
}

const mixedHint = "; if it cannot combine TCP and UDP, set spec.proxy.service.udp in a MeshConfig";

const hasAddress = ({ status }: Service): boolean =>
  (status?.loadBalancer?.ingress ?? []).some(({ ip = "", hostname = "" }) => ip !== "" || hostname !== "");

const protocolsOf = ({ spec }: Service): readonly string[] => [
  ...new Set((spec?.ports ?? []).map(({ protocol = "TCP" }) => protocol)),
];

/**
 * The errors that a load balancer reports in its Service's status:
 * https://github.com/kubernetes/enhancements/tree/master/keps/sig-network/1435-mixed-protocol-lb
 */
function errorsOf({ status }: Service): readonly string[] {
  const ofConditions = (status?.conditions ?? [])
    .filter(({ type, status: isSo }) => type === "LoadBalancerPortsError" && isSo === "True")
    .map(({ reason, message }) => (message === "" ? reason : `${reason} (${message})`));
  const ofPorts = (status?.loadBalancer?.ingress ?? [])
    .flatMap(({ ports = [] }) => ports)
    // The API's schema calls `error` required, but a healthy port lacks it.
    .filter(({ error }) => Boolean(error))
    .map(({ port, protocol, error }) => `${error} for ${protocol} port ${port}`);
  return [...new Set([...ofConditions, ...ofPorts])];
}
