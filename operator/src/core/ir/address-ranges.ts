import { BlockList, isIP } from "node:net";
import type { AddressRange } from "./client-settings.ts";
import { compareText } from "../lib/index.ts";

/** Reads addresses and CIDR ranges that the schema has checked. */
export const parseRanges = (texts: readonly string[]): readonly AddressRange[] => withoutCovered(texts.map(parseRange));

function parseRange(text: string): AddressRange {
  const [address = "", length] = text.split("/");
  return { address, prefixLength: length === undefined ? (isIP(address) === 6 ? 128 : 32) : Number(length) };
}

/** Removes ranges that others contain: Envoy rejects duplicate ranges in any notation. */
function withoutCovered(ranges: readonly AddressRange[]): readonly AddressRange[] {
  const covered = new BlockList();
  return ranges
    .toSorted((left, right) => left.prefixLength - right.prefixLength || compareText(left.address, right.address))
    .filter(({ address, prefixLength }) => {
      const family = isIP(address) === 6 ? "ipv6" : "ipv4";
      if (covered.check(address, family)) return false;
      covered.addSubnet(address, prefixLength, family);
      return true;
    });
}
