// A backend is a port of an object, such as a Service. Tables need a string as their key; only this file formats and
// parses that string.
import { urlClusterMarker } from "../../core/ir/index.ts";
import { type BackendObject, formatBackendName, parseBackendName } from "../backend-objects.ts";

export type BackendId = BackendObject & { readonly port: number };

/** The port number that we use if a reference gives no port, because its backend has only one, as an XBackend does. */
export const implicitPort = 0;

/**
 * The transport that a route uses, whatever the port declares. `tcp` and `udp` forward bytes unchanged; `reencrypt` forwards a connection,
 * with TLS if a policy requires it.
 */
export type BackendTransport = (typeof transports)[number];

const transports = ["http", "grpc", "tcp", "reencrypt", "udp"] as const;

/** The key of a backend's port: the name of the object, then `|port`, and then `|transport` unless that is HTTP. */
export const formatBackendKey = (backend: BackendId, transport: BackendTransport = "http"): string =>
  `${formatBackendName(backend)}|${backend.port}${transport === "http" ? "" : `|${transport}`}`;

export function parseBackendKey(text: string): BackendId & { readonly transport: BackendTransport } {
  const [object = "", port = "", stated] = text.split("|");
  return {
    ...parseBackendName(object),
    port: Number(port),
    transport: transports.find((each) => each === stated) ?? "http",
  };
}

/**
 * The backend key of a server that is called by URL, and so has no `BackendId`. `filter` is the key of the HTTPFilter
 * that calls it or, for the server of an identity provider's keys, the id of the `ProviderFetchSpec`.
 */
export const urlBackendKey = (filter: string): string => filter + urlClusterMarker;

/** The inverse of `urlBackendKey`; undefined for any other key. */
export const filterOfUrlBackend = (key: string): string | undefined =>
  key.endsWith(urlClusterMarker) ? key.slice(0, -urlClusterMarker.length) : undefined;
