// What the settings of a ServicePolicy for connections do on a real Envoy.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer as createHttpServer } from "node:http";
import { createServer as createH2cServer, createSecureServer } from "node:http2";
import { createServer as createHttpsServer } from "node:https";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { makeCertificate } from "../../support/certificates.ts";
import { manifest } from "../../support/manifest.ts";
import { type BackendGateway, route, servicePolicy, startBackendGateway } from "../support/backend-gateway.ts";
import { configObject } from "../support/config-objects.ts";
import { service } from "../support/manifests.ts";

const { certificate: cert, privateKey: key } = makeCertificate({ dnsNames: ["pod.example"], authority: true });

const tlsPolicy = (name: string) =>
  manifest("BackendTLSPolicy", name, {
    spec: {
      targetRefs: [{ group: "", kind: "Service", name }],
      validation: { hostname: "pod.example", caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }] },
    },
  });

describe("the settings for connections to a backend", function () {
  this.timeout(90_000);
  const servers: Server[] = [];
  const sockets: Socket[] = [];
  let gateway: BackendGateway;

  before(async () => {
    gateway = await startBackendGateway([manifest("ConfigMap", "ca", { data: { "ca.crt": cert } })]);
  });

  after(async () => {
    await gateway.close();
    for (const server of servers) server.close();
    for (const socket of sockets) socket.destroy();
  });

  async function listening(server: Server): Promise<AddressInfo> {
    servers.push(server.on("connection", (socket) => sockets.push(socket.on("error", () => socket.destroy()))));
    await once(server.listen(0, "127.0.0.1"), "listening");
    return server.address() as AddressInfo;
  }

  const pod = (name: string, headers = {}) =>
    listening(createHttpServer((_, response) => response.writeHead(200, headers).end(name)));

  async function serve(name: string, pods: readonly AddressInfo[], spec: object, rule?: object) {
    await gateway.apply(service(name, pods), servicePolicy(name, spec), route(name, rule));
    await gateway.says(name, 200);
  }

  async function bodies(name: string, count: number): Promise<readonly string[]> {
    const seen: string[] = [];
    while (seen.length < count) seen.push((await gateway.ask(name, "/", { headers: { user: `${seen.length}` } })).body);
    return seen;
  }

  /** Relays connections to a pod. `accept` gets each client, and a function that starts to relay its bytes. */
  const relayTo = ({ port }: AddressInfo, accept: (client: Socket, start: () => void) => void) =>
    listening(
      createServer((client) => {
        const onward = connect(port, "127.0.0.1").on("error", () => client.destroy());
        sockets.push(onward);
        accept(client, () => client.pipe(onward).pipe(client));
      }),
    );

  it("replaces an HTTP/2 connection that no longer answers pings", async () => {
    const clients: Socket[] = [];
    const server = createH2cServer(({ url }, response) => {
      if (url === "/die") for (const client of clients) client.unpipe().resume();
      else response.end();
    });
    const relay = await relayTo(await listening(server), (client, start) => {
      clients.push(client);
      start();
    });
    await serve("pinged", [relay], { protocol: "HTTP2", http2: { pingInterval: "1s", pingTimeout: "1s" } });
    assert.equal((await gateway.ask("pinged", "/die")).status, 503);
    await gateway.says("pinged", 200);
  });

  it("replaces a busy connection at its maximum age, and lets its requests finish", async () => {
    const held = Promise.withResolvers<{ from: string; end: () => void }>();
    const server = createH2cServer(({ url, socket }, response) => {
      const from = `${socket.remotePort}`;
      if (url === "/hold") held.resolve({ from, end: () => response.end("whole") });
      else response.end(from);
    });
    await serve("aging", [await listening(server)], { protocol: "HTTP2", maxConnectionAge: "300ms" });
    const running = gateway.ask("aging", "/hold", { timeoutMs: 60_000 });
    const { from, end } = await held.promise;
    const connections = new Set([from]);
    await gateway.when("aging", ({ body }) => connections.add(body).size > 4);
    end();
    assert.equal((await running).body, "whole");
  });

  it("moves hardly any key between the old pods when Maglev gets another", async () => {
    const pods = await Promise.all(["a", "b", "c", "new"].map((name) => pod(name)));
    await serve("hashed", pods.slice(0, 3), {
      loadBalancing: { algorithm: "Maglev", hashBy: [{ type: "Header", name: "user" }] },
    });
    const earlier = await bodies("hashed", 300);
    await gateway.apply(service("hashed", pods));
    await gateway.when("hashed", ({ body }) => body === "new");
    const later = await bodies("hashed", 300);
    const moved = later.filter((name, index) => name !== "new" && name !== earlier[index]);
    assert.equal(new Set(later).size, 4);
    assert(moved.length <= 6, `${moved.length} keys have moved`);
  });

  it("prefers the pod that reports less load", async () => {
    const reporting = (load: string) =>
      pod(load, { "endpoint-load-metrics": `TEXT cpu_utilization=${load},rps_fractional=10` });
    await serve("weighed", await Promise.all(["0.01", "0.99"].map(reporting)), {
      loadBalancing: { algorithm: "BackendUtilization" },
    });
    let inARow = 0;
    await gateway.when("weighed", ({ body }) => (inARow = body === "0.01" ? inARow + 1 : 0) >= 20);
  });

  describe("protocol: Auto", () => {
    let modern: AddressInfo;
    before(async () => {
      const server = createSecureServer({ cert, key, allowHTTP1: true }, ({ httpVersion }, response) =>
        response.end(httpVersion),
      );
      server.on("upgrade", (_, socket: Socket) => socket.end("HTTP/1.1 418 Upgrade seen\r\ncontent-length: 0\r\n\r\n"));
      modern = await listening(server);
    });

    it("lets each pod choose its version of HTTP", async () => {
      const old = await listening(
        createHttpsServer({ cert, key }, ({ httpVersion }, response) => response.end(httpVersion)),
      );
      await gateway.apply(tlsPolicy("mixed"));
      await serve("mixed", [modern, old], { protocol: "Auto" });
      assert.deepEqual(new Set(await bodies("mixed", 40)), new Set(["2.0", "1.1"]));
    });

    const cases: Readonly<Record<string, readonly [spec: object, rule?: object]>> = {
      checks: [{ healthCheck: { http: { path: "/" }, timeout: "5s" } }],
      standbys: [{ failover: [{ name: "empty", port: 80 }] }],
      sessions: [{}, { sessionPersistence: { cookie: {} } }],
    };
    for (const [name, [spec, rule]] of Object.entries(cases))
      it(`uses HTTP/2 with ${name}, but HTTP/1.1 for a WebSocket`, async () => {
        await gateway.apply(tlsPolicy(name));
        await serve(name, [modern], { protocol: "Auto", ...spec }, rule);
        assert.equal((await gateway.ask(name)).body, "2.0");
        const headers = { connection: "upgrade", upgrade: "websocket" };
        assert.equal((await gateway.ask(name, "/", { headers })).status, 418);
      });

    it("negotiates behind a PROXY header", async () => {
      const relay = await relayTo(modern, (client, start) =>
        client.once("data", (first: Buffer) => {
          client.pause().unshift(first.subarray(first.indexOf("\n") + 1));
          start();
        }),
      );
      await gateway.apply(tlsPolicy("announced"));
      await serve("announced", [relay], { protocol: "Auto", proxyProtocol: "V1" });
      assert.equal((await gateway.ask("announced")).body, "2.0");
    });
  });

  it("connects to the cluster IP and the port of the Service, whose guards still run", async () => {
    const { port } = await pod("cluster IP");
    await gateway.apply(
      service("meshed", [await pod("pod")]).replace("port: 80}]", `port: ${port}}], clusterIP: 127.0.0.1`),
      route("meshed", { backendRefs: [{ name: "meshed", port }] }),
      configObject("HTTPFilter", "no-admin", {
        targetRefs: [{ kind: "Service", name: "meshed" }],
        rbac: { action: "DENY", policies: [{ name: "admin", permissions: [{ pathPrefix: "/admin" }] }] },
      }),
    );
    await gateway.when("meshed", ({ body }) => body === "pod");
    await gateway.apply(servicePolicy("meshed", { routeTo: "ClusterIP" }));
    await gateway.when("meshed", ({ body }) => body === "cluster IP");
    assert.equal((await gateway.ask("meshed", "/admin")).status, 403);
  });
});
