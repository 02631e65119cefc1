import type { Path } from "@gatewright/crd-types/schema";
import { type Fields, fieldsOf, listOf, textOf } from "../../../core/lib/index.ts";
import { endpointAddressViolations } from "./addresses.ts";
import { type ApiViolation, duplicate, invalid, required, tooMany, unsupported } from "./violation.ts";
import {
  labelViolations,
  labelValueViolations,
  portNumberViolations,
  qualifiedNameViolations,
  subdomainViolations,
} from "./names.ts";
import { protocols } from "./protocols.ts";

const addressTypes = ["FQDN", "IPv4", "IPv6"];
const maxEndpoints = 1000;
const maxAddresses = 100;

/** The API server's checks of an EndpointSlice beyond its schema. */
export function endpointSliceViolations({ addressType, ports, endpoints }: Fields): readonly ApiViolation[] {
  return [
    ...(textOf(addressType) === ""
      ? [required(["addressType"])]
      : addressTypes.includes(textOf(addressType))
        ? []
        : [unsupported(["addressType"], addressType, addressTypes)]),
    ...portViolations(listOf(ports)),
    ...(listOf(endpoints).length > maxEndpoints
      ? [tooMany(["endpoints"], listOf(endpoints).length, maxEndpoints)]
      : listOf(endpoints).flatMap((endpoint, index) =>
          endpointViolations(addressType, fieldsOf(endpoint), ["endpoints", index]),
        )),
  ];
}

function portViolations(ports: readonly unknown[]): readonly ApiViolation[] {
  const names = new Set<string>();
  return ports.flatMap((entry, index) => {
    const { name, port, protocol, appProtocol } = fieldsOf(entry);
    const path: Path = ["ports", index];
    const known = textOf(name);
    const isRepeated = names.has(known);
    names.add(known);
    return [
      ...(known === "" ? [] : labelViolations(known).map((violation) => invalid([...path, "name"], known, violation))),
      ...(isRepeated ? [duplicate([...path, "name"], known)] : []),
      // The API server accepts such a port, but no traffic can reach it.
      ...(typeof port === "number"
        ? portNumberViolations(port).map((violation) => ({
            ...invalid([...path, "port"], port, violation),
            isWarning: true,
          }))
        : []),
      ...(protocol === undefined || protocols.includes(textOf(protocol))
        ? []
        : [unsupported([...path, "protocol"], protocol, protocols)]),
      ...(typeof appProtocol === "string"
        ? qualifiedNameViolations(appProtocol).map((violation) =>
            invalid([...path, "appProtocol"], appProtocol, violation),
          )
        : []),
    ];
  });
}

function endpointViolations(
  addressType: unknown,
  { addresses, hostname, nodeName, hints }: Fields,
  path: Path,
): readonly ApiViolation[] {
  const list = listOf(addresses);
  const at = [...path, "addresses"];
  return [
    ...(list.length === 0 ? [required(at, "must contain at least 1 address")] : []),
    ...(list.length > maxAddresses ? [tooMany(at, list.length, maxAddresses)] : []),
    ...(addressTypes.includes(textOf(addressType))
      ? list.flatMap((address, index) => endpointAddressViolations(addressType, textOf(address), at, index))
      : []),
    ...(typeof hostname === "string"
      ? labelViolations(hostname).map((violation) => invalid([...path, "hostname"], hostname, violation))
      : []),
    ...(typeof nodeName === "string"
      ? subdomainViolations(nodeName).map((violation) => invalid([...path, "nodeName"], nodeName, violation))
      : []),
    ...hintViolations(fieldsOf(hints)["forZones"], [...path, "hints", "forZones"], labelValueViolations),
    ...hintViolations(fieldsOf(hints)["forNodes"], [...path, "hints", "forNodes"], subdomainViolations),
  ];
}

const maxHints = 8;

/** Checks an endpoint's topology hints: the names in `forZones` or `forNodes`. */
function hintViolations(
  hints: unknown,
  path: Path,
  violationsOf: (name: string) => readonly string[],
): readonly ApiViolation[] {
  const names = listOf(hints).map((hint) => textOf(fieldsOf(hint)["name"]));
  if (names.length > maxHints) return [tooMany(path, names.length, maxHints)];
  return names.flatMap((name, index) => {
    const at = [...path, index, "name"];
    return [
      ...(names.indexOf(name) < index ? [duplicate(at, name)] : []),
      ...violationsOf(name).map((violation) => invalid(at, name, violation)),
    ];
  });
}
