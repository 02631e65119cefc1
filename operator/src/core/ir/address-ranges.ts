import { BlockList, isIP, SocketAddress } from "node:net";
import { parseIpRange } from "@gatewright/crd-types/internal";
import { compareText, parseCidr } from "../lib/index.ts";

export type AddressRange = { readonly address: string; readonly prefixLength: number };

/** Reads addresses and CIDR ranges that the schema has checked. */
export const parseRanges = (texts: readonly string[]): readonly AddressRange[] =>
  withoutCovered(texts.map((text) => unmappedRange(parseCidr(text))));

/** Turns a range such as `::ffff:192.0.2.0/120` into the IPv4 range that it means. Envoy compares only within a family. */
export function unmappedRange(range: AddressRange): AddressRange {
  const { address, prefixLength } = range;
  if (isIP(address) !== 6 || prefixLength < 96 || prefixLength > 128) return range;
  const [, ipv4] = /^::ffff:([\d.]+\.\d+)$/.exec(SocketAddress.parse(`[${address}]`)?.address ?? "") ?? [];
  return ipv4 === undefined ? range : { address: ipv4, prefixLength: prefixLength - 96 };
}

/** Removes ranges that others contain: Envoy rejects duplicate ranges in any notation. */
function withoutCovered(ranges: readonly AddressRange[]): readonly AddressRange[] {
  // In a single list, `::/0` would also cover the IPv4 ranges.
  const covered = { ipv4: new BlockList(), ipv6: new BlockList() };
  return ranges
    .toSorted((left, right) => left.prefixLength - right.prefixLength || compareText(left.address, right.address))
    .filter(({ address, prefixLength }) => {
      const family = isIP(address) === 6 ? "ipv6" : "ipv4";
      if (covered[family].check(address, family)) return false;
      covered[family].addSubnet(address, prefixLength, family);
      return true;
    });
}

/** The IPv6 range that means the same as an IPv4 range. Proxies with one socket for both families report such addresses. */
export const mappedRange = ({ address, prefixLength }: AddressRange): AddressRange | undefined =>
  isIP(address) === 4 ? { address: `::ffff:${address}`, prefixLength: 96 + prefixLength } : undefined;

/** Adds the IPv4-mapped IPv6 form of each IPv4 range, unless an IPv6 range in the list already contains its address. */
export function withMappedRanges(ranges: readonly AddressRange[]): readonly AddressRange[] {
  const listedIpv6Ranges = new BlockList();
  for (const { address, prefixLength } of ranges)
    if (isIP(address) === 6) listedIpv6Ranges.addSubnet(address, prefixLength, "ipv6");
  return [
    ...ranges,
    ...ranges
      .flatMap((range) => mappedRange(range) ?? [])
      .filter(({ address }) => !listedIpv6Ranges.check(address, "ipv6")),
  ];
}

/**
 * The trusted proxies that a list of clients includes along with others. A single address names a proxy on purpose,
 * and `/0` means everybody.
 */
export function proxiesIncludedIn(clients: readonly AddressRange[], proxies: readonly AddressRange[]) {
  const spanOf = ({ address, prefixLength }: AddressRange) => parseIpRange(`${address}/${prefixLength}`);
  const spans = clients
    .filter(({ prefixLength }) => prefixLength > 0)
    .map((range) => spanOf(unmappedRange(range)))
    .filter(({ first, last }) => first !== last);
  return proxies.filter((proxy) => {
    const { bits, first, last } = spanOf(proxy);
    return spans.some((span) => span.bits === bits && span.first <= last && first <= span.last);
  });
}
