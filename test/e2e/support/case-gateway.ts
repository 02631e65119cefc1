// One Envoy for many independent cases. Each case declares its objects beside its test, and has a host of its own.
import { once } from "node:events";
import type { AddressInfo, Server } from "node:net";
import { type Certificate, makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, type SendOptions } from "../../support/http-client.ts";
import { type Http3Client, startHttp3Client } from "../../support/http3-client.ts";
import { manifestText } from "../../support/manifest.ts";
import { allowingClass } from "./filters.ts";
import { joinDocuments, service } from "./manifests.ts";
import { type Standalone, startStandalone } from "./standalone.ts";

const api = "gateway.networking.k8s.io/v1";

export const to = (name: string) => ({ backendRefs: [{ name, port: 80 }] });

type Protocol = "HTTP/1.1" | "HTTP/3";

/** Runs the same cases over both protocols. */
export function describeWithHttp3(title: string, cases: (this: Mocha.Suite, protocol: Protocol) => void): void {
  for (const protocol of ["HTTP/1.1", "HTTP/3"] as const)
    describe(`${title}, over ${protocol}`, function () {
      cases.call(this, protocol);
    });
}

/**
 * Call it in a `describe`. Gives the listeners `http` and `https` (for `*.example`), and the echo backends `app` and `other`. `settings` are
 * those of the Gateway's own MeshConfig, and `ofClass` those of its class.
 */
export function useCaseGateway(
  allowedFilters: readonly string[] = [],
  protocol: Protocol = "HTTP/1.1",
  settings?: object,
  ofClass: object = {},
) {
  const isHttp3 = protocol === "HTTP/3";
  const allowed = allowedFilters.map((name) => `envoy.filters.http.${name}`);
  const documents = [allowingClass(allowed, { ...ofClass, ...(isHttp3 && { clients: { http3: { enabled: true } } }) })];
  let http3: Http3Client | undefined;
  const listeners: { readonly protocol: string }[] = [];
  const servers: { readonly name: string; readonly server: Server; readonly appProtocol: string }[] = [];
  const ports = { http: 0, tls: 0 };
  let echoes: readonly EchoBackend[] = [];
  let gateway: Standalone;

  const object = (apiVersion: string, kind: string, name: string, rest: object) =>
    void documents.push(manifestText(kind, name, { apiVersion, ...rest }));

  const cases = {
    ports,
    object,
    add: (document: string) => void documents.push(document),
    filter: (name: string, spec: object) => object("config.aether.io/v1", "HTTPFilter", name, { spec }),
    /** For the host `<name>.example`. */
    route: (name: string, rules: readonly object[], spec = {}, kind = "HTTPRoute") =>
      object(api, kind, name, {
        spec: { parentRefs: [{ name: "gw" }], hostnames: [`${name}.example`], rules, ...spec },
      }),
    /** HTTPS for the host `<name>.example`, with the Secret of that name. */
    listener: (name: string, more = {}) => {
      const usual = { name, protocol: "HTTPS", hostname: `${name}.example`, tls: { certificateRefs: [{ name }] } };
      listeners.push({ ...usual, ...more });
    },
    secret: (name: string, { certificate, privateKey }: Certificate) =>
      object("v1", "Secret", name, {
        type: "kubernetes.io/tls",
        stringData: { "tls.crt": certificate, "tls.key": privateKey },
      }),
    backend: (name: string, server: Server, appProtocol = "http") => void servers.push({ name, server, appProtocol }),
    ask: (name: string, path = "/", options: SendOptions = {}) =>
      http3?.send({ port: ports.http, host: `${name}.example`, path, ...options }) ??
      send({ port: ports.http, host: `${name}.example` }, path, options),
    status: async (kind: string, name: string) => (await gateway.statusWhen(kind, "team-a", name, () => true)).status,
    output: () => gateway.output(),
  };

  cases.listener("http", { protocol: "HTTP", hostname: undefined, tls: undefined });
  cases.listener("https", { hostname: "*.example" });
  const certificate = makeCertificate({ dnsNames: ["*.example", "app.example"] });
  cases.secret("https", certificate);
  cases.route("app", [to("app")]);

  before(async () => {
    echoes = await Promise.all([startEchoBackend("app"), startEchoBackend("other")]);
    for (const echo of echoes) cases.add(service(echo.name, [echo]));
    for (const { name, server, appProtocol } of servers) {
      await once(server.listen(0, "127.0.0.1"), "listening");
      cases.add(
        service(name, [server.address() as AddressInfo]).replace("port: 80", `$&, appProtocol: ${appProtocol}`),
      );
    }
    [ports.http, ports.tls] = await Promise.all([freePort(), freePort()]);
    const asked = {
      port: ports.http,
      ...(isHttp3 && { protocol: "HTTPS", tls: { certificateRefs: [{ name: "https" }] } }),
    };
    const placed = listeners.map((each) => ({ ...each, ...(each.protocol === "HTTP" ? asked : { port: ports.tls }) }));
    if (settings) object("config.aether.io/v1", "MeshConfig", "own", { spec: settings });
    const infrastructure = settings && {
      parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "own" },
    };
    object(api, "Gateway", "gw", { spec: { gatewayClassName: "gatewright", infrastructure, listeners: placed } });
    gateway = await startStandalone({ workers: 2, files: { "cases.yaml": joinDocuments(...documents) } });
    if (isHttp3) http3 = await startHttp3Client();
    const tls = isHttp3 && { tls: { ca: certificate.certificate } };
    await eventually({ port: ports.http, host: "app.example", ...tls }, "/", ({ status }) => status === 200, {
      withinMs: 60_000,
    });
  });

  after(async () => {
    await gateway?.close();
    await http3?.close();
    for (const { server } of servers) server.close();
    await Promise.all(echoes.map((echo) => echo.close()));
  });

  return cases;
}
