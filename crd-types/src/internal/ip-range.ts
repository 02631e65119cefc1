// Converts IP addresses to numbers. The caller validates the text first, with `isIP` of node:net.

/** The first and last address of a range, as numbers. */
export type IpRange = { readonly first: bigint; readonly last: bigint; readonly bits: 32 | 128 };

const join = (parts: readonly number[], bits: bigint): bigint =>
  parts.reduce((sum, part) => (sum << bits) + BigInt(part), 0n);

function groupsOf(text: string): readonly number[] {
  return (text === "" ? [] : text.split(":")).flatMap((group) => {
    if (!group.includes(".")) return Number.parseInt(group, 16);
    const value = Number(parseIpRange(group).first);
    return [value >>> 16, value & 0xffff];
  });
}

function parseIPv6(text: string): bigint {
  const [head = [], tail = []] = text.split("::").map(groupsOf);
  return join([...head, ...Array.from({ length: 8 - head.length - tail.length }, () => 0), ...tail], 16n);
}

/** Parses a valid CIDR range, or a single address. */
export function parseIpRange(text: string): IpRange {
  const bits = text.includes(":") ? 128 : 32;
  const [address = "", prefixLength = bits] = text.split("/");
  const value = bits === 128 ? parseIPv6(address) : join(address.split(".").map(Number), 8n);
  const mask = (1n << BigInt(Math.max(0, bits - Number(prefixLength)))) - 1n;
  return { first: value & ~mask, last: value | mask, bits };
}
