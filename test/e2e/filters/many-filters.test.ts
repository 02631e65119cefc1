// A rule, a listener and a Service run any number of filters, also those that make a request wait.
import assert from "node:assert/strict";
import { runCli } from "../../../operator/src/commands/cli/index.ts";
import { captureIo } from "../../support/capture-io.ts";
import { type AuthServer, startHttpAuth } from "../../support/auth-server.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually, send } from "../../support/http-client.ts";
import { atPath, guard, httpFilter, rules, stamp, typedFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const twelve = Array.from({ length: 12 }, (_, index) => index);
const logins = twelve.map((index) => `login-${index}`);
const paths = twelve.map((index) => `/${index}`);
const origin = "https://spa.example.com";
const cors = ["cors", "CorsPolicy", { allowOriginStringMatch: [{ exact: origin }], allowMethods: "PUT" }] as const;

const rule = (path: string, filters: readonly string[], backend = "app") => ({
  ...atPath(path),
  filters: filters.map(filterRef),
  backendRefs: [{ name: backend, port: 80 }],
});

/** With `picked`, the listener's filters move requests from an open rule to these. */
const shop = (picked: object = {}) => [
  ...[
    rule("/rule", [...logins, "guard"]),
    rule("/both", [...logins, "guard"], "busy"),
    rule("/five", ["login-0", "limit", "uploads", "gzip", "brotli"]),
  ].map((each) => ({ ...each, matches: each.matches.map((match) => ({ ...match, ...picked })) })),
  rule("/", []),
];

/** Most of these rules start with the same large filter, which their virtual host then has for them. */
const sharing = [
  rule("/same", ["login-0"]),
  rule("/more", ["login-0", "guard"]),
  rule("/twice", ["login-0", "login-1"]),
  rule("/other", ["login-1", "login-0"]),
  rule("/open", []),
  rule("/slots", ["login-2", "uploads"]),
  rule("/same-slots", ["login-2", "uploads"]),
  rule("/other-slots", ["login-3", "uploads"]),
  rule("/fewer-slots", ["uploads"]),
  {
    ...atPath("/split"),
    backendRefs: [
      { name: "app", port: 80, filters: ["login-0", "pick"].map(filterRef) },
      { name: "app", port: 80 },
    ],
  },
];

describe("many filters", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let port: number;
  let backend: EchoBackend;
  let auth: AuthServer;

  /** The status, and the paths at which the server was asked. */
  async function outcome(host: string, path: string, headers: Record<string, string>) {
    const before = auth.asked().length;
    const { status } = await send({ port, host }, path, { headers });
    return [
      status,
      auth
        .asked()
        .slice(before)
        .map((asked) => asked.path),
    ];
  }

  before(async () => {
    [backend, auth, port] = await Promise.all([startEchoBackend("app"), startHttpAuth({}), freePort()]);
    const listeners = Object.entries({
      door: [...logins, "guard"],
      moved: ["pick"],
      "cors-first": ["cors", "guard"],
      "cors-last": ["guard", "cors"],
    }).map(([name, filters]) => ({
      name,
      port,
      protocol: "HTTP",
      hostname: `${name}.test`,
      filters: { requests: filters.map(filterRef) },
    }));
    const onBusy = { targetRefs: [{ name: "busy" }] };
    const all = joinDocuments(
      gatewayClass,
      [httpGateway(port), ...listeners.map((listener) => `  - ${JSON.stringify(listener)}`)].join("\n"),
      service("app", [backend]),
      service("busy", [backend]),
      service("auth", [auth]),
      ...twelve.flatMap((index) => [
        typedFilter(`login-${index}`, { forwardAuth: { backendRef: { name: "auth", port: 80 }, path: `/${index}` } }),
        typedFilter(`size-${index}`, { bodyLimit: { maxSize: `${100 - index}` }, ...onBusy }),
      ]),
      httpFilter("owner", guard("x-owner"), { targets: ["busy"] }),
      httpFilter("guard", guard("x-ok")),
      httpFilter("pick", stamp("x-picked", "1")),
      httpFilter("cors", cors),
      typedFilter("limit", { localRateLimit: { requests: 3, per: "24h" } }),
      typedFilter("uploads", { bodyLimit: { maxSize: "10" } }),
      typedFilter("gzip", { compression: { algorithm: "Gzip" } }),
      typedFilter("brotli", { compression: { algorithm: "Brotli" } }),
      httpRoute("plain", "plain.test", rules(...shop())),
      httpRoute("moved", "moved.test", rules(...shop({ headers: [{ name: "x-picked", value: "1" }] }))),
      httpRoute("sharing", "sharing.test", rules(...sharing)),
      httpRoute("rest", undefined, rules({ ...rule("/", []), matches: [{ method: "GET" }, { method: "POST" }] })),
    );
    gateway = await startStandalone({ files: { "all.yaml": all } });
    await gateway.outputWhen((text) => text.includes("Envoy is ready"));
    await eventually({ port, host: "plain.test" }, "/", ({ status }) => status === 200);
  });

  after(async () => {
    await gateway?.close();
    await Promise.all([backend.close(), auth.close()]);
  });

  for (const [where, host] of [
    ["a rule", "plain.test"],
    ["a rule that a filter of the listener selects", "moved.test"],
  ] as const) {
    it(`runs twelve that wait in order on ${where}, and the guard behind them`, async () => {
      assert.deepEqual(await outcome(host, "/rule", { "x-ok": "1" }), [200, paths]);
      assert.deepEqual(await outcome(host, "/rule", {}), [403, paths]);
    });

    it(`runs twelve more of a Service before those of ${where}`, async () => {
      const headers = { "x-ok": "1", "x-owner": "1" };
      assert.deepEqual(await outcome(host, "/both", headers), [200, paths]);
      assert.deepEqual(await outcome(host, "/both", { "x-ok": "1" }), [403, []]);
      assert.deepEqual(await outcome(host, "/both", { "x-owner": "1" }), [403, paths]);
      const post = (bytes: number) =>
        send({ port, host }, "/both", { method: "POST", headers, body: "x".repeat(bytes) });
      assert.deepEqual([(await post(89)).status, (await post(90)).status], [200, 413]);
    });

    it(`combines a login, a limit, a body limit, gzip and Brotli on ${where}`, async () => {
      const ask = (options: Parameters<typeof send>[2]) => send({ port, host }, "/five", options);
      assert.equal((await ask({ headers: { authorization: "no" } })).status, 401);
      assert.equal((await ask({ method: "POST", body: "x".repeat(11) })).status, 413);
      for (const encoding of ["gzip", "br", undefined]) {
        const headers = { "x-padding": "x".repeat(2000), ...(encoding && { "accept-encoding": encoding }) };
        assert.equal((await ask({ headers })).headers["content-encoding"], encoding);
      }
      assert.equal((await ask({})).status, 429);
    });
  }

  it("runs only its own filters for each rule of a host whose rules have some in common", async () => {
    for (const [path, ...expected] of [
      ["/same", 200, ["/0"]],
      ["/more", 403, ["/0"]],
      ["/twice", 200, ["/0", "/1"]],
      ["/other", 200, ["/1", "/0"]],
      ["/open", 200, []],
      ["/slots", 200, ["/2"]],
      ["/same-slots", 200, ["/2"]],
      ["/other-slots", 200, ["/3"]],
      ["/fewer-slots", 200, []],
    ] as const)
      assert.deepEqual(await outcome("sharing.test", path, {}), expected, path);
    const ask = (path: string, method: string) =>
      send({ port, host: "sharing.test" }, path, { method, headers: { authorization: "no" } });
    assert.equal((await ask("/none", "PUT")).status, 404);
    const statuses = new Set<number>();
    for (let count = 0; count < 40; count++) statuses.add((await ask("/split", "GET")).status);
    assert.deepEqual(statuses, new Set([200, 401]));
  });

  it("runs twelve that wait in order on a listener, and the guard behind them", async () => {
    assert.deepEqual(await outcome("door.test", "/", { "x-ok": "1" }), [200, paths]);
    assert.deepEqual(await outcome("door.test", "/", {}), [403, paths]);
  });

  it("returns 500 beyond each limit on the number of filters, and says so in statuses and in check", async () => {
    const named = (prefix: string, length: number) => Array.from({ length }, (_, index) => `${prefix}-${index + 10}`);
    const fifteen = named("process", 15);
    const asking = { forwardAuth: { backendRef: { name: "auth", port: 80 } } };
    const on = (name: string) => ({ targetRefs: [{ name }] });
    const processor = { externalProcessor: { backendRef: { name: "auth", port: 80 } } };
    await gateway.write(
      "excess.yaml",
      joinDocuments(
        ...["limited", "full"].map((name) => service(name, [backend])),
        ...fifteen.map((name) => typedFilter(name, processor)),
        ...named("full", 17).map((name) => typedFilter(name, { ...asking, ...on("full") })),
        ...named("odd", 13).map((name) =>
          typedFilter(name, { localRateLimit: { requests: 9, per: "7s" }, ...on("limited") }),
        ),
        httpRoute("slots", "slots.test", rules(rule("/full", fifteen, "busy"), rule("/", []))),
        httpRoute("limits", "limits.test", rules(rule("/full", [], "limited"))),
        httpRoute("service", "service.test", rules(rule("/full", [], "full"))),
      ),
    );
    const reports = [
      ["HTTPRoute", "slots", "PartiallyInvalid", "True", "more filters than fit in the 40 slots"],
      ["HTTPRoute", "limits", "Accepted", "False", "more rate limits than the 24"],
      ["HTTPFilter", "full-26", "Accepted", "False", "16 older HTTPFilters of this Service can already pause requests"],
    ] as const;
    const io = captureIo("");
    assert.equal(await runCli(["check", gateway.directory], io), 1);
    for (const [kind, name, type, status, text] of reports) {
      await gateway.statusWhen(kind, "team-a", name, (file) =>
        [file.status, ...(file.status.parents ?? [])]
          .flatMap(({ conditions = [] }) => conditions)
          .some((each) => each.type === type && each.status === status && each.message.includes(text)),
      );
      assert.match(io.written(), new RegExp(`${name}.*${text}`));
    }
    for (const name of ["slots", "limits", "service"])
      await eventually({ port, host: `${name}.test` }, "/full", ({ status }) => status === 500);
    assert.equal((await send({ port, host: "slots.test" }, "/")).status, 200);
    await gateway.write("excess.yaml", httpRoute("slots", "slots.test", rules(rule("/", []))));
    await gateway.statusWhen("HTTPRoute", "team-a", "slots", (file) => !JSON.stringify(file).includes("Partially"));
  });

  it("runs the CORS filter of a listener where it is written", async () => {
    const answers = async (host: string) => {
      const preflight = { method: "OPTIONS", headers: { origin, "access-control-request-method": "PUT" } };
      const all = [
        await send({ port, host }, "/", preflight),
        await send({ port, host }, "/", { headers: { origin } }),
      ];
      return all.map(({ status, headers }) => [status, headers["access-control-allow-origin"]]);
    };
    assert.deepEqual(await answers("cors-first.test"), [
      [200, origin],
      [403, origin],
    ]);
    assert.deepEqual(await answers("cors-last.test"), [
      [403, undefined],
      [403, undefined],
    ]);
    assert.equal(
      (await send({ port, host: "cors-first.test" }, "/", { method: "PUT", headers: { "x-ok": "1" } })).status,
      404,
    );
  });
});
