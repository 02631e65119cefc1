// Validates a Service from a file, with the API server's rules and messages.
import { isIPv6 } from "node:net";
import type { Path } from "@gatewright/crd-types/schema";
import { type Fields, fieldsOf, isFields, listOf, textOf } from "../../../core/lib/index.ts";
import { addressViolations, reservedIpViolations } from "./addresses.ts";
import { type ApiViolation, duplicate, forbidden, invalid, required, unsupported } from "./violation.ts";
import { labelProblems } from "./metadata.ts";
import {
  labelViolations,
  portNameViolations,
  portNumberViolations,
  qualifiedNameViolations,
  subdomainViolations,
} from "./names.ts";
import { protocols } from "./protocols.ts";

const types = ["ClusterIP", "ExternalName", "LoadBalancer", "NodePort"];
const affinities = ["ClientIP", "None"];
const families = ["IPv4", "IPv6"];
const familyPolicies = ["PreferDualStack", "RequireDualStack", "SingleStack"];
const trafficPolicies = ["Cluster", "Local"];

/** Leaves out the empty values that Go cannot distinguish from missing ones, as templates often write them. */
export function completeService(service: Fields): Fields {
  const { spec } = service;
  if (!isFields(spec)) return service;
  const { ports } = spec;
  const completePort = (port: unknown) => (isFields(port) ? withoutEmpty(port, ["protocol"]) : port);
  return {
    ...service,
    spec: {
      ...withoutEmpty(spec, ["type", "sessionAffinity", "externalTrafficPolicy"]),
      ...(Array.isArray(ports) && { ports: ports.map(completePort) }),
    },
  };
}

const withoutEmpty = (fields: Fields, names: readonly string[]): Fields =>
  Object.fromEntries(Object.entries(fields).filter(([name, value]) => value !== "" || !names.includes(name)));

/** The API server's checks of a Service beyond its schema, except for those that need the state of the cluster. */
export function serviceViolations(service: Fields): readonly ApiViolation[] {
  const spec = fieldsOf(service["spec"]);
  const type = textOf(spec["type"]) || "ClusterIP";
  return [
    ...portViolations(spec, type),
    ...typeViolations(spec, type),
    ...enumViolations(spec, "type", types),
    ...enumViolations(spec, "sessionAffinity", affinities),
    ...enumViolations(spec, "ipFamilyPolicy", familyPolicies),
    ...enumViolations(spec, "internalTrafficPolicy", trafficPolicies),
    ...enumViolations(spec, "externalTrafficPolicy", trafficPolicies),
    ...labelProblems(fieldsOf(spec["selector"]), ["spec", "selector"]),
    ...clusterIpViolations(spec, type),
    ...externalIpViolations(spec),
  ];
}

function enumViolations(spec: Fields, field: string, supported: readonly string[]): readonly ApiViolation[] {
  const value = spec[field];
  return typeof value !== "string" || value === "" || supported.includes(value)
    ? []
    : [unsupported(["spec", field], value, supported)];
}

const isHeadless = ({ clusterIP, clusterIPs }: Fields): boolean =>
  clusterIP === "None" || listOf(clusterIPs)[0] === "None";

function typeViolations(spec: Fields, type: string): readonly ApiViolation[] {
  if (type === "ExternalName") return externalNameViolations(spec);
  if (isHeadless(spec) && (type === "LoadBalancer" || type === "NodePort"))
    return [invalid(["spec", "clusterIPs", 0], "None", `may not be set to 'None' for ${type} services`)];
  return [];
}

function externalNameViolations(spec: Fields): readonly ApiViolation[] {
  const path = ["spec", "externalName"];
  const name = textOf(spec["externalName"]).replace(/\.$/, "");
  const isSet = listOf(spec["clusterIPs"]).length > 0 || !["", "None"].includes(textOf(spec["clusterIP"]));
  return [
    ...(isSet ? [forbidden(["spec", "clusterIPs"], "may not be set for ExternalName services")] : []),
    ...(name === "" ? [required(path)] : subdomainViolations(name).map((violation) => invalid(path, name, violation))),
  ];
}

function portViolations(spec: Fields, type: string): readonly ApiViolation[] {
  const ports = listOf(spec["ports"]).map(fieldsOf);
  if (ports.length === 0) return isHeadless(spec) || type === "ExternalName" ? [] : [required(["spec", "ports"])];
  const names = new Set<string>();
  const numbers = new Set<string>();
  const nodePorts = new Set<string>();
  return ports.flatMap((port, index) => {
    const path: Path = ["spec", "ports", index];
    const protocol = textOf(port["protocol"]) || "TCP";
    return [
      ...nameViolations(textOf(port["name"]), ports.length > 1, names, [...path, "name"]),
      ...onePortViolations(port, path),
      ...(addIfNew(numbers, `${protocol} ${String(port["port"])}`)
        ? []
        : [duplicate(path, { port: port["port"], protocol })]),
      ...nodePortViolations(port, protocol, type, nodePorts, [...path, "nodePort"]),
    ];
  });
}

function nameViolations(name: string, isNeeded: boolean, names: Set<string>, path: Path): readonly ApiViolation[] {
  if (name === "") return isNeeded ? [required(path)] : [];
  return [
    ...labelViolations(name).map((violation) => invalid(path, name, violation)),
    ...(addIfNew(names, name) ? [] : [duplicate(path, name)]),
  ];
}

function onePortViolations({ port, protocol, targetPort, appProtocol }: Fields, path: Path): readonly ApiViolation[] {
  const target =
    // An empty target port means the port itself.
    targetPort === 0 || targetPort === ""
      ? []
      : typeof targetPort === "number"
        ? portNumberViolations(targetPort)
        : typeof targetPort === "string"
          ? portNameViolations(targetPort)
          : [];
  return [
    ...portNumberViolations(typeof port === "number" ? port : 0).map((violation) =>
      invalid([...path, "port"], port, violation),
    ),
    ...(typeof protocol !== "string" || protocol === "" || protocols.includes(protocol)
      ? []
      : [unsupported([...path, "protocol"], protocol, protocols)]),
    ...target.map((violation) => invalid([...path, "targetPort"], targetPort, violation)),
    ...(typeof appProtocol === "string"
      ? qualifiedNameViolations(appProtocol).map((violation) =>
          invalid([...path, "appProtocol"], appProtocol, violation),
        )
      : []),
  ];
}

function nodePortViolations(
  { nodePort }: Fields,
  protocol: string,
  type: string,
  seen: Set<string>,
  path: Path,
): readonly ApiViolation[] {
  if (typeof nodePort !== "number" || nodePort === 0) return [];
  return [
    ...(type === "ClusterIP" ? [forbidden(path, "may not be used when `type` is 'ClusterIP'")] : []),
    ...(addIfNew(seen, `${protocol} ${nodePort}`) ? [] : [duplicate(path, nodePort)]),
  ];
}

/** Adds a value to a set; false if it was there already. */
function addIfNew(set: Set<string>, value: string): boolean {
  const isNew = !set.has(value);
  set.add(value);
  return isNew;
}

function clusterIpViolations(spec: Fields, type: string): readonly ApiViolation[] {
  if (type === "ExternalName") return [];
  const path = ["spec", "clusterIPs"];
  const first = textOf(spec["clusterIP"]);
  const list = listOf(spec["clusterIPs"]).map(textOf);
  const all = list.length > 0 ? list : first === "" ? [] : [first];
  if (first !== "" && list.length > 0 && list[0] !== first)
    return [invalid(path, list, "first value must match `clusterIP`")];
  if (all[0] === "None") return all.length > 1 ? [invalid(path, all, "'None' must be the first and only value")] : [];
  const wrong = all.flatMap((address, index) => addressViolations(address, [...path, index]));
  if (wrong.length > 0) return wrong;
  if (all.length > 2) return [invalid(path, all, "may only hold up to 2 values")];
  if (all.length === 2 && isIPv6(all[0] ?? "") === isIPv6(all[1] ?? ""))
    return [invalid(path, all, "may specify no more than one IP for each IP family")];
  return listOf(spec["ipFamilies"]).flatMap((family, index) =>
    families.includes(textOf(family)) ? [] : [unsupported(["spec", "ipFamilies", index], family, families)],
  );
}

const externalIpViolations = (spec: Fields): readonly ApiViolation[] =>
  listOf(spec["externalIPs"]).flatMap((entry, index) => {
    const path = ["spec", "externalIPs", index];
    const address = textOf(entry);
    const violations = addressViolations(address, path);
    return violations.length > 0 ? violations : reservedIpViolations(address, path);
  });
