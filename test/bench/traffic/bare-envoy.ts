// The reference: an Envoy with its default settings and one static route, which sets the same header as the routes of the Gateways.
import path from "node:path";
import { makeCertificate } from "../../support/certificates.ts";
import { startStaticEnvoy } from "../cluster/envoy.ts";
import { secureHost, versionHeader } from "../cluster/objects.ts";
import { hostAddress } from "../cluster/own-network.ts";
import { pinEnvoy } from "./cores.ts";
import type { Protocol, Target } from "./generator.ts";
import { podPort } from "./objects.ts";

export type Proxy = { readonly pid: number; readonly ports: Readonly<Record<Protocol, number>> };

const typed = (type: string) => ({ "@type": `type.googleapis.com/envoy.extensions.${type}` });
const socket = (address: string, port: number) => ({ address: { socket_address: { address, port_value: port } } });

/** It listens on three ports from the given one on. `routes` replace those of the first. */
export async function startBareEnvoy(
  workFolder: string,
  port: number,
  routes: object = allTo("http"),
): Promise<Proxy & AsyncDisposable> {
  const ports = { http1: port, http2: port, tls: port + 1, grpc: port + 2 };
  const { program, stop } = await startStaticEnvoy(path.join(workFolder, String(port)), {
    node: { cluster: "bare" },
    static_resources: {
      listeners: [
        listener(ports.http1, routes),
        listener(ports.tls, allTo("http"), tls()),
        listener(ports.grpc, allTo("grpc")),
      ],
      clusters: [cluster("http"), { ...cluster("grpc"), typed_extension_protocol_options: http2 }],
    },
  });
  await pinEnvoy(program.pid);
  return { pid: program.pid, ports, [Symbol.asyncDispose]: stop };
}

/** One with only the first listener, whose workers may use all cores. */
export async function startUnpinnedEnvoy(
  workFolder: string,
  port: number,
  workers: number,
): Promise<Target & AsyncDisposable> {
  const config = {
    node: { cluster: "bare" },
    static_resources: { listeners: [listener(port, allTo("http"))], clusters: [cluster("http")] },
  };
  const { program, stop } = await startStaticEnvoy(path.join(workFolder, String(port)), config, { workers });
  return { pid: program.pid, port, [Symbol.asyncDispose]: stop };
}

/** A listener like its first, for an Envoy that also serves a Gateway. */
export const bareResources = (port: number, backendPort: number, backendAddress = "127.0.0.1") => ({
  listeners: [listener(port, allTo("bare"))],
  clusters: [cluster("bare", backendAddress, backendPort)],
});

const bareRoute = (backend: string, version = "0") => ({
  match: { prefix: "/" },
  route: { cluster: backend },
  response_headers_to_add: [
    { header: { key: versionHeader, value: version }, append_action: "OVERWRITE_IF_EXISTS_OR_ADD" },
  ],
});

export const bareHosts = (hosts: readonly string[], versionOfFirst = "0") =>
  hosts.map((host, index) => ({
    name: host,
    domains: [host],
    routes: [bareRoute("http", index === 0 ? versionOfFirst : "0")],
  }));

const allTo = (backend: string) => ({
  route_config: { virtual_hosts: [{ name: "all", domains: ["*"], routes: [bareRoute(backend)] }] },
});

function listener(port: number, routes: object, transport = {}) {
  const manager = {
    ...typed("filters.network.http_connection_manager.v3.HttpConnectionManager"),
    stat_prefix: "bare",
    ...routes,
    http_filters: [{ name: "router", typed_config: typed("filters.http.router.v3.Router") }],
  };
  return {
    ...socket("127.0.0.1", port),
    filter_chains: [{ ...transport, filters: [{ name: "http", typed_config: manager }] }],
  };
}

function tls() {
  const { certificate, privateKey } = makeCertificate({ dnsNames: [secureHost] });
  const pair = { certificate_chain: { inline_string: certificate }, private_key: { inline_string: privateKey } };
  const context = {
    ...typed("transport_sockets.tls.v3.DownstreamTlsContext"),
    common_tls_context: { tls_certificates: [pair] },
  };
  return { transport_socket: { name: "tls", typed_config: context } };
}

const cluster = (name: string, address = hostAddress, port = podPort) => ({
  name,
  load_assignment: { cluster_name: name, endpoints: [{ lb_endpoints: [{ endpoint: socket(address, port) }] }] },
});

const http2 = {
  "envoy.extensions.upstreams.http.v3.HttpProtocolOptions": {
    ...typed("upstreams.http.v3.HttpProtocolOptions"),
    explicit_http_config: { http2_protocol_options: {} },
  },
};
