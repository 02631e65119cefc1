// `backendCredential` on a real Envoy.
import assert from "node:assert/strict";
import { once } from "node:events";
import type { IncomingMessage, ServerResponse } from "node:http";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { poll } from "../../support/wait.ts";
import { httpFilter, pod, podBackend, routeTo, toService, toXBackend } from "../../support/backend-objects.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { startLoad } from "../../support/http-client.ts";
import { startHttpServer } from "../../support/http-server.ts";
import {
  type BackendGateway,
  headerCredential,
  route,
  secret,
  servicePolicy,
  startBackendGateway,
} from "../support/backend-gateway.ts";
import { filterRef } from "../../support/manifest.ts";
import { service } from "../support/manifests.ts";

describe("backendCredential", function () {
  this.timeout(120_000);
  let gateway: BackendGateway;
  let app: EchoBackend;
  const closers: (() => unknown)[] = [];

  const gets = (name: string, header: string, value: string) =>
    gateway.when(name, ({ echo }) => echo?.headers[header] === value);

  /** A Service that answers 401 to requests without one of these values of `Authorization`. */
  async function demanding(name: string, accepted: RegExp): Promise<string> {
    const server = await startHttpServer(({ headers: { authorization = "" } }, response) =>
      response.writeHead(accepted.test(authorization) ? 200 : 401).end(authorization),
    );
    closers.push(server.close);
    return service(name, [server]);
  }

  before(async () => {
    app = await startEchoBackend("app");
    gateway = await startBackendGateway();
  });

  after(async () => {
    await gateway?.close();
    await app?.close();
    for (const close of closers) close();
  });

  it("replaces what the client and the route put into the header, in each spelling", async () => {
    const requestHeaderModifier = { add: [{ name: "x-api-key", value: "route" }] };
    await gateway.apply(
      podBackend("pods", app.port),
      pod("pods", { app: "pods" }, "127.0.0.1"),
      ...headerCredential(toXBackend("pods"), { name: "X-API-Key" }, "100%REQ(host)%\n"),
      routeTo("pods", toXBackend("pods"), { filters: [{ type: "RequestHeaderModifier", requestHeaderModifier }] }),
    );
    await gateway.says("pods", 200);
    const { echo } = await gateway.ask("pods", "/", { headers: { "x-api-key": ["a", "b"], x_api_key: "c" } });
    assert.deepEqual([echo?.headers["x-api-key"], echo?.headers["x_api_key"]], ["100%REQ(host)%", undefined]);
  });

  it("fails no request when the Secret changes", async () => {
    const credential = (value: string) => headerCredential(toService("rotated"), { prefix: "Bearer " }, value);
    await gateway.apply(await demanding("rotated", /^Bearer key-\d$/), ...credential("key-0"), route("rotated"));
    await gateway.says("rotated", 200);
    const load = startLoad(gateway.at("rotated"), "/");
    for (const value of ["key-1", "key-2", "key-3"]) {
      await gateway.apply(...credential(value));
      await gateway.when("rotated", ({ body }) => body === `Bearer ${value}`);
    }
    assert.deepEqual([...(await load.stop()).keys()], ["200"]);
  });

  it("shows it to no response, mirror or other backend of the rule, and gives it to no mirror of other rules", async () => {
    const copies: unknown[] = [];
    const mirror = await startHttpServer(({ headers }, response) => response.end(void copies.push(headers["x-key"])));
    closers.push(mirror.close);
    const leak = { response: { set: [{ name: "x-leak", value: "%REQ(x-key)%" }] } };
    const filters = [
      filterRef("leak"),
      { type: "RequestMirror", requestMirror: { backendRef: { name: "copy", port: 80 } } },
    ];
    await gateway.apply(
      ...["private", "other"].map((name) => service(name, [app])),
      service("copy", [mirror]),
      ...["private", "copy"].flatMap((name) => headerCredential(toService(name), { name: "x-key" }, name)),
      httpFilter("leak", { headerMutation: leak }),
      route("private", { filters, backendRefs: ["private", "other"].map((name) => ({ name, port: 80 })) }),
    );
    assert.equal((await gets("private", "x-key", "private")).headers["x-leak"], undefined);
    await gateway.when("private", ({ echo }) => echo !== undefined && echo.headers["x-key"] === undefined);
    await poll("there are two copies", async () => copies.length > 1 || undefined, 60_000);
    assert.deepEqual([...new Set(copies)], [undefined]);
    assert.match(gateway.statusOf("HTTPRoute", "private"), /cannot copy to the response a request header/);
  });

  it("returns 500 while the Secret is missing or unusable, and says so without its value", async () => {
    const [, filter = {}] = headerCredential(toService("broken"), {}, "");
    await gateway.apply(service("broken", [app]), filter, route("broken"));
    await gateway.says("broken", 500);
    assert.match(gateway.statusOf("HTTPFilter", "broken-key"), /RefNotFound.*get 500/);
    assert.match(gateway.statusOf("HTTPRoute", "broken"), /the credential of the backend, is invalid/);
    await gateway.apply(secret("broken-key", { key: "good" }));
    await gets("broken", "authorization", "good");
    await gateway.apply(secret("broken-key", { key: "hidden\r\nx-more: 1" }));
    await gateway.says("broken", 500);
    assert.match(gateway.statusOf("HTTPFilter", "broken-key"), /header.valueFrom: the entry .* must be one line/);
    assert.doesNotMatch(gateway.statusOf("HTTPFilter", "broken-key"), /hidden/);
  });

  it("gets and renews tokens by client credentials, and fails no request when the client's secret changes", async () => {
    const calls: Record<string, string>[] = [];
    async function issue(request: IncomingMessage, response: ServerResponse): Promise<void> {
      const form = Object.fromEntries(new URLSearchParams(await text(request)));
      calls.push({ ...form, url: `${request.headers.host}${request.url}` });
      // The last token outlasts the test, so that a slow machine cannot let it expire.
      const isLast = form["client_secret"] === "second";
      response.end(
        JSON.stringify({ access_token: `token-${isLast ? "last" : calls.length}`, expires_in: isLast ? 3600 : 20 }),
      );
    }
    const tokens = await startHttpServer((request, response) => void issue(request, response));
    closers.push(tokens.close);
    const oauth2 = {
      tokenEndpoint: "http://idp.example/token?a=b",
      backendRef: { name: "idp", port: 80 },
      clientID: "shop+1",
      clientSecretFrom: { name: "client" },
      scopes: ["read", "a&b"],
      parameters: [{ name: "audience", value: "https://api.example/?a=%20 b" }],
    };
    await gateway.apply(
      service("idp", [tokens]),
      await demanding("api", /^Bearer token-/),
      secret("client", { "client-secret": "a+b&c=%2F\n" }),
      httpFilter("api", { targetRefs: [toService("api")], backendCredential: { oauth2 } }),
      route("api"),
    );
    await gateway.says("api", 200);
    assert.deepEqual(calls[0], {
      grant_type: "client_credentials",
      client_id: "shop+1",
      client_secret: "a+b&c=%2F",
      scope: "read a&b",
      audience: "https://api.example/?a=%20 b",
      url: "idp.example/token?a=b",
    });
    const load = startLoad(gateway.at("api"), "/");
    await gateway.apply(secret("client", { "client-secret": "second" }));
    await gateway.when("api", ({ body }) => body === "Bearer token-last");
    assert.deepEqual([...(await load.stop()).keys()], ["200"]);
  });

  it("gets tokens from a URL over TLS, also without a lifetime, and asks again after an answer without one", async () => {
    const { certificate: cert, privateKey: key } = makeCertificate({
      dnsNames: ["login.example.net"],
      authority: true,
    });
    const answers = ["", "<html>"];
    const server = createServer({ cert, key }, (_, response) =>
      response.end(answers.shift() ?? JSON.stringify({ access_token: "far" })),
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    closers.push(() => server.close().closeAllConnections());
    gateway.dns.answers.set("login.example.net", "127.0.0.1");
    const oauth2 = {
      tokenEndpoint: `https://login.example.net:${(server.address() as AddressInfo).port}/token`,
      caFrom: { name: "far", key: "ca.crt" },
      clientID: "shop",
      clientSecretFrom: { name: "far" },
    };
    await gateway.apply(
      service("far", [app]),
      secret("far", { "client-secret": "a", "ca.crt": cert }),
      httpFilter("far", { targetRefs: [toService("far")], backendCredential: { oauth2 } }),
      route("far"),
    );
    await gets("far", "authorization", "Bearer far");
  });

  /** The Secret and the HTTPFilter by which the Service `name` gets tokens from the Service `<name>-idp`. */
  function tokensFor(name: string, clientSecret = "a", more: object = {}): readonly object[] {
    const oauth2 = {
      tokenEndpoint: "http://idp.example/token",
      backendRef: { name: `${name}-idp`, port: 80 },
      clientID: "shop",
      clientSecretFrom: { name },
      ...more,
    };
    return [
      secret(name, { "client-secret": clientSecret }),
      httpFilter(name, { targetRefs: [toService(name)], backendCredential: { oauth2 } }),
    ];
  }

  /** A backend whose token server gives these answers, and then repeats the last. Returns the times of its calls. */
  async function answering(name: string, ...answers: readonly string[]): Promise<readonly number[]> {
    const calls: number[] = [];
    const tokens = await startHttpServer((_, response) =>
      response.end(answers[calls.push(performance.now()) - 1] ?? answers.at(-1)),
    );
    closers.push(tokens.close);
    await gateway.apply(service(`${name}-idp`, [tokens]), service(name, [app]), ...tokensFor(name), route(name));
    return calls;
  }

  /** A backend that demands a token, whose server is slow. Returns the forms of its calls. */
  async function withSlowTokens(name: string): Promise<readonly string[]> {
    const forms: string[] = [];
    async function issue(request: IncomingMessage, response: ServerResponse): Promise<void> {
      forms.push(await text(request));
      const token = JSON.stringify({ access_token: `token-${forms.length}`, expires_in: 3600 });
      setTimeout(() => response.end(token), 200);
    }
    const tokens = await startHttpServer((request, response) => void issue(request, response));
    closers.push(tokens.close);
    await gateway.apply(service(`${name}-idp`, [tokens]), await demanding(name, /^Bearer token-/), ...tokensFor(name));
    return forms;
  }

  it("keeps its token, and fails no request, through edits of policies, routes and the Secret", async () => {
    const forms = await withSlowTokens("edited");
    const marked = (mark: string, rule: object = {}) => {
      const responseHeaderModifier = { set: [{ name: "x-edit", value: mark }] };
      return route("edited", { filters: [{ type: "ResponseHeaderModifier", responseHeaderModifier }], ...rule });
    };
    await gateway.apply(service("edited-spare", [app]), route("edited"));
    await gateway.says("edited", 200);
    const load = startLoad(gateway.at("edited"), "/");
    const failover = [{ name: "edited-spare", port: 80 }];
    const edits: readonly (readonly [objects: readonly object[], rule?: object])[] = [
      [[servicePolicy("edited", { circuitBreaker: { maxRequests: 500 } })]],
      [[servicePolicy("edited", { loadShedding: { successRate: { percent: 50 } } })]],
      [[], { retry: { attempts: 2 } }],
      [[servicePolicy("edited", { failover })]],
      [[servicePolicy("edited", { failover, loadBalancing: { algorithm: "Random" } }), ...tokensFor("edited", "b")]],
      [[servicePolicy("edited-idp", { circuitBreaker: { maxRequests: 9 } })], { sessionPersistence: { cookie: {} } }],
    ];
    for (const [index, [objects, rule]] of edits.entries()) {
      await gateway.apply(...objects, marked(String(index), rule));
      await gateway.when("edited", ({ status, headers }) => status === 200 && headers["x-edit"] === String(index));
    }
    assert.deepEqual([...(await load.stop()).keys()], ["200"]);
    assert.equal(forms.length, 1);
  });

  it("lets requests wait for the first token, when a rule turns to the backend and when the filter changes", async () => {
    await withSlowTokens("awaited");
    await gateway.apply(service("earlier", [app]), routeTo("awaited", { name: "earlier", port: 80 }));
    await gateway.reaches("awaited", "app");
    const load = startLoad(gateway.at("awaited"), "/");
    await gateway.apply(route("awaited"));
    await gateway.when("awaited", ({ body }) => body === "Bearer token-1");
    await gateway.apply(...tokensFor("awaited", "a", { scopes: ["more"] }));
    await gateway.when("awaited", ({ body }) => body === "Bearer token-2");
    await gateway.apply(...tokensFor("awaited", "a", { clientID: "other" }));
    await gateway.when("awaited", ({ body }) => body === "Bearer token-3");
    assert.deepEqual([...(await load.stop()).keys()], ["200"]);
  });

  it("keeps the body of a request that waits for a token", async () => {
    const counter = await startHttpServer((request, response) => {
      void text(request).then(({ length }) => response.end(`${request.headers.authorization} ${length}`));
    });
    closers.push(counter.close);
    await withSlowTokens("upload");
    await gateway.apply(service("upload", [counter]), route("upload"));
    const options = { method: "POST", body: "a".repeat(3_000_000) };
    const { body } = await gateway.when("upload", ({ status }) => status === 200 || status === 503, "/", options);
    assert.equal(body, "Bearer token-1 3000000");
  });

  it("reads a token's answer in any spelling, and asks again after one that is of no use", async () => {
    await answering(
      "odd",
      '{"data":{"access_token":"nested","expires_in":3600}}',
      String.raw`{"access_token":"two\r\nlines","expires_in":3600}`,
      String.raw`{"a":"\"{\\", "access_token" : "b\/c\u003d", "expires_in":3599.5, "user":{"access_token":"d"}}`,
    );
    await gets("odd", "authorization", "Bearer b/c=");
  });

  it("pauses between calls for tokens that last one second", async () => {
    const calls = await answering("brief", '{"access_token":"a","expires_in":1}');
    await poll("there are five calls", async () => calls.length > 4 || undefined, 60_000);
    // A slow machine only makes the pauses longer.
    assert.ok((calls[4] ?? 0) - (calls[0] ?? 0) > 900);
  });

  it("returns 503 while there is no token, and lets requests wait only for the first", async () => {
    await gateway.apply(service("tokenless-idp", []), service("tokenless", [app]), ...tokensFor("tokenless"));
    await gateway.apply(route("tokenless"));
    const { status } = await gateway.when("tokenless", (answer) => answer.status !== 404, "/", { timeoutMs: 60_000 });
    assert.equal(status, 503);
    // A request that waited would exceed this timeout, and get 504.
    const responseHeaderModifier = { set: [{ name: "x-edit", value: "1" }] };
    const filters = [{ type: "ResponseHeaderModifier", responseHeaderModifier }];
    await gateway.apply(route("tokenless", { filters, timeouts: { request: "5s" } }));
    const later = await gateway.when("tokenless", ({ headers }) => headers["x-edit"] === "1");
    assert.deepEqual([later.status, later.body], [503, "The gateway has no token for the backend."]);
  });
});
