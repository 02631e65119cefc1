// Settings for applications that need more than plain HTTP, with a real Envoy.
import assert from "node:assert/strict";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { Agent, createServer as createHttpServer } from "node:http";
import { connect as connectHttp2 } from "node:http2";
import { connect, createServer, type Socket } from "node:net";
import { setTimeout } from "node:timers/promises";
import { connect as connectTls } from "node:tls";
import { makeCertificate } from "../../support/certificates.ts";
import { to, useCaseGateway } from "../support/case-gateway.ts";
import { atPath, guard, httpFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";

/** Reads from the socket until its text matches. */
async function readUntil(socket: Socket, end: RegExp): Promise<string> {
  let text = "";
  for await (const chunk of socket.iterator({ destroyOnReturn: false })) if (end.test((text += String(chunk)))) break;
  return text;
}

const message = (...lines: readonly string[]) => `${lines.join("\r\n")}\r\n\r\n`;
const statusOf = (response: string) => Number(response.split(" ")[1]);

/** Answers with the head of the request, and with the headers in its path. After an upgrade it echoes. */
const rawBackend = () =>
  createServer((socket) => {
    socket.on("error", () => undefined);
    socket.once("data", (chunk) => {
      const head = String(chunk);
      const upgrade = /^upgrade: .*/im.exec(head)?.[0];
      const stated = /^GET \/respond\/(\S*)/.exec(head)?.[1];
      if (stated !== undefined) socket.end(message(...decodeURIComponent(stated).split("|")));
      else if (upgrade === undefined)
        socket.end(
          message("HTTP/1.1 200 OK", "X-Mixed-CASE: 1", "connection: close", `content-length: ${head.length}`) + head,
        );
      else socket.pipe(socket).write(message("HTTP/1.1 101 Switching Protocols", "connection: upgrade", upgrade));
    });
  });

/** Signs in the connection, as IIS does with NTLM. */
function ntlmBackend() {
  const signedIn = new WeakSet<Socket>();
  return createHttpServer(({ socket, headers }, response) => {
    if (headers.authorization !== undefined) signedIn.add(socket);
    response.writeHead(signedIn.has(socket) ? 200 : 401).end();
  });
}

/** The pending timer of the socket with these ports. Kind 01 is for retransmission, 02 for keepalive. */
function timerOf(local: number | undefined, remote: number | undefined) {
  const port = (number = 0) => `:${number.toString(16).toUpperCase().padStart(4, "0")}`;
  const table = ["tcp", "tcp6"].map((name) => readFileSync(`/proc/net/${name}`, "utf8")).join("");
  const [, kind, ticks = ""] =
    new RegExp(String.raw`${port(local)} \w+${port(remote)} 01 \S+ (\d+):(\w+)`).exec(table) ??
    assert.fail("no such socket");
  return { kind, seconds: Number.parseInt(ticks, 16) / 100 };
}

function useApplications(clients?: object) {
  const cases = useCaseGateway(["csrf", "rbac"], "HTTP/1.1", clients && { clients });
  const { add, backend, filter, object, ports, route } = cases;
  const raw = rawBackend();
  const open: Socket[] = [];
  after(() => open.forEach((socket) => socket.destroy()));
  backend("raw", raw);
  add(httpFilter("guard", guard("x-key")));
  filter("small", { bodyLimit: { maxSize: "10" } });
  const guarded = { filters: [filterRef("guard")], ...to("raw") };
  route("raw", [
    { ...atPath("/admin"), ...guarded },
    { matches: [{ method: "DELETE" }], ...guarded },
    { ...atPath("/small"), filters: [filterRef("small")], ...to("raw") },
    to("raw"),
  ]);
  route("sticky", [{ sessionPersistence: { cookie: { name: "s" } }, ...to("app") }]);

  async function exchange(...lines: readonly string[]) {
    const socket = connect(ports.http, "127.0.0.1");
    open.push(socket);
    socket.write(message(...lines));
    const response = await readUntil(socket, /^HTTP\S+ (?!200)[^]*\r\n\r\n|\r\n\r\n[^]*\r\n\r\n/);
    return { socket, response, status: statusOf(response) };
  }
  const ask = (line: string, ...headers: readonly string[]) =>
    exchange(`${line} HTTP/1.1`, "host: raw.example", ...headers);
  const upgrade = (path: string, protocol: string, ...headers: readonly string[]) =>
    ask(`POST ${path}`, "connection: upgrade", `upgrade: ${protocol}`, ...headers);

  return {
    ...cases,
    exchange,
    ask,
    askEcho: cases.ask,
    upgrade,
    policy: (name: string, spec: object) =>
      object("config.aether.io/v1", "ServicePolicy", name, { spec: { targetRefs: [{ name }], ...spec } }),
    /** The attributes of the session's cookie, over HTTP and HTTPS. */
    cookies: async () => {
      const secure = connectTls({ port: ports.tls, servername: "sticky.example", rejectUnauthorized: false });
      const sockets = [connect(ports.http, "127.0.0.1"), secure];
      open.push(...sockets);
      for (const socket of sockets) socket.write(message("GET / HTTP/1.1", "host: sticky.example"));
      const responses = await Promise.all(sockets.map((socket) => readUntil(socket, /\r\n\r\n/)));
      return responses.map((response) => /^set-cookie: s=[^;]*; (.*)/im.exec(response)?.[1]);
    },
    /** The minutes until a probe of Envoy's sockets to the client and to the backend, for a silent WebSocket. */
    keepalives: async () => {
      const accepted = once(raw, "connection");
      const { socket } = await upgrade("/", "websocket");
      const [peer]: readonly Socket[] = await accepted;
      const sockets = [
        [ports.http, socket.localPort],
        [peer?.remotePort, peer?.localPort],
      ] as const;
      const read = () => sockets.map(([local, remote]) => timerOf(local, remote));
      // Until its data is acknowledged, a socket shows the timer for that.
      while (read().some(({ kind }) => kind === "01")) await setTimeout(10);
      return read().map(({ kind, seconds }) => (kind === "02" ? Math.ceil(seconds / 60) : "none"));
    },
  };
}

const onLinux = process.platform === "linux" ? it : it.skip;

describe("a Gateway without settings for applications", function () {
  this.timeout(120_000);
  const {
    add,
    ask,
    askEcho,
    backend,
    cookies,
    exchange,
    filter,
    keepalives,
    listener,
    policy,
    ports,
    route,
    secret,
    status,
    upgrade,
  } = useApplications();

  it("refuses other upgrades, unknown methods and requests without a host", async () => {
    const answers = [await upgrade("/", "DERP"), await ask("LIST /"), await exchange("OPTIONS / HTTP/1.0")];
    assert.deepEqual(
      answers.map((answer) => answer.status),
      [403, 400, 400],
    );
  });

  filter("no-delete", {
    rbac: { action: "DENY", policies: [{ name: "delete", permissions: [{ method: "DELETE" }] }] },
  });
  route("denying", [{ filters: [filterRef("no-delete")], ...to("raw") }]);

  add(httpFilter("csrf", ["csrf", "CsrfPolicy", { filterEnabled: { defaultValue: { numerator: 100 } } }]));
  route("forms", [{ filters: [filterRef("csrf")], ...to("raw") }]);

  it("lets no method in lower case past a guard of that method, over HTTP/2", async () => {
    const session = connectHttp2(`http://127.0.0.1:${ports.http}`);
    const statuses = (host: string) =>
      Promise.all(
        ["GET", "DELETE", "delete", "Delete"].map(async (method) => {
          const stream = session.request({ ":method": method, ":authority": `${host}.example` }, { endStream: true });
          const [headers] = await once(stream.resume(), "response");
          return headers[":status"];
        }),
      );
    const answers = await Promise.all(["raw", "denying", "forms"].map(statuses)).finally(() => session.destroy());
    assert.deepEqual(answers, [
      [200, 403, 400, 400],
      [200, 403, 400, 400],
      [200, 403, 400, 400],
    ]);
  });

  it("merges slashes, and writes names of headers in lower case", async () => {
    assert.match((await ask("GET /a//b", "SOAPAction: a")).response, /x-mixed-case: [^]*GET \/a\/b [^]*soapaction: /);
  });

  it("makes the cookie of a session Secure on HTTPS only", async () => {
    assert.deepEqual(await cookies(), ["Path=/; HttpOnly", "Path=/; Secure; HttpOnly"]);
  });

  onLinux("probes silent connections of clients and to backends after three minutes", async () => {
    assert.deepEqual(await keepalives(), [3, 3]);
  });

  it("returns 502 if a response is framed ambiguously", async () => {
    const statusFor = async (head: string) => (await ask(`GET /respond/${encodeURI(`HTTP/1.1 ${head}`)}`)).status;
    assert.equal(await statusFor("204 No Content|content-length: 0"), 204);
    for (const head of [
      "204 No Content|content-length: 5",
      "204 No Content|transfer-encoding: chunked",
      "200 OK|content-length: 0|content-length: 0",
      "200 OK|transfer-encoding: chunked|transfer-encoding: chunked",
    ])
      assert.equal(await statusFor(head), 502, head);
  });

  for (const name of ["iis", "iis-next"]) backend(name, ntlmBackend());
  policy("iis", { connectionPerClient: true });
  const both = [...to("iis-next").backendRefs, ...to("iis").backendRefs];
  const signIns = {
    iis: to("iis"),
    "iis-sticky": { sessionPersistence: { cookie: { name: "s" } }, backendRefs: both },
  };
  for (const [host, rule] of Object.entries(signIns)) {
    route(host, [rule]);
    it(`keeps an NTLM sign-in to its client with connectionPerClient: ${host}`, async () => {
      const agent = new Agent({ keepAlive: true, maxSockets: 1 });
      const signedIn = await askEcho(host, "/", { agent, headers: { authorization: "NTLM x" } });
      const headers = { cookie: signedIn.headers["set-cookie"]?.[0]?.split(";")[0] ?? "" };
      for (let count = 0; count < 20; count++) assert.equal((await askEcho(host, "/", { headers })).status, 401);
      assert.equal((await askEcho(host, "/", { agent, headers })).status, 200);
      agent.destroy();
    });
  }

  const alpn = (name: string, protocols: string, more = {}) => {
    secret(name, makeCertificate({ dnsNames: [`${name}.example`] }));
    const tls = { mode: "Terminate", certificateRefs: [{ name }], options: { "gatewright.dev/alpn": protocols } };
    listener(name, { tls, ...more });
  };
  alpn("db", "postgresql", { protocol: "TLS" });
  alpn("old", "http/1.1");
  alpn("wrong", "postgresql");
  route("db", [to("raw")], { parentRefs: [{ name: "gw", sectionName: "db" }] }, "TLSRoute");

  it("negotiates the ALPN protocols of a listener's option", async () => {
    for (const [name, expected] of Object.entries({ db: "postgresql", old: "http/1.1", app: "h2" })) {
      const ALPNProtocols = ["h2", "http/1.1", "postgresql"];
      const socket = connectTls({
        port: ports.tls,
        servername: `${name}.example`,
        rejectUnauthorized: false,
        ALPNProtocols,
      });
      await once(socket, "secureConnect");
      assert.equal(socket.alpnProtocol, expected);
      socket.destroy();
    }
    assert.match(JSON.stringify(await status("Gateway", "gw")), /postgresql\\" is not one of h2, http\/1\.1/);
  });
});

describe("a Gateway with settings for applications", function () {
  this.timeout(120_000);
  const { ask, cookies, exchange, keepalives, policy, upgrade } = useApplications({
    upgrades: ["tailscale-control-protocol", "DERP", "tcp", "TCP", "WebSocket"],
    customMethods: "Allow",
    defaultHost: "raw.example",
    headerCase: "Preserve",
    sessionCookies: { sameSite: "None" },
    tcpKeepalive: "0s",
  });
  policy("raw", { tcpKeepalive: "1m" });

  for (const protocol of ["tailscale-control-protocol", "DERP", "tcp", "websocket"])
    it(`upgrades to ${protocol} behind guards, and without a limit of the body`, async () => {
      assert.equal((await upgrade("/admin", protocol)).status, 403);
      assert.equal((await upgrade("/admin", protocol, "x-key: 1")).status, 101);
      const { socket } = await upgrade("/small", protocol);
      socket.write("more than ten bytes");
      assert.equal(await readUntil(socket, /bytes/), "more than ten bytes");
    });

  it("refuses an upgrade that is not listed", async () => {
    assert.equal((await upgrade("/", "other")).status, 403);
  });

  it("passes custom methods behind guards", async () => {
    assert.match((await ask("LIST /v1/kv")).response, /\nLIST \/v1\/kv /);
    const refused = [await ask("LIST /admin"), await ask("DELETE /"), await ask("delete /"), await ask("Delete /")];
    assert.deepEqual(
      refused.map(({ status }) => status),
      [403, 403, 400, 400],
    );
  });

  it("gives HTTP/1.0 without a host to the default host and its guards", async () => {
    assert.match((await exchange("OPTIONS / HTTP/1.0")).response, /\nhost: raw\.example/i);
    assert.equal((await exchange("GET /admin HTTP/1.0")).status, 403);
    assert.equal((await exchange("GET / HTTP/1.1")).status, 400);
  });

  it("keeps the case of headers in both directions, which guards ignore", async () => {
    assert.match((await ask("GET /admin", "SOAPAction: a", "X-KEY: 1")).response, /X-Mixed-CASE: [^]*SOAPAction: /);
    assert.doesNotMatch((await ask("GET /", "X-Real-IP: 192.0.2.1")).response, /192\.0\.2\.1/);
  });

  it("gives the cookie of a session its SameSite", async () => {
    assert.deepEqual(await cookies(), Array(2).fill("Path=/; Secure; SameSite=None; HttpOnly"));
  });

  onLinux("takes the times of keepalive probes from the Gateway and the Service", async () => {
    assert.deepEqual(await keepalives(), ["none", 1]);
  });
});
