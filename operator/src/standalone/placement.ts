// Assigns a local IP address and ports to each Gateway in standalone mode: its placement.
//
// Envoy does not report that a port is taken: it binds with `SO_REUSEPORT`, so two Envoys share a port without an
// error, and it does not retry a rejected listener. So we first bind each new socket without that option. If somebody
// takes the port between that probe and Envoy's bind, Envoy rejects the listener.
import type { GatewaySpecAddress } from "@gatewright/crd-types/gateway/v1";
import { addressRequest, type Placement } from "../gatewayapi/index.ts";
import { requestedAddressKey } from "../core/ir/index.ts";
import { compareText, isAnyAddress } from "../core/lib/index.ts";
import type { HostNetwork } from "./host.ts";

/** A Gateway that needs an address. */
export type GatewaySocketNeeds = {
  /** In the form `namespace/name`. */
  readonly key: string;
  /** The ports of its listeners. */
  readonly ports: readonly number[];
  readonly requested: readonly GatewaySpecAddress[];
};

export type AddressPlan =
  | {
      readonly kind: "placed";
      readonly address: string;
      /** Keyed by the listener's port. */
      readonly ports: ReadonlyMap<number, PortPlan>;
      readonly unusable: UnusableAddresses;
    }
  | { readonly kind: "unplaced"; readonly reason: string; readonly unusable: UnusableAddresses };

/** Requested addresses that are not available, by `requestedAddressKey`, with the reason. */
type UnusableAddresses = ReadonlyMap<string, string>;

type PortPlan =
  | {
      readonly kind: "bound";
      readonly port: number;
      /** Why the bound port differs from the listener's. */
      readonly note?: string;
    }
  | { readonly kind: "unavailable"; readonly reason: string };

export type PlanInput = {
  readonly wants: readonly GatewaySocketNeeds[];
  /** The current plan. Gateways keep their sockets. */
  readonly previous: ReadonlyMap<string, AddressPlan>;
  readonly host: HostNetwork;
  /** The address of Gateways that request none. */
  readonly bindAddress: string;
  /** Sockets (`socketKey`) that cannot be bound, with the reason. */
  readonly busy: ReadonlyMap<string, string>;
  /** The ports to bind in place of those of listeners. */
  readonly localPorts?: ReadonlyMap<number, number> | undefined;
};

export const socketKey = (address: string, port: number): string => `${address} ${port}`;

/** Added to a port that needs privileges which the user lacks: 80 becomes 10080. */
export const privilegedPortOffset = 10_000;

/**
 * Assigns an address to each Gateway. The first one gets the default address. If another needs the same port, it gets
 * the next loopback address, or the next port if the host has only one such address. Existing Gateways are never moved.
 */
export function planPlacements({
  wants,
  previous,
  host,
  bindAddress,
  busy,
  localPorts,
}: PlanInput): ReadonlyMap<string, AddressPlan> {
  const gatewayBySocket = new Map<string, string>();
  const addresses = new Map<string, string>();
  const bound = new Map<string, Map<number, PortPlan>>();
  const plan = new Map<string, AddressPlan>();
  const sorted = wants.toSorted((left, right) => compareText(left.key, right.key));

  const preferredPort = (port: number): number =>
    localPorts?.get(port) ?? (port < host.firstFreePort ? port + privilegedPortOffset : port);
  const ownerOf = (address: string, port: number): string | undefined =>
    gatewayBySocket.get(socketKey(address, port)) ??
    [...gatewayBySocket].find(([key]) => overlaps(key, address, port))?.[1];

  const claim = (gateway: GatewaySocketNeeds, address: string, listenerPort: number, assignment: PortPlan): void => {
    bound.get(gateway.key)?.set(listenerPort, assignment);
    if (assignment.kind === "bound") gatewayBySocket.set(socketKey(address, assignment.port), gateway.key);
  };

  // First, existing Gateways keep their address and the ports that they still need.
  for (const gateway of sorted) {
    const before = previous.get(gateway.key);
    const requested = requestedAddress(gateway, host);
    if (requested.kind === "unusable") {
      plan.set(gateway.key, {
        kind: "unplaced",
        reason: requested.reason,
        unusable: unusableAddressReasons(gateway, host),
      });
      continue;
    }
    if (before?.kind !== "placed" || (requested.kind === "address" && requested.address !== before.address)) continue;
    addresses.set(gateway.key, before.address);
    bound.set(gateway.key, new Map());
    for (const port of gateway.ports) {
      const assignment = before.ports.get(port);
      if (assignment?.kind === "bound" && !busy.has(socketKey(before.address, assignment.port)))
        claim(gateway, before.address, port, assignment);
    }
  }

  // Then new Gateways choose an address with all their ports.
  for (const gateway of sorted) {
    if (plan.has(gateway.key)) continue;
    const requested = requestedAddress(gateway, host);
    const fixed = requested.kind === "address" ? requested.address : undefined;
    const address = addresses.get(gateway.key) ?? fixed ?? chooseAddress(gateway);
    addresses.set(gateway.key, address);
    const portPlans = bound.getOrInsertComputed(gateway.key, () => new Map<number, PortPlan>());
    // Ports that need no shift come first, so that a shifted port never takes one that a listener names.
    const byPreference = gateway.ports.toSorted(
      (left, right) => preferredPort(left) - left - (preferredPort(right) - right) || left - right,
    );
    for (const port of byPreference)
      if (!portPlans.has(port)) claim(gateway, address, port, choosePort(address, port, fixed !== undefined));
    plan.set(gateway.key, {
      kind: "placed",
      address,
      ports: portPlans,
      unusable: unusableAddressReasons(gateway, host),
    });
  }
  return plan;

  function chooseAddress(gateway: GatewaySocketNeeds): string {
    const isFree = (address: string) =>
      gateway.ports.every((port) => ownerOf(address, preferredPort(port)) === undefined);
    if (!host.wholeLoopback || bindAddress !== "127.0.0.1" || isFree(bindAddress)) return bindAddress;
    for (let last = 2; last < 255; last++) if (isFree(`127.0.0.${last}`)) return `127.0.0.${last}`;
    return bindAddress;
  }

  function choosePort(address: string, listenerPort: number, isFixed: boolean): PortPlan {
    const preferred = preferredPort(listenerPort);
    const why = localPorts?.has(listenerPort) ? `for port ${listenerPort}` : `port ${listenerPort} needs privileges`;
    const shift = preferred === listenerPort ? undefined : why;
    const problem = busy.get(socketKey(address, preferred));
    if (problem !== undefined) return { kind: "unavailable", reason: problem };
    const owner = ownerOf(address, preferred);
    if (owner === undefined)
      return shift === undefined ? { kind: "bound", port: preferred } : { kind: "bound", port: preferred, note: shift };
    if (isFixed) return { kind: "unavailable", reason: `port ${preferred} of ${address} is used by Gateway ${owner}` };
    for (let port = preferred + 1; port < 65_536; port++) {
      if (ownerOf(address, port) === undefined && !busy.has(socketKey(address, port)))
        return { kind: "bound", port, note: `port ${preferred} is used by Gateway ${owner}` };
    }
    return { kind: "unavailable", reason: `no port is left on ${address}` };
  }
}

/** Whether the socket `key` also occupies the port at `address`, as a socket that is bound to all addresses does. */
function overlaps(key: string, address: string, port: number): boolean {
  const [otherAddress = "", otherPort] = key.split(" ");
  return (
    Number(otherPort) === port && (otherAddress === address || isAnyAddress(otherAddress) || isAnyAddress(address))
  );
}

function requestedAddress(
  { requested }: GatewaySocketNeeds,
  host: HostNetwork,
):
  | { readonly kind: "none" }
  | { readonly kind: "address"; readonly address: string }
  | { readonly kind: "unusable"; readonly reason: string } {
  if (requested.length === 0) return { kind: "none" };
  const possible = requested.filter((entry) => unsupportedAddressReason(entry) === undefined);
  if (possible.length === 0) return { kind: "unusable", reason: requested.flatMap(formatAddressProblem).join("; ") };
  // An entry without a value requests any address of its type.
  const values = possible.filter(({ value = "" }) => value !== "");
  if (values.length === 0) return { kind: "none" };
  const usable = values.find(({ type = "IPAddress", value = "" }) => type === "IPAddress" && host.hasAddress(value));
  if (usable?.value !== undefined) return { kind: "address", address: usable.value };
  return { kind: "unusable", reason: `${values.map(({ value }) => value).join(", ")} is not an address of this host` };
}

/** Why an address cannot exist outside of a cluster. */
function unsupportedAddressReason(entry: GatewaySpecAddress): string | undefined {
  const request = addressRequest(entry);
  if (request.kind === "unsupported") return request.why;
  return request.routability === "Cluster" ? "there is no cluster" : undefined;
}

function formatAddressProblem(entry: GatewaySpecAddress): readonly string[] {
  const why = unsupportedAddressReason(entry);
  return why === undefined ? [] : [`an address of routability ${entry.routability} cannot be assigned: ${why}`];
}

/** Why the Gateway would not get each requested address. Translation ignores the entry of the assigned one. */
const unusableAddressReasons = ({ requested }: GatewaySocketNeeds, host: HostNetwork): UnusableAddresses =>
  new Map(
    requested.map((entry) => {
      const { type = "IPAddress", value = "" } = entry;
      const isForeign = type === "IPAddress" && value !== "" && !host.hasAddress(value);
      const other = isForeign
        ? "it is not an address of this host"
        : "a Gateway can have only one address in standalone mode";
      return [requestedAddressKey(entry), unsupportedAddressReason(entry) ?? other];
    }),
  );

/** Converts the plan for a Gateway to a placement. Without an address, the status of the Gateway says why. */
export function toPlacement(assignment: AddressPlan, host: HostNetwork): Placement {
  const { unusable: unusableAddresses } = assignment;
  if (assignment.kind === "unplaced")
    return { addresses: [], unusableAddresses, bind: (port) => ({ address: "127.0.0.1", port }) };
  const { address, ports } = assignment;
  const unavailable = [...ports].flatMap(([port, portPlan]): [number, string][] =>
    portPlan.kind === "unavailable" ? [[port, portPlan.reason]] : [],
  );
  return {
    addresses: [{ type: "IPAddress", value: isAnyAddress(address) ? host.mainAddress : address }],
    bind: (port) => {
      const portPlan = ports.get(port);
      return { address, port: portPlan?.kind === "bound" ? portPlan.port : port };
    },
    unusableAddresses,
    unavailablePorts: new Map(unavailable),
  };
}
