// Upgrades, HTTP/2 and unusual messages on a real Envoy. Links lead to public reports of other gateways.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, request } from "node:http";
import * as http2 from "node:http2";
import { createServer as createTcpServer } from "node:net";
import { text } from "node:stream/consumers";
import { makeCertificate } from "../../support/certificates.ts";
import { callGrpc } from "../../support/grpc-call.ts";
import { to, useCaseGateway } from "../support/case-gateway.ts";
import { atPath, guard, httpFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";

const upgrade = { connection: "upgrade", upgrade: "websocket" };
const spdy = { ...upgrade, upgrade: "SPDY/3.1" };
const large = { maxSendHeaderBlockLength: 2 ** 20, maxHeaderListPairs: 2000 };
const soon = () => ({ signal: AbortSignal.timeout(10_000) });

/** Answers with the schemes that it sees, and with a header as large as `x-size` says. */
function answerHttp2(stream: http2.ServerHttp2Stream, headers: http2.IncomingHttpHeaders): void {
  stream.on("error", () => {}).resume();
  stream.respond({ "x-backend": "h2", "x-large": "~".repeat(Number(headers["x-size"] ?? 0)) });
  if (headers[":protocol"] !== undefined) stream.pipe(stream);
  else stream.end([headers[":scheme"], headers["x-forwarded-proto"]].join(" "));
}

describe("protocols of clients and backends", function () {
  this.timeout(120_000);
  const { add, ask, backend, filter, listener, object, output, ports, route } = useCaseGateway([
    "buffer",
    "body_size_limit",
    "rbac",
    "compressor",
    "cors",
  ]);

  backend(
    "socket",
    createServer({ maxHeaderSize: 2 ** 20 }, (incoming, response) => {
      if (incoming.url === "/hints") response.writeEarlyHints({ link: "</a.css>; rel=preload" });
      incoming.resume().on("end", () => response.end(incoming.url));
    }).on("upgrade", ({ headers }, socket) => {
      socket
        .on("error", () => {})
        .write(`HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: ${headers.upgrade}\r\n\r\n`);
      socket.pipe(socket);
    }),
  );
  route("socket", [to("socket")]);
  backend(
    "h2c",
    http2.createServer({ ...large, settings: { enableConnectProtocol: true } }).on("stream", answerHttp2),
    "kubernetes.io/h2c",
  );
  route("h2c", [to("h2c")]);

  const open = (name: string, headers = {}) =>
    request({
      method: headers === spdy ? "POST" : "GET",
      host: "127.0.0.1",
      port: ports.http,
      agent: false,
      headers: { host: `${name}.example`, ...headers },
    })
      .on("error", () => {})
      .end();

  async function assertEchoes(
    name: string,
    headers: object = upgrade,
    meanwhile = async (): Promise<unknown> => undefined,
  ): Promise<void> {
    const [, socket] = await once(open(name, headers), "upgrade", soon());
    await meanwhile();
    socket.write(Buffer.alloc(500_000));
    let echoed = 0;
    for await (const chunk of socket) if ((echoed += chunk.length) === 500_000) break;
    assert.equal(echoed, 500_000);
  }

  let session: http2.ClientHttp2Session;
  beforeEach(async () => {
    session = http2.connect(`https://127.0.0.1:${ports.tls}`, {
      ...large,
      servername: "app.example",
      rejectUnauthorized: false,
    });
    await once(
      session.on("error", () => {}),
      "remoteSettings",
    );
  });
  afterEach(() => session.destroy());
  const stream = (name: string, headers = {}) =>
    session.request({ ":authority": `${name}.example`, ":path": "/", ...headers });

  // https://github.com/envoyproxy/gateway/pull/8599
  it("ignores offers to upgrade to TLS or HTTP/2", async () => {
    for (const offer of ["TLS/1.2", "TLS/1.3, TLS/1.2", "h2c", "h2,h2c", "HTTP/2.0"]) {
      const { status, echo } = await ask("app", "/", { headers: { ...upgrade, upgrade: offer } });
      assert.deepEqual([status, echo?.headers["upgrade"]], [200, undefined], offer);
    }
  });

  // https://github.com/envoyproxy/gateway/issues/8578
  add(httpFilter("buffer", ["buffer", "BufferPerRoute", { buffer: { maxRequestBytes: 10 } }]));
  filter("limit", { bodyLimit: { maxSize: "10" } });
  filter("gzip", { compression: { algorithm: "Gzip" } });
  for (const name of ["buffer", "limit", "gzip"]) route(name, [{ filters: [filterRef(name)], ...to("socket") }]);
  const backendRef = { name: "app", port: 80 };
  route("auth", [
    {
      filters: [
        {
          type: "ExternalAuth",
          externalAuth: { protocol: "HTTP", backendRef, http: {}, forwardBody: { maxSize: 10 } },
        },
      ],
      ...to("socket"),
    },
  ]);
  route("mirror", [{ filters: [{ type: "RequestMirror", requestMirror: { backendRef } }], ...to("socket") }]);
  route("retry", [{ retry: { codes: [503] }, ...to("socket") }]);
  for (const name of ["buffer", "limit", "gzip", "auth", "mirror", "retry", "h2c"])
    for (const headers of [upgrade, spdy])
      it(`carries ${headers.upgrade} through a rule with ${name}`, () => assertEchoes(name, headers));

  const down = { protocol: "GRPC", backendRef, grpc: {}, forwardBody: { maxSize: 10 } };
  route("auth-down", [{ filters: [{ type: "ExternalAuth", externalAuth: down }], ...to("socket") }]);
  it("needs the consent of a server that reads bodies for an upgrade, too", async () => {
    for (const headers of [upgrade, spdy]) assert.equal((await ask("auth-down", "/", { headers })).status, 503);
  });

  it("rejects other upgrades", async () => {
    for (const offer of ["ssh", "SPDY/3.1, ssh"])
      assert.equal((await ask("limit", "/", { headers: { ...upgrade, upgrade: offer } })).status, 403);
  });

  it("recognizes a WebSocket in any letter case, and logs no error for it", async () => {
    await assertEchoes("limit", { ...upgrade, upgrade: "WEBSOCKET" });
    assert.doesNotMatch(output(), /ERROR/);
  });

  backend(
    "stalled",
    createTcpServer((socket) => socket.on("error", () => {}).unref()),
  );
  const timeouts = { backendRequest: "1s" };
  route("timeout", [
    { timeouts, ...to("socket") },
    { ...atPath("/stalled"), timeouts, ...to("stalled") },
  ]);
  it("applies the timeout of an attempt only to the handshake of a WebSocket", () =>
    assertEchoes("timeout", upgrade, async () =>
      assert.equal((await ask("timeout", "/stalled", { headers: upgrade })).status, 504),
    ));

  // https://github.com/kgateway-dev/kgateway/issues/14305
  it("does not offer WebSockets over HTTP/2, so that browsers use HTTP/1.1", () => {
    assert.equal(session.remoteSettings.enableConnectProtocol, false);
  });

  const eager = createServer((incoming, response) => {
    let bytes = 0;
    incoming.on("data", (chunk: Buffer) => (bytes += chunk.length));
    incoming.socket.on("close", () => eager.emit("received", bytes));
    response.setHeader("connection", "close").end();
  });
  backend("eager", eager);
  for (const name of ["buffer", "limit"]) {
    route(`eager-${name}`, [{ filters: [filterRef(name)], ...to("eager") }]);
    it(`lets no body past a ${name} if the backend ignores Upgrade and answers at once`, async () => {
      const post = (headers: Record<string, string>) =>
        ask(`eager-${name}`, "/", { method: "POST", headers, body: "x".repeat(11) });
      assert.equal((await post({ ...upgrade, upgrade: "TLS/1.2" })).status, 413);
      for (const headers of [upgrade, spdy]) {
        assert.equal((await post({ upgrade: headers.upgrade })).status, 413);
        const [received] = await Promise.all([once(eager, "received", soon()), post(headers)]);
        assert.deepEqual(received, [0]);
      }
    });
  }

  backend(
    "slow-auth",
    createServer((_, response) => void setTimeout(() => response.end(), 100)),
  );
  backend(
    "reader",
    createServer((incoming, response) => void incoming.resume().on("end", () => response.end())),
  );
  filter("slow-auth", {
    targetRefs: [{ name: "reader" }],
    forwardAuth: { backendRef: { name: "slow-auth", port: 80 } },
  });
  for (const [maxRequestBytes, size, status] of [
    [1_000, 2_000, 413],
    [1_000, 1_000_000, 413],
    [400_000, 400_000, 200],
    [400_000, 1_000_000, 413],
  ] as const) {
    const name = `held-${maxRequestBytes}-${size}`;
    add(httpFilter(name, ["buffer", "BufferPerRoute", { buffer: { maxRequestBytes } }]));
    route(name, [{ filters: [filterRef(name)], ...to("reader") }]);
    it(`returns ${status} to ${size} bytes that wait for a Service's login before a buffer of ${maxRequestBytes}`, async () => {
      const options = { method: "POST", body: Buffer.alloc(size), headers: { "transfer-encoding": "chunked" } };
      assert.equal((await ask(name, "/", options)).status, status);
    });
  }

  add(httpFilter("guard", guard("x-key")));
  route("guard", [{ filters: ["buffer", "limit", "guard"].map(filterRef), ...to("socket") }]);
  it("runs guards for an upgrade that skips the filters of bodies", async () => {
    for (const headers of [upgrade, spdy]) assert.equal((await ask("guard", "/", { headers })).status, 403);
  });

  const withBody = {
    type: "ExternalAuth",
    externalAuth: { protocol: "HTTP", backendRef, http: {}, forwardBody: { maxSize: 10 } },
  };
  add(httpFilter("door", guard("x-ok")));
  listener("door", {
    protocol: "HTTP",
    tls: undefined,
    filters: { requests: [filterRef("limit"), withBody, filterRef("door")] },
  });
  route("door", [to("socket")]);
  it("lets an upgrade skip a listener's filters of bodies, but not its guards", async () => {
    await assertEchoes("door", { ...upgrade, "x-ok": "1" });
    assert.equal((await ask("door", "/", { headers: upgrade })).status, 403);
    assert.equal(
      (await ask("door", "/", { method: "POST", headers: { "x-ok": "1" }, body: "x".repeat(11) })).status,
      413,
    );
  });

  it("forwards QUERY if it has the Content-Type that RFC 10008 requires", async () => {
    const query = { method: "QUERY", body: "x".repeat(11), headers: { "content-type": "text/plain" } };
    assert.equal((await ask("app", "/", query)).echo?.method, "QUERY");
    assert.equal((await ask("limit", "/", query)).status, 413);
    assert.equal((await ask("app", "/", { ...query, headers: {} })).status, 400);
  });

  const cors = ["cors", "CorsPolicy", { allowOriginStringMatch: [{ exact: "https://a.example" }] }] as const;
  add(httpFilter("cors", cors));
  add(httpFilter("cors-service", cors, { targets: ["other"] }));
  route("cors-rule", [{ filters: [filterRef("cors")], ...to("app") }]);
  route("cors-service", [to("other")]);
  route("cors-listener", [to("app")]);
  listener("cors-listener", { protocol: "HTTP", tls: undefined, filters: { requests: [filterRef("cors")] } });
  for (const holder of ["rule", "service", "listener"])
    it(`adds Origin to Vary for the cors HTTPFilter of a ${holder}`, async () => {
      for (const headers of [{}, { origin: "https://a.example" }]) {
        const response = await ask(`cors-${holder}`, "/?header=vary:Accept", { headers });
        assert.match(String(response.headers["vary"]), /^Accept, ?Origin$/);
      }
    });

  // https://github.com/envoyproxy/gateway/issues/7979
  it("sends the scheme http to a backend without TLS", async () => {
    assert.equal(await text(stream("h2c")), "http https");
  });

  // https://github.com/envoyproxy/gateway/pull/7842
  const { certificate, privateKey } = makeCertificate({ dnsNames: ["h2.example"] });
  backend(
    "h2",
    http2.createSecureServer({ cert: certificate, key: privateKey }).on("stream", answerHttp2),
    "kubernetes.io/h2c",
  );
  object("v1", "ConfigMap", "h2", { data: { "ca.crt": certificate } });
  object("gateway.networking.k8s.io/v1", "BackendTLSPolicy", "h2", {
    spec: {
      targetRefs: [{ group: "", kind: "Service", name: "h2" }],
      validation: { hostname: "h2.example", caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "h2" }] },
    },
  });
  route("h2", [to("h2")]);
  it("sends the scheme https to a backend with TLS", async () => assert.equal((await ask("h2")).body, "https http"));

  // https://github.com/envoyproxy/gateway/issues/9185
  it("accepts hundreds of cookies over HTTP/2", async () => {
    const cookie = Array.from({ length: 300 }, (_, index) => `c${index}=${"x".repeat(300)}`);
    assert.equal(await text(stream("socket", { cookie })), "/");
  });

  it("accepts one request header near the limit over HTTP/2", async () => {
    assert.equal(await text(stream("socket", { large: "~".repeat(120_000) })), "/");
  });

  it("accepts one response header near the limit over HTTP/2", async () => {
    assert.equal((await ask("h2c", "/", { headers: { "x-size": "120000" } })).headers["x-large"]?.length, 120_000);
  });

  it("keeps the other requests of an HTTP/2 connection when one is invalid", async () => {
    const upload = stream("socket", { ":method": "POST" });
    const answer = text(upload).catch(String);
    await text(stream("socket", { ":method": "POST", "content-length": "5" }).end("x")).catch(String);
    upload.end();
    assert.equal(await answer, "/");
  });

  // https://github.com/traefik/traefik/pull/13222
  route("grpc", [{ matches: [{ method: { service: "my.Service" } }], ...to("h2c") }], {}, "GRPCRoute");
  it("matches the dots of a gRPC service literally", async () => {
    const calls = ["/my.Service/A", "/myXService/A", "/my.Service2/A"].map((path) =>
      callGrpc(ports.http, "grpc.example", path),
    );
    assert.deepEqual(
      (await Promise.all(calls)).map((reply) => reply.backend),
      ["h2", undefined, undefined],
    );
  });

  // https://github.com/kubernetes-sigs/gateway-api/issues/4977
  let attempts = 0;
  backend(
    "slow",
    createServer((_, response) => {
      if (++attempts > 1) response.end();
    }),
  );
  route("slow", [{ retry: { attempts: 5 }, timeouts: { backendRequest: "300ms" }, ...to("slow") }]);
  it("retries after the timeout of an attempt", async () => assert.equal((await ask("slow")).status, 200));

  // https://github.com/kgateway-dev/kgateway/issues/14480
  it("delivers the response that follows Early Hints", async () => {
    assert.equal((await ask("socket", "/hints")).body, "/hints");
  });

  backend(
    "raw",
    createTcpServer((socket) =>
      socket
        .on("error", () => {})
        .once("data", () =>
          socket.end("HTTP/1.1 200 OK\r\nupgrade: h2,h2c\r\nconnection: Upgrade, close\r\ncontent-length: 2\r\n\r\nok"),
        ),
    ),
  );
  route("raw", [to("raw")]);
  it("delivers a response that advertises an upgrade to an HTTP/2 client", async () =>
    assert.equal(await text(stream("raw")), "ok"));

  const requestMirror = { backendRef: { name: "stalled", port: 80 } };
  route("stalled", [
    { timeouts: { request: "2s" }, filters: [{ type: "RequestMirror", requestMirror }], ...to("app") },
  ]);
  it("gives up on a mirror that does not read, and finishes the upload", async () => {
    assert.equal((await ask("stalled", "/", { method: "POST", body: Buffer.alloc(2 ** 25) })).status, 200);
  });
});
