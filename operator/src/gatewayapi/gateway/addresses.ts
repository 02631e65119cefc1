// Matches a Gateway's `spec.addresses` to those that it got, for its status. One assigned address is enough for
// `Programmed`, because one late address must not make the others unreachable. Where GEP-5093 contradicts the
// conformance suite or the released types, we follow the suite and the types: clients compare reasons with their
// constants, so the reason is `AddressesAssigned` and not the GEP's `Assigned`.
//
// Further addresses get further Services. A Service can ask for only one static address, the API server rejects the
// whole Service if it cannot assign it, and `clusterIP` is immutable. With a Service for each, a wrong address affects
// only its own entry, and we need not read ServiceCIDRs, which older clusters lack. We never use `externalIPs`, by
// which a Gateway's author could take over the traffic of others (CVE-2020-8554). A load balancer's cluster IP counts
// only for an entry with `routability: Cluster`, or else a Gateway that waits for its load balancer would look
// programmed.
import {
  type Gateway,
  GatewayConditionAddressesAssigned,
  GatewayReasonAddressesAssigned,
  GatewayReasonAddressesNotAssigned,
  GatewayReasonAddressesPartiallyAssigned,
  GatewayReasonAddressNotAssigned,
  GatewayReasonAddressNotUsable,
  type GatewaySpecAddress,
  IPAddressType,
} from "@gatewright/crd-types/gateway/v1";
import { requestedAddressKey } from "../../core/ir/index.ts";
import { falseCondition, trueCondition } from "../conditions.ts";
import type { Problem } from "../problem.ts";
import type { PlacedAddress, Placement } from "../inputs.ts";
import { formatList } from "../messages.ts";
import type { DesiredCondition } from "../views.ts";
import { type AddressRequest, addressRequest } from "./address-requests.ts";

/** An entry of `status.addresses`. */
type StatusAddress = { readonly type: string; readonly value: string; readonly routability: string };

export type AddressOutcome = {
  readonly addresses: readonly StatusAddress[];
  /** The condition that says whether the Gateway has its addresses. Undefined if that is not known yet. */
  readonly condition?: DesiredCondition;
  /** Why the Gateway is not programmed. */
  readonly problem?: Problem;
};

/**
 * Assigns the requested addresses: each entry gets a different one, and no other address is reported.
 * https://gateway-api.sigs.k8s.io/geps/gep-5093/#spec-semantics
 */
export function addressOutcome(
  { addresses: entries = [] }: Gateway["spec"],
  placement: Placement | undefined,
): AddressOutcome {
  if (placement === undefined) return { addresses: [] };
  if (entries.length === 0) return defaultAddressOutcome(placement);
  const wants = entries.map((entry) => ({ entry, request: addressRequest(entry) }));
  const assigned = assignAddresses(
    wants.map(({ request }) => request),
    placement,
  );
  const addresses = wants.flatMap(({ request }, index) => {
    const address = assigned.get(index);
    return address === undefined ? [] : [statusAddress(address, request)];
  });
  const missing = wants.filter((_, index) => !assigned.has(index));
  if (missing.length === 0) return { addresses, condition: allAssignedCondition };
  const message = `not assigned: ${formatList(
    missing.map(({ entry, request }) => formatMissing(entry, whyUnassigned(entry, request, placement))),
    "; ",
  )}`;
  const isNone = addresses.length === 0;
  const unusable = missing.flatMap(({ entry, request }) => describeUnusableStatic(entry, request, placement) ?? []);
  return {
    addresses,
    condition: falseCondition(GatewayConditionAddressesAssigned, {
      reason: isNone ? GatewayReasonAddressesNotAssigned : GatewayReasonAddressesPartiallyAssigned,
      field: "spec.addresses",
      message,
    }),
    // A Gateway that gets only some of its addresses is still programmed (GEP-5093), unless a missing one is a static
    // address that cannot be used, as the conformance test `GatewayStaticAddresses` requires.
    ...(isNone
      ? { problem: { reason: GatewayReasonAddressNotAssigned, message } }
      : unusable.length > 0 && {
          problem: { reason: GatewayReasonAddressNotUsable, message: `cannot be used: ${formatList(unusable, "; ")}` },
        }),
  };
}

const allAssignedCondition = trueCondition(GatewayConditionAddressesAssigned, GatewayReasonAddressesAssigned);

/** The outcome for a Gateway that requests no address: it gets all default addresses. */
const defaultAddressOutcome = ({ addresses }: Placement): AddressOutcome => ({
  addresses: addresses.map((address) => statusAddress(address)),
  ...(addresses.length > 0 && { condition: allAssignedCondition }),
});

const statusAddress = ({ type, value, routability }: PlacedAddress, request?: AddressRequest): StatusAddress => ({
  type,
  value,
  routability: (request?.kind === "supported" ? request.reported : undefined) ?? routability ?? "",
});

/**
 * Assigns addresses to requests, by index. The most specific requests choose first, because a less specific one could
 * otherwise take the only address that fits them.
 */
function assignAddresses(
  requests: readonly AddressRequest[],
  { addresses, furtherAddresses = [] }: Placement,
): ReadonlyMap<number, PlacedAddress> {
  const assigned = new Map<number, PlacedAddress>();
  const taken = new Set<string>();
  const candidates = requests.keys().toArray();
  for (const candidate of candidates.toSorted(
    (left, right) => priorityOf(requests[left]) - priorityOf(requests[right]),
  )) {
    const request = requests[candidate];
    if (request?.kind !== "supported") continue;
    const isCluster = request.routability === "Cluster";
    const found = (isCluster ? [...furtherAddresses, ...addresses] : addresses).find(
      (address) =>
        address.type === request.type &&
        (request.value === "" || address.value === request.value) &&
        (!isCluster || address.routability === "Cluster") &&
        !taken.has(requestedAddressKey({ type: address.type, value: address.value })),
    );
    if (found === undefined) continue;
    assigned.set(candidate, found);
    taken.add(requestedAddressKey({ type: found.type, value: found.value }));
  }
  return assigned;
}

function priorityOf(request: AddressRequest | undefined): number {
  if (request?.kind !== "supported") return 3;
  return request.value !== "" ? 0 : request.routability === "Cluster" ? 1 : 2;
}

const whyUnassigned = (entry: GatewaySpecAddress, request: AddressRequest, placement: Placement): string | undefined =>
  request.kind === "unsupported" ? request.why : placement.unusableAddresses?.get(requestedAddressKey(entry));

/**
 * Describes a requested static address that is certain to be unusable, with the reason if it is known. While the
 * Gateway has no address at all and no reason is known, returns undefined: the address may still be assigned.
 */
function describeUnusableStatic(
  entry: GatewaySpecAddress,
  request: AddressRequest,
  placement: Placement,
): string | undefined {
  const { value = "" } = entry;
  if (value === "" || request.kind === "unsupported" || request.routability === "Cluster") return undefined;
  const message = whyUnassigned(entry, request, placement);
  if (message !== undefined) return `${value} (${message})`;
  return placement.addresses.length > 0 ? value : undefined;
}

function formatMissing(
  { type = IPAddressType, value = "", routability = "" }: GatewaySpecAddress,
  why?: string,
): string {
  const name = value === "" ? `any ${type}` : value;
  const scope = routability === "" ? "" : ` of routability ${routability}`;
  return `${name}${scope}${why === undefined ? "" : ` (${why})`}`;
}
