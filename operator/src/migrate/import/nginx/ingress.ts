import { listOf, textOf } from "../../../core/lib/index.ts";
import { dig, type SourceObject, stringMapOf } from "../input/objects.ts";
import {
  isHostname,
  isRfc1123Label,
  isRfc1123Subdomain,
  isValidNamespacedName,
  type NamespacedName,
} from "./values.ts";

/** A port of a Service, by its number or its name. */
export type IngressBackend = NamespacedName & { readonly port: number | string };

export type IngressPath = {
  readonly path: string;
  readonly type: "Exact" | "Prefix" | "ImplementationSpecific";
  readonly backend: IngressBackend | undefined;
};

export type Ingress = SourceObject & {
  readonly createdAt: string;
  readonly className: string | undefined;
  /** The annotations, whose names keep their prefixes. */
  readonly annotations: ReadonlyMap<string, string>;
  readonly rules: readonly { readonly host: string; readonly paths: readonly IngressPath[] }[];
  readonly tls: readonly { readonly hosts: readonly string[]; readonly secret: string }[];
  readonly defaultBackend: IngressBackend | undefined;
};

/** Stands for the host in Ingress rules that name none. */
export const anyHost = "*";

/** Parses an Ingress, also one with the fields of v1beta1. Returns a message if an API server would reject it. */
export function parseIngress(object: SourceObject): Ingress | string {
  const { spec, metadata } = object.value;
  const problems: string[] = [];
  if (!isValidNamespacedName(object)) problems.push("metadata: the name or the namespace is invalid");

  function backendOf(value: unknown, field: string): IngressBackend | undefined {
    if (dig(value, "resource") !== undefined) return undefined;
    const name = textOf(dig(value, "service", "name") ?? dig(value, "serviceName"));
    const stated = dig(value, "service", "port");
    const port = dig(stated, "number") ?? dig(stated, "name") ?? dig(value, "servicePort");
    if (isRfc1123Label(name) && isPort(port)) return { namespace: object.namespace, name, port };
    problems.push(`${field}: needs the name and the port of a Service`);
    return undefined;
  }

  function pathOf(value: unknown, field: string): IngressPath {
    const path = textOf(dig(value, "path")) || "/";
    const stated = dig(value, "pathType") ?? "Prefix";
    const type = (["Exact", "Prefix", "ImplementationSpecific"] as const).find((known) => known === stated);
    if (!path.startsWith("/") || !path.isWellFormed()) problems.push(`${field}.path: must be an absolute path`);
    if (type === undefined) problems.push(`${field}.pathType: must be Exact, Prefix or ImplementationSpecific`);
    return { path, type: type ?? "Prefix", backend: backendOf(dig(value, "backend"), `${field}.backend`) };
  }

  const rules = listOf(dig(spec, "rules")).map((rule, index) => {
    const host = textOf(dig(rule, "host"));
    if (host !== "" && !isHostname(host)) problems.push(`spec.rules[${index}].host: ${host} is not a hostname`);
    const paths = listOf(dig(rule, "http", "paths"));
    return {
      host: host || anyHost,
      paths: paths.map((path, at) => pathOf(path, `spec.rules[${index}].http.paths[${at}]`)),
    };
  });
  const tls = listOf(dig(spec, "tls")).map((entry, index) => {
    const secret = textOf(dig(entry, "secretName"));
    if (secret !== "" && !isRfc1123Subdomain(secret))
      problems.push(`spec.tls[${index}].secretName: ${secret} is not a name`);
    return { hosts: listOf(dig(entry, "hosts")).map(textOf), secret };
  });
  const fallback = dig(spec, "defaultBackend") ?? dig(spec, "backend") ?? undefined;
  if (fallback === undefined && rules.length === 0) problems.push("spec: needs rules or a defaultBackend");
  const defaultBackend = fallback === undefined ? undefined : backendOf(fallback, "spec.defaultBackend");
  const annotations = stringMapOf(dig(metadata, "annotations"));
  const className = textOf(dig(spec, "ingressClassName")) || annotations.get("kubernetes.io/ingress.class");
  const createdAt = textOf(dig(metadata, "creationTimestamp"));
  return problems[0] ?? { ...object, createdAt, className, annotations, rules, tls, defaultBackend };
}

export const isPort = (port: unknown): port is number | string =>
  typeof port === "number" ? Number.isInteger(port) && port > 0 && port < 65_536 : isRfc1123Label(textOf(port));
