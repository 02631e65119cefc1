import { type IpRange, parseIpRange } from "../lib/index.ts";

function formatAddress(value: bigint, bits: IpRange["bits"]): string {
  const parts = (count: number, size: number) =>
    Array.from({ length: count }, (_, index) => BigInt.asUintN(size, value >> BigInt((count - 1 - index) * size)));
  if (bits === 32) return parts(4, 8).join(".");
  const groups = parts(8, 16).map((group) => group.toString(16));
  return new URL(`http://[${groups.join(":")}]`).hostname.slice(1, -1);
}

/**
 * The addresses at the edges of the ranges. The ranges divide the address space into intervals, and each interval
 * contains one of these addresses.
 */
export const edgesOf = (ranges: readonly string[]): readonly string[] =>
  [...ranges, "0.0.0.0/0", "::/0"]
    .map(parseIpRange)
    .flatMap(({ first, last, bits }) => [first + 1n, first, last + 1n].map((value) => formatAddress(value, bits)));
