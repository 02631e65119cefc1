import { clusterSettingsOfPolicy, type ServicePolicies } from "../../../policies/index.ts";
import { formatBackendName } from "../../../backend-objects.ts";
import type { BackendProtocol } from "../../app-protocol.ts";
import {
  backendOriginOf,
  backendProtocolOf,
  type BackendView,
  connectTimeoutMs,
  invalidBackend,
  isRawTransport,
  missingBackend,
} from "../../backend.ts";
import { type BackendId, type BackendTransport, implicitPort } from "../../backend-id.ts";
import { backendClusterName } from "../../cluster-name.ts";
import { portSource } from "../../endpoint-port.ts";
import type { XBackendView } from "./view.ts";

/** Builds the Envoy cluster of an XBackend (GEP-4894) for a route with this transport. */
export function translateXBackendUse(
  backend: BackendId & { readonly transport: BackendTransport },
  view: XBackendView | undefined,
  settingsFor: ServicePolicies["settingsFor"],
): BackendView {
  if (view === undefined) return missingBackend(backend);
  const { kind, key, transport } = backend;
  const { accepted, port, selector, session } = view;
  if (accepted.status !== "True")
    return invalidBackend("InvalidBackend", `XBackend ${key} cannot be used: ${accepted.message}`, {
      kind,
      key,
      trouble: "invalid",
    });
  if (backend.port !== implicitPort && backend.port !== port)
    return invalidBackend("BackendNotFound", `XBackend ${key} has the port ${port}, not ${backend.port}`);
  const protocol = protocolFor(view, transport);
  if (protocol === undefined)
    return invalidBackend(
      "UnsupportedProtocol",
      `XBackend ${key} has ${view.protocol ? `the protocol ${view.protocol}` : "TLS"}, which cannot carry ${transportNames[transport]}`,
    );
  const spec = transport === "udp" ? undefined : settingsFor(formatBackendName(backend), "");
  const tls = isRawTransport(transport) ? undefined : view.tls;
  const cluster = {
    name: backendClusterName(
      backend,
      protocol.mark,
      tls !== undefined && (tls.clientCertificate ? "mutual" : "server"),
    ),
    origin: backendOriginOf(backend),
    endpoints: spec === "unread" ? ({ kind: "none" } as const) : view.endpoints,
    protocol: protocol.protocol,
    connectTimeoutMs,
    ...(typeof spec === "object" && clusterSettingsOfPolicy(spec)),
    ...(tls && { tls }),
  };
  const endpoints = { ...portSource({ port }, "TCP"), preferredFamily: undefined, ...(selector && { selector }) };
  return { kind: "service", cluster, endpoints, ...(session && { session }) };
}

const transportNames = { http: "HTTP", grpc: "gRPC", tcp: "TCP", reencrypt: "TCP", udp: "UDP" } as const;

/** The `appProtocol` that corresponds to each protocol of an XBackend. To a proxy, MCP is plain HTTP. */
const appProtocols = {
  HTTP: "http",
  HTTP11: "http",
  MCP: "http",
  H2C: "h2c",
  HTTP2: "http2",
  GRPC: "grpc",
  WSS: "wss",
  TCP: "tcp",
} as const;

function protocolFor({ protocol, tls }: XBackendView, transport: BackendTransport): BackendProtocol | undefined {
  if (transport === "udp" && (protocol ?? tls) !== undefined) return undefined;
  if (transport === "grpc" && (protocol === "HTTP11" || protocol === "WSS")) return undefined;
  return backendProtocolOf(protocol && appProtocols[protocol], transport, tls !== undefined);
}
