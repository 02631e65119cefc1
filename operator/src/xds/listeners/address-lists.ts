// Turns IP allow and deny lists into matches for L4 listeners. Envoy's RBAC filter for TCP waits for the client's first
// byte, by which time a backend that speaks first has already sent data. So the choice of the filter chain enforces
// address lists instead: gatewayapi/filters/address-lists.ts
import { hash } from "node:crypto";
import { parseIpRange } from "@gatewright/crd-types/internal";
import { type AddressList, type AddressRange, withMappedRanges } from "../../core/ir/index.ts";
import { memoize } from "../../core/lib/index.ts";
import { allPredicates, anyPredicate, clientIsIn, notPredicate, type Predicate } from "../filters/index.ts";

/** Ranges that together cover all addresses. The narrowest range that contains an address decides about it. */
export type RangeVerdicts = {
  readonly admitted: readonly AddressRange[];
  readonly refused: readonly AddressRange[];
  /** A version that changes whenever the verdict for any client does. */
  readonly version: string;
};

/** The family and the leading bits of a range. A range contains those whose text starts with its own. */
function prefixBitsOf({ address, prefixLength }: AddressRange): string {
  const { first, bits } = parseIpRange(address);
  return (bits === 32 ? "4" : "6") + first.toString(2).padStart(bits, "0").slice(0, prefixLength);
}

function createContainsTest(ranges: readonly AddressRange[]): (bits: string) => boolean {
  const prefixes = new Set(ranges.map(prefixBitsOf));
  const lengths = [...new Set([...prefixes].map(({ length }) => length))];
  return (bits) => lengths.some((length) => prefixes.has(bits.slice(0, length)));
}

const allAddressRanges = ["0.0.0.0", "::"].map((address) => ({ address, prefixLength: 0 }));

/**
 * Combines lists, once for all hosts of a TLS listener. Two ranges are either disjoint or nested, so all addresses with
 * the same narrowest range get the same verdict.
 */
export const rangeVerdictsOf = memoize((lists: readonly AddressList[]): RangeVerdicts => {
  const normalized = lists.map(({ action, ranges, except }) => ({
    action,
    ranges: withMappedRanges(ranges),
    except: withMappedRanges(except),
  }));
  const admissionTests = normalized.map(({ action, ranges, except }) => {
    const [isListed, isExcepted] = [createContainsTest(ranges), createContainsTest(except)];
    return (bits: string) => isExcepted(bits) || isListed(bits) === (action === "allow");
  });
  // Envoy rejects a listener that has a range twice, in any notation.
  const allRanges = [...allAddressRanges, ...normalized.flatMap(({ ranges, except }) => [...ranges, ...except])];
  const [admitted, refused]: [AddressRange[], AddressRange[]] = [[], []];
  for (const [bits, range] of new Map(allRanges.map((each) => [prefixBitsOf(each), each])))
    (admissionTests.every((admits) => admits(bits)) ? admitted : refused).push(range);
  return { admitted, refused, version: hash("sha256", JSON.stringify([admitted, refused])).slice(0, 16) };
});

/** Whether all lists admit the sender of a datagram. Each list must admit somebody. */
export const admitsSender = (lists: readonly AddressList[]): Predicate =>
  allPredicates(
    lists.map(({ action, ranges, except }) =>
      action === "allow"
        ? clientIsIn([...ranges, ...except])
        : anyPredicate([notPredicate(clientIsIn(ranges)), ...(except.length > 0 ? [clientIsIn(except)] : [])]),
    ),
  );
