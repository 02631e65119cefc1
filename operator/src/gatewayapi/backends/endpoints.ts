import { isIPv4, isIPv6 } from "node:net";
import type { Endpoint, EndpointSlice } from "@gatewright/crd-types/discovery/v1";
import type { EndpointAddress } from "../../core/ir/index.ts";
import { compareText } from "../../core/lib/index.ts";
import type { EndpointsSource } from "./backend.ts";
import { findSlicePort, isEndpointDraining, isEndpointReady } from "./endpoint-port.ts";

/**
 * The sorted, distinct addresses of a Service port. If none is ready, uses terminating endpoints that still serve, so
 * that the rollout of a single pod loses no request. If some are ready and the cluster `hasSessions`, the terminating
 * ones are listed too, as draining.
 */
export function translateEndpoints(
  slices: readonly EndpointSlice[],
  source: EndpointsSource,
  hasSessions = false,
): readonly EndpointAddress[] {
  const ready = preferredFamilyAddresses(slices, source, isEndpointReady);
  if (ready.length > 0 && !hasSessions) return ready;
  const terminating = preferredFamilyAddresses(slices, source, isEndpointDraining);
  if (ready.length === 0) return terminating;
  const known = new Set(ready.map(({ address, port }) => `${address} ${port}`));
  const draining = terminating
    .filter(({ address, port }) => !known.has(`${address} ${port}`))
    .map((each): EndpointAddress => ({ ...each, isDraining: true }));
  return [...ready, ...draining].toSorted(byAddressAndPort);
}

function preferredFamilyAddresses(
  slices: readonly EndpointSlice[],
  source: EndpointsSource,
  isEligible: (endpoint: Endpoint) => boolean,
): readonly EndpointAddress[] {
  const preferred = slices.filter(({ addressType }) => addressType === source.preferredFamily);
  const found = collectAddresses(preferred, source, isEligible);
  return found.length > 0 ? found : collectAddresses(slices, source, isEligible);
}

function collectAddresses(
  slices: readonly EndpointSlice[],
  source: EndpointsSource,
  isEligible: (endpoint: Endpoint) => boolean,
): readonly EndpointAddress[] {
  const byAddress = new Map<string, EndpointAddress>();
  for (const { addressType, endpoints = [], ports = [] } of slices) {
    const port = findSlicePort(ports, source);
    const isAddress = addressType === "IPv4" ? isIPv4 : addressType === "IPv6" ? isIPv6 : () => false;
    if (port === undefined) continue;
    for (const endpoint of endpoints) {
      // The API defines no meaning for addresses after the first.
      const [address = ""] = endpoint.addresses;
      if (!isEligible(endpoint) || !isAddress(address)) continue;
      const { zone } = endpoint;
      byAddress.set(`${address} ${port}`, { address, port, ...(zone !== undefined && { zone }), ...hintsOf(endpoint) });
    }
  }
  return [...byAddress.values()].toSorted(byAddressAndPort);
}

/** The topology hints of an endpoint. As in kube-proxy, they count only if it is ready. */
function hintsOf(endpoint: Endpoint): Pick<EndpointAddress, "forZones" | "forNodes"> {
  const { forZones = [], forNodes = [] } = (isEndpointReady(endpoint) && endpoint.hints) || {};
  return {
    ...(forZones.length > 0 && { forZones: forZones.map(({ name }) => name) }),
    ...(forNodes.length > 0 && { forNodes: forNodes.map(({ name }) => name) }),
  };
}

const byAddressAndPort = (left: EndpointAddress, right: EndpointAddress): number =>
  compareText(left.address, right.address) || left.port - right.port;
