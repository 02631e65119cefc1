// A Gateway with the filters of examples/production, whose settings a test can change.
import { readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { providerDocument } from "../../bench/filtered-hosts.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { makeSigningKey } from "../../support/key-provider.ts";
import { manifestText } from "../../support/manifest.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { typedFilter } from "./filters.ts";
import { joinDocuments, service } from "./manifests.ts";
import { startStandalone } from "./standalone.ts";

const [api, ours] = ["gateway.networking.k8s.io/v1", "config.aether.io/v1"];

const certificate = makeCertificate({ dnsNames: ["*.app.test", "set.test"] });
export const credentials = Buffer.from("admin:secret").toString("base64");
export const ofGateway = [{ kind: "Gateway", name: "gw" }];
export const backendRefs = [{ name: "app", port: 80 }];

export const loginFilter = typedFilter("login", {
  targetRefs: ofGateway,
  basicAuth: { usersFrom: { name: "users" }, forwardUserHeader: "x-user", forwardPassword: false },
});

export const route = (name: string, hostname: string, rules: readonly object[], ...parents: object[]) =>
  manifestText("HTTPRoute", name, {
    apiVersion: api,
    spec: { parentRefs: parents.length > 0 ? parents : [{ name: "gw" }], hostnames: [hostname], rules },
  });

export type Ports = { readonly http: number; readonly https: number };

export const newPorts = async (): Promise<Ports> => ({ http: await freePort(), https: await freePort() });

const listenersAt = ({ http, https }: Ports, hostname: string) => [
  { name: "http", port: http, protocol: "HTTP", hostname },
  { name: "https", port: https, protocol: "HTTPS", hostname, tls: { certificateRefs: [{ name: "tls" }] } },
];

export const splitTables = { proxy: { splitRouteTables: { minHosts: 0 } } };

/**
 * The class, and the Gateway for `*.app.test` with a ListenerSet for `set.test`. With `isPlain`, the HTTPS listener for
 * `*.app.test` is in the ListenerSet too, and so lacks the fast path.
 */
export function gatewayWith(ports: Ports, settings: object, isPlain = false): string {
  const infrastructure = { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "gw" } };
  const allowedListeners = { namespaces: { from: "All" } };
  const listeners = listenersAt(ports, "*.app.test");
  const moved = isPlain ? listeners.splice(1).map((listener) => ({ ...listener, name: "https-wide" })) : [];
  return joinDocuments(
    JSON.stringify({
      apiVersion: api,
      kind: "GatewayClass",
      metadata: { name: "gatewright" },
      spec: { controllerName: "gatewright.dev/gateway-controller" },
    }),
    manifestText("MeshConfig", "gw", { apiVersion: ours, spec: settings }),
    manifestText("Gateway", "gw", {
      apiVersion: api,
      spec: { gatewayClassName: "gatewright", infrastructure, allowedListeners, listeners },
    }),
    manifestText("ListenerSet", "set", {
      apiVersion: api,
      spec: { parentRef: { name: "gw" }, listeners: [...listenersAt(ports, "set.test"), ...moved] },
    }),
    route("set", "set.test", [{ backendRefs }], { kind: "ListenerSet", name: "set" }),
  );
}

/** It reports the request's headers in `x-seen`, and returns the status and ETag that the request asks for. */
async function startBackend() {
  const reset = new Set<string>();
  return await startHttpServer(({ headers: { "x-request-id": id, ...headers }, socket, url }, response) => {
    if (url === "/reset" && !reset.has(String(id))) {
      reset.add(String(id));
      return void socket.destroy();
    }
    const { "x-status": status = 200, "x-etag": etag } = headers;
    const seen = JSON.stringify(Object.entries(headers).toSorted(([left], [right]) => left.localeCompare(right)));
    response.writeHead(Number(status), {
      "content-type": "text/plain",
      "x-seen": seen,
      ...(etag && { etag: String(etag) }),
    });
    return void response.end("text ".repeat(200));
  });
}

async function startProvider() {
  const { jwk } = makeSigningKey("one", "RS256");
  const server = await startHttpServer((_, response) => response.end(JSON.stringify(providerDocument(issuer, [jwk]))));
  const issuer: string = `http://127.0.0.1:${server.port}`;
  return { issuer, close: server.close };
}

/** The HTTPFilter `sso` is there for rules. */
export async function startFastGateway(started: AsyncDisposableStack) {
  const [backend, provider, adminPort] = [await startBackend(), await startProvider(), await freePort()];
  const folder = temporaryFolder("fast");
  started.defer(() => rm(folder, { recursive: true }));
  started.defer(backend.close);
  started.defer(provider.close);
  const log = join(folder, "access.log");
  const common = joinDocuments(
    service("app", [backend]),
    manifestText("Secret", "tls", {
      type: "kubernetes.io/tls",
      stringData: { "tls.crt": certificate.certificate, "tls.key": certificate.privateKey },
    }),
    manifestText("Secret", "users", {
      stringData: { ".htpasswd": "admin:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=", "client-secret": "secret" },
    }),
    typedFilter("sso", { oidc: { issuer: provider.issuer, clientID: "app", clientSecretFrom: { name: "users" } } }),
  );
  const gateway = await startStandalone({
    files: { "common.yaml": common, "all.yaml": gatewayWith(await newPorts(), {}) },
    args: ["--access-log", log, "--admin-port", String(adminPort)],
  });
  started.defer(gateway.close);
  const admin = { port: adminPort, host: "localhost" };
  await eventually(admin, "/ready", ({ status }) => status === 200, { withinMs: 240_000 });
  return {
    gateway,
    admin,
    apply: (...documents: readonly string[]) => gateway.write("all.yaml", joinDocuments(...documents)),
    logLines: async () => (await readFile(log, "utf8")).split("\n"),
  };
}
