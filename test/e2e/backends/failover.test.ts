// `failover` of a ServicePolicy on a real Envoy.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createSecureServer } from "node:http2";
import type { AddressInfo } from "node:net";
import type { TLSSocket } from "node:tls";
import { poll } from "../../support/wait.ts";
import {
  guard,
  hostBackend,
  httpFilter,
  pod,
  podBackend,
  routeTo,
  serviceImport,
  toImport,
  toService,
  toXBackend,
  trafficPolicy,
} from "../../support/backend-objects.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, type SendOptions, startLoad } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import { filterRef, manifest } from "../../support/manifest.ts";
import {
  type BackendGateway,
  headerCredential,
  route,
  secret,
  servicePolicy,
  startBackendGateway,
} from "../support/backend-gateway.ts";
import { statusOf } from "../support/cached-gateway.ts";
import { service } from "../support/manifests.ts";

const authority = makeCertificate({ dnsNames: ["ca.test"], authority: true });
const issued = (name: string) => makeCertificate({ dnsNames: [name], issuer: authority });
const to = (name: string) => ({ name, port: 80 });
const sticky = { sessionPersistence: { type: "Header", header: { name: "x-session" } } };

describe("failover", function () {
  this.timeout(120_000);
  let gateway: BackendGateway;
  let primary: EchoBackend;
  let spare: EchoBackend;
  let dead: { readonly port: number };
  let ports: { readonly tcp: number; readonly tls: number; readonly shared: number };
  const closers: (() => unknown)[] = [];

  /** A Service with standbys, and its route. */
  const served = (name: string, endpoints: readonly { port: number }[], failover: readonly object[], rule?: object) => [
    service(name, endpoints),
    servicePolicy(name, { failover }),
    route(name, rule),
  ];

  async function serversOf(name: string, options?: SendOptions): Promise<string> {
    const seen = new Set<string>();
    for (let count = 0; count < 20; count++) {
      const { echo, status } = await gateway.ask(name, "/", options);
      seen.add(echo?.backend ?? String(status));
    }
    return [...seen].toSorted().join(" ");
  }

  async function start(name: string, port?: number): Promise<EchoBackend> {
    const backend = await startEchoBackend(name, port);
    closers.push(backend.close);
    return backend;
  }

  before(async () => {
    [primary, spare, dead] = [await start("primary"), await start("spare"), { port: await freePort() }];
    const { certificate, privateKey } = issued("gateway.test");
    const own = { ...secret("own", { "tls.crt": certificate, "tls.key": privateKey }), type: "kubernetes.io/tls" };
    ports = { tcp: await freePort(), tls: await freePort(), shared: await freePort() };
    gateway = await startBackendGateway([own], { tls: { backend: { clientCertificateRef: { name: "own" } } } }, [
      { name: "shared", port: ports.shared, protocol: "HTTP", allowedRoutes: { namespaces: { from: "All" } } },
      { name: "tcp", port: ports.tcp, protocol: "TCP" },
      { name: "tls", port: ports.tls, protocol: "TLS", tls: { mode: "Terminate", certificateRefs: [{ name: "own" }] } },
    ]);
    await gateway.apply(service("spare", [spare]), service("refusing", [dead]));
  });

  after(async () => {
    await gateway?.close();
    for (const close of closers) await close();
  });

  it("uses the standby while no endpoint is ready, and loses no request either way", async () => {
    await gateway.apply(...served("ready", [primary], [to("spare")]));
    await gateway.reaches("ready", "primary");
    assert.equal(await serversOf("ready"), "primary");
    const load = startLoad(gateway.at("ready"), "/");
    await gateway.apply(service("ready", [primary]).replace("ready: true", "ready: false"));
    await gateway.reaches("ready", "spare");
    await gateway.apply(service("ready", [primary]));
    await gateway.reaches("ready", "primary");
    assert.deepEqual([...(await load.stop()).keys()], ["200"]);
    assert.match(gateway.statusOf("ServicePolicy", "ready"), /"type":"ResolvedRefs","status":"True"/);
  });

  it("sends a request whose connection is refused to the standby, and goes back, without a health check", async () => {
    const mortal = await start("mortal", await freePort());
    await gateway.apply(...served("refused", [mortal], [to("spare")]));
    await gateway.reaches("refused", "mortal");
    // No connection stays open, so no request can be on one that is being closed.
    await gateway.ask("refused", "/?header=connection:close");
    await mortal.close();
    await gateway.reaches("refused", "spare");
    assert.equal(await serversOf("refused", { method: "POST", body: "a".repeat(50_000) }), "spare");
    await start("reborn", mortal.port);
    await poll("the primary gets all", async () => (await serversOf("refused")) === "reborn" || undefined, 60_000);
  });

  it("keeps the requests while one of several endpoints accepts connections", async () => {
    await gateway.apply(...served("partly", [dead, primary], [to("spare")]));
    await gateway.reaches("partly", "primary");
    assert.equal(await serversOf("partly"), "primary");
  });

  it("goes by the order of the list, past standbys without endpoints and those that refuse", async () => {
    await gateway.apply(
      service("last", [primary]),
      ...served("order", [], ["empty", "refusing", "spare", "last"].map(to)),
    );
    await gateway.reaches("order", "spare");
    assert.equal(await serversOf("order"), "spare");
  });

  it("leaves errors with the primary, unless the rule retries them", async () => {
    await gateway.apply(
      ...served("errors", [primary], [to("spare")]),
      ...served("retried", [primary], [to("spare")], { retry: { attempts: 1, codes: [503] } }),
      ...served("alone", [primary], [to("empty")], { retry: { attempts: 1, codes: [503] } }),
    );
    const backends = [];
    for (const name of ["errors", "retried", "alone"]) {
      await gateway.reaches(name, "primary");
      backends.push((await gateway.ask(name, "/?status=503")).echo?.backend);
    }
    assert.deepEqual(backends, ["primary", "spare", "primary"]);
  });

  it("follows the policy's health check, on another port", async () => {
    let status = 200;
    const health = await startHttpServer((_, response) => response.writeHead(status).end());
    closers.push(health.close);
    const healthCheck = { http: { path: "/" }, port: health.port, interval: "100ms", timeout: "5s" };
    const policy = servicePolicy("checked", { failover: [to("spare")], healthCheck });
    await gateway.apply(service("checked", [primary]), policy, route("checked"));
    await gateway.reaches("checked", "primary");
    status = 500;
    await gateway.reaches("checked", "spare");
    status = 200;
    await gateway.reaches("checked", "primary");
  });

  it("takes an XBackend or a ServiceImport as a standby", async () => {
    await gateway.apply(
      podBackend("pods", spare.port),
      pod("pods", { app: "pods" }, "127.0.0.1"),
      ...serviceImport("east", "127.0.0.1", spare.port),
      ...served("to-pods", [], [toXBackend("pods")]),
      ...served("to-east", [], [{ ...toImport("east"), port: 80 }]),
    );
    await gateway.reaches("to-pods", "spare");
    await gateway.reaches("to-east", "spare");
  });

  it("takes an external name as a standby, with its credential", async () => {
    gateway.dns.answers.set("west.example.net", "127.0.0.1");
    await gateway.apply(
      hostBackend("west", "west.example.net", spare.port),
      ...headerCredential(toXBackend("west"), {}, "west"),
      ...served("to-west", [dead], [toXBackend("west")]),
    );
    assert.equal((await gateway.reaches("to-west", "spare")).echo?.headers["authorization"], "west");
  });

  it("reaches a standby with its own TLS and protocol, and sends upgrades over HTTP/1.1", async () => {
    const { certificate: cert, privateKey: key } = issued("secure.test");
    const options = { cert, key, ca: authority.certificate, allowHTTP1: true, requestCert: true };
    const seen: string[] = [];
    const server = createSecureServer(options, ({ socket, httpVersion }, response) => {
      const tls = socket as TLSSocket;
      seen.push(`${httpVersion} ${tls.servername} ${String(tls.getPeerCertificate().subject.CN)}`);
      response.end();
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    closers.push(() => server.close());
    const tlsPolicy = (hostname: string) =>
      manifest("BackendTLSPolicy", "secure", {
        spec: {
          targetRefs: [toService("secure")],
          validation: { hostname, caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }] },
        },
      });
    await gateway.apply(
      manifest("ConfigMap", "ca", { data: { "ca.crt": authority.certificate } }),
      service("secure", [server.address() as AddressInfo]),
      servicePolicy("secure", { protocol: "HTTP2" }),
      tlsPolicy("secure.test"),
      ...served("plain", [dead], [to("secure")]),
    );
    await gateway.says("plain", 200);
    await gateway.ask("plain", "/", { headers: { connection: "upgrade", upgrade: "websocket" } });
    assert.deepEqual(seen, ["2.0 secure.test gateway.test", "1.1 secure.test gateway.test"]);
    assert.match(gateway.statusOf("BackendTLSPolicy", "secure"), /"name":"gw"/);
    await gateway.apply(tlsPolicy("other.test"));
    await gateway.says("plain", 503);
  });

  it("needs a grant to ServicePolicies for a standby of another namespace", async () => {
    const grant = (group: string, kind: string) => ({
      apiVersion: "gateway.networking.k8s.io/v1beta1",
      kind: "ReferenceGrant",
      metadata: { name: "grant", namespace: "team-b" },
      spec: { from: [{ group, kind, namespace: "team-a" }], to: [{ group: "", kind: "Service" }] },
    });
    await gateway.apply(
      service("far", [spare], "team-b"),
      grant("gateway.networking.k8s.io", "HTTPRoute"),
      ...served("granted", [], [{ ...to("far"), namespace: "team-b" }]),
    );
    await gateway.says("granted", 503);
    assert.match(gateway.statusOf("ServicePolicy", "granted"), /RefNotPermitted.*spec.failover\[0\].*is ignored/);
    await gateway.apply(grant("config.aether.io", "ServicePolicy"));
    await gateway.reaches("granted", "spare");
    await gateway.apply(grant("config.aether.io", "HTTPFilter"));
    await gateway.says("granted", 503);
  });

  it("is no way past the guard of a standby", async () => {
    await gateway.apply(service("guarded", [spare]), ...served("open", [], [to("guarded")]));
    await gateway.reaches("open", "spare");
    await gateway.apply(guard("admin", [toService("guarded")]));
    await gateway.says("open", 503, "/admin");
    assert.match(gateway.statusOf("ServicePolicy", "open"), /without its HTTPFilter team-a\/admin/);
    await gateway.apply(guard("admin", [toService("guarded"), toService("open")]));
    await gateway.reaches("open", "spare");
    assert.equal((await gateway.ask("open", "/admin")).status, 403);
  });

  it("leaves out a standby that would get the headers of a filter of the primary", async () => {
    const headerMutation = { request: { set: [{ name: "x-key", value: "private" }] } };
    await gateway.apply(
      httpFilter("adds", { targetRefs: [toService("adding")], headerMutation }),
      ...served("adding", [], [to("spare")]),
    );
    await gateway.says("adding", 503);
    assert.match(gateway.statusOf("ServicePolicy", "adding"), /would get what HTTPFilter team-a\/adds adds/);
  });

  it("gives each backend its own credential, and no other", async () => {
    const rule = { retry: { attempts: 3, codes: [503] } };
    const leak = { response: { set: [{ name: "x-leak", value: "%REQ(x-first)% %REQ(authorization)%" }] } };
    await gateway.apply(
      service("second", [spare]),
      ...headerCredential(toService("first"), { name: "x-first" }, "one"),
      ...headerCredential(toService("second"), {}, "two"),
      httpFilter("leak", { headerMutation: leak }),
      ...served("first", [primary], [to("second")], { ...rule, filters: [filterRef("leak")] }),
    );
    await gateway.reaches("first", "primary");
    const headers = { authorization: "client", "x-first": "forged", "x-gatewright-backend": "team-a/second|80" };
    const seen = async (query: string) => {
      const { echo, headers: answered } = await gateway.ask("first", `/?${query}`, { headers });
      const got = ["x-first", "authorization", "x-gatewright-backend"].map((name) => echo?.headers[name]);
      return [echo?.backend, ...got, answered["x-leak"]];
    };
    assert.deepEqual(await seen(""), ["primary", "one", "client", undefined, undefined]);
    assert.deepEqual(await seen("status=503&fail=1&id=a"), ["primary", "one", undefined, undefined, undefined]);
    assert.deepEqual(await seen("status=503"), ["spare", undefined, "two", undefined, undefined]);
  });

  it("lets no credential pass its backend off as a standby, whose credential it would get", async () => {
    await gateway.apply(
      service("vault", [spare]),
      ...headerCredential(toService("vault"), { name: "x-key" }, "of-vault"),
      ...headerCredential(toService("posing"), { name: "X-Gatewright-Backend" }, "team-a/vault|80"),
      ...served("posing", [primary], [to("vault")]),
    );
    const { status, echo } = await gateway.when("posing", (answer) => [200, 500].includes(answer.status));
    assert.deepEqual([status, echo?.headers["x-key"]], [500, undefined]);
    assert.match(gateway.statusOf("HTTPFilter", "posing-key"), /header.name: the header X-Gatewright-Backend cannot/);
  });

  it("sends a standby the host that the list names, and the primary its own", async () => {
    const filters = [{ type: "URLRewrite", urlRewrite: { hostname: "primary.test" } }];
    const rule = { filters, retry: { attempts: 3, codes: [503] } };
    await gateway.apply(...served("hosts", [primary], [{ ...to("spare"), host: "spare.test" }], rule));
    await gateway.reaches("hosts", "primary");
    const hostAt = async (query: string) => (await gateway.ask("hosts", `/?${query}`)).echo?.host;
    assert.deepEqual(
      [await hostAt(""), await hostAt("status=503&fail=1&id=b"), await hostAt("status=503")],
      ["primary.test", "primary.test", "spare.test"],
    );
  });

  it("sheds the load of the primary, and not that of its standby", async () => {
    const loadShedding = { successRate: {}, latency: { threshold: "1h" }, window: "10m", minRequestsPerSecond: 0 };
    const policy = servicePolicy("shed", { failover: [to("spare")], loadShedding });
    await gateway.apply(service("shed", [primary]), policy, route("shed"));
    await gateway.reaches("shed", "primary");
    await gateway.says("shed", 503, "/?status=500");
    await gateway.apply(service("shed", [primary]).replace("ready: true", "ready: false"));
    await poll("the standby gets all", async () => (await serversOf("shed")) === "spare" || undefined, 60_000);
  });

  for (const [name, rule] of Object.entries({
    plain: {},
    retry: { retry: { attempts: 1 } },
    sessions: sticky,
    "sessions-and-retry": { ...sticky, retry: { attempts: 1 } },
  }))
    it(`sends large uploads to the standby before a health check has failed: ${name}`, async () => {
      const [own, standby] = [`upload-${name}`, `upload-${name}-spare`];
      // The check goes to a port that stays open.
      const healthCheck = { port: primary.port };
      await gateway.apply(
        service(own, [dead]),
        service(standby, [spare]),
        servicePolicy(own, { failover: [to(standby)], healthCheck }),
        servicePolicy(standby, { healthCheck }),
        route(own, rule),
      );
      await gateway.reaches(own, "spare");
      for (const bytes of [300_000, 2_000_000, 20_000_000]) {
        const { status, echo } = await gateway.ask(own, "/", { method: "POST", body: Buffer.alloc(bytes) });
        assert.deepEqual([bytes, status, echo?.backend], [bytes, 200, "spare"]);
      }
    });

  it("stores only the primary's responses in a cache", async () => {
    const rule = { filters: [filterRef("cache")] };
    const cache = httpFilter("cache", { cache: { defaultTTL: "1h" } });
    await gateway.apply(cache, ...served("cached", [], [to("spare")], rule));
    const seen = async () => {
      const { echo, headers } = await gateway.ask("cached", "/?header=x-gatewright-backend:team-a/cached|80");
      assert.equal(headers["x-gatewright-backend"], undefined);
      return `${echo?.backend} ${statusOf({ headers })}`;
    };
    await gateway.reaches("cached", "spare");
    assert.equal(await seen(), "spare fwd=miss; detail=standby");
    await gateway.apply(service("cached", [primary]));
    await gateway.reaches("cached", "primary");
    assert.deepEqual([await seen(), await seen()], ["primary fwd=miss", "primary hit"]);
  });

  describe("and a route of another namespace", () => {
    const outlierDetection = { consecutiveErrors: 1, ejectionTime: "1h", maxEjectionPercent: 100 };
    const loadShedding = { successRate: {}, window: "10m", minRequestsPerSecond: 0 };
    const ofOther = (name: string, rule: object) => {
      const rules = [{ backendRefs: [{ ...to(name), namespace: "team-a" }], ...rule }];
      const parentRefs = [{ name: "gw", namespace: "team-a" }];
      const spec = { parentRefs, hostnames: [at(name).host], rules };
      return manifest("HTTPRoute", name, { spec }, { namespace: "team-b" });
    };
    const at = (name: string) => ({ port: ports.shared, host: `other-${name}.example.com` });

    before(() => {
      const from = [{ group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "team-b" }];
      const spec = { from, to: [{ group: "", kind: "Service" }] };
      return gateway.apply(
        manifest("ReferenceGrant", "routes", { apiVersion: "gateway.networking.k8s.io/v1beta1", spec }),
      );
    });

    const slow = "/?delay=1000";
    const failover = [to("spare")];
    for (const [name, policy, rule, path, ending] of [
      ["timeout", { outlierDetection }, { timeouts: { request: "100ms" } }, slow, 503],
      ["try-timeout", { outlierDetection, failover }, { timeouts: { backendRequest: "100ms" } }, slow, "spare"],
      ["sessions", { outlierDetection }, { ...sticky, timeouts: { request: "100ms" } }, slow, 503],
      ["errors", { loadShedding, failover }, {}, "/?status=500", 503],
    ] as const)
      it(`keeps the owner's requests on the primary, whatever the other's do: ${name}`, async () => {
        const own = `owner-${name}`;
        await gateway.apply(service(own, [primary]), servicePolicy(own, policy), route(own), ofOther(own, rule));
        await gateway.reaches(own, "primary");
        // The policy protects the backend from the other namespace too.
        const isProtected = async () => {
          await send(at(own), path);
          const { status, echo } = await send(at(own), "/");
          return (echo?.backend ?? status) === ending || undefined;
        };
        await poll(`the other namespace gets ${ending}`, isProtected, 60_000);
        assert.equal(await serversOf(own), "primary");
      });
  });

  describe("with sessions", () => {
    /** The headers of a new session on this backend. */
    async function sessionOn(name: string, backend: string): Promise<SendOptions> {
      const answer = await gateway.reaches(name, backend);
      return { headers: { "x-session": String(answer.headers["x-session"]) } };
    }

    it("keeps them on the primary, moves them to the standby, and leaves them there", async () => {
      const [mortal, second] = [await start("mortal", await freePort()), await start("second")];
      await gateway.apply(service("pair", [spare, second]), ...served("sticky", [mortal], [to("pair")], sticky));
      const early = await sessionOn("sticky", "mortal");
      assert.equal(await serversOf("sticky"), "mortal");
      await gateway.ask("sticky", "/?header=connection:close");
      await mortal.close();
      await gateway.when("sticky", ({ echo }) => echo !== undefined, "/", early);
      assert.equal(await serversOf("sticky", { ...early, method: "POST" }), "second spare");
      const late = await sessionOn("sticky", "second");
      assert.equal(await serversOf("sticky", late), "second");
      await start("reborn", mortal.port);
      await poll("new sessions go back", async () => (await serversOf("sticky")) === "reborn" || undefined, 60_000);
      assert.equal(await serversOf("sticky", late), "second");
      assert.doesNotMatch(gateway.statusOf("HTTPRoute", "sticky"), /standby/);
    });

    it("serves those of an XBackendTrafficPolicy, past a standby without endpoints", async () => {
      const policy = trafficPolicy("kept", toService("kept"), sticky);
      await gateway.apply(policy, ...served("kept", [], [to("empty"), to("spare")]));
      assert.equal(await serversOf("kept", await sessionOn("kept", "spare")), "spare");
    });

    it("keeps new ones with a primary of which one endpoint in three is healthy", async () => {
      await gateway.apply(...served("thin", [dead, { port: await freePort() }, primary], [to("spare")], sticky));
      await gateway.reaches("thin", "primary");
      assert.equal(await serversOf("thin"), "primary");
    });

    it("leaves out a standby that needs other settings, and says so", async () => {
      await gateway.apply(...served("unlike", [], [{ ...to("spare"), host: "spare.test" }], sticky));
      await gateway.says("unlike", 503);
      assert.match(gateway.statusOf("HTTPRoute", "unlike"), /with session persistence, failover skips a standby/);
    });
  });

  for (const [kind, listener] of [
    ["TCPRoute", "tcp"],
    ["TLSRoute", "tls"],
  ] as const)
    describe(`of a ${kind}`, () => {
      const name = `by-${listener}`;
      const host = "gateway.test";
      const target = () => ({
        port: ports[listener],
        host,
        ...(listener === "tls" && { tls: { ca: authority.certificate } }),
      });
      const reaches = (backend: string) =>
        eventually(target(), "/", ({ echo }) => echo?.backend === backend, { withinMs: 60_000 });

      /** Each request has a connection of its own. */
      async function takers(): Promise<string> {
        const seen = new Set<string>();
        for (let count = 0; count < 10; count++)
          seen.add(await send(target(), "/").then(({ echo }) => echo?.backend ?? "", String));
        return [...seen].join(" ");
      }

      const connected = (endpoints: readonly { port: number }[], failover: readonly object[]) => {
        const spec = { parentRefs: [{ name: "gw" }], rules: [{ backendRefs: [to(name)] }] };
        const own = {
          ...routeTo(name, to(name), {}, kind),
          spec: { ...spec, ...(listener === "tls" && { hostnames: [host] }) },
        };
        return gateway.apply(service(name, endpoints), servicePolicy(name, { failover }), own);
      };

      it("sends a refused connection to the standby, and goes back", async () => {
        const mortal = await start("mortal", await freePort());
        await connected([mortal], [to("empty"), to("spare")]);
        await reaches("mortal");
        await mortal.close();
        assert.equal(await takers(), "spare");
        await start("reborn", mortal.port);
        await poll("the primary gets all", async () => (await takers()) === "reborn" || undefined, 60_000);
      });

      it("keeps connections with a primary of which one endpoint in three is healthy", async () => {
        await connected([dead, { port: await freePort() }, primary], [to("empty"), to("spare")]);
        await reaches("primary");
        assert.equal(await takers(), "primary");
      });

      it("is no way past the guard of a standby, and says so", async () => {
        const [guarded, last] = [`${name}-guarded`, await start("last")];
        await gateway.apply(
          service(guarded, [spare]),
          service(`${name}-last`, [last]),
          guard(name, [name, guarded].map(toService)),
        );
        await connected([dead, dead, dead], [to(guarded), to(`${name}-last`)]);
        await reaches("last");
        assert.match(gateway.statusOf(kind, name), /failover skips a standby of this backend/);
      });
    });
});
