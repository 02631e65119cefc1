// IP addresses as Go's net package reads them (Kubernetes still accepts leading zeros in IPv4).
/// <reference types="node" />
import { isIPv4, isIPv6 } from "node:net";

const isIpv4Text = (text: string): boolean => !/\d{9}/.test(text) && isIPv4(text.replaceAll(/\b0+(?=\d)/g, ""));

export const isIpv4 = (text: string): boolean => isIpv4Text(text) || (text.includes(".") && isIpv6(text));

/** Unlike Node, Go takes no zone, as in `fe80::1%eth0`. */
export const isIpv6 = (text: string): boolean => isIPv6(text) && !text.includes("%");

export function isCidr(text: string): boolean {
  const slash = text.indexOf("/");
  const address = text.slice(0, slash);
  const bits = text.slice(slash + 1);
  if (slash === -1 || !/^\d{1,8}$/.test(bits)) return false;
  if (isIpv4Text(address)) return Number(bits) <= 32;
  return isIpv6(address) && Number(bits) <= 128;
}

/** Whether a text is a MAC address: six, eight or twenty bytes, written `01:23:…`, `01-23-…` or `0123.4567.…`. */
export function isMac(text: string): boolean {
  const byColonOrDash = /^[0-9A-Fa-f]{2}(?:([:-])[0-9A-Fa-f]{2}(?:\1[0-9A-Fa-f]{2})*)$/.test(text);
  if (byColonOrDash) return [6, 8, 20].includes((text.length + 1) / 3);
  return /^[0-9A-Fa-f]{4}(?:\.[0-9A-Fa-f]{4})+$/.test(text) && [3, 4, 10].includes((text.length + 1) / 5);
}
