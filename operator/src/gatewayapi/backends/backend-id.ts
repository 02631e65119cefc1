// A backend is a port of an object, such as a Service. Tables need a text as their key; only this file writes and reads it.

/** The API group of each kind that can be a backend. */
export const backendGroups = { Service: "" } as const;

export type BackendKind = keyof typeof backendGroups;

export const isBackendKind = (kind: string): kind is BackendKind => Object.hasOwn(backendGroups, kind);

/** `key` is `namespace/name`. */
export type BackendId = { readonly kind: BackendKind; readonly key: string; readonly port: number };

/**
 * The transport that a route uses, whatever the port declares. `tcp` and `udp` forward bytes unchanged; `reencrypt` forwards a connection,
 * with TLS if a policy requires it.
 */
export type BackendTransport = (typeof transports)[number];

const transports = ["http", "grpc", "tcp", "reencrypt", "udp"] as const;

const plainKind: BackendKind = "Service";

/** `namespace/name|port`. `Kind:` precedes it for other kinds than Service, and `|transport` follows for others than HTTP. */
export function formatBackendKey({ kind, key, port }: BackendId, transport: BackendTransport = "http"): string {
  return `${kind === plainKind ? "" : kind + ":"}${key}|${port}${transport === "http" ? "" : `|${transport}`}`;
}

export function parseBackendKey(text: string): BackendId & { readonly transport: BackendTransport } {
  const [object = "", port = "", stated] = text.split("|");
  const colon = object.indexOf(":");
  const kind = object.slice(0, Math.max(0, colon));
  return {
    kind: isBackendKind(kind) ? kind : plainKind,
    key: object.slice(colon + 1),
    port: Number(port),
    transport: transports.find((each) => each === stated) ?? "http",
  };
}

const urlMark = "|url";

/** For the server that an HTTPFilter calls by URL. It has no `BackendId`. */
export const urlBackendKey = (filter: string): string => filter + urlMark;

/** The opposite; undefined for any other key. */
export const filterOfUrlBackend = (key: string): string | undefined =>
  key.endsWith(urlMark) ? key.slice(0, -urlMark.length) : undefined;
