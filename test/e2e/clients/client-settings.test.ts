// What the settings under `clients` for connections, hosts, schemes and uploads do on a real Envoy.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { type AddressInfo, connect, type Socket } from "node:net";
import { httpFilter } from "../../support/backend-objects.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/http-client.ts";
import { startHttp3Client } from "../../support/http3-client.ts";
import { filterRef, manifest } from "../../support/manifest.ts";
import { askByTls } from "../../support/tls-client.ts";
import { type BackendGateway, route, secret, startBackendGateway } from "../support/backend-gateway.ts";
import { service } from "../support/manifests.ts";

const host = "app.example.com";
const { certificate, privateKey } = makeCertificate({ dnsNames: [host] });

const settings = (clients: object) => manifest("MeshConfig", "own", { spec: { clients } });
const get = (name: string, ...headers: readonly string[]) =>
  ["GET / HTTP/1.1", `host: ${name}.example.com`, ...headers, "\r\n"].join("\r\n");
const upload = (name: string, path: string) =>
  get(name, "expect: 100-continue", "content-length: 4").replace("GET /", `PUT ${path}`);
const proxyHeader = (port: number) => `PROXY TCP4 192.0.2.1 192.0.2.2 5000 ${port}\r\n`;

/** Writes to a connection, and returns what comes next: nothing, if it is closed. */
const exchange = (socket: Socket, text: string) =>
  new Promise<string>((resolve) => {
    socket.once("data", (data) => resolve(String(data))).once("close", () => resolve(""));
    socket.write(text);
  });

describe("the settings for clients", function () {
  this.timeout(90_000);
  const sockets: Socket[] = [];
  const ports = { http: 0, tls: 0, tcp: 0 };
  let gateway: BackendGateway;

  const backend = createServer((request, response) => {
    const seen = `${String(request.headers["x-forwarded-proto"])}://${request.headers.host}`;
    request.resume().on("end", () => response.writeHead(200, { seen, "content-length": 0 }).end());
  }).on("checkContinue", (request, response) => {
    if (request.url === "/full") return void response.writeHead(409).end();
    response.writeContinue();
    backend.emit("request", request, response);
  });
  backend.keepAliveTimeout = 0;

  function open(port = ports.http): Socket {
    const socket = connect(port, "127.0.0.1").on("error", () => socket.destroy());
    sockets.push(socket);
    return socket;
  }

  /** Runs the cases with an Envoy that has these settings from its start. */
  function use(clients: () => object): void {
    before(async () => {
      [ports.http, ports.tls, ports.tcp] = await Promise.all([freePort(), freePort(), freePort()]);
      const issuer = "https://login.example.com";
      const backendRef = { name: "app", port: 80 };
      const toApp = { backendRefs: [backendRef] };
      const endpoints = { authorizationEndpoint: `${issuer}/auth`, tokenEndpoint: `${issuer}/token` };
      gateway = await startBackendGateway(
        [
          settings(clients()),
          { ...secret("tls", { "tls.crt": certificate, "tls.key": privateKey }), type: "kubernetes.io/tls" },
          manifest("TCPRoute", "raw", {
            spec: { parentRefs: [{ name: "gw" }], rules: [toApp] },
          }),
        ],
        { infrastructure: { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "own" } } },
        [
          { name: "http", port: ports.http, protocol: "HTTP" },
          { name: "tls", port: ports.tls, protocol: "HTTPS", tls: { certificateRefs: [{ name: "tls" }] } },
          { name: "tcp", port: ports.tcp, protocol: "TCP" },
        ],
      );
      await gateway.apply(
        service("app", [backend.address() as AddressInfo]),
        secret("sso", { "client-secret": "example" }),
        httpFilter("sso", {
          oidc: { issuer, ...endpoints, backendRef, clientID: "app", clientSecretFrom: { name: "sso" } },
        }),
        route("login", { ...toApp, filters: [filterRef("sso")] }),
        route("moved", {
          backendRefs: [],
          filters: [{ type: "RequestRedirect", requestRedirect: { hostname: host } }],
        }),
        route("app", { sessionPersistence: { cookie: {} } }),
      );
      await gateway.says("app", 200);
      for (const port of Object.values(ports)) await untilServed(port);
    });
    after(() => gateway.close());
  }

  async function untilServed(port: number): Promise<void> {
    const target = { port, host, ...(port === ports.tls && { tls: { ca: certificate } }) };
    await eventually(target, "/", ({ status }) => status === 200, { withinMs: 60_000 });
  }

  before(() => once(backend.listen(0, "127.0.0.1"), "listening"));
  afterEach(() => {
    for (const socket of sockets.splice(0)) socket.destroy();
  });
  after(() => void backend.close());

  /** The origins in what a backend sees, in a redirect, and in the callback of a login. */
  async function origins(port: number, prefix = ""): Promise<readonly string[]> {
    const patterns = { app: /seen: (\S+)/, moved: /location: (\S+)\//, login: /redirect_uri=([^&]+)\/oauth2/ };
    const forged = "x-forwarded-proto: https";
    return Promise.all(
      Object.entries(patterns).map(async ([name, pattern]) => {
        const answer = await exchange(
          open(port),
          prefix + get(name, forged, "accept: text/html", "sec-fetch-mode: navigate"),
        );
        return pattern.exec(decodeURIComponent(answer))?.[1] ?? answer;
      }),
    );
  }

  const resumes = () =>
    Promise.all(
      (["TLSv1.2", "TLSv1.3"] as const).map(async (maxVersion) => {
        const target = { port: ports.tls, host, maxVersion };
        const {
          answer,
          sessions: [session],
        } = await askByTls(target);
        assert.equal(answer, "200");
        return session !== undefined && (await askByTls({ ...target, session })).resumed;
      }),
    );

  const withPort = get("app").replace(host, `${host}:8443`);

  describe("behind a load balancer with the PROXY protocol", () => {
    use(() => ({ proxyProtocol: "Optional", httpsPorts: [443] }));

    for (const [scheme, port] of Object.entries({ https: 443, http: 80 }))
      it(`gives backends, redirects and logins the scheme ${scheme} for port ${port}`, async () => {
        assert.deepEqual(
          await origins(ports.http, proxyHeader(port)),
          ["app", "app", "login"].map((name) => `${scheme}://${name}.example.com`),
        );
      });

    it("by default keeps the port in Host, answers Expect itself, and resumes sessions", async () => {
      assert.match(await exchange(open(), withPort), /seen: \S+:8443\r/);
      assert.match(await exchange(open(), upload("app", "/full")), /^HTTP\/1.1 100 /);
      assert.deepEqual(await resumes(), [true, true]);
    });
  });

  describe("without the PROXY protocol", () => {
    const maxConnections = 6;
    use(() => ({
      httpsPorts: [ports.http],
      stripHostPort: true,
      expectContinue: "Backend",
      tls: { sessionResumption: "Disabled" },
      http2: { pingInterval: "1s" },
      http3: { enabled: true },
      maxConnections,
    }));

    it("takes the scheme https, and Secure for cookies, from the port of the listener", async () => {
      assert.deepEqual(await origins(ports.http), [
        `https://${host}`,
        `https://${host}:${ports.http}`,
        "https://login.example.com",
      ]);
      assert.match(await exchange(open(), get("app")), /set-cookie: .*Secure/);
      for (const origin of await origins(gateway.at("app").port)) assert.match(origin, /^http:/);
    });

    it("removes the port from Host", async () => {
      assert.match(await exchange(open(), withPort), /seen: \S+\.com\r/);
    });

    it("lets a backend or a guard refuse an upload before the client sends it", async () => {
      assert.match(await exchange(open(), upload("app", "/full")), /^HTTP\/1.1 409 /);
      assert.match(await exchange(open(), upload("login", "/")), /^HTTP\/1.1 401 /);
      const socket = open();
      assert.match(await exchange(socket, upload("app", "/")), /^HTTP\/1.1 100 /);
      assert.match(await exchange(socket, "data"), /^HTTP\/1.1 200 /);
    });

    it("resumes no TLS session", async () => assert.deepEqual(await resumes(), [false, false]));

    it("pings HTTP/2 clients", async () => {
      const session = connectHttp2(`http://127.0.0.1:${ports.http}`);
      await once(session, "ping");
      session.destroy();
    });

    for (const protocol of ["http", "tcp"] as const)
      it(`closes the connections beyond the limit of a listener for ${protocol}, and serves the others`, async () => {
        // Envoy may still count connections of earlier cases.
        for (let served = 0; served < maxConnections;) if (await exchange(open(ports[protocol]), get("app"))) served++;
        assert.equal(await exchange(open(ports[protocol]), get("app")), "");
        assert.equal((await gateway.ask("app")).status, 200);
        sockets.find(({ destroyed }) => !destroyed)?.destroy();
        await untilServed(ports[protocol]);
      });

    it("limits the connections of HTTP/3", async () => {
      const client = await startHttp3Client();
      const ask = (index: number) => client.send({ port: ports.tls, host, path: "/", connection: `${index}` });
      try {
        for (let index = 0; index < maxConnections; index++) assert.equal((await ask(index)).status, 200);
        await assert.rejects(ask(maxConnections));
        assert.equal((await ask(0)).status, 200);
      } finally {
        await client.close();
      }
    });
  });
});
