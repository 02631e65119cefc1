// The typed forms of docs/reference/filters on a real Envoy.
import assert from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { type IncomingMessage, request, type RequestListener } from "node:http";
import { connect } from "node:http2";
import { buffer } from "node:stream/consumers";
import { brotliDecompressSync, gunzipSync, zstdDecompressSync } from "node:zlib";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send, type SendOptions } from "../../support/http-client.ts";
import { type HttpServer, startHttpServer } from "../../support/http-server.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { configObject } from "../support/config-objects.ts";
import { rules } from "../support/filters.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const to = (name: string) => ({ name, port: 80 });
const login = { backendRef: to("login"), path: "/oauth2/auth", responseHeaders: ["X-User"] };

const filters = {
  groups: { pathRewrite: { pattern: "(?i)^/depot(/|$)(.*)", replacement: "/$2" } },
  swap: { pathRewrite: { pattern: String.raw`/(\d+)-(\d+)`, replacement: "/$2/$$/$10" } },
  idle: { idleTimeout: "200ms" },
  patient: { idleTimeout: "2s" },
  body: { bodyLimit: { maxSize: "1Mi" } },
  tiny: { bodyLimit: { maxSize: 10 } },
  gzip: { compression: {} },
  br: { compression: { algorithm: "Brotli" } },
  zstd: { compression: { algorithm: "Zstd" } },
  rate: { localRateLimit: { requests: 2, per: "1h", status: 503, perClient: {} } },
  exempt: { localRateLimit: { requests: 2, per: "1h1ms", perClient: { exempt: ["127.0.0.4", "127.0.0.4/30"] } } },
  auth: { forwardAuth: login },
  signin: {
    forwardAuth: {
      ...login,
      host: "login.example",
      signInURL: "https://{host}/start?rd={url}",
      setHeaders: [{ name: "X-Back", value: '"]] %1 {method} {path}' }],
    },
  },
  gone: { forwardAuth: { backendRef: to("empty") } },
  mute: { forwardAuth: { backendRef: to("app"), path: "/silent", timeout: "100ms" } },
  pages: {
    errorPages: { backendRef: to("pages"), path: "/{status}.html", statuses: [401, 404, 410, 413, 503, 504] },
  },
  outer: { errorPages: { backendRef: to("pages"), path: "/outer", statuses: [404] } },
  fixed: { errorPages: { bodyFrom: { name: "sorry", key: "page" }, statuses: [401, 404, 503] } },
  pageless: { errorPages: { backendRef: to("empty"), statuses: [404] } },
};

/** By host: the Service, then the filters. */
const hosts = {
  groups: ["echo", "groups"],
  swap: ["echo", "swap"],
  idle: ["app", "idle"],
  patient: ["app", "patient"],
  body: ["echo", "body"],
  upload: ["app", "body"],
  socket: ["app", "pages", "tiny", "auth"],
  unsent: ["echo", "tiny", "idle"],
  compress: ["app", "gzip", "br", "zstd"],
  rate: ["echo", "rate"],
  exempt: ["echo", "exempt"],
  signin: ["echo", "signin"],
  gone: ["echo", "gone"],
  mute: ["echo", "mute"],
  pages: ["app", "pages", "gzip"],
  slow: ["app", "pages", "idle"],
  down: ["empty", "pages"],
  pageless: ["app", "pageless"],
  fixed: ["app", "fixed", "auth"],
  "fixed-down": ["empty", "fixed"],
  all: ["echo", "pages", "auth", "body"],
  tiny: ["echo", "auth", "tiny"],
  "a.inner": ["echo", "pages", "auth"],
} as const;

const events = new EventEmitter();
const upgrade = { connection: "upgrade", upgrade: "websocket" };
let asked: IncomingMessage;

/** `/STATUS/BYTES`, or a stream. */
const app: RequestListener = (incoming, response) => {
  const [, status = "", size] = (incoming.url ?? "").split("/");
  if (status === "silent") incoming.once("data", () => events.emit("data"));
  else if (status === "lines") {
    let left = 25;
    const timer = setInterval(() => (left-- > 0 ? response.write("x") : response.end()), 100);
    response.once("close", () => clearInterval(timer));
  } else {
    response.writeHead(Number(status), { "content-type": "text/plain", "content-length": size, etag: '"1"' });
    response.end("x".repeat(Number(size)));
  }
};

/** The cookie is the status. */
const loginServer: RequestListener = (incoming, response) => {
  asked = incoming;
  const status = Number(incoming.headers.cookie ?? 401);
  response.writeHead(status, {
    "set-cookie": ["a=1", "b=2"],
    "x-private": "1",
    ...(status === 202 && { "x-user": "ada" }),
    ...(status === 302 && { location: "/portal" }),
    ...(status === 401 && { "www-authenticate": "Bearer" }),
  });
  response.end("login");
};

const largePage = "\0é%00ab".repeat(32_768);

const fixedPage = '<p style="width: 100%">é %00 %RESPONSE_CODE% ]]</p>\n';
const sorry = (page: string) => manifestText("ConfigMap", { name: "sorry", namespace: "team-a" }, { data: { page } });

const pageServer: RequestListener = ({ url, headers }, response) => {
  response.writeHead(url === "/410.html" ? 404 : 200, { "content-type": "text/html" });
  const uri = String(headers["x-original-uri"]);
  const [, excess] = uri.split("?large");
  response.end(excess === undefined ? [url, headers["x-code"], uri].join(" ") : largePage + excess);
};

const rule = (backend: string, ...names: readonly string[]) => ({
  filters: names.map(filterRef),
  backendRefs: [to(backend)],
});

describe("typed forms for an edge", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let port: number;
  let echo: EchoBackend;
  let servers: readonly HttpServer[];

  const ask = (host: string, path = "/", options: SendOptions = {}) => send({ port, host }, path, options);
  const open = (path: string, headers: Record<string, string>, method = "GET") =>
    request({ host: "127.0.0.1", port, path, method, headers, agent: false });
  const post = (host: string, bytes: number, headers = {}) =>
    ask(host, "/", {
      method: "POST",
      body: Buffer.alloc(bytes),
      headers: { cookie: "202", connection: "keep-alive", ...headers },
    });

  before(async () => {
    [echo, port] = await Promise.all([startEchoBackend("echo"), freePort()]);
    const started = await Promise.all([app, loginServer, pageServer].map(startHttpServer));
    started[0]?.server.on("upgrade", (_, socket) => {
      socket.write("HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: websocket\r\n\r\n");
      socket.on("error", () => socket.destroy()).pipe(socket);
    });
    servers = started;
    const inner = {
      name: "inner",
      port,
      protocol: "HTTP",
      hostname: "*.inner",
      filters: { requests: ["outer", "auth"].map(filterRef) },
    };
    const redirect = { type: "RequestRedirect", requestRedirect: { scheme: "https", hostname: "new.example" } };
    const byUser = { matches: [{ headers: [{ name: "x-user", value: "ada" }] }], ...rule("empty") };
    const objects = [
      `${httpGateway(port)}\n  - ${JSON.stringify(inner)}`,
      service("echo", [echo]),
      service("empty", []),
      ...["app", "login", "pages"].map((name, index) => service(name, servers.slice(index, index + 1))),
      ...Object.entries(filters).map(([name, spec]) => configObject("HTTPFilter", name, spec)),
      ...Object.entries(hosts).map(([host, [backend, ...names]]) =>
        httpRoute(host, host, rules(rule(backend, ...names))),
      ),
      httpRoute("moved", "moved", rules({ filters: [filterRef("groups"), redirect] })),
      httpRoute("auth", "auth", rules(byUser, rule("echo", "auth"))),
    ];
    gateway = await startStandalone({
      files: { "all.yaml": joinDocuments(gatewayClass, ...objects), "sorry.yaml": sorry(fixedPage) },
    });
    await gateway.outputWhen((text) => text.includes("Envoy is ready"));
    await eventually({ port, host: "groups" }, "/", ({ status }) => status === 200);
  });

  after(async () => {
    await gateway?.close();
    await echo.close();
    for (const server of servers) server.close();
  });

  describe("pathRewrite", () => {
    for (const [host, path, seen] of [
      ["groups", "/depot", "/"],
      ["groups", "/Depot/a%20b?c=1", "/a%20b?c=1"],
      ["groups", "/depots", "/depots"],
      ["swap", "/x/12-34/5-6", "/34/$/120"],
    ] as const)
      it(`sends ${path} as ${seen}`, async () => assert.equal((await ask(host, path)).echo?.path, seen));

    it("makes the path of a redirect", async () => {
      assert.equal((await ask("moved", "/depot/a/b?c=1")).headers["location"], "https://new.example/a/b?c=1");
    });
  });

  describe("idleTimeout", () => {
    it("returns 504 when the backend is silent", async () => assert.equal((await ask("idle", "/silent")).status, 504));

    it("closes a silent WebSocket", async () => {
      const [, socket] = await once(open("/", { host: "patient", ...upgrade }).end(), "upgrade");
      assert.equal((await buffer(socket)).length, 0);
    });

    it("lets a longer stream finish", async () => assert.equal((await ask("patient", "/lines")).body.length, 25));
  });

  describe("bodyLimit", () => {
    for (const [title, host, limit] of [
      ["alone", "body", 2 ** 20],
      ["beside other filters", "all", 2 ** 20],
      ["when the body arrives during authentication", "tiny", 10],
    ] as const)
      it(`accepts the limit and rejects one more byte ${title}`, async () => {
        for (const headers of [{}, { "transfer-encoding": "chunked" }]) {
          assert.equal((await post(host, limit, headers)).status, 200);
          assert.equal((await post(host, limit + 1, headers)).status, 413);
        }
      });

    it("does not limit a WebSocket", async () => {
      const [, socket] = await once(open("/", { host: "socket", cookie: "200", ...upgrade }).end(), "upgrade");
      socket.write(Buffer.alloc(1_000_000));
      let echoed = 0;
      for await (const chunk of socket) if ((echoed += chunk.length) === 1_000_000) break;
      assert.equal(echoed, 1_000_000);
    });

    it("lets no body pass that only claims to be a WebSocket", async () => {
      assert.equal((await post("tiny", 11, { upgrade: "websocket" })).status, 413);
      assert.notEqual((await post("unsent", 11, upgrade)).status, 200);
    });

    it("forwards the beginning of a body before its end", async () => {
      const upload = open("/silent", { host: "upload" }, "POST");
      upload.write("first");
      await once(events, "data");
      await once(upload.destroy(), "error");
    });
  });

  describe("compression", () => {
    for (const [accepted, encoding, decode] of [
      ["gzip", "gzip", gunzipSync],
      ["gzip, br", "br", brotliDecompressSync],
      ["zstd", "zstd", zstdDecompressSync],
    ] as const)
      it(`uses ${encoding} for a client that accepts ${accepted}`, async () => {
        const sent = open("/200/5000", { host: "compress", "accept-encoding": accepted }).end();
        const [response] = (await once(sent, "response")) as [IncomingMessage];
        assert.deepEqual([response.headers["content-encoding"], response.headers.etag], [encoding, 'W/"1-gwz"']);
        assert.equal(decode(await buffer(response)).toString(), "x".repeat(5000));
      });

    it("leaves small bodies, ranges and other clients alone", async () => {
      const headers = { "accept-encoding": "gzip" };
      assert.equal((await ask("compress", "/200/255", { headers })).body.length, 255);
      assert.equal((await ask("compress", "/206/5000", { headers })).body.length, 5000);
      assert.equal((await ask("compress", "/200/5000")).body.length, 5000);
    });
  });

  it("localRateLimit counts for each client, and not for exempt ones", async () => {
    for (const [host, from, third] of [
      ["rate", "127.0.0.2", 503],
      ["rate", "127.0.0.3", 503],
      ["exempt", "127.0.0.2", 429],
      ["exempt", "127.0.0.3", 429],
      ["exempt", "127.0.0.5", 200],
    ] as const)
      for (const status of [200, 200, third]) assert.equal((await send({ port, host, from }, "/")).status, status);
  });

  describe("forwardAuth", () => {
    it("asks at the exact path, and tells the server the original request", async () => {
      const headers = { cookie: "202", "x-original-url": "forged" };
      await ask("signin", "/a?b={host}", { method: "PUT", body: "x", headers });
      assert.deepEqual([asked.method, asked.url], ["GET", "/oauth2/auth"]);
      assert.partialDeepStrictEqual(asked.headers, {
        host: "login.example",
        "x-original-url": "http://signin/a?b={host}",
        "x-original-method": "PUT",
        "x-real-ip": "127.0.0.1",
        "x-back": '"]] %1 PUT /a?b={host}',
      });
    });

    it("gives the server no other spelling of the headers that describe the request", async () => {
      const names = ["x_original_url", "x.original.uri", "x_original_method", "x.forwarded.host", "x.real.ip"];
      const forged = Object.fromEntries(names.map((name) => [name, "forged"]));
      await ask("auth", "/", { headers: { cookie: "202", x_tenant: "shop", ...forged } });
      assert.deepEqual(
        [...names, "x_tenant"].filter((name) => name in asked.headers),
        ["x_tenant"],
      );
    });

    it("allows any 2xx, passes cookies on, and takes the listed headers only from the server", async () => {
      for (const cookie of ["200", "202", "204"]) {
        const answer = await ask("auth", "/", {
          headers: { cookie, "x-user": "root", x_user: "root", "x.user": "root" },
        });
        assert.deepEqual([answer.status, answer.headers["set-cookie"]], [200, ["a=1", "b=2"]]);
        const seen = ["x-user", "x_user", "x.user", "x-private"].map((name) => answer.echo?.headers[name]);
        assert.deepEqual(seen, [cookie === "202" ? "ada" : undefined, undefined, undefined, undefined]);
      }
    });

    it("redirects a 401 to the sign-in page", async () => {
      assert.partialDeepStrictEqual(await ask("signin", "/a%20?b=1&c"), {
        status: 302,
        headers: {
          location: "https://signin/start?rd=http%3A%2F%2Fsignin%2Fa%2520%3Fb%3D1%26c",
          "set-cookie": ["a=1", "b=2"],
        },
      });
    });

    it("holds the body and trailers of an HTTP/2 request until the server has answered", async () => {
      const session = connect(`http://127.0.0.1:${port}`);
      const before = echo.seen();
      const statuses = [];
      for (const cookie of ["403", "200"]) {
        const stream = session.request({ ":method": "POST", ":authority": "all", cookie }, { waitForTrailers: true });
        stream.once("wantTrailers", () => stream.sendTrailers({ a: "1" })).end("x");
        const [headers] = await once(stream, "response");
        statuses.push(headers[":status"]);
      }
      session.destroy();
      assert.deepEqual([statuses, echo.seen() - before], [[403, 200], 1]);
    });

    it("lets nothing else reach the backend", async () => {
      const before = echo.seen();
      for (const [host, cookie, expected] of [
        ["auth", "401", { status: 401, body: "login", headers: { "www-authenticate": "Bearer" } }],
        ["auth", "302", { status: 302, headers: { location: "/portal" } }],
        ["signin", "403", { status: 403 }],
        ["auth", "404", { status: 503 }],
        ["auth", "500", { status: 503 }],
        ["gone", "200", { status: 503 }],
        ["mute", "200", { status: 503 }],
        ["b.inner", "401", { status: 401 }],
      ] as const) {
        assert.partialDeepStrictEqual(await ask(host, "/", { headers: { cookie } }), expected);
        assert.equal((await post(host, 5, { cookie })).status, expected.status);
        assert.equal((await ask(host, "/", { headers: { cookie, ...upgrade } })).status, expected.status);
      }
      assert.equal(echo.seen(), before);
    });
  });

  describe("errorPages", () => {
    for (const [title, host, path, status] of [
      ["a backend's error", "pages", "/404/10", 404],
      ["an empty body", "pages", "/404/0", 404],
      ["a large body", "pages", "/404/3000000", 404],
      ["a Service without endpoints", "down", "/a?b", 503],
      ["a timeout", "slow", "/silent", 504],
      ["the response of a guard", "all", "/", 401],
    ] as const)
      it(`serves a page for ${title}`, async () => {
        const page = { status, body: `/${status}.html ${status} ${path}`, headers: { "content-type": "text/html" } };
        assert.partialDeepStrictEqual(await ask(host, path), page);
        assert.partialDeepStrictEqual(
          await ask(host, path, { method: "POST", body: "x", headers: { "accept-encoding": "gzip" } }),
          page,
        );
        assert.partialDeepStrictEqual(await ask(host, path, { method: "HEAD" }), { ...page, body: "" });
      });

    it("serves the page of a ConfigMap, and follows its edits", async () => {
      const headers = { "content-type": "text/html; charset=utf-8" };
      for (const [host, path, cookie, status] of [
        ["fixed", "/404/3000000", "200", 404],
        ["fixed", "/404/0", "200", 404],
        ["fixed", "/", "401", 401],
        ["fixed-down", "/", "", 503],
      ] as const) {
        const page = { status, headers, body: fixedPage };
        assert.partialDeepStrictEqual(await ask(host, path, { headers: { cookie } }), page);
        assert.partialDeepStrictEqual(await ask(host, path, { headers: { cookie }, method: "HEAD" }), {
          ...page,
          body: "",
        });
      }
      assert.equal((await ask("fixed", "/500/2", { headers: { cookie: "200" } })).body, "xx");
      const largest = "y".repeat(65_536);
      await gateway.write("sorry.yaml", sorry(largest));
      await eventually({ port, host: "fixed-down" }, "/", ({ body }) => body === largest);
      await gateway.write("sorry.yaml", sorry(`${largest}y`));
      await gateway.outputWhen((text) => text.includes("bodyFrom: has 65537 bytes, and a page can have at most 65536"));
    });

    it("serves a page while the client is still sending", async () => {
      assert.equal((await post("all", 2 ** 20 + 1)).body, "/413.html 413 /");
      assert.equal((await post("down", 500_000)).body, "/503.html 503 /");
    });

    it("serves pages of up to 256 KiB", async () => {
      for (const [host, path, cookie] of [
        ["pages", "/404/0/", ""],
        ["pages", "/404/5/", ""],
        ["down", "/", ""],
        ["all", "/", "401"],
        ["all", "/", "500"],
        ["b.inner", "/", "200"],
      ] as const)
        assert.ok(
          (await ask(host, `${path}?large`, { headers: { cookie } })).body === largePage,
          `${host}${path} ${cookie}`,
        );
      assert.equal((await ask("pages", "/404/2/?large1")).body, "xx");
    });

    it("uses the status of the server if it is not 2xx", async () => {
      assert.equal((await ask("pages", "/410/5")).status, 404);
    });

    it("keeps other responses, and all of them while the server is down", async () => {
      assert.partialDeepStrictEqual(await ask("pages", "/500/2"), { status: 500, body: "xx" });
      assert.partialDeepStrictEqual(await ask("pageless", "/404/0"), { status: 404, body: "" });
      assert.partialDeepStrictEqual(await ask("pageless", "/404/2"), { status: 404, body: "xx" });
    });

    it("serves the page of a listener for an unknown host", async () => {
      const second = await freePort();
      const stated = `filters: {requests: [${JSON.stringify(filterRef("outer"))}]}, protocol:`;
      await gateway.write("second.yaml", httpGateway(second, "second").replace("protocol:", stated));
      await eventually({ port: second, host: "unknown" }, "/", ({ body }) => body === "/outer 404 /");
    });

    it("serves the page of a listener, unless the rule has one", async () => {
      const headers = { cookie: "200" };
      assert.equal((await ask("b.inner", "/", { headers })).body, "/outer 404 /");
      assert.equal((await ask("a.inner", "/?status=404", { headers })).body, "/404.html 404 /?status=404");
    });
  });
});
