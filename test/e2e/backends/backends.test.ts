// Old, strict and talkative backends and clients, and large messages, by effect.
import assert from "node:assert/strict";
import { createSocket, type Socket as UdpSocket } from "node:dgram";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server } from "node:http";
import { createServer as createTlsServer, type Server as TlsServer } from "node:https";
import { type AddressInfo, connect, type Socket } from "node:net";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, type SendOptions } from "../../support/http-client.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const host = "backends.example.com";

const gatewayOf = (ports: { readonly http: number; readonly tcp: number; readonly udp: number }): string => `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: gw, namespace: team-a}
spec:
  gatewayClassName: gatewright
  listeners:
  - {name: web, port: ${ports.http}, protocol: HTTP}
  - {name: tcp, port: ${ports.tcp}, protocol: TCP}
  - {name: udp, port: ${ports.udp}, protocol: UDP}`;

/** A class that keeps connections to backends, with a Gateway `patient`. */
const patientGateway = (port: number): string =>
  joinDocuments(
    `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: patient}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: patient, namespace: gatewright-system}`,
    `
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: patient, namespace: gatewright-system}
spec: {backends: {idleTimeout: 1h}}`,
    httpGateway(port, "patient").replace("gatewayClassName: gatewright", "gatewayClassName: patient"),
  );

const connectionRoute = (kind: "TCPRoute" | "UDPRoute", listener: string, backend: string): string => `
apiVersion: gateway.networking.k8s.io/v1
kind: ${kind}
metadata: {name: ${listener}, namespace: team-a}
spec:
  parentRefs: [{name: gw, sectionName: ${listener}}]
  rules: [{backendRefs: [{name: ${backend}, port: 80}]}]`;

const routes = httpRoute(
  "routes",
  host,
  `  rules:
  - matches: [{path: {value: /strict}}]
    backendRefs: [{name: strict, port: 80}]
  - matches: [{path: {value: /talkative}}]
    backendRefs: [{name: talkative, port: 80}]
  - backendRefs: [{name: echo, port: 80}]`,
);

describe("Old, strict and talkative backends and clients, with real traffic", function () {
  this.timeout(60_000);
  const authority = makeCertificate({ dnsNames: ["authority"], authority: true });
  const shown = makeCertificate({ dnsNames: ["strict.example.com"], issuer: authority });
  const ports = { http: 0, tcp: 0, udp: 0, patient: 0 };
  let gateway: Standalone;
  let echo: EchoBackend;
  let strict: TlsServer;
  let talkative: Server;
  let mirror: UdpSocket;

  const ask = (path: string, options: SendOptions = {}) => send({ port: ports.http, host }, path, options);

  before(async () => {
    echo = await startEchoBackend("echo");
    strict = createTlsServer(
      { cert: shown.certificate, key: shown.privateKey, minVersion: "TLSv1.3" },
      (_, response) => void response.end("strict"),
    );
    talkative = createServer({ maxHeaderSize: 1_000_000 }, (request, response) => {
      const { searchParams } = new URL(request.url ?? "/", "http://localhost");
      const value = "v".repeat(Number(searchParams.get("size")));
      for (let at = 0; at < Number(searchParams.get("count")); at++) response.setHeader(`x-${at}`, value);
      response.end(String(Object.keys(request.headers).filter((name) => name.startsWith("x-a")).length));
    });
    talkative.keepAliveTimeout = 0;
    mirror = createSocket("udp4");
    mirror.on("message", (message, from) => mirror.send(message, from.port, from.address));
    mirror.bind(0, "127.0.0.1");
    strict.listen(0, "127.0.0.1");
    talkative.listen(0, "127.0.0.1");
    await Promise.all([strict, talkative, mirror].map((server) => once(server, "listening")));
    for (const name of ["http", "tcp", "udp", "patient"] as const) ports[name] = await freePort();
    const portOf = (server: { address: () => unknown }) => server.address() as AddressInfo;
    gateway = await startStandalone({
      files: {
        "all.yaml": joinDocuments(
          gatewayClass,
          gatewayOf(ports),
          patientGateway(ports.patient),
          routes,
          routes.replace("name: routes", "name: patient").replace("{name: gw}", "{name: patient}"),
          connectionRoute("TCPRoute", "tcp", "half"),
          connectionRoute("UDPRoute", "udp", "mirror"),
          service("echo", [echo]),
          service("strict", [portOf(strict)]),
          service("talkative", [portOf(talkative)]),
          service("mirror", [portOf(mirror)]).replaceAll("name: http, port", "name: http, protocol: UDP, port"),
          service("half", [echo, { port: await freePort() }]),
          `
apiVersion: v1
kind: ConfigMap
metadata: {name: authority, namespace: team-a}
data: {ca.crt: ${JSON.stringify(authority.certificate)}}`,
          `
apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: strict, namespace: team-a}
spec:
  targetRefs: [{group: "", kind: Service, name: strict}]
  validation: {hostname: strict.example.com, caCertificateRefs: [{group: "", kind: ConfigMap, name: authority}]}`,
        ),
      },
    });
    await eventually({ port: ports.http, host }, "/", ({ status }) => status === 200, { withinMs: 40_000 });
  });

  after(async () => {
    await gateway?.close();
    await echo?.close();
    for (const server of [strict, talkative]) {
      server?.closeAllConnections();
      server?.close();
    }
    mirror?.close();
  });

  it("connects to a backend that supports only TLS 1.3", async () => {
    const { status, body } = await ask("/strict");
    assert.deepEqual([status, body], [200, "strict"]);
  });

  it("accepts many and large headers in both directions", async () => {
    const many = Object.fromEntries(Array.from({ length: 500 }, (_, at) => [`x-a${at}`, "1"]));
    assert.equal((await ask("/talkative", { headers: many })).body, "500");
    assert.equal((await ask("/talkative?count=800&size=1")).status, 200);
    assert.equal((await ask("/talkative?count=10&size=10000")).status, 200);
    assert.equal((await ask("/talkative", { headers: { "x-large": "v".repeat(100_000) } })).status, 200);
    assert.equal((await ask("/talkative", { headers: { "x-large": "v".repeat(140_000) } })).status, 431);
    const tooMany = Object.fromEntries(Array.from({ length: 1_001 }, (_, at) => [`x-a${at}`, "1"]));
    assert.equal((await ask("/talkative", { headers: tooMany })).status, 431);
    assert.equal((await ask("/talkative?count=1001&size=1")).status, 502);
    assert.equal((await ask("/talkative?count=14&size=10000")).status, 502);
  });

  it("closes idle connections to backends, unless a class keeps them", async () => {
    const connectionFrom = async (port: number): Promise<Socket> => {
      const asked = once(talkative, "request");
      await eventually({ port, host }, "/talkative", ({ status }) => status === 200);
      const [{ socket }] = (await asked) as [IncomingMessage];
      return socket;
    };
    const kept = await connectionFrom(ports.patient);
    await once(await connectionFrom(ports.http), "close");
    assert.equal(kept.destroyed, false);
  });

  it("answers a client of HTTP/1.0 that names a host", async () => {
    const socket = connect(ports.http, "127.0.0.1");
    socket.write(`GET / HTTP/1.0\r\nhost: ${host}\r\n\r\n`);
    assert.match(await textOf(socket), /^HTTP\/1\.0 200 OK/);
    const hostless = connect(ports.http, "127.0.0.1");
    hostless.write("GET / HTTP/1.0\r\n\r\n");
    assert.match(await textOf(hostless), /^HTTP\/1\.0 400/);
  });

  it("passes datagrams of any size", async () => {
    const client = createSocket("udp4");
    for (const size of [1, 1_501, 9_000, 65_507]) {
      client.send(Buffer.alloc(size, "x"), ports.udp, "127.0.0.1");
      const [answer] = (await once(client, "message")) as [Buffer];
      assert.equal(answer.length, size);
    }
    client.close();
  });

  it("connects a client to another endpoint where one refuses", async () => {
    const connections = Array.from({ length: 40 }, async () => {
      const socket = connect(ports.tcp, "127.0.0.1");
      socket.write("GET / HTTP/1.1\r\nhost: tcp\r\nconnection: close\r\n\r\n");
      return (await textOf(socket)).slice(0, 15);
    });
    assert.deepEqual([...new Set(await Promise.all(connections))], ["HTTP/1.1 200 OK"]);
  });
});

async function textOf(socket: ReturnType<typeof connect>): Promise<string> {
  let text = "";
  socket.on("data", (chunk: Buffer) => (text += chunk.toString()));
  await once(socket, "close");
  return text;
}
