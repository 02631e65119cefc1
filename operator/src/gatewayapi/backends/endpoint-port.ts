import type { ServicePort } from "@gatewright/crd-types/core/v1";
import type { EndpointPort, EndpointSlice } from "@gatewright/crd-types/discovery/v1";

/** How a Service's port is found in EndpointSlices. */
export type PortSource = {
  /** The name of the Service's port, which slices also use for theirs. Empty for a port without a name. */
  readonly portName: string;
  readonly protocol: "TCP" | "UDP";
  /** Set if the Service's `targetPort` is a number. */
  readonly targetPort: number | undefined;
};

export function portSource(port: ServicePort | undefined, protocol: PortSource["protocol"]): PortSource {
  const target = port?.targetPort ?? port?.port;
  return { portName: port?.name ?? "", protocol, targetPort: typeof target === "number" ? target : undefined };
}

/**
 * Finds the port of a slice by the name of the Service's port. A handwritten slice often has no port names; then the
 * port with the number `targetPort` is used.
 */
export function findPort(
  ports: readonly EndpointPort[],
  { portName, targetPort, protocol: wanted }: PortSource,
): number | undefined {
  const usable = ports.filter(({ protocol = "TCP", port = 0 }) => protocol === wanted && port >= 1 && port <= 65_535);
  const named = usable.find(({ name }) => (name ?? "") === portName);
  const numbered = usable.find(({ name, port }) => (name ?? "") === "" && port === targetPort);
  return (named ?? numbered)?.port;
}

/** Whether the slice has an entry for the Service's port. */
export const hasPortOf = ({ ports = [] }: EndpointSlice, port: ServicePort): boolean =>
  findPort(ports, portSource(port, port.protocol === "UDP" ? "UDP" : "TCP")) !== undefined;
