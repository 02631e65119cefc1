import { isIP } from "node:net";

/** Splits `192.0.2.0/24`. An address without a prefix length stands for itself alone. Validates nothing. */
export function parseCidr(text: string): { readonly address: string; readonly prefixLength: number } {
  const [address = "", length = bitsOf(address)] = text.split("/");
  return { address, prefixLength: Number(length) };
}

export function isAddressOrCidr(text: string): boolean {
  const { address, prefixLength } = parseCidr(text);
  return /^[^/]+(?:\/\d+)?$/.test(text) && isIP(address) !== 0 && prefixLength <= bitsOf(address);
}

const bitsOf = (address: string) => (address.includes(":") ? 128 : 32);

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
  const { address, prefixLength } = parseCidr(text);
  const bits = bitsOf(address);
  const value = bits === 128 ? parseIPv6(address) : join(address.split(".").map(Number), 8n);
  const mask = (1n << BigInt(Math.max(0, bits - prefixLength))) - 1n;
  return { first: value & ~mask, last: value | mask, bits };
}

/** Whether the address is a wildcard for all addresses of the host. */
export const isAnyAddress = (address: string): boolean =>
  address === "0.0.0.0" || (isIP(address) === 6 && /^[0:]+$/.test(address));
