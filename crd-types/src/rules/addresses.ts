// Implements Kubernetes' CEL functions for IP addresses and CIDRs, to evaluate the rules of CRDs without a cluster.
/// <reference types="node" />
import { isIP } from "node:net";
import { type CelFunc, celFunc, type CelMap, celMap, celMethod, CelScalar, mapType } from "@bufbuild/cel";
import { parseIpRange } from "../internal/ip-range.ts";

const { BOOL, DYN, INT, STRING } = CelScalar;

type Address = { readonly family: 4 | 6; readonly bits: bigint };
/** An IP network. An address without a prefix length is the network of that one address. */
type Network = { readonly address: Address; readonly prefix: number };

const widthOf = (family: 4 | 6): number => (family === 4 ? 32 : 128);

/** Parses an address as Kubernetes does: no zones, leading zeros or IPv4-mapped IPv6. */
function parseAddress(text: string): Address | undefined {
  if (isIP(text) === 0 || text.includes("%")) return undefined;
  const { first, bits } = parseIpRange(text);
  return first >> 32n === 0xffffn ? undefined : { family: bits === 32 ? 4 : 6, bits: first };
}

function parseNetwork(text: string): Network | undefined {
  const [, host = "", length = ""] = /^(.*)\/(0|[1-9]\d{0,2})$/.exec(text) ?? [];
  const address = parseAddress(host);
  const prefix = Number(length);
  return address === undefined || prefix > widthOf(address.family) ? undefined : { address, prefix };
}

function masked({ address, prefix }: Network): Network {
  const rest = BigInt(widthOf(address.family) - prefix);
  return { prefix, address: { ...address, bits: (address.bits >> rest) << rest } };
}

const contains = (network: Network, { address, prefix }: Network): boolean =>
  network.address.family === address.family &&
  network.prefix <= prefix &&
  masked(network).address.bits === masked({ address, prefix: network.prefix }).address.bits;

/** CEL has no 128-bit integers, so an address or network is a map, which CEL compares by value. */
const record = mapType(STRING, DYN);

const recordOf = ({ address: { family, bits }, prefix }: Network): CelMap =>
  celMap(
    new Map<string, bigint | string>([
      ["family", BigInt(family)],
      ["bits", bits.toString()],
      ["prefix", BigInt(prefix)],
    ]),
  );

const networkOf = (value: { get(key: string): unknown }): Network => ({
  address: { family: value.get("family") === 4n ? 4 : 6, bits: BigInt(String(value.get("bits"))) },
  prefix: Number(value.get("prefix")),
});

function addressAt(text: string): Network {
  const address = parseAddress(text);
  if (address === undefined) throw new Error(`IP Address ${JSON.stringify(text)} parse error`);
  return { address, prefix: widthOf(address.family) };
}

function networkAt(text: string): Network {
  const network = parseNetwork(text);
  if (network === undefined) throw new Error(`network address parse error: ${JSON.stringify(text)}`);
  return network;
}

/** https://kubernetes.io/docs/reference/using-api/cel/#kubernetes-ip-address-library and the CIDR library below it. */
export const addressFunctions: readonly CelFunc[] = [
  celFunc("isIP", [STRING], BOOL, (text) => parseAddress(text) !== undefined),
  celFunc("isCIDR", [STRING], BOOL, (text) => parseNetwork(text) !== undefined),
  celFunc("ip", [STRING], record, (text) => recordOf(addressAt(text))),
  celFunc("cidr", [STRING], record, (text) => recordOf(networkAt(text))),
  celMethod("family", record, [], INT, function family() {
    return BigInt(networkOf(this).address.family);
  }),
  celMethod("masked", record, [], record, function mask() {
    return recordOf(masked(networkOf(this)));
  }),
  celMethod("prefixLength", record, [], INT, function prefixLength() {
    return BigInt(networkOf(this).prefix);
  }),
  celMethod("ip", record, [], record, function ip() {
    const { address } = networkOf(this);
    return recordOf({ address, prefix: widthOf(address.family) });
  }),
  ...["containsIP", "containsCIDR"].flatMap((name) => [
    celMethod(name, record, [STRING], BOOL, function containsText(text) {
      return contains(networkOf(this), name === "containsIP" ? addressAt(text) : networkAt(text));
    }),
    celMethod(name, record, [record], BOOL, function containsRecord(other) {
      return contains(networkOf(this), networkOf(other));
    }),
  ]),
];
