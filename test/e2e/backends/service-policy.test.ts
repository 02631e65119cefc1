// ServicePolicies on a real Envoy.
import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import type { ServerResponse } from "node:http";
import { createServer as createHttp2Server } from "node:http2";
import { type AddressInfo, createServer, type Server } from "node:net";
import { makeCertificate } from "../../support/certificates.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, type SendOptions, startLoad } from "../../support/http-client.ts";
import { type HttpServer, startHttpServer } from "../../support/http-server.ts";
import { startTlsBackend, type TlsBackend } from "../../support/tls-backend.ts";
import { configObject } from "../support/config-objects.ts";
import { allowingClass, rules } from "../support/filters.ts";
import { httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { hasCondition, type Standalone, startStandalone } from "../support/standalone.ts";

const policy = (name: string, spec: object) => configObject("ServicePolicy", name, { targetRefs: [{ name }], ...spec });

/** A Service with its policy, and a route for the host of the same name. */
const served = (name: string, endpoints: readonly { port: number }[], spec: object, rule = {}) =>
  joinDocuments(
    service(name, endpoints),
    policy(name, spec),
    httpRoute(name, name, rules({ backendRefs: [{ name, port: 80 }], ...rule })),
  );

type Request = SendOptions & { readonly path?: string; readonly from?: string; readonly host?: string };

/** A request that has `key` in the hashed part, and `other` elsewhere. */
const hashes: readonly (readonly [{ type: string; name?: string }, (key: number, other: number) => Request])[] = [
  [{ type: "Header", name: "X-User" }, (key, other) => ({ path: `/${other}`, headers: { "x-user": `${key}` } })],
  [{ type: "Cookie", name: "id" }, (key, other) => ({ headers: { cookie: `a=${other}; id=${key}` } })],
  [{ type: "QueryParameter", name: "id" }, (key, other) => ({ path: `/?a=${other}&id=${key}` })],
  [{ type: "ClientAddress" }, (key, other) => ({ path: `/${other}`, from: `127.0.0.${key}` })],
  [{ type: "Host" }, (key, other) => ({ path: `/${other}`, host: `host:${key}` })],
  [{ type: "Path" }, (key, other) => ({ path: `/${key}?${other}` })],
  [{ type: "URL" }, (key, other) => ({ path: `/?${key}`, headers: { a: `${other}` } })],
];

async function listening(server: Server): Promise<HttpServer> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  return { port: (server.address() as AddressInfo).port, close: () => server.close() };
}

/** Its health service answers SERVING (1) or NOT_SERVING (2). */
const grpcServer = (health: number) =>
  createHttp2Server(({ url }, response) => {
    if (url !== "/grpc.health.v1.Health/Check") return void response.end(`h2 ${health}`);
    response.setHeader("content-type", "application/grpc");
    response.addTrailers({ "grpc-status": "0" });
    response.end(Buffer.from([0, 0, 0, 0, 2, 8, health]));
  });

/** Answers with what came before the request. */
const proxyProtocolServer = () =>
  createServer((socket) => {
    let text = "";
    socket.on("error", () => socket.destroy());
    socket.on("data", (chunk: Buffer) => {
      text += chunk.toString("latin1");
      if (text.includes("GET /")) socket.end(`HTTP/1.1 200 OK\r\nconnection: close\r\n\r\n${text.split("GET /")[0]}`);
    });
  });

describe("ServicePolicy", function () {
  this.timeout(120_000);
  const events = new EventEmitter();
  const unhealthy = new Set<string>();
  const roundRobin = { loadBalancing: { algorithm: "RoundRobin" } };
  const checked = { healthCheck: { http: { path: "/healthz" }, interval: "100ms", timeout: "5s" } };
  let gateway: Standalone;
  let port: number;
  let tcpPort: number;
  let pods: readonly HttpServer[];
  let others: readonly HttpServer[];
  let tls: TlsBackend;

  const ask = (name: string, { path = "/", from = "127.0.0.1", host = name, ...options }: Request = {}) =>
    send({ port, host, from }, path, options);

  async function bodies(host: string, count: number, path = "/"): Promise<readonly string[]> {
    const seen = [];
    while (seen.length < count) seen.push((await ask(host, { path })).body);
    return seen;
  }

  const podsOf = async (host: string) => [...new Set(await bodies(host, 60))].toSorted();

  const startPod = (name: string) =>
    startHttpServer(({ url }, response) => {
      if (url === "/hold") return void events.emit("held", response);
      const fails = url === `/fail-${name}` || url === "/fail" || (url === "/healthz" && unhealthy.has(name));
      response.writeHead(fails ? 500 : 200).end(name);
    });

  /** The pods a and b have three quarters of the weight, and c the rest. Only the first Service has a policy. */
  const canary = (hashAcrossBackends: boolean) => {
    const name = `across-${hashAcrossBackends}`;
    const loadBalancing = { algorithm: "Maglev", hashBy: [{ type: "Header", name: "X-User" }], hashAcrossBackends };
    const backendRefs = [name, `${name}-next`].map((each, index) => ({ name: each, port: 80, weight: [3, 1][index] }));
    return joinDocuments(
      service(`${name}-next`, pods.slice(2)),
      served(name, pods.slice(0, 2), { loadBalancing }, { backendRefs }),
    );
  };

  before(async () => {
    pods = await Promise.all(["a", "b", "c"].map(startPod));
    others = await Promise.all([grpcServer(1), grpcServer(2), proxyProtocolServer()].map(listening));
    tls = await startTlsBackend(makeCertificate({ dnsNames: ["stranger"] }));
    const dead = { port: await freePort() };
    [port, tcpPort] = await Promise.all([freePort(), freePort()]);
    const outliers = (ejectionTime: string) => ({
      ...roundRobin,
      outlierDetection: { consecutiveErrors: 2, ejectionTime },
    });
    const objects = [
      `${httpGateway(port)}\n  - {name: tcp, port: ${tcpPort}, protocol: TCP}`,
      ...hashes.map(([by]) =>
        served(by.type.toLowerCase(), pods, { loadBalancing: { algorithm: "RingHash", hashBy: [by] } }),
      ),
      ...[true, false].map(canary),
      served("turns", pods, roundRobin),
      served("random", pods, { loadBalancing: { algorithm: "Random" } }),
      served("checked", pods, checked),
      served("dead", [dead], { healthCheck: {} }),
      served("mute", others.slice(2), { unverifiedTLS: {}, connectTimeout: "20ms" }),
      served("outliers", pods, outliers("1h")),
      served("brief", pods, outliers("300ms")),
      served("requests", pods, { circuitBreaker: { maxRequests: 1 } }),
      served("queue", pods.slice(0, 1), { circuitBreaker: { maxConnections: 1, maxPendingRequests: 1 } }),
      served("grpc", others.slice(0, 2), { protocol: "HTTP2", healthCheck: { grpc: {}, timeout: "5s" } }),
      served("v1", others.slice(2), { proxyProtocol: "V1" }),
      served("v2", others.slice(2), { proxyProtocol: "V2" }),
      httpRoute("tcp", undefined, rules({ backendRefs: [{ name: "v1", port: 80 }] })).replace("HTTPRoute", "TCPRoute"),
      served("tls", [tls], { unverifiedTLS: {} }),
      served(
        "sticky",
        [tls],
        { unverifiedTLS: {} },
        { sessionPersistence: { cookie: {} }, backendRefs: ["tls", "sticky"].map((name) => ({ name, port: 80 })) },
      ),
    ];
    gateway = await startStandalone({
      files: { "class.yaml": allowingClass([]), "all.yaml": joinDocuments(...objects) },
    });
    await eventually({ port, host: "turns" }, "/", ({ status }) => status === 200, { withinMs: 30_000 });
  });

  after(async () => {
    await gateway?.close();
    for (const server of [...pods, ...others, tls]) server.close();
  });

  for (const [{ type }, request] of hashes)
    it(`sends requests with the same ${type} to the same endpoint`, async () => {
      const used = new Set<string>();
      for (let key = 1; key <= 20; key++) {
        const [first, second] = await Promise.all([
          ask(type.toLowerCase(), request(key, 1)),
          ask(type.toLowerCase(), request(key, 2)),
        ]);
        assert.equal(first.body, second.body);
        used.add(first.body);
      }
      assert.ok(used.size > 1);
    });

  it("keeps a user on one backend of a rule with hashAcrossBackends, and keeps the weights", async () => {
    for (const host of ["across-true", "across-false"])
      for (const pod of ["a", "b", "c"]) await eventually({ port, host }, "/", ({ body }) => body === pod);
    const podsOfUsers = async (host: string) => {
      const seen = [];
      for (let user = 0; user < 80; user++) {
        const three = await Promise.all([1, 2, 3].map(() => ask(host, { headers: { "x-user": `user-${user}` } })));
        seen.push([...new Set(three.map(({ body }) => body))].join(""));
      }
      return seen;
    };
    const sticky = await podsOfUsers("across-true");
    assert.deepEqual([...new Set(sticky)].toSorted(), ["a", "b", "c"]);
    const onCanary = sticky.filter((pod) => pod === "c").length;
    assert.ok(onCanary >= 10 && onCanary <= 30, `${onCanary} of 80`);
    assert.ok((await podsOfUsers("across-false")).some((seen) => seen.length > 1));
  });

  it("takes turns with RoundRobin, and not with Random", async () => {
    assert.match((await bodies("turns", 30)).join(""), /^(...)\1+$/);
    assert.doesNotMatch((await bodies("random", 30)).join(""), /^(...)\1+$/);
  });

  it("uses only endpoints that pass their health check", async () => {
    for (const name of ["a", "b", "c"]) unhealthy.add(name);
    await eventually({ port, host: "checked" }, "/", ({ status }) => status === 503);
    unhealthy.delete("b");
    await eventually({ port, host: "checked" }, "/", ({ status }) => status === 200);
    assert.deepEqual(await podsOf("checked"), ["b"]);
    unhealthy.clear();
  });

  it("checks by gRPC over HTTP/2, and by connecting", async () => {
    assert.deepEqual(await podsOf("grpc"), ["h2 1"]);
    assert.equal((await ask("dead")).body, "no healthy upstream");
  });

  it("ejects a failing endpoint, but not more than half of them", async () => {
    let inRow = 0;
    await eventually(
      { port, host: "outliers" },
      "/fail-a",
      ({ status }) => (inRow = status === 200 ? inRow + 1 : 0) > 5,
    );
    await bodies("outliers", 20, "/fail");
    assert.deepEqual(await podsOf("outliers"), ["b", "c"]);
  });

  it("uses an ejected endpoint again", async () => {
    let inRow = 0;
    await eventually({ port, host: "brief" }, "/fail-a", ({ status }) => (inRow = status === 200 ? inRow + 1 : 0) > 3);
    await eventually({ port, host: "brief" }, "/", ({ body }) => body === "a");
  });

  for (const [host, statuses] of [
    ["requests", [503, 503]],
    ["queue", [200, 503]],
  ] as const)
    it(`returns 503 beyond the circuit breaker's limit for ${host}`, async () => {
      const first = ask(host, { path: "/hold" });
      const [held] = (await once(events, "held")) as [ServerResponse];
      const later = [ask(host), ask(host)];
      await (host === "queue" ? Promise.race(later) : Promise.all(later));
      held.end();
      assert.equal((await first).status, 200);
      assert.deepEqual(
        (await Promise.all(later)).map(({ status }) => status).toSorted((a, b) => a - b),
        statuses,
      );
      assert.equal((await ask(host)).status, 200);
    });

  for (const algorithm of ["LeastRequest", "RoundRobin"])
    it(`gives a new endpoint a smaller share with ${algorithm}`, async () => {
      const host = algorithm.toLowerCase();
      const spec = { loadBalancing: { algorithm, slowStart: { window: "20s", minPercent: 1 } } };
      await gateway.write(`${host}.yaml`, served(host, pods.slice(0, 1), spec));
      // The first endpoint gains weight during these requests.
      let served200 = 0;
      await eventually({ port, host }, "/", ({ status }) => status === 200 && ++served200 > 100, { withinMs: 60_000 });
      await gateway.write(`${host}.yaml`, served(host, pods.slice(0, 2), spec));
      await eventually({ port, host }, "/", ({ body }) => body === "b");
      const share = (await bodies(host, 100)).filter((body) => body === "b").length;
      assert.ok(share < 40, `${share} of 100`);
    });

  it("tells the backend the client's address by the PROXY protocol", async () => {
    assert.match((await ask("v1", { from: "127.0.0.7" })).body, /^PROXY TCP4 127.0.0.7 /);
    assert.match((await send({ port: tcpPort, host: "any", from: "127.0.0.8" }, "/")).body, /^PROXY TCP4 127.0.0.8 /);
    assert.match((await ask("v2")).body, /QUIT\n/);
  });

  it("loses no request while a policy changes", async () => {
    const apply = async (spec: object, mark: string) => {
      const filters = [
        { type: "ResponseHeaderModifier", responseHeaderModifier: { set: [{ name: "mark", value: mark }] } },
      ];
      await gateway.write("edited.yaml", served("edited", pods, spec, { filters }));
      await eventually(
        { port, host: "edited" },
        "/",
        ({ status, headers }) => status === 200 && headers["mark"] === mark,
      );
    };
    await apply({}, "first");
    const load = startLoad({ port, host: "edited" }, "/");
    for (const [index, spec] of [checked, { ...checked, ...roundRobin }, { outlierDetection: {} }, {}].entries())
      await apply(spec, `${index}`);
    assert.deepEqual([...(await load.stop()).keys()], ["200"]);
  });

  describe("with unverifiedTLS", () => {
    it("sends nothing until the class allows it", async () => {
      await gateway.statusWhen("ServicePolicy", "team-a", "tls", ({ status }) =>
        hasCondition(status.ancestors?.[0]?.conditions, "Accepted", "False", "NotAllowed"),
      );
      for (const host of ["tls", "sticky"]) {
        await gateway.statusWhen("HTTPRoute", "team-a", host, ({ status }) =>
          hasCondition(status.parents?.[0]?.conditions, "ResolvedRefs", "False", "RefNotPermitted"),
        );
        assert.equal((await ask(host)).status, 500);
      }
      assert.equal(tls.requests() + tls.plaintext(), 0);
    });

    it("then accepts any certificate, within the connect timeout", async () => {
      await gateway.write("class.yaml", allowingClass([], { backends: { unverifiedTLS: "Allow" } }));
      for (const host of ["tls", "sticky"]) await eventually({ port, host }, "/", ({ body }) => body === "ok");
      await gateway.statusWhen("ServicePolicy", "team-a", "tls", ({ status }) =>
        hasCondition(status.conditions, "Accepted", "True"),
      );
      assert.match((await ask("mute")).body, /connection timeout/);
    });

    it("verifies as soon as there is a BackendTLSPolicy", async () => {
      await gateway.write(
        "verify.yaml",
        `apiVersion: gateway.networking.k8s.io/v1
kind: BackendTLSPolicy
metadata: {name: tls, namespace: team-a}
spec:
  targetRefs: [{group: "", kind: Service, name: tls}]
  validation: {hostname: tls.example, wellKnownCACertificates: System}`,
      );
      await eventually({ port, host: "tls" }, "/", ({ status }) => status === 503);
    });
  });
});
