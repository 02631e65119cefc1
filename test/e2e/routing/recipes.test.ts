// The short recipes of the manual that no example has, on a real Envoy.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { get } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { connect } from "node:tls";
import { parse, parseAllDocuments } from "yaml";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { needProgram } from "../../support/needs.ts";
import { allowingClass, rules, typedFilter } from "../support/filters.ts";
import { httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

/** The text that a page has in the pattern's group. */
function textOf(page: string, pattern: RegExp) {
  const [, text] = pattern.exec(readFileSync(new URL(`../../../docs/${page}`, import.meta.url), "utf8")) ?? [];
  assert(text !== undefined, `${page} lacks ${pattern}`);
  return text;
}

const recipe = (page: string, pattern: RegExp) => parse(textOf(page, pattern));

const policy = (name: string, spec: object) =>
  manifestText("ServicePolicy", name, { spec: { targetRefs: [{ name }], ...spec } });
const to = (name: string, more = {}) => ({ backendRefs: [{ name, port: 80, ...more }] });
const responds = (responseHeaderModifier: object) => ({
  filters: [{ type: "ResponseHeaderModifier", responseHeaderModifier }],
});

const keys = { rsa: { kind: "rsa", bits: 2048 }, ec: { kind: "ec", curve: "P-256" } } as const;
const locations = Object.entries({
  "/": "/shop/",
  "/cart?a=1": "/shop/cart?a=1",
  "http://app.example.com/cart": "/shop/cart",
  "https://login.example.com/": "https://login.example.com/",
  "//login.example.com/": "//login.example.com/",
});

/** The first block of YAML below a heading. */
const below = (page: string, heading: string) =>
  recipe(`reference/${page}`, new RegExp(`# ${heading}\n.*?\`{3}yaml\n(.*?)\`{3}`, "s"));

const selfSigned = makeCertificate({ dnsNames: ["other.example.com"] });

function certificateWithoutSan() {
  const command = "req -x509 -newkey ed25519 -nodes -keyout - -subj /CN=other.example.com";
  const pem = execFileSync("openssl", command.split(" "), { encoding: "utf8", stdio: "pipe" });
  const at = pem.indexOf("-----BEGIN CERTIFICATE");
  return { privateKey: pem.slice(0, at), certificate: pem.slice(at) };
}

/** Answers requests with 200, and the handshake of a WebSocket with its own port. */
async function startTlsBackend({ certificate, privateKey }: { certificate: string; privateKey: string }) {
  const server = createServer({ cert: certificate, key: privateKey }, (_, response) => response.end());
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  server.on("upgrade", (_, socket) =>
    socket.end(`HTTP/1.1 101 OK\r\nconnection: upgrade\r\nupgrade: websocket\r\nx-port: ${port}\r\n\r\n`),
  );
  return { server, port, certificate };
}
type TlsBackend = Awaited<ReturnType<typeof startTlsBackend>>;

/** Serves the host `name` from backends whose certificate is its own CA. */
const overTls = (name: string, backends: readonly TlsBackend[], validation = {}, rule: object = to(name)) => [
  service(name, backends),
  httpRoute(name, name, rules(rule)),
  manifestText("ConfigMap", name, { data: { "ca.crt": backends[0]?.certificate } }),
  manifestText("BackendTLSPolicy", name, {
    spec: {
      targetRefs: [{ group: "", kind: "Service", name }],
      validation: {
        hostname: "other.example.com",
        caCertificateRefs: [{ group: "", kind: "ConfigMap", name }],
        ...validation,
      },
    },
  }),
];

function tlsManifests([first, second, withoutSan]: readonly [TlsBackend, TlsBackend, TlsBackend]) {
  const subjectAltNames = recipe("reference/tls.md", /`(\[\{type: Hostname.*?)`/);
  return [
    ...overTls("shop", [first, second], {}, below("gateway-api.md", "Sticky sessions").rules[0]),
    ...overTls("unlisted", [first], { hostname: "app.example" }),
    ...overTls("listed", [first], { hostname: "app.example", subjectAltNames }),
    ...overTls("no-san", [withoutSan]),
    service("unverified", [withoutSan]),
    httpRoute("unverified", "unverified", rules(to("unverified"))),
    policy("unverified", { unverifiedTLS: {} }),
  ];
}

function byAddress() {
  const { spec } = below("filters/ip_tagging.md", "Example");
  const ipTags = [{ ipTagName: "office", ipList: [{ addressPrefix: "127.0.0.2", prefixLen: 32 }] }];
  const office = { matches: [{ headers: [{ name: "x-network", value: "office" }] }], ...to("canary") };
  return [
    typedFilter("networks", {
      ...spec,
      targetRefs: [{ kind: "Gateway", name: "gw" }],
      typedConfig: { ...spec.typedConfig, ipTags },
    }),
    httpRoute("networks", "networks", rules(to("app"), office)),
  ];
}

function capturedPrefix() {
  const filters = parseAllDocuments(textOf("guides/rewrite.md", /# Put a part of the path.*?```yaml\n(.*?)```/s));
  const specs = [
    ...filters.map((each) => each.toJS().spec),
    { pathRewrite: { pattern: "^/[^/]+/?(.*)", replacement: "/$1" } },
  ];
  const rule = { filters: specs.map((_, at) => filterRef(`prefix-${at}`)), ...to("app") };
  return [...specs.map((spec, at) => typedFilter(`prefix-${at}`, spec)), httpRoute("prefix", "prefix", rules(rule))];
}

function paddedRegex() {
  const matching = (value: string) => ({ matches: [{ path: { type: "RegularExpression", value } }] });
  const padded = textOf("reference/gateway-api.md", /`(\(\?:\).*?)`/);
  const wider = { ...matching("/api/v[0-9]+/[a-z]+/.*"), ...to("app") };
  return httpRoute("regexes", "regexes", rules(wider, { ...matching(padded), ...to("canary") }));
}

const breakers = { active: { maxRequests: 1 }, pending: { maxConnections: 1, maxPendingRequests: 1 } };
const format = "%REQ(:AUTHORITY)% %RESPONSE_FLAGS% %UPSTREAM_REQUEST_ATTEMPT_COUNT%";

function manifests(port: number, tlsPort: number) {
  const certificateRefs = Object.keys(keys).map((name) => ({ name }));
  const listeners = [
    { name: "http", port, protocol: "HTTP" },
    { name: "https", port: tlsPort, protocol: "HTTPS", tls: { certificateRefs } },
  ];
  const secrets = Object.entries(keys).map(([name, key]) => {
    const { certificate, privateKey } = makeCertificate({ dnsNames: ["app.example"], key });
    const stringData = { "tls.crt": certificate, "tls.key": privateKey };
    return manifestText("Secret", name, { type: "kubernetes.io/tls", stringData });
  });
  const redirects = locations.map(([value], at) => ({
    matches: [{ path: { value: `/${at}` } }],
    ...to("app", responds({ set: [{ name: "location", value }] })),
  }));
  const canary = {
    matches: [{ headers: [recipe("guides/canary.md", /`(\{name: cookie.*?)`/)] }],
    ...to("canary", responds(recipe("guides/canary.md", /`(add: .*?)`/))),
  };
  return [
    manifestText("Gateway", "gw", {
      spec: { gatewayClassName: "gatewright", listeners },
    }),
    ...secrets,
    httpRoute("app", undefined, rules(to("app"), canary, ...redirects)),
    typedFilter("location", recipe("guides/rewrite.md", /# Rewrite Location.*?```yaml\n(.*?)```/s).spec),
    typedFilter("no-bots", below("filters/rbac.md", "Block bots by User-Agent").spec),
    httpRoute("retries", "retries", rules(...below("connections.md", "Retry GET but not POST").rules)),
    ...Object.entries(breakers).flatMap(([name, circuitBreaker]) => [
      httpRoute(name, name, rules(to(name))),
      policy(name, { circuitBreaker }),
    ]),
    ...byAddress(),
    ...capturedPrefix(),
    paddedRegex(),
    typedFilter("gzip", {
      targetRefs: [{ kind: "Gateway", name: "gw" }],
      compression: {},
      except: [{ path: { value: "/raw" } }],
    }),
  ];
}

describe("recipes of the manual", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let backends: readonly [EchoBackend, EchoBackend];
  let target: { port: number; host: string };
  let tlsPort: number;
  let adminPort: number;
  let tlsBackends: readonly [TlsBackend, TlsBackend, TlsBackend];

  const on = (host: string) => ({ ...target, host });
  const logged = (line: string) => gateway.outputWhen((text) => text.includes(line));
  const counted = (pattern: RegExp) =>
    eventually({ port: adminPort, host: "localhost" }, "/stats/prometheus", ({ body }) => pattern.test(body));

  before(async () => {
    needProgram("openssl");
    backends = await Promise.all([startEchoBackend("app"), startEchoBackend("canary")]);
    target = { port: await freePort(), host: "app.example" };
    tlsPort = await freePort();
    adminPort = await freePort();
    tlsBackends = await Promise.all([
      startTlsBackend(selfSigned),
      startTlsBackend(selfSigned),
      startTlsBackend(certificateWithoutSan()),
    ]);
    const services = [
      ...Object.keys(breakers).map((name) => service(name, [backends[0]])),
      service("app", [backends[0]]),
      service("canary", [backends[1]]),
    ];
    gateway = await startStandalone({
      args: ["--admin-port", `${adminPort}`],
      files: {
        "class.yaml": allowingClass([], {
          extensionFilters: { alsoAllowed: ["envoy.filters.http.ip_tagging"] },
          trafficExtensions: { luaNamespaces: ["team-a"] },
          backends: { unverifiedTLS: "Allow" },
          telemetry: { accessLog: { format } },
        }),
        "all.yaml": joinDocuments(...manifests(target.port, tlsPort), ...services, ...tlsManifests(tlsBackends)),
      },
    });
    await eventually(target, "/", ({ status }) => status === 200, { withinMs: 30_000 });
  });

  after(async () => {
    await gateway?.close();
    for (const { server } of tlsBackends) server.close();
    await Promise.all(backends.map(({ close }) => close()));
  });

  it("puts a prefix back into the application's own redirects, and into nothing else", async () => {
    for (const [at, [, expected]] of locations.entries())
      assert.equal((await send(target, `/${at}`)).headers["location"], expected);
    assert.equal((await send(target, "/")).headers["location"], undefined);
  });

  it("tells the backend the prefix that a regex has stripped, whatever the client claims", async () => {
    for (const [path, prefix, rest] of [
      ["/shop/cart?a=/b", "/shop", "/cart?a=/b"],
      ["/blog?a=/b", "/blog", "/?a=/b"],
    ] as const) {
      const { echo } = await send(on("prefix"), path, { headers: { "x-forwarded-prefix": "/forged" } });
      assert.deepEqual([echo?.headers["x-forwarded-prefix"], echo?.path], [prefix, rest]);
    }
  });

  it("lets a padded regex win against a wider one", async () => {
    const backendOf = async (path: string) => (await send(on("regexes"), path)).echo?.backend;
    assert.deepEqual([await backendOf("/api/v1/admin/x"), await backendOf("/api/v1/users/x")], ["canary", "app"]);
  });

  it("routes by a cookie, which the canary sets", async () => {
    const ask = async (cookie: string) => {
      const { echo, headers } = await send(target, "/", { headers: { cookie } });
      return [echo?.backend, headers["set-cookie"]];
    };
    for (const cookie of ["canary=always", "a=1; canary=always; b=2"])
      assert.deepEqual(await ask(cookie), ["canary", ["canary=always; Path=/"]]);
    for (const cookie of ["no-canary=always", "canary=always-not"])
      assert.deepEqual(await ask(cookie), ["app", undefined]);
  });

  it("compresses all but an excepted path", async () => {
    const headers = { "accept-encoding": "gzip", "x-padding": "x".repeat(4_000) };
    const encodingOf = async (path: string) =>
      (await fetch(`http://127.0.0.1:${target.port}${path}`, { headers })).headers.get("content-encoding");
    assert.deepEqual([await encodingOf("/"), await encodingOf("/raw")], ["gzip", null]);
  });

  it("blocks bots on all hosts", async () => {
    for (const host of ["app.example", "retries"]) {
      const statusOf = async (agent: string) =>
        (await send(on(host), "/", { headers: { "user-agent": agent } })).status;
      assert.deepEqual([await statusOf("Mozilla/5.0 (GPTBot/1.2)"), await statusOf("Mozilla/5.0")], [403, 200]);
    }
  });

  it("verifies a self-signed backend by its SANs, and never by its CN", async () => {
    for (const [host, status] of Object.entries({
      shop: 200,
      unlisted: 503,
      listed: 200,
      "no-san": 503,
      unverified: 200,
    }))
      assert.equal((await send(on(host), "/")).status, status, host);
  });

  it("retries a 503 for GET but not for POST, and shows the retries", async () => {
    for (const [method, status] of Object.entries({ GET: 200, POST: 503 }))
      assert.equal((await send(on("retries"), `/?status=503&fail=1&id=${method}`, { method })).status, status);
    await send(on("retries"), "/?status=503");
    await logged("retries - 2");
    await logged("retries URX 3");
    await counted(/^envoy_cluster_upstream_rq_retry\{.*app.* 3$/m);
    await counted(/^envoy_cluster_upstream_rq_retry_success\{.*app.* 1$/m);
    await counted(/^envoy_cluster_upstream_rq_retry_limit_exceeded\{.*app.* 1$/m);
  });

  for (const limit of Object.keys(breakers))
    it(`shows a circuit breaker that is open for too many ${limit} requests`, async () => {
      const answers = await Promise.all(Array.from({ length: 8 }, () => send(on(limit), "/?delay=500")));
      assert(answers.some(({ status, body }) => status === 503 && body.includes("reset reason: overflow")));
      await logged(`${limit} UO`);
      await counted(new RegExp(`^envoy_cluster_upstream_rq_${limit}_overflow.*/${limit}.* [1-7]$`, "m"));
    });

  it("routes by the client's address, whatever headers it sends", async () => {
    const forged = [{}, { "x-network": "office" }, { "x-network": "other" }, { "x-forwarded-for": "127.0.0.2" }];
    for (const [from, backend] of Object.entries({ "127.0.0.1": "app", "127.0.0.2": "canary" }))
      for (const headers of forged)
        assert.equal((await send({ ...on("networks"), from }, "/", { headers })).echo?.backend, backend);
  });

  it("keeps the WebSockets of a session at one endpoint", async () => {
    async function handshake(cookie = "") {
      const headers = { host: "shop", connection: "upgrade", upgrade: "websocket", cookie };
      const [response, socket] = await once(get({ host: "127.0.0.1", port: target.port, headers }), "upgrade");
      socket.destroy();
      return response.headers;
    }
    const first = await handshake();
    const [cookie] = first["set-cookie"][0].split(";");
    for (let turn = 0; turn < 20; turn++) assert.equal((await handshake(cookie))["x-port"], first["x-port"]);
  });

  it("serves ECDSA to clients that support it, and RSA to the others", async () => {
    async function keyFor(client: object) {
      const server = { host: "127.0.0.1", port: tlsPort, servername: "app.example", rejectUnauthorized: false };
      const socket = connect({ ...server, ...client });
      await once(socket, "secureConnect");
      const type = socket.getPeerX509Certificate()?.publicKey.asymmetricKeyType;
      socket.destroy();
      return type;
    }
    assert.equal(await keyFor({}), "ec");
    assert.equal(await keyFor({ maxVersion: "TLSv1.2", ciphers: "ECDHE-RSA-AES128-GCM-SHA256" }), "rsa");
  });
});
