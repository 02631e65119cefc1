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

/** Whether the address is a wildcard for all addresses of the host. */
export const isAnyAddress = (address: string): boolean =>
  address === "0.0.0.0" || (isIP(address) === 6 && /^[0:]+$/.test(address));
