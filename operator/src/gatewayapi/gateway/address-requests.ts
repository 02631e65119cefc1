// Parses the addresses that a Gateway requests in `spec.addresses`.
import {
  type Gateway,
  GatewayAddressRoutabilityCluster,
  GatewayAddressRoutabilityDefault,
  GatewayReasonUnsupportedAddress,
  type GatewaySpecAddress,
  HostnameAddressType,
  IPAddressType,
} from "@gatewright/crd-types/gateway/v1";
import type { RequestedAddress } from "../../core/ir/index.ts";
import type { Problem } from "../problem.ts";
import type { PlacedAddress, Placement } from "../inputs.ts";
import { formatList } from "../messages.ts";

/**
 * A value of `routability` that guarantees nothing, and that the status only echoes. Conformance tests use it to check
 * that routability is reported. https://gateway-api.sigs.k8s.io/geps/gep-5093/#well-known-values
 */
const testRoutability = "testing.x-k8s.io/sentinel";

export type AddressRequest =
  | (RequestedAddress & {
      readonly kind: "supported";
      /** The routability to report for the assigned address; undefined: its actual one. */
      readonly reported?: string;
    })
  /** No address can ever satisfy the entry. */
  | { readonly kind: "unsupported"; readonly why: string };

/** Finds an address of an unsupported type, which rejects the whole Gateway. */
export function unsupportedAddressProblem({ addresses = [] }: Gateway["spec"]): Problem | undefined {
  const bad = addresses.flatMap(({ type = IPAddressType, value = "" }) =>
    isSupportedType(type) ? [] : [`type ${type}${value === "" ? "" : ` of ${value}`} is not supported`],
  );
  return bad.length === 0
    ? undefined
    : { reason: GatewayReasonUnsupportedAddress, field: "spec.addresses", message: formatList(bad, "; ") };
}

export function addressRequest({
  type = IPAddressType,
  value = "",
  routability = "",
}: GatewaySpecAddress): AddressRequest {
  if (!isSupportedType(type)) return { kind: "unsupported", why: `type ${type} is not supported` };
  switch (routability) {
    case GatewayAddressRoutabilityDefault:
      return { kind: "supported", type, value, routability: "" };
    case testRoutability:
      return { kind: "supported", type, value, routability: "", reported: testRoutability };
    case GatewayAddressRoutabilityCluster:
      return type === HostnameAddressType
        ? { kind: "unsupported", why: "routability Cluster needs type IPAddress" }
        : { kind: "supported", type, value, routability: "Cluster" };
    default:
      return { kind: "unsupported", why: "this routability is not supported" };
  }
}

/** The requested addresses that a cluster can provide; undefined if the Gateway requests none. */
export function requestedAddresses({ addresses = [] }: Gateway["spec"]): readonly RequestedAddress[] | undefined {
  if (addresses.length === 0) return undefined;
  return addresses.flatMap((entry) => {
    const request = addressRequest(entry);
    if (request.kind === "unsupported") return [];
    const { type, value, routability } = request;
    return [{ type, value, routability }];
  });
}

/**
 * Invents addresses for a Gateway whose placement is not known, as if every supported request were met. `defaultIp` is
 * the IP address for a Gateway that requests none, or for its first request of an IP address without a value.
 */
export function assumedAddresses(
  { addresses: entries = [] }: Gateway["spec"],
  defaultIp: string,
): Required<Pick<Placement, "addresses" | "furtherAddresses">> {
  const addresses: PlacedAddress[] = entries.length === 0 ? [{ type: IPAddressType, value: defaultIp }] : [];
  const furtherAddresses: PlacedAddress[] = [];
  for (const [index, entry] of entries.entries()) {
    const request = addressRequest(entry);
    if (request.kind === "unsupported") continue;
    const { type, value, routability } = request;
    if (routability === "Cluster") furtherAddresses.push({ type, value: value || `assumed-${index}`, routability });
    else if (type === HostnameAddressType) addresses.push({ type, value: value || `assumed-${index}` });
    else {
      const isFirst = addresses.every((address) => address.value !== defaultIp);
      addresses.push({ type, value: value || (isFirst ? defaultIp : `assumed-${index}`) });
    }
  }
  return { addresses, furtherAddresses };
}

const isSupportedType = (type: string): type is RequestedAddress["type"] =>
  type === IPAddressType || type === HostnameAddressType;
