import type { ServicePort } from "@gatewright/crd-types/core/v1";
import { parseAppProtocol } from "../backends/index.ts";

/** The prefixes of port names that mean HTTP, as in `http`, `http-admin` and `grpc-web`. */
const httpNames: ReadonlySet<string> = new Set(["http", "http2", "h2c", "grpc", "ws"]);

/**
 * The prefixes of port names that mean another protocol. In some of these the server speaks first, so a proxy cannot
 * detect the protocol from the client's first bytes.
 */
const nonHttpNames: ReadonlySet<string> = new Set(
  "amqp amqps dns https kafka ldap ldaps memcached mongo mongodb mqtt mysql nats postgres postgresql redis sctp smtp ssh tcp tls udp wss".split(
    " ",
  ),
);

/** Whether a port accepts HTTP requests in plain text. Undefined if the Service does not say. */
export function portCarriesHttp({ appProtocol = "", name = "", port }: ServicePort): boolean | undefined {
  if (appProtocol !== "") return parseAppProtocol(appProtocol) !== undefined;
  const first = prefixOf(name);
  if (httpNames.has(first)) return true;
  if (nonHttpNames.has(first)) return false;
  return port === 80 || port === 8080 ? true : undefined;
}

/** Whether a port's `appProtocol`, name or number says TLS. */
export const carriesTls = ({ appProtocol = "", name = "", port }: ServicePort): boolean =>
  ["tls", "https", "wss", "kubernetes.io/wss"].includes(prefixOf(appProtocol || name)) || port === 443 || port === 8443;

/**
 * Whether a port's name, and nothing else, says that it speaks HTTP/2. gRPC-Web does not count: it works over HTTP/1.1.
 */
export const isNamedHttp2 = ({ appProtocol = "", name = "" }: ServicePort): boolean =>
  appProtocol === "" && ["http2", "h2c", "grpc"].includes(prefixOf(name)) && !name.startsWith("grpc-web");

const prefixOf = (name: string): string => name.toLowerCase().split("-")[0] ?? "";
