// Matches a Service's port to the ports of its EndpointSlices, and reads the conditions of endpoints.
import type { ServicePort } from "@gatewright/crd-types/core/v1";
import type { Endpoint, EndpointPort, EndpointSlice } from "@gatewright/crd-types/discovery/v1";

type PortTarget = {
  /** The name of the Service's port, which slices also use for theirs. Empty for a port without a name. */
  readonly portName: string;
  /** Set if the Service's `targetPort` is a number. */
  readonly targetPort: number | undefined;
  /** Set if the Service's `targetPort` is a name. */
  readonly targetName?: string;
};

export type PortSource = PortTarget & {
  readonly protocol: "TCP" | "UDP";
  /** The Service's other ports of this protocol. Never empty. */
  readonly otherPorts?: readonly PortTarget[];
};

function targetOf(port: ServicePort | undefined): PortTarget {
  const [portName, target] = [port?.name ?? "", port?.targetPort ?? port?.port];
  return typeof target === "string"
    ? { portName, targetPort: undefined, targetName: target }
    : { portName, targetPort: target };
}

/** `all` are the ports of the Service. */
export function portSource(
  port: ServicePort | undefined,
  protocol: PortSource["protocol"],
  all: readonly ServicePort[] = [],
): PortSource {
  const otherPorts = all.filter((each) => each !== port && (each.protocol ?? "TCP") === protocol).map(targetOf);
  return { ...targetOf(port), protocol, ...(otherPorts.length > 0 && { otherPorts }) };
}

/**
 * Finds the port of a slice for a Service's port. Usually both have the same name. The names differ in a handwritten
 * slice without names, and after a port is renamed until its slices are updated.
 */
export function findSlicePort(ports: readonly EndpointPort[], source: PortSource): number | undefined {
  const { portName, targetPort, otherPorts = [] } = source;
  const usable = ports.filter(
    ({ protocol = "TCP", port = 0 }) => protocol === source.protocol && port >= 1 && port <= 65_535,
  );
  const portByName = usable.find(({ name }) => (name ?? "") === portName);
  if (portByName !== undefined && (targetPort === undefined || portByName.port === targetPort)) return portByName.port;
  // A port that the slice lists correctly for another port of the Service is not ours: it may have other guards.
  const unclaimedPorts = usable.filter((each) => !otherPorts.some((other) => matchesTarget(each, other)));
  if (targetPort === undefined) return findRenamedPort(unclaimedPorts, usable, source)?.port;
  const portByNumber = unclaimedPorts.find(({ port }) => port === targetPort);
  // If our port's name appears with another port's number, the name has just moved from that port.
  const hasMoved = otherPorts.some((other) => other.targetPort === portByName?.port);
  return (portByName === undefined || hasMoved ? (portByNumber ?? portByName) : portByName)?.port;
}

const matchesTarget = ({ name, port }: EndpointPort, { portName, targetPort = port }: PortTarget): boolean =>
  (name ?? "") === portName && port === targetPort;

/**
 * A slice does not say which named `targetPort` a port corresponds to. So this finds a port only if no other Service
 * port could match it.
 */
function findRenamedPort(
  unclaimedPorts: readonly EndpointPort[],
  all: readonly EndpointPort[],
  { targetName, otherPorts = [] }: PortSource,
): EndpointPort | undefined {
  if (targetName === undefined) return undefined;
  const candidates = unclaimedPorts.filter(
    ({ name, port }) =>
      !otherPorts.some(
        (other) =>
          other.portName === (name ?? "") ||
          other.targetPort === port ||
          (other.targetName !== targetName && other.targetName === (name ?? "")),
      ),
  );
  const isAmbiguous = otherPorts.some(
    (other) =>
      other.targetName !== undefined &&
      !all.some(({ name }) => [other.portName, other.targetName].includes(name ?? "")),
  );
  // Many Services name a port after its `targetPort`.
  return (
    candidates.find(({ name }) => name === targetName) ??
    (candidates.length === 1 && !isAmbiguous ? candidates[0] : undefined)
  );
}

/** Whether the slice has an entry for the Service's port. `all` are the ports of the Service. */
export const sliceHasServicePort = (
  { ports = [] }: EndpointSlice,
  port: ServicePort,
  all?: readonly ServicePort[],
): boolean => findSlicePort(ports, portSource(port, port.protocol === "UDP" ? "UDP" : "TCP", all)) !== undefined;

/**
 * Whether an endpoint is ready. An unknown state counts as ready. A terminating endpoint is also ready if the Service
 * sets `publishNotReadyAddresses`. https://kubernetes.io/docs/concepts/services-networking/endpoint-slices/#ready
 */
export const isEndpointReady = ({ conditions }: Endpoint): boolean => conditions?.ready !== false;

/**
 * Whether an endpoint is terminating but still serves. Such endpoints are used if none is ready:
 * https://kep.k8s.io/1669
 */
export const isEndpointDraining = ({ conditions }: Endpoint): boolean =>
  conditions?.terminating === true && (conditions.serving ?? conditions.ready ?? true);
