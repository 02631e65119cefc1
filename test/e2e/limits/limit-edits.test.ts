// Envoy rebuilds a route table with each edit. Limits must hold all the same.
import assert from "node:assert/strict";
import { type AuthServer, startHttpAuth } from "../../support/auth-server.ts";
import { type EchoBackend, startEchoBackend } from "../../support/echo-backend.ts";
import { freePort } from "../../support/free-port.ts";
import { callGrpc } from "../../support/grpc-call.ts";
import { eventually, send } from "../../support/http-client.ts";
import { atPath, guard, httpFilter, rules, stamp, typedFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { gatewayClass, httpGateway, httpRoute, joinDocuments, service } from "../support/manifests.ts";
import { type Standalone, startStandalone } from "../support/standalone.ts";

const limit = (name: string, more = {}, spec = {}) =>
  typedFilter(name, { localRateLimit: { requests: 2, per: "1h", ...more }, ...spec });
const rule = (path: string, filters: readonly (string | object)[], backend = "app") => ({
  ...atPath(path),
  filters: filters.map((filter) => (typeof filter === "string" ? filterRef(filter) : filter)),
  backendRefs: [{ name: backend, port: 80 }],
});
const externalAuth = {
  type: "ExternalAuth",
  externalAuth: { protocol: "HTTP", backendRef: { name: "auth", port: 80 }, http: {} },
};

describe("a limit of requests, while other objects change", function () {
  this.timeout(120_000);
  let gateway: Standalone;
  let port: number;
  let admin: number;
  let backend: EchoBackend;
  let auth: AuthServer;
  let edits = 0;

  /** Adds a route with a limit and a Service with a guard, in another namespace. */
  async function edit(): Promise<void> {
    const name = `new-${++edits}`;
    const objects = joinDocuments(
      limit(name, { requests: 100 + edits }),
      service(name, [backend]),
      httpFilter(`${name}-guard`, guard("x-ok"), { targets: [name] }),
      httpRoute(name, `${name}.test`, rules(rule("/", [name], name))),
    );
    await gateway.write(
      `${name}.yaml`,
      objects.replaceAll("team-a", "team-b").replace("name: gw", "$&, namespace: team-a"),
    );
    await eventually({ port, host: `${name}.test` }, "/", ({ status }) => status === 403);
  }

  async function statuses(url: string, count: number, { from = "127.0.0.1", headers = {} } = {}) {
    const { host, pathname } = new URL(`http://${url}`);
    const found = [];
    while (found.length < count) found.push((await send({ port, host, from }, pathname, { headers })).status);
    return found;
  }

  before(async () => {
    [backend, auth, port, admin] = await Promise.all([
      startEchoBackend("app"),
      startHttpAuth({}),
      freePort(),
      freePort(),
    ]);
    const listener = (name: string, filter: string) =>
      JSON.stringify({
        name,
        port,
        protocol: "HTTP",
        hostname: `${name}.test`,
        filters: { requests: [filterRef(filter)] },
      });
    const all = joinDocuments(
      gatewayClass,
      `${httpGateway(port)}\n  - ${listener("door", "two")}\n  - ${listener("moved", "pick")}`,
      service("app", [backend]),
      service("owned", [backend]),
      service("auth", [auth]),
      limit("two"),
      limit("owner", {}, { targetRefs: [{ name: "owned" }] }),
      limit("odd", { requests: 1, per: "47m", burst: 2 }),
      limit("unavailable", { status: 503 }),
      limit("audit", { mode: "AUDIT" }),
      limit("clients", { perClient: { exempt: ["127.0.0.9"] } }),
      limit("tenants", { keys: { headers: ["x-tenant"], clientAddress: true } }),
      limit("attempts", { requests: 4 }, { targetRefs: [{ name: "login" }] }),
      service("login", [backend]),
      service("crowded", [backend]),
      // The strictest comes last.
      ...Array.from({ length: 12 }, (_, index) =>
        limit(`crowd-${index + 10}`, { requests: 13 - index, per: "47m" }, { targetRefs: [{ name: "crowded" }] }),
      ),
      limit("many", { requests: 1_000_000, per: "1s" }),
      typedFilter("size", { bodyLimit: { maxSize: "1Mi" } }),
      typedFilter("forward", { forwardAuth: { backendRef: { name: "auth", port: 80 } } }),
      httpFilter("basic", [
        "basic_auth",
        "BasicAuth",
        { users: { inlineString: "a:{SHA}hvfkN/qlp/zhXR3cuerq6jd2Z7g=" } },
      ]),
      httpFilter("pick", stamp("x-picked", "1")),
      httpRoute(
        "shop",
        "shop.test",
        rules(
          ...["two", "odd", "unavailable", "audit", "clients", "tenants", "many"].map((name) =>
            rule(`/${name}`, [name]),
          ),
          rule("/slots", ["size", "two"]),
          rule("/service", [], "owned"),
          rule("/crowded", [], "crowded"),
          rule("/around", ["forward", "two"], "login"),
          rule("/around-slots", ["size", "forward", "two"], "login"),
          rule("/audited", ["audit"]),
          rule("/retry", ["two"]),
        ),
      ),
      httpRoute(
        "logins",
        "shop.test",
        rules(
          rule("/login-first", ["forward", "two"]),
          rule("/before-basic", ["two", "basic"]),
          rule("/before-forward", ["two", "forward"]),
          rule("/before-external", ["two", externalAuth]),
          {
            ...atPath("/before-reference"),
            backendRefs: [{ name: "app", port: 80, filters: ["two", "basic"].map(filterRef) }],
          },
        ),
      ),
      httpRoute("door", "door.test", rules(rule("/", []))),
      httpRoute(
        "moved",
        "moved.test",
        rules({ ...rule("/", ["two"]), matches: [{ headers: [{ name: "x-picked", value: "1" }] }] }),
      ),
      httpRoute(
        "calls",
        "grpc.test",
        rules({ filters: [filterRef("two")], backendRefs: [{ name: "app", port: 80 }] }),
      ).replace("HTTPRoute", "GRPCRoute"),
    );
    gateway = await startStandalone({ workers: 2, files: { "all.yaml": all }, args: ["--admin-port", String(admin)] });
    await gateway.outputWhen((text) => text.includes("Envoy is ready"));
    await eventually({ port, host: "shop.test" }, "/many", ({ status }) => status === 200);
  });

  after(async () => {
    await gateway?.close();
    await Promise.all([backend.close(), auth.close()]);
  });

  it("is not refilled on a rule, a Service or a listener, whatever its period and burst", async () => {
    const urls = [
      "shop.test/two",
      "shop.test/odd",
      "shop.test/slots",
      "shop.test/service",
      "shop.test/crowded",
      "door.test/",
      "moved.test/",
    ];
    for (const url of urls) assert.deepEqual(await statuses(url, 3), [200, 200, 429], url);
    await edit();
    for (const url of urls) assert.deepEqual(await statuses(url, 3), [429, 429, 429], url);
  });

  it("answers as before the edit", async () => {
    await Promise.all(["retry", "unavailable", "audit"].map((path) => statuses(`shop.test/${path}`, 2)));
    await edit();
    const { status, headers } = await send({ port, host: "shop.test" }, "/retry");
    assert.deepEqual([status, headers["retry-after"]], [429, "1800"]);
    assert.deepEqual(await statuses("shop.test/unavailable", 1), [503]);
    assert.deepEqual(await statuses("shop.test/audit", 3), [200, 200, 200]);
    assert.deepEqual(await statuses("shop.test/many", 3), [200, 200, 200]);
  });

  it("keeps the bucket of each client, and counts no exempt one", async () => {
    const of = (from: string) => statuses("shop.test/clients", 3, { from });
    assert.deepEqual(
      [await of("127.0.0.2"), await of("127.0.0.9")],
      [
        [200, 200, 429],
        [200, 200, 200],
      ],
    );
    // More clients than Envoy remembers by default.
    for (let client = 1; client <= 30; client++) await statuses("shop.test/clients", 1, { from: `127.0.1.${client}` });
    await edit();
    assert.deepEqual(
      [await of("127.0.0.2"), await of("127.0.0.9"), await of("127.0.0.3")],
      [
        [429, 429, 429],
        [200, 200, 200],
        [200, 200, 429],
      ],
    );
  });

  it("counts failed logins if it is written before the login, and otherwise not", async () => {
    const wrong = { headers: { authorization: "no" } };
    const urls = ["basic", "forward", "external", "reference"].map((name) => `shop.test/before-${name}`);
    for (const url of urls) assert.deepEqual(await statuses(url, 3, wrong), [401, 401, 429], url);
    assert.deepEqual(await statuses("shop.test/login-first", 3, wrong), [401, 401, 401]);
    await edit();
    for (const url of urls) assert.deepEqual(await statuses(url, 1, wrong), [429], url);
    assert.deepEqual(await statuses("shop.test/login-first", 3), [200, 200, 429]);
  });

  it("keeps the counts on both sides of a login", async () => {
    const wrong = { headers: { authorization: "no" } };
    assert.deepEqual(await statuses("shop.test/around", 2), [200, 200]);
    await edit();
    assert.deepEqual(await statuses("shop.test/around", 1), [429]);
    assert.deepEqual(await statuses("shop.test/around-slots", 1, wrong), [401]);
    await edit();
    for (const path of ["around", "around-slots"])
      assert.deepEqual(await statuses(`shop.test/${path}`, 1, wrong), [429]);
  });

  it("keeps the bucket of each combination of keys", async () => {
    const of = (tenant: string, from = "127.0.0.1") =>
      statuses("shop.test/tenants", 3, { from, headers: { "x-tenant": tenant } });
    assert.deepEqual(await of("a"), [200, 200, 429]);
    await edit();
    assert.deepEqual(await of("a"), [429, 429, 429]);
    assert.deepEqual([...(await of("b")), ...(await of("a", "127.0.0.2"))], [200, 200, 429, 200, 200, 429]);
  });

  it("counts each request beyond a limit that only audits, and hides that from the backend", async () => {
    const stats = () => send({ port: admin, host: "admin" }, "/stats?filter=http_filter.*rate_limited");
    const counted = async () => Number(/: (\d+)/.exec((await stats()).body)?.[1]);
    const before = await counted();
    assert.deepEqual(await statuses("shop.test/audited", 3), [200, 200, 200]);
    assert.equal(await counted(), before + 1);
    await edit();
    assert.doesNotMatch((await send({ port, host: "shop.test" }, "/audited")).body, /gatewright/);
    assert.equal(await counted(), before + 2);
  });

  it("answers gRPC calls with RESOURCE_EXHAUSTED", async () => {
    const call = async () => (await callGrpc(port, "grpc.test", "/shop.Cart/Add")).grpcStatus;
    await Promise.all([call(), call()]);
    assert.equal(await call(), "8");
    await edit();
    assert.equal(await call(), "8");
  });

  it("makes Envoy log nothing about requests or unfinished features", () => {
    const besideAccessLog = gateway.output().replaceAll(/^\[.*\n/gm, "");
    assert.doesNotMatch(besideAccessLog, /hits_addend|error|work-in-progress/i);
  });
});
