// Retries after resets, refusals and timeouts. An unsafe request that may have been processed is never repeated.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import { createServer as createHttp2Server, type Http2Server } from "node:http2";
import { type AddressInfo, connect } from "node:net";
import { type AuthServer, startGrpcAuth, startHttpAuth } from "../../support/auth-server.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, type SendOptions } from "../../support/http-client.ts";
import { until } from "../../support/wait.ts";
import { type RudeBackend, startRudeBackend } from "../../support/rude-backend.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const routes = httpRoute(
  "tries",
  "tries.example.com",
  `  rules:
  - matches: [{path: {value: /rude/silent}}]
    backendRefs: [{name: rude, port: 80}]
  - matches: [{path: {value: /rude/retry}}]
    retry: {codes: [503], attempts: 2, backoff: 1ms}
    backendRefs: [{name: rude, port: 80}]
  - matches: [{path: {value: /rude/weighted}}]
    retry: {codes: [503], attempts: 2, backoff: 1ms}
    backendRefs:
    - {name: rude, port: 80, filters: [{type: RequestHeaderModifier, requestHeaderModifier: {set: [{name: x-b, value: "1"}]}}]}
  - matches: [{path: {value: /rude/none}}]
    retry: {codes: [503], attempts: 0}
    backendRefs: [{name: rude, port: 80}]
  - matches: [{path: {value: /half}}]
    backendRefs: [{name: half, port: 80}]
  - matches: [{path: {value: /half/timed}}]
    timeouts: {backendRequest: 20s}
    backendRefs: [{name: half, port: 80}]
  - matches: [{path: {value: /few}}]
    backendRefs: [{name: few, port: 80}]
  - matches: [{path: {value: /codes}}]
    retry: {codes: [503], attempts: 2, backoff: 1ms}
    backendRefs: [{name: echo, port: 80}]
  - matches: [{path: {value: /late}}]
    retry: {attempts: 2, backoff: 1ms}
    timeouts: {backendRequest: 200ms}
    backendRefs: [{name: echo, port: 80}]
  - matches: [{path: {value: /drip}}]
    timeouts: {backendRequest: 400ms}
    backendRefs: [{name: drip, port: 80}]
  - matches: [{path: {value: /mirrored}}]
    filters: [{type: RequestMirror, requestMirror: {backendRef: {name: half, port: 80}}}]
    backendRefs: [{name: echo, port: 80}]
  - matches: [{path: {value: /asked/http}}]
    filters: [{type: ExternalAuth, externalAuth: {protocol: HTTP, http: {}, forwardBody: {maxSize: 1000}, backendRef: {name: http-auth, port: 80}}}]
    backendRefs: [{name: echo, port: 80}]
  - matches: [{path: {value: /asked/grpc}}]
    filters: [{type: ExternalAuth, externalAuth: {protocol: GRPC, grpc: {}, forwardBody: {maxSize: 1000}, backendRef: {name: grpc-auth, port: 80}}}]
    backendRefs: [{name: echo, port: 80}]`,
);

/** A second Gateway, which has defaults. It shares a route with the first. */
const withDefaults = (port: number, grpcRetry = "{codes: [500]}") => `
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: defaults, namespace: team-a}
spec:
  routeDefaults:
    http: {timeouts: {request: 2s}, retry: {codes: [502], attempts: 1, backoff: 1ms}}
    grpc: {retry: ${grpcRetry}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: defaults, namespace: team-a}
spec:
  gatewayClassName: gatewright
  infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: defaults}}
  listeners: [{name: http, port: ${port}, protocol: HTTP}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: shared, namespace: team-a}
spec:
  parentRefs: [{name: gw}, {name: defaults}]
  hostnames: [shared.example.com]
  rules:
  - backendRefs: [{name: echo, port: 80}]
  - matches: [{path: {value: /own}}]
    timeouts: {backendRequest: 20s}
    retry: {codes: [503]}
    backendRefs: [{name: echo, port: 80}]
  - matches: [{path: {value: /drip}}]
    backendRefs: [{name: drip, port: 80}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: GRPCRoute
metadata: {name: calls, namespace: team-a}
spec:
  parentRefs: [{name: defaults}]
  hostnames: [calls.example.com]
  rules:
  - backendRefs: [{name: h2, port: 80}]
  - matches: [{method: {service: large}}]
    backendRefs: [{name: h2-half, port: 80}]
---
apiVersion: config.aether.io/v1
kind: ServicePolicy
metadata: {name: h2, namespace: team-a}
spec:
  targetRefs: [{name: h2}]
  bufferSize: 1Mi
  http2: {streamWindowSize: 2Mi, connectionWindowSize: 8Mi, maxConcurrentStreams: 5}`;

describe("Requests that fail on their way, with real traffic", function () {
  this.timeout(60_000);
  let gateway: Standalone;
  let port: number;
  let defaultsPort: number;
  let h2: Http2Server;
  let rude: RudeBackend;
  let echo: EchoBackend;
  let drip: Server;
  let authServers: readonly AuthServer[];

  const ask = (path: string, options: SendOptions = {}) => send({ port, host: "tries.example.com" }, path, options);
  const shared = (at: number) => ({ port: at, host: "shared.example.com" });
  const takenBy = async (path: string, options: SendOptions) => {
    const before = rude.taken();
    const { status } = await ask(path, options);
    return { status, taken: rude.taken() - before };
  };

  before(async () => {
    rude = await startRudeBackend();
    echo = await startEchoBackend("echo");
    drip = createServer((_, response) => {
      const timer = setInterval(() => response.write("."), 20);
      response.on("close", () => clearInterval(timer));
    });
    drip.on("upgrade", (_, socket) => {
      socket.write("HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n");
      socket.on("error", () => undefined).pipe(socket);
    });
    let calls = 0;
    // Every other call fails, and the others get the window that Envoy has offered.
    h2 = createHttp2Server(({ url, stream }, response) => {
      const answer = () => response.end(String(stream.session?.remoteSettings.initialWindowSize));
      if (url === "/slow") setTimeout(answer, 2_200);
      else if (url === "/large/Send") stream.resume().on("end", answer);
      else if (url === "/limits") {
        const { state, remoteSettings } = stream.session ?? {};
        response.end(
          `${Math.round((state?.remoteWindowSize ?? 0) / 2 ** 20)}Mi ${remoteSettings?.maxConcurrentStreams}`,
        );
      } else if (calls++ % 2 === 0) response.writeHead(500).end();
      else answer();
    });
    await once(h2.listen(0, "127.0.0.1"), "listening");
    defaultsPort = await freePort();
    await new Promise<void>((resolve) => drip.listen(0, "127.0.0.1", resolve));
    authServers = [await startHttpAuth({}), await startGrpcAuth({})];
    const [httpAuth, grpcAuth] = await Promise.all(authServers.map(async (each) => [each, await freeEndpoint()]));
    port = await freePort();
    gateway = await startStandalone({
      files: {
        "defaults.yaml": withDefaults(defaultsPort),
        "all.yaml": joinDocuments(
          gatewayClass,
          httpGateway(port),
          routes,
          service("h2", [h2.address() as AddressInfo]),
          service("h2-half", [h2.address() as AddressInfo, await freeEndpoint()]),
          service("rude", [rude]),
          service("echo", [echo]),
          service("drip", [drip.address() as AddressInfo]),
          service("half", [echo, { port: await freePort() }]),
          service("http-auth", httpAuth ?? []),
          service("grpc-auth", grpcAuth ?? []),
          service("few", [echo, ...(await Promise.all(Array.from({ length: 5 }, freeEndpoint)))]),
        ),
      },
    });
    await eventually({ port, host: "tries.example.com" }, "/codes", ({ status }) => status === 200, {
      withinMs: 40_000,
    });
    await eventually(shared(defaultsPort), "/", ({ status }) => status === 200, { withinMs: 40_000 });
  });

  after(async () => {
    await gateway?.close();
    await Promise.all([rude, echo, ...(authServers ?? [])].map((each) => each?.close()));
    drip?.closeAllConnections();
    drip?.close();
    h2?.close();
  });

  for (const path of ["silent", "retry", "weighted", "none"])
    for (const method of ["POST", "PATCH", "PUT", "DELETE"])
      it(`never repeats a ${method} that a backend has read (${path})`, async () => {
        assert.deepEqual(await takenBy(`/rude/${path}`, { method, body: "an order" }), { status: 503, taken: 1 });
      });

  it("keeps the default retries in a rule that only has a timeout", async () => {
    for (let count = 0; count < 20; count++) assert.equal((await ask("/half/timed")).status, 200);
  });

  it("repeats a GET that a backend has read where the route has a retry, and only there", async () => {
    assert.deepEqual(await takenBy("/rude/retry", {}), { status: 503, taken: 3 });
    assert.deepEqual(await takenBy("/rude/weighted", {}), { status: 503, taken: 3 });
    assert.deepEqual(await takenBy("/rude/silent", {}), { status: 503, taken: 1 });
    assert.deepEqual(await takenBy("/rude/none", {}), { status: 503, taken: 1 });
  });

  it("lets no client ask for a retry after a reset", async () => {
    const headers = { "x-envoy-retry-on": "reset", "x-envoy-retry-grpc-on": "unavailable" };
    assert.deepEqual(await takenBy("/rude/silent", { headers }), { status: 503, taken: 1 });
    const post = { method: "POST", body: "an order", headers };
    assert.deepEqual(await takenBy("/rude/retry", post), { status: 503, taken: 1 });
  });

  it("retries only the configured status codes, for any method", async () => {
    const post = (query: string, body: string) => ask(`/codes?${query}`, { method: "POST", body });
    assert.equal((await post("status=503&fail=2&id=a", "order")).status, 200);
    assert.equal((await post("status=503&fail=3&id=b", "order")).status, 503);
    assert.equal((await post("status=500&fail=1&id=c", "order")).status, 500);
    assert.equal((await post("status=503&fail=1&id=d", "x".repeat(250_000))).status, 200);
    assert.equal((await post("status=503&fail=1&id=e", "x".repeat(600_000))).status, 503);
  });

  it("retries a request that reached no endpoint, for any method", async () => {
    for (const [path, method, size] of [
      ["/half", "GET", 0],
      ["/half", "POST", 10],
      ["/half", "POST", 1_000_000],
      ["/few", "POST", 10],
    ] as const) {
      const one = () => ask(path, { method, ...(size > 0 && { body: "x".repeat(size) }) });
      const answers = await Promise.all(Array.from({ length: 100 }, one));
      assert.deepEqual([...new Set(answers.map(({ status }) => status))], [200], `${path} ${method} ${size}`);
    }
  });

  it("retries refused connections for mirrors and authorization calls", async () => {
    const post = (path: string) => ask(path, { method: "POST", body: "an order" });
    const before = echo.seen();
    for (let count = 0; count < 20; count++) assert.equal((await post("/mirrored")).status, 200);
    await until(() => echo.seen() - before === 40);
    for (const path of ["/asked/http", "/asked/grpc"])
      for (let count = 0; count < 20; count++) assert.equal((await post(path)).status, 200, path);
    for (const server of authServers)
      assert.deepEqual([...new Set(server.asked().map(({ body }) => body))], ["an order"]);
  });

  it("tries a GET again that ran into backendRequest, and no POST", async () => {
    const before = echo.seen();
    assert.equal((await ask("/late?delay=1000")).status, 504);
    assert.equal(echo.seen() - before, 3);
    assert.equal((await ask("/late?delay=1000", { method: "POST", body: "order" })).status, 504);
    assert.equal(echo.seen() - before, 4);
  });

  it("ends a response that is not complete when backendRequest is over", async () => {
    await assert.rejects(ask("/drip"), /aborted|ECONNRESET/);
    // Without `Connection: upgrade`, this is no upgrade.
    await assert.rejects(ask("/drip", { headers: { upgrade: "websocket" } }), /aborted|ECONNRESET/);
  });

  it("keeps a WebSocket open when backendRequest is over", async () => {
    const socket = connect(port, "127.0.0.1");
    socket.write("GET /drip HTTP/1.1\r\nhost: tries.example.com\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n");
    assert.match(String(await once(socket, "data")), /^HTTP\/1.1 101/);
    // This later request has the same timeout.
    await assert.rejects(ask("/drip"), /aborted|ECONNRESET/);
    socket.write("still open");
    assert.equal(String(await once(socket, "data")), "still open");
    socket.destroy();
  });

  it("gives a Gateway's default retry to the rules that have none, and only at that Gateway", async () => {
    const failingOnce = async (at: number, path: string, status: number) =>
      (await send(shared(at), `${path}?fail=1&status=${status}&id=${at}${path}${status}`)).status;
    assert.deepEqual([await failingOnce(defaultsPort, "/", 502), await failingOnce(port, "/", 502)], [200, 502]);
    assert.deepEqual(
      [await failingOnce(defaultsPort, "/own", 502), await failingOnce(defaultsPort, "/own", 503)],
      [502, 200],
    );
    const call = await send({ port: defaultsPort, host: "calls.example.com" }, "/");
    assert.deepEqual([call.status, call.body], [200, String(2 * 2 ** 20)]);
  });

  it("ends requests at a default timeout, but not those of other rules, Gateways and kinds, nor a WebSocket", async () => {
    const socket = connect(defaultsPort, "127.0.0.1");
    socket.write("GET /drip HTTP/1.1\r\nhost: shared.example.com\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n");
    assert.match(String(await once(socket, "data")), /^HTTP\/1.1 101/);
    const answers = await Promise.all([
      send(shared(defaultsPort), "/?delay=5000"),
      send(shared(defaultsPort), "/own?delay=2200"),
      send(shared(port), "/?delay=2200"),
      send({ port: defaultsPort, host: "calls.example.com" }, "/slow"),
    ]);
    assert.deepEqual(
      answers.map(({ status }) => status),
      [504, 200, 200, 200],
    );
    socket.write("still open");
    assert.equal(String(await once(socket, "data")), "still open");
    socket.destroy();
  });

  it("offers a backend the limits for HTTP/2 that its ServicePolicy has", async () => {
    assert.equal((await send({ port: defaultsPort, host: "calls.example.com" }, "/limits")).body, "8Mi 5");
  });

  it("does not reveal retry settings to backends", async () => {
    const { echo: seen } = await ask("/late", { headers: { "x-envoy-retry-on": "5xx" } });
    assert.deepEqual(
      Object.keys(seen?.headers ?? {}).filter((name) => /retry|duration|timeout/.test(name)),
      [],
    );
  });

  it("fails no large gRPC call beside an endpoint that is down, whether or not the retry states a pause", async () => {
    const target = { port: defaultsPort, host: "calls.example.com" };
    const call = {
      method: "POST",
      body: Buffer.alloc(4 * 2 ** 20),
      headers: { "transfer-encoding": "chunked" },
      timeoutMs: 50_000,
    };
    async function expectNoFailure(): Promise<void> {
      for (let count = 0; count < 6; count++) assert.equal((await send(target, "/large/Send", call)).status, 200);
    }
    await expectNoFailure();
    await gateway.write("defaults.yaml", withDefaults(defaultsPort, "{backoff: 200ms}"));
    // Without `codes`, the backend's 500 reaches the client.
    await eventually(target, "/", ({ status }) => status === 500, { withinMs: 40_000 });
    await expectNoFailure();
  }).timeout(180_000);
});

/** Nobody listens there. */
const freeEndpoint = async () => ({ port: await freePort() });
