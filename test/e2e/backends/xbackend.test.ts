// XBackends, retry budgets and ServiceImports, with one Envoy for all cases. Each case has a host of its own.
import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type ServerResponse } from "node:http";
import {
  createSecureServer,
  createServer as createH2cServer,
  type Http2ServerRequest,
  type Http2ServerResponse,
} from "node:http2";
import type { AddressInfo, Server } from "node:net";
import type { TLSSocket } from "node:tls";
import { startHttpAuth } from "../../support/auth-server.ts";
import {
  asYaml,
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
import { type DnsServer, resolverAt, startDnsServer } from "../../support/dns-server.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { type Answer, eventually, send, type SendOptions } from "../../support/http-client.ts";
import { filterRef, manifest, manifestText } from "../../support/manifest.ts";
import { startRateLimitService } from "../../support/rate-limit-service.ts";
import { temporaryFolder } from "../../support/temporary-folder.ts";
import { startTlsBackend } from "../../support/tls-backend.ts";
import { type ControlPlane, type DataPlane, startControlPlane, startDataPlane } from "../support/control-plane.ts";
import { gatewayClass, httpGateway, joinDocuments, service } from "../support/manifests.ts";
import { hasCondition, startStandalone } from "../support/standalone.ts";
import { poll } from "../../support/wait.ts";

const authority = makeCertificate({ dnsNames: ["ca.test"], authority: true });
const issued = (name: string) => makeCertificate({ dnsNames: [name], issuer: authority });
const shown = issued("secure.test");

const tlsSecret = (name: string) => {
  const { certificate, privateKey } = issued(name);
  return manifest("Secret", name, {
    type: "kubernetes.io/tls",
    data: { "tls.crt": btoa(certificate), "tls.key": btoa(privateKey) },
  });
};
const caMap = (name: string, pem: string) => manifest("ConfigMap", name, { data: { "ca.crt": pem } });
const validation = (ca = "ca") => ({
  hostname: "secure.test",
  caCertificateRefs: [{ group: "", kind: "ConfigMap", name: ca }],
});
const serverOnly = (ca?: string) => ({ mode: "ServerOnly", validation: validation(ca) });

/** Answers with how the request came. */
function describeConnection({ socket, httpVersion }: Http2ServerRequest, response: Http2ServerResponse): void {
  const tls = socket as Partial<TLSSocket>;
  const client = tls.getPeerCertificate?.().subject?.CN;
  response.end([httpVersion, tls.alpnProtocol, tls.servername, client].filter(Boolean).join(" "));
}

describe("backends of other kinds than Service", function () {
  this.timeout(120_000);
  const folder = temporaryFolder("xbackend");
  let port: number;
  let tcpPort: number;
  let dns: DnsServer;
  let control: ControlPlane;
  let data: DataPlane;
  /** They have the same port on 127.0.0.1 and 127.0.0.2. */
  let one: EchoBackend;
  let two: EchoBackend;
  let securePort: number;
  const closers: (() => unknown)[] = [];

  const apply = (...objects: readonly object[]) => control.apply(asYaml(objects));
  const at = (name: string) => ({ port, host: `${name}.example.com` });
  const ask = (name: string, path = "/", options?: SendOptions) => send(at(name), path, options);
  const says = (name: string, status: number, path = "/") =>
    eventually(at(name), path, (answer) => answer.status === status);
  const statusOf = (kind: string, name: string) =>
    JSON.stringify(control.reconciler.statuses.get(`${kind} team-a/${name}`)?.status);
  const local = (name: string) => pod(name, { app: name }, "127.0.0.1");
  const pair = (name: string) => [local(name), pod(`${name}-2`, { app: name }, "127.0.0.2")];
  const serversOf = async (name: string, options?: SendOptions) => {
    const answers = await Promise.all(Array.from({ length: 40 }, () => ask(name, "/", options)));
    return [...new Set(answers.map(({ echo, status }) => echo?.backend ?? String(status)))].toSorted().join(" ");
  };
  const reaches = (name: string, servers: string) =>
    poll(`${name} reaches ${servers}`, async () => (await serversOf(name)) === servers || undefined, 20_000);

  async function listen(server: Server): Promise<number> {
    await once(server.listen(0, "127.0.0.1"), "listening");
    closers.push(() => server.close());
    return (server.address() as AddressInfo).port;
  }

  const classWith = (spec: object) =>
    control.apply(
      joinDocuments(
        gatewayClass.replace(
          "spec: {",
          "$&parametersRef: {group: config.aether.io, kind: MeshConfig, name: mesh, namespace: gatewright-system}, ",
        ),
        manifestText("MeshConfig", { name: "mesh", namespace: "gatewright-system" }, { spec }),
      ),
    );

  before(async () => {
    [port, tcpPort] = await Promise.all([freePort(), freePort()]);
    dns = await startDnsServer();
    one = await startEchoBackend("one");
    two = await startEchoBackend("two", one.port, "127.0.0.2");
    const context = { cert: shown.certificate, key: shown.privateKey, ca: authority.certificate };
    const options = { ...context, allowHTTP1: true, requestCert: true, rejectUnauthorized: false };
    securePort = await listen(createSecureServer(options, describeConnection));
    data = await startDataPlane(folder, { alter: resolverAt(dns.port) });
    control = await startControlPlane(folder);
    await classWith({});
    const listeners = [
      { name: "web", port, protocol: "HTTP" },
      { name: "tcp", port: tcpPort, protocol: "TCP" },
    ];
    const tls = { backend: { clientCertificateRef: { name: "of-gateway" } } };
    await apply(
      manifest("Gateway", "gw", { spec: { gatewayClassName: "gatewright", listeners, tls } }),
      tlsSecret("of-gateway"),
      caMap("ca", authority.certificate),
      podBackend("app", one.port),
      local("app"),
      routeTo("app", toXBackend("app")),
    );
    await eventually(at("app"), "/", ({ status }) => status === 200, { withinMs: 60_000 });
  });

  after(async () => {
    await data?.kill();
    await control?.close();
    await Promise.all([one.close(), two.close(), dns.close(), ...closers.map((close) => close())]);
  });

  describe("an EndpointSelector", () => {
    it("follows the ready pods that have all its labels, in its namespace", async () => {
      const labels = { app: "follow", tier: "web" };
      const foreign = {
        ...pod("foreign", labels, "127.0.0.2"),
        metadata: { name: "foreign", namespace: "other", labels },
      };
      await apply(
        podBackend("follow", one.port, { endpointSelector: { matchLabels: labels } }),
        routeTo("follow", toXBackend("follow")),
        pod("b", { app: "follow" }, "127.0.0.2"),
        foreign,
      );
      await says("follow", 503);
      await apply(pod("a", { ...labels, more: "yes" }, "127.0.0.1"), pod("b", labels, "127.0.0.2", "False"));
      await reaches("follow", "one");
      await apply(pod("b", labels, "127.0.0.2"));
      await reaches("follow", "one two");
      const leaving = pod("a", labels, "127.0.0.1");
      await apply({ ...leaving, metadata: { ...leaving.metadata, deletionTimestamp: "2030-01-01T00:00:00Z" } });
      await reaches("follow", "two");
      await apply(pod("b", {}, "127.0.0.2"));
      await reaches("follow", "one");
    });

    it("is no way around the guard of a Service with the same pods", async () => {
      const ports = [{ name: "http", port: 80, targetPort: one.port }];
      await apply(
        podBackend("side", one.port),
        pod("side", { app: "side", team: "pay" }, "127.0.0.1"),
        routeTo("side", toXBackend("side")),
      );
      await says("side", 200, "/admin");
      await apply(
        manifest("Service", "pay", { spec: { selector: { team: "pay" }, ports } }),
        guard("staff", [toService("pay")]),
      );
      await says("side", 500, "/admin");
      assert.match(statusOf("XBackend", "side"), /"False".*would bypass HTTPFilter team-a\/staff.*Service team-a\/pay/);
      await apply(guard("staff", [toService("pay"), toXBackend("side")]));
      await eventually(at("side"), "/admin", ({ status }) => (assert.notEqual(status, 200), status === 403));
      await says("side", 200);
    });
  });

  describe("an ExternalHostname", () => {
    it("is resolved, unless the class denies external names", async () => {
      dns.answers.set("api.example.net", "127.0.0.2");
      await apply(hostBackend("api", "api.example.net", two.port), routeTo("api", toXBackend("api")));
      const { echo } = await says("api", 200);
      assert.deepEqual([echo?.backend, echo?.host], ["two", "api.example.com"]);
      await classWith({ backends: { externalNames: "Deny" } });
      await says("api", 500);
      assert.match(statusOf("XBackend", "api"), /"False","reason":"NotAllowed".*does not allow external names/);
      await says("app", 200);
      await classWith({});
    });

    it("is not even resolved with a port that the proxy has for itself", async () => {
      dns.answers.set("self.example.net", "NXDOMAIN");
      for (const own of [19_001, 19_002]) {
        await apply(
          hostBackend(`self-${own}`, "self.example.net", own),
          routeTo(`self-${own}`, toXBackend(`self-${own}`)),
        );
        await says(`self-${own}`, 500);
      }
      assert.ok(!dns.asked.has("self.example.net"));
    });
  });

  describe("protocols and TLS", () => {
    const mutual = { ...serverOnly(), mode: "ClientAndServer", clientCertificateRef: { name: "of-backend" } };

    it("speaks each protocol, and presents only the backend's own certificate", async () => {
      const h2cPort = await listen(createH2cServer(describeConnection));
      const cases = [
        ["H2C", undefined, "2.0"],
        ["GRPC", undefined, "2.0"],
        ["GRPC", serverOnly(), "2.0 h2 secure.test"],
        ["HTTP2", serverOnly(), "2.0 h2 secure.test"],
        ...[undefined, "HTTP", "HTTP11", "MCP", "WSS"].map(
          (each) => [each, serverOnly(), "1.1 http/1.1 secure.test"] as const,
        ),
        ["HTTP11", mutual, "1.1 http/1.1 secure.test of-backend"],
      ] as const;
      await apply(
        tlsSecret("of-backend"),
        ...cases.flatMap(([protocol, tls], index) => [
          podBackend(`p${index}`, tls ? securePort : h2cPort, { protocol, tls }),
          local(`p${index}`),
          routeTo(`p${index}`, toXBackend(`p${index}`)),
        ]),
      );
      for (const [index, [protocol, , expected]] of cases.entries())
        assert.equal((await says(`p${index}`, 200)).body, expected, protocol);
    });

    it("forwards connections for TCP, with its TLS, and no requests", async () => {
      await apply(
        podBackend("raw", securePort, { protocol: "TCP", tls: mutual }),
        tlsSecret("of-backend"),
        local("raw"),
        routeTo("raw", toXBackend("raw"), {}, "TCPRoute"),
        routeTo("raw", toXBackend("raw")),
      );
      await eventually({ port: tcpPort, host: "any" }, "/", ({ body }) => body === "1.1 secure.test of-backend");
      await says("raw", 500);
      assert.match(statusOf("HTTPRoute", "raw"), /UnsupportedProtocol/);
    });

    it("never sends plain text, and no request to a server that it cannot verify", async () => {
      const server = await startTlsBackend(shown);
      closers.push(server.close);
      const withTls = (tls: object) => apply(podBackend("trust", server.port, { tls }));
      const stranger = makeCertificate({ dnsNames: ["other.test"], authority: true });
      await apply(
        local("trust"),
        routeTo("trust", toXBackend("trust")),
        caMap("junk", "junk"),
        caMap("other", stranger.certificate),
      );
      for (const [tls, status, words] of [
        [serverOnly("absent"), 500, /NoValidCACertificate.*InvalidCACertificateRef/],
        [serverOnly("other"), 503, /"Accepted","status":"True"/],
        [serverOnly("junk"), 500, /NoValidCACertificate/],
        [
          { mode: "ServerOnly", validation: { ...validation(), hostname: "wrong.test" } },
          503,
          /"Accepted","status":"True"/,
        ],
        [{ ...mutual, clientCertificateRef: { name: "absent" } }, 500, /InvalidClientCertificateRef/],
      ] as const) {
        await withTls(tls);
        await says("trust", status);
        assert.match(statusOf("XBackend", "trust"), words);
      }
      assert.deepEqual([server.requests(), server.plaintext()], [0, 0]);
      await withTls(serverOnly());
      await says("trust", 200);
    });
  });

  describe("sessions", () => {
    const cookieOf = ({ headers }: Answer) => String(headers["set-cookie"]).split(";")[0] ?? "";

    it("keep a client on its pod, by cookie or header", async () => {
      await apply(
        podBackend("basket", one.port, { sessionPersistence: { cookie: { name: "basket" } } }),
        podBackend("token", one.port),
        trafficPolicy("token", toXBackend("token"), {
          sessionPersistence: { type: "Header", header: { name: "x-session" } },
        }),
        ...["basket", "token"].flatMap((name) => [...pair(name), routeTo(name, toXBackend(name))]),
      );
      await reaches("basket", "one two");
      await reaches("token", "one two");
      const first = await ask("basket");
      assert.match(cookieOf(first), /^basket=/);
      assert.equal(await serversOf("basket", { headers: { cookie: cookieOf(first) } }), first.echo?.backend);
      const { headers, echo } = await ask("token");
      assert.equal(await serversOf("token", { headers: { "x-session": String(headers["x-session"]) } }), echo?.backend);
    });

    it("begin after the weights have chosen a backend, and give way to those of the rule", async () => {
      const backendRefs = [toXBackend("kept"), toXBackend("app")];
      await apply(
        podBackend("kept", two.port, { sessionPersistence: { cookie: {} } }),
        pod("kept", { app: "kept" }, "127.0.0.2"),
        routeTo("split", {}, { backendRefs }),
        routeTo("ruled", toXBackend("kept"), { sessionPersistence: { cookie: { name: "rule" } } }),
      );
      const kept = await eventually(at("split"), "/", ({ echo }) => echo?.backend === "two");
      assert.match(cookieOf(kept), /^gatewright-/);
      assert.equal(await serversOf("split", { headers: { cookie: cookieOf(kept) } }), "one two");
      const other = await eventually(at("split"), "/", ({ echo }) => echo?.backend === "one");
      assert.equal(other.headers["set-cookie"], undefined);
      assert.match(String((await says("ruled", 200)).headers["set-cookie"]), /^rule=[^,]*$/);
    });
  });

  describe("an XBackend as a server", () => {
    const filtered = (name: string, filter: object) => routeTo(name, toXBackend("app"), { filters: [filter] });

    it("gets mirrored requests and checks over HTTP with the client's host", async () => {
      const server = await startHttpAuth({});
      closers.push(server.close);
      dns.answers.set("auth.example.net", "127.0.0.1");
      const backendRef = toXBackend("auth");
      await apply(
        hostBackend("auth", "auth.example.net", server.port),
        httpFilter("forward", { forwardAuth: { backendRef: { ...backendRef, port: server.port }, path: "/forward" } }),
        filtered("forward", filterRef("forward")),
        filtered("external", {
          type: "ExternalAuth",
          externalAuth: { protocol: "HTTP", backendRef, http: { path: "/external" } },
        }),
        filtered("mirrored", { type: "RequestMirror", requestMirror: { backendRef } }),
      );
      for (const name of ["forward", "external"]) {
        await says(name, 200);
        assert.equal((await ask(name, "/", { headers: { authorization: "no" } })).status, 401);
      }
      const hostAt = (path: string) => server.asked().find((each) => each.path.startsWith(path))?.host;
      await eventually(at("mirrored"), "/mirrored", () => hostAt("/mirrored") !== undefined);
      assert.deepEqual(["/forward", "/external", "/mirrored"].map(hostAt), [
        "forward.example.com",
        "external.example.com",
        "mirrored.example.com",
      ]);
    });

    it("gets gRPC calls with its own hostname, and requests for error pages with the client's", async () => {
      const hosts = new Map<string, string>();
      const own = await listen(
        createH2cServer(({ url, authority: host }, response) => {
          hosts.set(url.startsWith("/envoy.") ? "grpc" : "page", host);
          response.end();
        }),
      );
      dns.answers.set("calls.example.net", "127.0.0.1");
      const backendRef = { ...toXBackend("calls"), port: own };
      await apply(
        hostBackend("calls", "calls.example.net", own, { protocol: "H2C" }),
        filtered("grpc", { type: "ExternalAuth", externalAuth: { protocol: "GRPC", backendRef, grpc: {} } }),
        httpFilter("pages", { errorPages: { backendRef, statuses: [404] } }),
        filtered("pages", filterRef("pages")),
      );
      await eventually(at("grpc"), "/", () => hosts.has("grpc"));
      await eventually(at("pages"), "/?status=404", () => hosts.has("page"));
      assert.deepEqual([...hosts.values()], ["calls.example.net", "pages.example.com"]);
    });

    it("keeps the counts of global limits", async () => {
      const counter = await startRateLimitService();
      closers.push(counter.close);
      const inRoot = (object: ReturnType<typeof pod>) => ({
        ...object,
        metadata: { ...object.metadata, namespace: "gatewright-system" },
      });
      await classWith({ rateLimitService: { kind: "XBackend", name: "counter", port: counter.port } });
      await apply(
        ...[podBackend("counter", counter.port), local("counter")].map(inRoot),
        httpFilter("few", { globalRateLimit: { requests: 1 } }),
        filtered("few", filterRef("few")),
      );
      await says("few", 429);
    });

    it("gets health checks with the hostname of its TLS", async () => {
      const checks = new Set<string>();
      const server = createSecureServer(
        { cert: shown.certificate, key: shown.privateKey, allowHTTP1: true },
        (request, response) => {
          if (request.url === "/health")
            checks.add(`${request.headers.host} ${(request.socket as TLSSocket).servername}`);
          response.end();
        },
      );
      const spec = { targetRefs: [toXBackend("checked")], healthCheck: { http: { path: "/health" } } };
      await apply(
        podBackend("checked", await listen(server), { tls: serverOnly() }),
        local("checked"),
        manifest("ServicePolicy", "checked", { spec }),
        routeTo("checked", toXBackend("checked")),
      );
      await says("checked", 200);
      assert.deepEqual([...checks], ["secure.test secure.test"]);
    });
  });

  describe("a retry budget", () => {
    /** Fails the first attempt of 20 requests, one after another, beside `busy` others. Holds their retries, and counts them. */
    async function retriesOf(name: string, retryConstraint?: object, busy = 0): Promise<number> {
      const failed = new Set<string>();
      const held: ServerResponse[] = [];
      const waiting: ServerResponse[] = [];
      let onRetry: () => void = () => undefined;
      const server = createServer(({ url = "" }, response) => {
        if (url === "/") return void response.end();
        if (url === "/busy") return void waiting.push(response);
        if (!failed.has(url)) return void (failed.add(url), response.writeHead(502).end());
        held.push(response);
        onRetry();
      });
      await control.apply(service(name, [{ port: await listen(server) }]));
      await apply(
        ...(retryConstraint ? [trafficPolicy(name, toService(name), { retryConstraint })] : []),
        routeTo(name, { name, port: 80 }, { retry: { codes: [502], attempts: 1, backoff: "1ms" } }),
      );
      await says(name, 200);
      const others = Array.from({ length: busy }, () => ask(name, "/busy", { timeoutMs: 60_000 }));
      await poll("the others have come", () => Promise.resolve(waiting.length === busy || undefined));
      const answers: Promise<Answer>[] = [];
      for (let index = 0; index < 20; index++) {
        const answer = ask(name, `/${index}`, { timeoutMs: 60_000 });
        answers.push(answer);
        await Promise.race([answer, new Promise<void>((resolve) => (onRetry = resolve))]);
      }
      for (const response of [...held, ...waiting]) response.end();
      await Promise.all(others);
      const statuses = (await Promise.all(answers)).map(({ status }) => status);
      assert.deepEqual(
        statuses.toSorted((left, right) => left - right),
        statuses.map((_, index) => (index < held.length ? 200 : 502)),
      );
      return held.length;
    }

    it("limits the retries to a share of the requests, or to its minimum", async () => {
      assert.equal(await retriesOf("unlimited"), 20);
      assert.equal(
        await retriesOf("minimum", { budget: { percent: 0 }, minRetryRate: { count: 30, interval: "10s" } }),
        3,
      );
      const quarter = { budget: { percent: 25 }, minRetryRate: { count: 1 } };
      assert.equal(await retriesOf("idle", quarter), 1, "requests that have ended do not count");
      const shared = await retriesOf("quarter", quarter, 30);
      assert.ok(shared === 9 || shared === 10, `${shared} retries among 40 requests`);
      assert.match(statusOf("XBackendTrafficPolicy", "quarter"), /"name":"gw".*"Accepted","status":"True"/);
    });
  });

  describe("a ServiceImport", () => {
    it("has the endpoints of its own slices, behind the guard of its Service", async () => {
      await control.apply(service("store", [one]));
      await apply(
        ...serviceImport("store", "127.0.0.2", two.port),
        routeTo("near", { name: "store", port: 80 }),
        routeTo("far", { ...toImport("store"), port: 80 }),
      );
      await reaches("far", "two");
      await reaches("near", "one");
      await apply(guard("store", [toService("store")]));
      await says("far", 500, "/admin");
      assert.match(statusOf("HTTPRoute", "far"), /would bypass HTTPFilter team-a\/store/);
      await apply(guard("store", [toService("store"), toImport("store")]));
      await says("far", 403, "/admin");
      await reaches("far", "two");
    });

    const withIps = (ips: readonly string[], endpointSliceObjects?: string) =>
      manifest("ServiceImport", "virtual", {
        apiVersion: "multicluster.x-k8s.io/v1beta1",
        spec: { type: "ClusterSetIP", ips, ports: [{ name: "http", port: two.port }] },
        status: { endpointSliceObjects },
      });
    const toVirtual = () => routeTo("virtual", { ...toImport("virtual"), port: two.port });

    it("says so if it has no slices and no IP that a cluster may use", async () => {
      await apply(withIps([], "Absent"), toVirtual());
      await says("virtual", 500);
      assert.match(statusOf("HTTPRoute", "virtual"), /ServiceImport team-a\/virtual has neither EndpointSlices nor/);
      await apply(withIps(["127.0.0.2"]));
      await says("virtual", 503);
      await apply(withIps(["127.0.0.2"], "Absent"));
      await says("virtual", 500);
      assert.match(statusOf("HTTPRoute", "virtual"), /RefNotPermitted.*spec.ips\[0\].* is an address of this machine/);
    });

    it("is reached at its IP where it has no slices", async () => {
      const target = { port: await freePort(), host: "virtual.example.com" };
      const files = { "base.yaml": joinDocuments(gatewayClass, httpGateway(target.port), asYaml([toVirtual()])) };
      const gateway = await startStandalone({ files });
      const [, ...slices] = serviceImport("virtual", "127.0.0.1", one.port);
      try {
        for (const [stated, others, expected] of [
          ["Absent", [], "two"],
          ["Present", [], 503],
          [undefined, [], "two"],
          [undefined, slices, "one"],
          ["Absent", slices, "two"],
        ] as const) {
          await gateway.write("import.yaml", asYaml([withIps(["127.0.0.2"], stated), ...others]));
          await eventually(target, "/", ({ echo, status }) => (echo?.backend ?? status) === expected, {
            withinMs: 60_000,
          });
        }
      } finally {
        await gateway.close();
      }
    });

    it("gets TLS by a BackendTLSPolicy, with the Gateway's certificate", async () => {
      await apply(
        ...serviceImport("bank", "127.0.0.1", securePort),
        manifest("BackendTLSPolicy", "bank", {
          spec: { targetRefs: [toImport("bank")], validation: validation() },
        }),
        routeTo("bank", { ...toImport("bank"), port: 80 }),
      );
      assert.equal((await says("bank", 200)).body, "1.1 http/1.1 secure.test of-gateway");
    });
  });

  it("are served from files, with their statuses", async () => {
    const own = await freePort();
    const objects = asYaml([
      podBackend("app", one.port),
      manifest("Pod", "app", { status: { podIP: "127.0.0.1" } }, { labels: { app: "app" } }),
      routeTo("app", toXBackend("app")),
      trafficPolicy("budget", toImport("store"), { retryConstraint: {} }),
      ...serviceImport("store", "127.0.0.2", two.port),
      routeTo("far", { ...toImport("store"), port: 80 }),
    ]);
    const standalone = await startStandalone({
      files: { "all.yaml": joinDocuments(gatewayClass, httpGateway(own), objects) },
    });
    closers.push(standalone.close);
    const reached = (name: string, backend: string) =>
      eventually({ ...at(name), port: own }, "/", ({ echo }) => echo?.backend === backend, { withinMs: 60_000 });
    await reached("app", "one");
    await reached("far", "two");
    for (const [kind, name] of [
      ["XBackend", "app"],
      ["XBackendTrafficPolicy", "budget"],
    ] as const)
      await standalone.statusWhen(kind, "team-a", name, ({ status }) =>
        hasCondition(status.ancestors?.[0]?.conditions, "Accepted", "True"),
      );
    assert.doesNotMatch(standalone.output(), /warning|error/i);
    await standalone.write(
      "all.yaml",
      joinDocuments(gatewayClass, httpGateway(own), objects.replace('"podIP":"127.0.0.1"', '"podIP":"127.0.0.2"')),
    );
    await reached("app", "two");
  });
});
