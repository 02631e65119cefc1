// Validates the addresses in Services and EndpointSlices from files, with the API server's rules and messages.
import { isIPv4, isIPv6 } from "node:net";
import type { Path } from "@gatewright/crd-types/schema";
import { type ApiViolation, invalid, required } from "./violation.ts";
import { labelViolations, subdomainViolations } from "./names.ts";

export function addressViolations(address: string, path: Path): readonly ApiViolation[] {
  const hasLeadingZeros = /^\d+(\.\d+){3}$/.test(address) && isIPv4(address.replaceAll(/\b0+(?=\d)/g, ""));
  if (hasLeadingZeros && !isIPv4(address)) return [invalid(path, address, "must not have leading 0s")];
  if (!isIPv4(address) && (!isIPv6(address) || address.includes("%")))
    return [invalid(path, address, "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)")];
  return isIPv6(address) && canonicalIpv6(address).startsWith("::ffff:")
    ? [invalid(path, address, "must not be an IPv4-mapped IPv6 address")]
    : [];
}

/** The canonical form of an IPv6 address, which URLs use: https://www.rfc-editor.org/rfc/rfc5952 */
const canonicalIpv6 = (address: string): string => new URL(`http://[${address}]`).hostname.slice(1, -1);

/** Unlike the API server, allows loopback addresses: in standalone mode, backends run on this machine. */
export function endpointAddressViolations(
  type: unknown,
  address: string,
  list: Path,
  index: number,
): readonly ApiViolation[] {
  const path = [...list, index];
  if (type === "FQDN") return domainViolations(address, path);
  const violations = addressViolations(address, path);
  if (violations.length > 0) return violations;
  const isV4 = isIPv4(address);
  if (type === "IPv4" && !isV4) return [invalid(list, address, "must be an IPv4 address")];
  if (type === "IPv6" && isV4) return [invalid(list, address, "must be an IPv6 address")];
  if (type === "IPv6" && canonicalIpv6(address) !== address)
    return [invalid(path, address, `must be in canonical form ("${canonicalIpv6(address)}")`)];
  return reservedIpViolations(address, path);
}

export function reservedIpViolations(address: string, path: Path): readonly ApiViolation[] {
  const plain = address.toLowerCase();
  if (plain === "0.0.0.0" || /^[0:]+$/.test(plain))
    return [invalid(path, address, `may not be unspecified (${address})`)];
  if (plain.startsWith("169.254.") || /^fe[89ab][0-9a-f]:/.test(plain))
    return [invalid(path, address, "may not be in the link-local range (169.254.0.0/16, fe80::/10)")];
  if (plain.startsWith("224.0.0.") || /^ff[0-9a-f]2:/.test(plain))
    return [invalid(path, address, "may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)")];
  return [];
}

function domainViolations(address: string, path: Path): readonly ApiViolation[] {
  if (address === "") return [required(path)];
  const name = address.replace(/\.$/, "");
  const violations = subdomainViolations(name);
  if (violations.length > 0) return [invalid(path, name, violations.join(","))];
  const labels = name.split(".");
  if (labels.length < 2)
    return [invalid(path, name, "should be a domain with at least two segments separated by dots")];
  return labels
    .flatMap((label) => labelViolations(label).map((violation) => invalid(path, label, violation)))
    .slice(0, 1);
}
