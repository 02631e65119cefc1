import type { Cluster } from "../../core/ir/index.ts";

/** A backend's protocol. `mark` is the flag that stands for it in the name of the Envoy cluster. */
export type BackendProtocol = { readonly protocol: Cluster["protocol"]; readonly mark?: string };

const http: BackendProtocol = { protocol: "http1" };
export const h2c: BackendProtocol = { protocol: "http2", mark: "h2c" };
const ws: BackendProtocol = { protocol: "websocket", mark: "ws" };

/**
 * The supported values of `appProtocol`: those of Kubernetes (https://kep.k8s.io/3726), and common unprefixed names.
 */
const plaintextProtocols: ReadonlyMap<string, BackendProtocol> = new Map([
  ["", http],
  ["http", http],
  ["kubernetes.io/h2c", h2c],
  ["h2c", h2c],
  ["http2", h2c],
  ["grpc", h2c],
  ["kubernetes.io/ws", ws],
  ["ws", ws],
]);

/**
 * Parses a Service port's `appProtocol`. Undefined if an HTTP route cannot use it, such as `https` or `kubernetes.io/wss` without a TLS
 * policy.
 */
export function parseAppProtocol(appProtocol: string | undefined, isTls = false): BackendProtocol | undefined {
  const name = appProtocol?.toLowerCase() ?? "";
  return plaintextProtocols.get(name) ?? (isTls ? tlsOnlyProtocols.get(name) : undefined);
}

export const needsTls = (appProtocol = ""): boolean => tlsOnlyProtocols.has(appProtocol.toLowerCase());

/** Protocols that need a TLS policy. */
const tlsOnlyProtocols: ReadonlyMap<string, BackendProtocol> = new Map([
  ["https", http],
  ["kubernetes.io/https", http],
  ["kubernetes.io/wss", ws],
  ["wss", ws],
]);
