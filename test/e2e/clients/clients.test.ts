// Client addresses with and without proxies, and idle timeouts.
import assert from "node:assert/strict";
import { once } from "node:events";
import { Agent } from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { connect, createServer, type Server, type Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { connect as connectTls } from "node:tls";
import { until } from "../../support/wait.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, type Target } from "../../support/http-client.ts";
import { joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const host = "clients.example.com";
const shown = makeCertificate({ dnsNames: [host] });

/** The client settings in each Gateway's MeshConfig. */
const policies = {
  /** Uses the class's settings. */
  usual: undefined,
  addresses: `{trustedProxies: {addresses: [127.0.0.3, 198.51.100.0/24, "198.51.100.7/24", "2001:db8::/32"]}}`,
  hops: `{trustedProxies: {hops: 2}, bufferSize: 64Mi}`,
  header: `{trustedProxies: {addresses: [127.0.0.3], header: CF-Connecting-IP}}`,
  cloudfront: `{trustedProxies: {addresses: [127.0.0.3], header: CloudFront-Viewer-Address}}`,
  strict: `{trustedProxies: {addresses: [127.0.0.3], header: X-Real-IP, requireHeader: true}}`,
  brief: `{maxConnectionAge: 700ms, tcpMaxConnectionAge: 200ms, bufferSize: 1Mi,
    http2: {streamWindowSize: 1.5Mi, connectionWindowSize: 8Mi, maxConcurrentStreams: 7}}`,
  required: `{proxyProtocol: Required}`,
  optional: `{proxyProtocol: Optional}`,
  hasty: `{idleTimeout: 200ms, streamIdleTimeout: 400ms, tcpIdleTimeout: 200ms}`,
} as const;
type Name = keyof typeof policies;
const names = Object.keys(policies) as Name[];

type Ports = { readonly http: number; readonly https: number; readonly tcp: number };

const gatewayOf = (name: Name, { http, https, tcp }: Ports): string => `
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: ${name}, namespace: team-a}
spec:
  gatewayClassName: gatewright
  ${policies[name] === undefined ? "" : `infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: ${name}}}`}
  listeners:
  - {name: http, port: ${http}, protocol: HTTP}
  - {name: https, port: ${https}, protocol: HTTPS, tls: {certificateRefs: [{name: shown}]}}
  - {name: tcp, port: ${tcp}, protocol: TCP}`;

const meshConfig = (name: Name, clients: string | undefined = policies[name]): string => `
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: ${name}, namespace: team-a}
spec: {clients: ${clients ?? "{}"}}`;

const parents = (section: string) => `[${names.map((name) => `{name: ${name}, sectionName: ${section}}`).join(", ")}]`;

const shared = `
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: gatewright}
spec:
  controllerName: gatewright.dev/gateway-controller
  parametersRef: {group: config.aether.io, kind: MeshConfig, name: mesh, namespace: gatewright-system}
---
apiVersion: config.aether.io/v1
kind: MeshConfig
metadata: {name: mesh, namespace: gatewright-system}
spec: {clients: {streamIdleTimeout: 0s}}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: only-one, namespace: team-a}
spec:
  filter: envoy.filters.http.rbac
  typedConfig:
    "@type": type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBACPerRoute
    rbac:
      rules:
        policies:
          one: {permissions: [{any: true}], principals: [{remoteIp: {addressPrefix: 203.0.113.9, prefixLen: 32}}]}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: banned, namespace: team-a}
spec:
  rbac: {action: DENY, policies: [{name: banned, principals: [{cidr: 203.0.113.0/24}, {cidr: "2001:db9::/32"}]}]}
---
apiVersion: config.aether.io/v1
kind: HTTPFilter
metadata: {name: limited, namespace: team-a}
spec:
  localRateLimit: {requests: 1, per: 1h, perClient: {}}
  except: [{clientCIDRs: [198.51.100.0/24]}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: http, namespace: team-a}
spec:
  parentRefs: ${parents("http").slice(0, -1)}, ${parents("https").slice(1)}
  rules:
  - backendRefs: [{name: echo, port: 80}]
  - matches: [{path: {value: /one}}]
    filters: [{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: only-one}}]
    backendRefs: [{name: echo, port: 80}]
  - matches: [{path: {value: /banned}}]
    filters: [{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: banned}}]
    backendRefs: [{name: echo, port: 80}]
  - matches: [{path: {value: /limited}}]
    filters: [{type: ExtensionRef, extensionRef: {group: config.aether.io, kind: HTTPFilter, name: limited}}]
    backendRefs: [{name: echo, port: 80}]
  - matches: [{path: {value: /moved}}]
    filters: [{type: RequestRedirect, requestRedirect: {hostname: other.example, port: 8443}}]
  - matches: [{path: {value: /silent}}]
    backendRefs: [{name: silent, port: 80}]
  - matches: [{path: {value: /roomy}}]
    backendRefs: [{name: roomy, port: 80}]
---
apiVersion: config.aether.io/v1
kind: ServicePolicy
metadata: {name: roomy, namespace: team-a}
spec: {targetRefs: [{name: roomy}], bufferSize: 64Mi}
---
apiVersion: gateway.networking.k8s.io/v1
kind: TCPRoute
metadata: {name: tcp, namespace: team-a}
spec:
  parentRefs: ${parents("tcp")}
  rules: [{backendRefs: [{name: echo, port: 80}]}]
---
apiVersion: v1
kind: Secret
metadata: {name: shown, namespace: team-a}
type: kubernetes.io/tls
stringData: {tls.crt: ${JSON.stringify(shown.certificate)}, tls.key: ${JSON.stringify(shown.privateKey)}}`;

const spoofed = {
  forwarded: "for=192.0.2.66",
  "x-forwarded-for": "192.0.2.66",
  "x-forwarded-host": "evil.example.com",
  "x-forwarded-port": "666",
  "x-forwarded-prefix": "/evil",
  "x-forwarded-proto": "https",
  "x-forwarded-user": "root",
  "x-real-ip": "192.0.2.66",
};

/** Behind CGI and its like, these are the same headers. */
const madeUp = Object.fromEntries(
  [
    "x_forwarded_for",
    "x-forwarded_host",
    "x_forwarded-proto",
    "x_forwarded_",
    "x_real_ip",
    "x-real_ip",
    "x_real-ip",
  ].map((name) => [name, "192.0.2.67"]),
);

/** These only look like them, and reach the backend. */
const similar = { "x-forwarded": "1", x_real_ip_range: "1", "my-x_forwarded_for": "1", "forwarded-by": "1" };

describe("Clients, with real traffic", function () {
  this.timeout(60_000);
  const ports = new Map<Name, Ports>();
  let gateway: Standalone;
  let echo: EchoBackend;
  let silent: Server;

  const at = (name: Name, from?: string, protocol: "http" | "https" = "http"): Target => ({
    port: portOf(name, protocol),
    host,
    ...(from !== undefined && { from }),
    ...(protocol === "https" && { tls: { ca: shown.certificate } }),
  });
  const portOf = (name: Name, protocol: keyof Ports) => ports.get(name)?.[protocol] ?? 0;
  const forwardingOf = async (target: Target, headers: Readonly<Record<string, string>>) => {
    const { echo: seen } = await send(target, "/", { headers: { ...headers, ...madeUp, ...similar } });
    assert.partialDeepStrictEqual(seen?.headers, similar);
    return Object.fromEntries(
      Object.entries(seen?.headers ?? {}).filter(([name]) => name in spoofed || name in madeUp),
    );
  };

  before(async () => {
    echo = await startEchoBackend("echo");
    silent = createServer((socket) => void socket.on("error", () => undefined).resume());
    silent.listen(0, "127.0.0.1");
    await once(silent, "listening");
    for (const name of names)
      ports.set(name, { http: await freePort(), https: await freePort(), tcp: await freePort() });
    const { port } = silent.address() as { readonly port: number };
    gateway = await startStandalone({
      args: ["--access-log"],
      files: {
        "all.yaml": joinDocuments(
          shared,
          ...[...ports].map(([name, own]) => gatewayOf(name, own)),
          service("echo", [echo]),
          service("silent", [{ port }]),
          service("roomy", [{ port }]),
        ),
        ...Object.fromEntries(names.map((name) => [`${name}.yaml`, meshConfig(name)])),
      },
    });
    for (const name of names)
      if (name !== "required") await eventually(at(name), "/", ({ status }) => status === 200, { withinMs: 40_000 });
  });

  after(async () => {
    await gateway?.close();
    await echo?.close();
    silent?.close();
  });

  it("are identified by their connection, whatever their headers claim", async () => {
    for (const [name, from] of [
      ["usual", "127.0.0.2"],
      ["addresses", "127.0.0.2"],
    ] as const) {
      assert.deepEqual(await forwardingOf(at(name, from), spoofed), {
        "x-forwarded-for": from,
        "x-forwarded-proto": "http",
      });
      assert.deepEqual(await forwardingOf(at(name, from, "https"), { ...spoofed, "x-forwarded-proto": "http" }), {
        "x-forwarded-for": from,
        "x-forwarded-proto": "https",
      });
    }
  });

  it("are identified by a trusted proxy's headers", async () => {
    for (const protocol of ["http", "https"] as const) {
      const told = { ...spoofed, "x-forwarded-for": "192.0.2.66, 203.0.113.9, 198.51.100.4" };
      assert.deepEqual(await forwardingOf(at("addresses", "127.0.0.3", protocol), told), {
        ...told,
        "x-forwarded-for": `${told["x-forwarded-for"]},127.0.0.3`,
      });
      const one = (from: string, address: string) =>
        send(at("addresses", from, protocol), "/one", { headers: { "x-forwarded-for": address } });
      assert.equal((await one("127.0.0.3", "192.0.2.66, 203.0.113.9, 198.51.100.4")).status, 200);
      assert.equal((await one("127.0.0.3", "203.0.113.9, 192.0.2.66")).status, 403);
      assert.equal((await one("127.0.0.2", "203.0.113.9")).status, 403);
    }
  });

  it("are identified by a number of trusted hops", async () => {
    const told = { ...spoofed, "x-forwarded-for": "192.0.2.66, 203.0.113.9, 198.51.100.4" };
    assert.deepEqual(await forwardingOf(at("hops", "127.0.0.2"), told), {
      ...told,
      "x-forwarded-for": `${told["x-forwarded-for"]},127.0.0.2`,
    });
    const one = (address: string) => send(at("hops"), "/one", { headers: { "x-forwarded-for": address } });
    assert.equal((await one("192.0.2.66, 203.0.113.9, 198.51.100.4")).status, 200);
    assert.equal((await one("203.0.113.9, 192.0.2.66, 198.51.100.4")).status, 403);
  });

  const naming = (client: string | string[], path: string, from = "127.0.0.3") =>
    send(at("header", from), path, {
      headers: { "cf-connecting-ip": client, cf_connecting_ip: "203.0.113.9", "x-forwarded-for": "203.0.113.9" },
    });

  it("are identified without the port that CloudFront appends, also to IPv6", async () => {
    for (const [named, client] of [
      ["2001:db8::1:46532", "2001:db8::1"],
      ["2001:db8::1:4653", "2001:db8::1"],
      ["2001:db8:0:1:2:3:4:5:443", "2001:db8:0:1:2:3:4:5"],
      ["[2001:db8::1]:443", "2001:db8::1"],
      ["192.0.2.1:1, 192.0.2.77:46532", "192.0.2.77"],
      ["192.0.2.77", "192.0.2.77"],
    ] as const) {
      const answer = await send(at("cloudfront", "127.0.0.3"), "/", {
        headers: { "cloudfront-viewer-address": named },
      });
      assert.equal(String(answer.echo?.headers["x-forwarded-for"]).split(",")[0], client, named);
    }
  });

  it("are identified by the header that a trusted proxy sets, for guards, backends and logs", async () => {
    const own = ["203.0.113.9", "203.0.113.9:80", "::ffff:203.0.113.9", "192.0.2.1, 203.0.113.9", ["x", "203.0.113.9"]];
    for (const client of own) assert.equal((await naming(client, "/one")).status, 200, String(client));
    for (const client of ["192.0.2.1", "203.0.113.9, 127.0.0.3", ["203.0.113.9", "192.0.2.1"], ""])
      assert.equal((await naming(client, "/one")).status, 403, String(client));
    assert.equal((await naming("[2001:db9::1]:80", "/banned")).status, 403);
    assert.equal((await naming("unknown", "/")).status, 403);
    const { headers } = (await naming("192.0.2.77", "/")).echo ?? {};
    assert.deepEqual(
      [headers?.["x-forwarded-for"], headers?.["cf_connecting_ip"]],
      ["192.0.2.77,127.0.0.3", undefined],
    );
    await until(() => gateway.output().includes("192.0.2.77"));
  });

  it("are counted and excepted by that header", async () => {
    const statuses = [];
    for (const client of ["192.0.2.1", "192.0.2.1", "192.0.2.2", "198.51.100.1", "198.51.100.1"])
      statuses.push((await naming(client, "/limited")).status);
    assert.deepEqual(statuses, [200, 429, 200, 200, 200]);
  });

  it("cannot send that header themselves", async () => {
    assert.equal((await naming("203.0.113.9", "/one", "127.0.0.2")).status, 403);
    const { echo: seen } = await naming("203.0.113.9", "/", "127.0.0.2");
    assert.doesNotMatch(JSON.stringify(seen?.headers), /203\.0\.113/);
  });

  it("are refused if their proxy omits a required header", async () => {
    const statusOf = async (name: Name, headers = {}) => (await send(at(name, "127.0.0.3"), "/", { headers })).status;
    assert.equal(await statusOf("header"), 200);
    assert.equal(await statusOf("strict"), 403);
    for (const empty of ["", ",", ", ,"])
      assert.equal(await statusOf("strict", { "x-real-ip": empty, "x-forwarded-for": "192.0.2.1" }), 403, empty);
    assert.equal(await statusOf("strict", { "x-real-ip": "192.0.2.1" }), 200);
  });

  it("have the first scheme and host that a chain of proxies names", async () => {
    const lists = { "x-forwarded-proto": "https, http", "x-forwarded-host": ["shop.example:8443", "inner"] };
    for (const name of ["addresses", "hops"] as const) {
      const { echo: seen } = await send(at(name, "127.0.0.3"), "/", { headers: lists });
      assert.partialDeepStrictEqual(seen?.headers, {
        "x-forwarded-proto": "https",
        "x-forwarded-host": "shop.example:8443",
      });
      const { headers } = await send(at(name, "127.0.0.3"), "/moved", { headers: lists });
      assert.equal(headers["location"], "https://other.example:8443/moved");
    }
  });

  /** The client is followed by one trusted proxy, or for `hops` by any address. */
  const behindProxies = async (name: Name, path: string, client: string, proxy = "198.51.100.4") => {
    const headers = { "x-forwarded-for": `garbage, 192.0.2.66:1, ${client},${proxy}` };
    return (await send(at(name, "127.0.0.3"), path, { headers })).status;
  };

  for (const name of ["addresses", "hops"] as const) {
    it(`are identified by each spelling of their address: ${name}`, async () => {
      const mapped = ["::ffff:203.0.113.9", "::FFFF:203.0.113.9:80", "[::ffff:203.0.113.9]:80", "::ffff:cb00:7109"];
      for (const proxy of ["198.51.100.4", "198.51.100.4:443", "[2001:db8::1]:443", "::ffff:198.51.100.4"]) {
        for (const client of ["203.0.113.9:51000", ...mapped])
          assert.equal(await behindProxies(name, "/one", client, proxy), 200, `${client}, ${proxy}`);
        for (const client of ["203.0.113.9:51000", ...mapped, "2001:db9::1:80", "[2001:db9::1]", "[2001:DB9::1]:80"]) {
          const statuses = [
            await behindProxies(name, "/banned", client, proxy),
            await behindProxies(name, "/", client, proxy),
          ];
          assert.deepEqual(statuses, [403, 200], `${client}, ${proxy}`);
        }
      }
      assert.equal(await behindProxies(name, "/banned", "192.0.2.1:80"), 200);
    });

    it(`are refused if a proxy names no address, and never taken for the proxy: ${name}`, async () => {
      for (const client of ["unknown", "203.0.113.256", "203.0.113.9:x", "_hidden", "[a]:1", "1:2:3"])
        assert.equal(await behindProxies(name, "/", client), 403, client);
      assert.equal((await send(at(name, "127.0.0.3"), "/")).status, 200, "the proxy's own request");
    });
  }

  it("are identified by an IPv4 address that the PROXY protocol maps to IPv6", async () => {
    const statusOf = async (client: string, path: string) => {
      const request = `GET ${path} HTTP/1.1\r\nhost: ${host}\r\nconnection: close\r\n\r\n`;
      return (await exchange(portOf("required", "http"), `PROXY TCP6 ${client} ::1 40000 80\r\n${request}`)).slice(
        9,
        12,
      );
    };
    assert.equal(await statusOf("::ffff:203.0.113.9", "/banned"), "403");
    assert.equal(await statusOf("::ffff:203.0.113.9", "/one"), "200");
    assert.equal(await statusOf("::ffff:192.0.2.1", "/banned"), "200");
  });

  it("are identified by the PROXY protocol if it is enabled", async () => {
    const named = "PROXY TCP4 203.0.113.9 127.0.0.1 40000 80\r\n";
    const request = `GET /one HTTP/1.1\r\nhost: ${host}\r\nconnection: close\r\n\r\n`;
    const cases = [
      ["required", named, "http", "200"],
      ["required", named, "tcp", "200"],
      ["required", "", "http", ""],
      ["required", "", "tcp", ""],
      ["optional", named, "http", "200"],
      ["optional", "", "http", "403"],
      ["optional", "", "tcp", "200"],
      ["usual", named, "http", "400"],
    ] as const;
    const statuses = cases.map(async ([name, before, protocol]) => {
      const answer = await exchange(portOf(name, protocol), before + request);
      return [name, before, protocol, /^HTTP\/1.1 (\d+)/.exec(answer)?.[1] ?? ""];
    });
    assert.deepEqual(await Promise.all(statuses), cases);
    const header = Buffer.concat([
      Buffer.from("0d0a0d0a000d0a515549540a2111000c", "hex"),
      Buffer.from([203, 0, 113, 9, 127, 0, 0, 1, 0x9c, 0x40, 0, 80]),
    ]);
    const socket = connect(portOf("required", "https"), "127.0.0.1", () => socket.write(header));
    const encrypted = connectTls({ socket, ca: shown.certificate, servername: host }, () => encrypted.write(request));
    assert.match(String(await once(encrypted, "data")), /^HTTP\/1.1 200/, "version 2, before TLS");
    encrypted.destroy();
  });

  it("are disconnected after the idle timeout", async () => {
    const session = connectHttp2(`http://127.0.0.1:${portOf("hasty", "http")}`);
    session.request({ ":authority": host }).resume();
    await once(session, "goaway");
    session.destroy();
    const request = `GET / HTTP/1.1\r\nhost: ${host}\r\n\r\n`;
    assert.match(await exchange(portOf("hasty", "tcp"), request), /^HTTP\/1.1 200/, "and then the end");
    assert.equal((await send(at("hasty"), "/silent")).status, 504);
  });

  it("are asked to reconnect at the maximum age, and keep their running requests", async () => {
    const session = connectHttp2(`http://127.0.0.1:${portOf("brief", "http")}`);
    const running = session.request({ ":authority": host, ":method": "POST" });
    await once(session, "goaway");
    const [headers] = await once(running.end("late"), "response");
    assert.equal(headers[":status"], 200);
    session.destroy();
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    await eventually(at("brief"), "/", (answer) => answer.status === 200 && answer.headers["connection"] === "close", {
      agent,
    });
    agent.destroy();
    assert.equal(await exchange(portOf("brief", "tcp"), ""), "", "the end of a TCP connection");
  });

  it("get the Gateway's limits for HTTP/2", async () => {
    const session = connectHttp2(`http://127.0.0.1:${portOf("brief", "http")}`);
    await once(session.request({ ":authority": host }), "response");
    assert.partialDeepStrictEqual(session.remoteSettings, {
      initialWindowSize: 1.5 * 2 ** 20,
      maxConcurrentStreams: 7,
    });
    assert.equal(session.state.remoteWindowSize, 8 * 2 ** 20);
    session.destroy();
  });

  // With the default buffers, Envoy stops reading long before the end, and the write never finishes.
  for (const [title, name, path, isUpload] of [
    ["get a response buffered up to the Gateway's bufferSize while they do not read", "hops", "/silent", false],
    ["get a request buffered up to the Service's bufferSize while it does not read", "usual", "/roomy", true],
  ] as const)
    it(title, async () => {
      const body = Buffer.alloc(48 * 2 ** 20);
      const accepted = new Promise<Socket>((resolve) => silent.once("connection", resolve));
      const client = connect(portOf(name, "http"), "127.0.0.1");
      client.write(`POST ${path} HTTP/1.1\r\nhost: ${host}\r\ncontent-length: ${isUpload ? body.length : 0}\r\n\r\n`);
      const backend = await accepted;
      await once(backend, "data");
      const [writer, reader] = isUpload ? [client, backend] : [backend, client];
      reader.pause();
      if (!isUpload) backend.write(`HTTP/1.1 200 OK\r\ncontent-length: ${body.length}\r\n\r\n`);
      const error = await new Promise((resolve) => writer.write(body, resolve));
      assert.ifError(error);
      assert(reader.bytesRead < 2 ** 20);
      for (const each of [client, backend]) each.destroy();
    });

  it("get the end of a response after a pause, on a connection that Envoy closes", async () => {
    // More than the sockets hold, so the end waits in Envoy's buffer.
    const body = Buffer.alloc(4 * 2 ** 20);
    const accepted = new Promise<Socket>((resolve) => silent.once("connection", resolve));
    const client = connect(portOf("hops", "http"), "127.0.0.1");
    client.write(`GET /silent HTTP/1.1\r\nhost: ${host}\r\nconnection: close\r\n\r\n`);
    const backend = await accepted;
    await once(backend, "data");
    backend.write(`HTTP/1.1 200 OK\r\ncontent-length: ${body.length}\r\n\r\n`);
    // Envoy closes its side when it has read the whole response.
    await once(backend.end(body), "close");
    // By default Envoy gives up after a second. No event shows that it has not.
    await sleep(1300);
    const response = await buffer(client);
    assert.equal(response.subarray(response.indexOf("\r\n\r\n") + 4).length, body.length);
  });

  it("are identified by the new settings after an edit", async () => {
    await gateway.write("optional.yaml", meshConfig("optional", policies.hops));
    const headers = { "x-forwarded-for": "203.0.113.9, 198.51.100.4" };
    await eventually(at("optional"), "/one", ({ status }) => status === 200, { headers });
  });
});

/** All that comes back until the other side closes the connection. */
function exchange(port: number, text: string): Promise<string> {
  return new Promise((resolve) => {
    let answer = "";
    const socket = connect(port, "127.0.0.1", () => socket.write(text));
    socket.on("data", (chunk: Buffer) => (answer += chunk.toString()));
    // After a response of its own, Envoy waits for the client to close first.
    if (text.includes("connection: close")) socket.once("data", () => socket.end());
    // Envoy may reset a connection that it rejects.
    socket.on("error", () => undefined).on("close", () => resolve(answer));
  });
}
