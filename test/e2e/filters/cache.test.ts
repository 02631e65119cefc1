// `cache` among guards, other filters, other rules and edits, on a real Envoy. cache-rfc9111.test.ts has the rules of HTTP.
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { once } from "node:events";
import type { ServerResponse } from "node:http";
import { get, type RequestOptions } from "node:https";
import { text } from "node:stream/consumers";
import { ask as explain, tablesOf } from "../../explain/support/tables.ts";
import { makeCertificate } from "../../support/certificates.ts";
import { freePort } from "../../support/free-port.ts";
import { eventually } from "../../support/http-client.ts";
import { type Processor, startProcessor } from "../../support/processor.ts";
import { type CachedGateway, fresh, shared, startCachedGateway, statusOf } from "../support/cached-gateway.ts";
import { allowingClass, atPath, httpFilter, rules, typedFilter } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";
import { httpRoute, joinDocuments, service } from "../support/manifests.ts";

const to = (name: string) => ({ name, port: 80 });
const backendRefs = [to("app")];
const rule = (path: string, ...stated: readonly (string | object)[]) => ({
  ...atPath(path),
  filters: stated.map((each) => (typeof each === "string" ? filterRef(each) : each)),
  backendRefs,
});
const as = (user: string) => ({ authorization: `Basic ${btoa(`${user}:word`)}` });
const hash = `{SHA}${createHash("sha1").update("word").digest("base64")}`;
const json = (apiVersion: string, kind: string, metadata: object, rest: object) =>
  JSON.stringify({ apiVersion, kind, metadata, ...rest });
const atGateway = (name: string) => ({ targetRefs: [{ group: "gateway.networking.k8s.io", kind: "Gateway", name }] });

const filters = {
  cache: { cache: {} },
  sharing: { cache: { afterLogin: "SharePublic" } },
  login: { basicAuth: { usersFrom: { name: "users" }, forwardUserHeader: "x-user" } },
  member: { rbac: { policies: [{ name: "a", permissions: [{ header: { name: "x-member", value: "1" } }] }] } },
  twice: { localRateLimit: { requests: 2, per: "24h" } },
  gzip: { compression: {} },
  processor: { externalProcessor: { backendRef: to("processor"), response: { headers: "Send" }, timeout: "60s" } },
};

const stamping = { headersMutations: [{ append: { header: { key: "x-name", value: "%RESPONSE_BODY(name)%" } } }] };

const copy = { append: { header: { key: "x-token", value: "%REQ(authorization)%" } } };
const moving = { mutations: { requestMutations: [copy, { remove: "authorization" }] } };
const noting = { requestRules: [{ header: "Cookie", remove: true, onHeaderPresent: { key: "session" } }] };

const changing = [
  {
    type: "URLRewrite",
    urlRewrite: { hostname: "inner", path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/new" } },
  },
  { type: "RequestHeaderModifier", requestHeaderModifier: { remove: ["x-admin"] } },
  {
    type: "ResponseHeaderModifier",
    responseHeaderModifier: {
      add: [{ name: "x-added", value: "1" }],
      set: [{ name: "cache-control", value: "max-age=3600" }],
    },
  },
];
const cors = { type: "CORS", cors: { allowOrigins: ["https://a.example", "https://b.example"] } };
const ifHeader = (path: string, name: string) => ({
  matches: [{ path: { value: path }, headers: [{ name, value: "1" }] }],
});

const sessionPersistence = { type: "Header", header: { name: "x-session" } };

const routes = joinDocuments(
  httpRoute(
    "app",
    "a.example",
    rules(
      rule("/login", "login", "cache"),
      rule("/sharing", "login", "sharing"),
      rule("/members", "member", "cache"),
      rule("/twice", "twice", "cache"),
      rule("/gzip", "cache", "gzip"),
      rule("/cors", "cache", cors),
      rule("/transform", "cache", "transform"),
      rule("/processor", "processor", "cache"),
      rule("/changed", "cache", ...changing),
      { ...rule("/slow", "cache"), timeouts: { request: "50ms" } },
      { ...rule("/both", "cache"), backendRefs: [to("app"), to("other")] },
      { ...rule("/one"), backendRefs: [{ ...to("app"), filters: [filterRef("cache")] }, to("other")] },
      { ...rule("/", "cache"), ...ifHeader("/", "x-beta") },
      rule("/plain"),
      rule("/", "cache"),
    ),
  ),
  httpRoute("hiding", "a.example", rules(rule("/moving", "cache", "moving"), rule("/noting", "cache", "noting"))),
  httpRoute(
    "sticky",
    "a.example",
    rules(
      { ...rule("/canary", "cache"), sessionPersistence, backendRefs: [to("app"), to("other")] },
      { ...rule("/sticky", "cache"), sessionPersistence },
    ),
  ),
  json("config.aether.io/v1", "HTTPFilter", { name: "cache", namespace: "team-b" }, { spec: { cache: {} } }),
  json(
    "gateway.networking.k8s.io/v1",
    "HTTPRoute",
    { name: "app", namespace: "team-b" },
    {
      spec: {
        parentRefs: [{ name: "gw", namespace: "team-a" }],
        hostnames: ["a.example"],
        rules: [{ ...rule("/", "cache"), ...ifHeader("/", "x-team-b") }],
      },
    },
  ),
);

const versioned = (version: string, ...others: readonly string[]) =>
  joinDocuments(
    typedFilter("versioned", { cache: { version } }),
    httpRoute("versioned", "versioned.example", rules(rule("/", "versioned"))),
    ...others.map((name) => httpRoute(name, `${name}.example`, rules(rule("/")))),
  );

const extension = (phase: string, inlineCode: string) =>
  json(
    "extensions.istio.io/v1alpha1",
    "TrafficExtension",
    { name: phase.toLowerCase(), namespace: "team-a" },
    { spec: { ...atGateway("gw"), phase, lua: { inlineCode } } },
  );

const server = makeCertificate({ dnsNames: ["a.example"] });
const authority = makeCertificate({ dnsNames: ["clients"], authority: true });
const client = makeCertificate({ dnsNames: ["ann"], issuer: authority });

function gatewayAt(port: number, httpsPort: number): string {
  const own = (name: string) => ({ name, namespace: "team-a" });
  const validation = {
    mode: "AllowInsecureFallback",
    caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "clients" }],
  };
  const listeners = [
    { name: "web", port, protocol: "HTTP", allowedRoutes: { namespaces: { from: "All" } } },
    { name: "secure", port: httpsPort, protocol: "HTTPS", tls: { certificateRefs: [{ name: "server" }] } },
  ];
  const spec = { gatewayClassName: "gatewright", listeners, tls: { frontend: { default: { validation } } } };
  const stringData = { "tls.crt": server.certificate, "tls.key": server.privateKey };
  return joinDocuments(
    json("gateway.networking.k8s.io/v1", "Gateway", own("gw"), { spec }),
    json("v1", "Secret", own("server"), { type: "kubernetes.io/tls", stringData }),
    json("v1", "ConfigMap", own("clients"), { data: { "ca.crt": authority.certificate } }),
  );
}

describe("cache", function () {
  this.timeout(300_000);
  let gateway: CachedGateway;
  let processor: Processor;
  let httpsPort: number;

  before(async () => {
    httpsPort = await freePort();
    processor = await startProcessor((call) => {
      const headerMutation = { setHeaders: [{ header: { key: "x-processed", rawValue: btoa("1") } }] };
      call.on("end", () => call.end()).on("error", () => undefined);
      call.on("data", ({ requestHeaders }: { requestHeaders?: object }) =>
        call.write(requestHeaders ? { requestHeaders: {} } : { responseHeaders: { response: { headerMutation } } }),
      );
    });
    const settings = {
      cache: { maxSize: "2Mi", maxResponseSize: "400Ki" },
      trafficExtensions: { luaNamespaces: ["team-a"] },
    };
    gateway = await startCachedGateway((port) => ({
      "all.yaml": joinDocuments(
        allowingClass(
          ["transform", "header_mutation", "header_to_metadata"].map((name) => `envoy.filters.http.${name}`),
          settings,
        ),
        gatewayAt(port, httpsPort),
        service("processor", [processor]),
        json(
          "v1",
          "Secret",
          { name: "users", namespace: "team-a" },
          { stringData: { ".htpasswd": `ann:${hash}\nbob:${hash}\n` } },
        ),
        ...Object.entries(filters).map(([name, spec]) => typedFilter(name, spec)),
        httpFilter("transform", ["transform", "TransformConfig", { responseTransformation: stamping }]),
        httpFilter("moving", ["header_mutation", "HeaderMutationPerRoute", moving]),
        httpFilter("noting", ["header_to_metadata", "Config", noting]),
        routes,
      ),
      "versioned.yaml": versioned("1"),
    }));
  });

  after(async () => {
    await gateway?.close();
    processor.close();
  });

  afterEach(() => gateway.assertNoScriptErrors());

  describe("and guards", () => {
    it("answers only the requests that its guards let through", async () => {
      const page = gateway.page({ headers: shared }, "/members");
      assert.equal(await page.bodies({ "x-member": "1" }, { "x-member": "1" }), "1 1");
      assert.equal((await page.ask()).status, 403);
    });

    it("lets a limit count its hits", async () => {
      const page = gateway.page({ headers: fresh }, "/twice");
      assert.deepEqual([await page.bodies({}, {}), (await page.ask()).status], ["1 1", 429]);
    });

    it("stores nothing after a login, whatever the backend says", async () => {
      const page = gateway.page(({ headers }) => ({ headers: shared, body: String(headers["x-user"]) }), "/login");
      assert.equal(await page.bodies(as("ann"), as("bob")), "ann bob");
      assert.equal(statusOf(await page.ask(as("ann"))), "fwd=bypass; detail=login");
    });

    for (const [prefix, header] of Object.entries({ "/moving": "authorization", "/noting": "cookie" }))
      it(`shares only public responses after a filter that takes ${header} away`, async () => {
        const users = [{ [header]: "ann" }, { [header]: "bob" }];
        assert.equal(await gateway.page({ headers: fresh }, prefix).bodies(...users, {}), "1 2 3");
        assert.equal(await gateway.page({ headers: shared }, prefix).bodies(...users), "1 1");
      });

    it("shares only public responses with SharePublic, and only among those who log in", async () => {
      assert.equal(await gateway.page({ headers: fresh }, "/sharing").bodies(as("ann"), as("bob")), "1 2");
      const page = gateway.page({ headers: shared }, "/sharing");
      assert.deepEqual([await page.bodies(as("ann"), as("bob")), (await page.ask()).status], ["1 1", 401]);
    });
  });

  describe("and the rest of its rule", () => {
    it("sends a miss with the rule's changes, and a hit with the same headers", async () => {
      const page = gateway.page({}, "/changed");
      const [first, second] = [await page.ask({ "x-admin": "1" }), await page.ask()];
      const { url, headers } = page.requests[0] ?? {};
      assert.deepEqual(
        [url, headers?.host, headers?.["x-admin"]],
        [page.path.replace("changed", "new"), "inner", undefined],
      );
      assert.deepEqual([first.headers["x-added"], second.headers["x-added"], statusOf(second)], ["1", "1", "hit"]);
    });

    it("keeps the rule's timeout", async () =>
      assert.equal((await gateway.page(() => undefined, "/slow").ask()).status, 504));

    it("lets compression, CORS and a processor work on a hit", async () => {
      const headersOfHit = async (prefix: string, first: Record<string, string>, second = first) => {
        const page = gateway.page(
          { headers: { ...shared, "content-type": "text/html" }, body: "a".repeat(999) },
          prefix,
        );
        await page.ask(first);
        const { headers } = await page.ask(second);
        assert.equal(statusOf({ headers }), "hit", prefix);
        return headers;
      };
      const gzip = { "accept-encoding": "gzip" };
      assert.equal((await headersOfHit("/gzip", {}, gzip))["content-encoding"], "gzip");
      assert.equal((await headersOfHit("/gzip", gzip, {}))["content-encoding"], undefined);
      const origin = "https://b.example";
      assert.equal((await headersOfHit("/cors", { origin }))["access-control-allow-origin"], origin);
      assert.equal((await headersOfHit("/processor", {}))["x-processed"], "1");
    });

    it("keeps the backend's Vary if its 304 has none, and the rule adds one", async () => {
      const first = { "cache-control": "max-age=0", etag: '"a"', vary: "x-a" };
      const page = gateway.page(
        ({ headers }) => (headers["if-none-match"] ? { status: 304, headers: fresh } : { headers: first }),
        "/cors",
      );
      assert.equal(await page.bodies({ "x-a": "1" }, { "x-a": "1" }, { "x-a": "2" }), "1 1 3");
    });

    it("stands back for transform, which would skip a hit", async () => {
      const page = gateway.page(
        { headers: { ...shared, "content-type": "application/json" }, body: '{"name":"a"}' },
        "/transform",
      );
      await page.ask();
      const { headers } = await page.ask();
      assert.deepEqual([headers["x-name"], statusOf({ headers })], ["a", "fwd=bypass; detail=transform"]);
    });
  });

  describe("and other owners", () => {
    it("keeps the entries of rules and namespaces apart for one URL", async () => {
      const all = [{}, { "x-beta": "1" }, { "x-team-b": "1" }];
      const page = gateway.page({ headers: shared });
      assert.equal(await page.bodies(...all, ...all), "1 2 3 1 2 3");
      await page.ask({ "x-team-b": "1" }, { method: "POST" });
      assert.equal(await page.bodies(...all), "1 2 5");
    });

    const statusesBy = async (prefix: string, isDone: (seen: ReadonlySet<string>) => boolean) => {
      const [page, seen] = [gateway.page({ headers: fresh }, prefix), new Set<string>()];
      await gateway.when("a.example", page.path, (answer) =>
        isDone(seen.add(`${String(answer.headers["x-service"])} ${statusOf(answer)}`)),
      );
      return [...seen].toSorted();
    };

    it("keeps those of a rule's backends apart", async () =>
      assert.deepEqual(await statusesBy("/both", ({ size }) => size === 4), [
        "app fwd=miss",
        "app hit",
        "other fwd=miss",
        "other hit",
      ]));

    it("stands back where sessions choose among backends, and only there", async () => {
      assert.deepEqual(await statusesBy("/canary", ({ size }) => size === 2), [
        "app fwd=bypass; detail=sessions",
        "other fwd=bypass; detail=sessions",
      ]);
      assert.deepEqual(await statusesBy("/sticky", ({ size }) => size === 2), ["app fwd=miss", "app hit"]);
    });

    it("on a backendRef is for that backend only", async () =>
      assert.deepEqual(await statusesBy("/one", ({ size }) => size === 3), [
        "app fwd=miss",
        "app hit",
        "other undefined",
      ]));

    it("does not touch a rule without it", async () => {
      const page = gateway.page({ headers: shared }, "/plain");
      assert.deepEqual([await page.bodies({}, {}), statusOf(await page.ask())], ["1 2", undefined]);
    });
  });

  describe("and the size that the class allows", () => {
    const large = "a".repeat(400 * 1024);
    const overfill = async () => {
      const page = gateway.page({ headers: fresh, body: large });
      for (let index = 0; index < 8; index++) await page.ask({}, { query: `?${index}` });
      return page;
    };

    it("passes on a larger body without storing it, with or without a length", async () => {
      const stated = gateway.page({ headers: fresh, body: `${large}b` });
      const chunked = gateway.page((_, response) => void response.writeHead(200, fresh).end(`${large}b`));
      for (const page of [stated, chunked]) {
        assert.ok((await page.bodies({}, {})) === `${large}b ${large}b`);
        assert.equal(page.requests.length, 2);
      }
    });

    it("evicts what was used least recently, from the namespace that stores most", async () => {
      const ofB = gateway.page({ headers: fresh });
      await ofB.ask({ "x-team-b": "1" });
      const page = await overfill();
      const [last, first] = [await page.ask({}, { query: "?7" }), await page.ask({}, { query: "?0" })];
      assert.deepEqual([statusOf(last), last.body === large, statusOf(first)], ["hit", true, "fwd=miss"]);
      assert.equal(await ofB.bodies({ "x-team-b": "1" }), "1");
    });

    it("delivers a response that is evicted while the backend validates it", async () => {
      const { promise: asked, resolve } = Promise.withResolvers<ServerResponse>();
      const headers = { "cache-control": "no-cache", etag: '"a"' };
      const page = gateway.page((_, response, count) => {
        if (count > 1) resolve(response);
        return count === 1 ? { headers } : undefined;
      });
      await page.ask();
      const answer = page.ask();
      const response = await asked;
      for (let round = 0; round < 3; round++) await overfill();
      response.writeHead(304).end();
      assert.deepEqual([(await answer).status, (await answer).body], [200, "1"]);
    });
  });

  it("works over HTTPS, apart from HTTP, and takes a client's certificate for a credential", async () => {
    const ask = async (path: string, shown: RequestOptions = {}) => {
      const options = { host: "127.0.0.1", port: httpsPort, path, headers: { host: "a.example" }, agent: false };
      const [response] = await once(
        get({ ...options, ca: server.certificate, servername: "a.example", ...shown }),
        "response",
      );
      return text(response);
    };
    await eventually({ port: httpsPort, host: "a.example", tls: { ca: server.certificate } }, "/", () => true, {
      withinMs: 120_000,
    });
    const page = gateway.page({ headers: fresh });
    const shown = { cert: client.certificate, key: client.privateKey };
    assert.deepEqual(
      [
        await page.bodies({}),
        await ask(page.path),
        await ask(page.path),
        await ask(page.path, shown),
        await ask(page.path),
      ],
      ["1", "2", "2", "3", "2"],
    );
  });

  it("counts what it does", async () => {
    const read = async () => {
      const metrics = await gateway.admin("/stats/prometheus?filter=lua.cache");
      return ["hit", "miss", "bypass"].map((name) =>
        Number(new RegExp(`^envoy_filter_chain_lua_cache_${name}\\S* (\\d+)`, "m").exec(metrics)?.[1] ?? 0),
      );
    };
    const earlier = await read();
    await gateway.page({ headers: fresh }).bodies({}, {}, {}, { range: "bytes=0-" });
    assert.deepEqual(
      (await read()).map((count, index) => count - (earlier[index] ?? 0)),
      [2, 1, 1],
    );
  });

  it("says in its status where it stores nothing", async () => {
    const reasons = [
      /stores nothing for HTTPRoute team-a\/app: its requests are authenticated by basicAuth/,
      /transform would not change/,
      /stores nothing for HTTPRoute team-a\/sticky: session persistence chooses among several backends/,
    ];
    await gateway.product.statusWhen("HTTPFilter", "team-a", "cache", ({ status }) =>
      reasons.every((reason) => reason.test(JSON.stringify(status))),
    );
  });

  it("is known to explain", async () => {
    const tables = await tablesOf(gateway.objects);
    const linesFor = (path: string, ...headers: string[]) =>
      explain(tables, `http://a.example:${gateway.port}${path}`, { headers }).steps.flatMap((step) =>
        step.text.includes("cache:") ? step.text : [],
      );
    const cache = "HTTPFilter team-a/cache, cache:";
    assert.deepEqual(linesFor("/"), [`${cache} stores the response if it has headers that allow it`]);
    assert.match(linesFor("/", "cookie: a=1").join(), /if it has public or s-maxage/);
    assert.deepEqual(linesFor("/", "range: bytes=0-"), [`${cache} is not used, because the request has range`]);
    assert.match(linesFor("/login", `authorization: ${as("ann").authorization}`).join(), /is authenticated/);
    assert.deepEqual([linesFor("/plain"), linesFor("/members")], [[], []]);
  });

  describe("and edits", () => {
    it("keeps its entries through edits of other routes, and loses them with a new version", async () => {
      const page = gateway.page({ headers: fresh }, "", "versioned.example");
      assert.equal(await page.bodies({}), "1");
      await gateway.product.write("versioned.yaml", versioned("1", "new"));
      await gateway.when("new.example", "/", ({ status }) => status === 200);
      assert.equal(await page.bodies({}), "1");
      await gateway.product.write("versioned.yaml", versioned("2"));
      await gateway.when("versioned.example", page.path, ({ body }) => body === "2");
    });

    it("keeps apart the entries of unnamed rules that change places", async () => {
      const page = gateway.page({ headers: fresh }, "", "swapped.example");
      const both = [{ ...rule("/", "cache"), ...ifHeader("/", "x-staff") }, rule("/", "cache")];
      await gateway.product.write("swapped.yaml", httpRoute("swapped", "swapped.example", rules(...both)));
      await gateway.when("swapped.example", "/", ({ status }) => status === 200);
      assert.equal(await page.bodies({ "x-staff": "1" }), "1");
      await gateway.product.write(
        "swapped.yaml",
        httpRoute("swapped", "swapped.example", rules(...both.toReversed(), atPath("/new"))),
      );
      await gateway.when("swapped.example", "/new", ({ status }) => status === 500);
      assert.equal(await page.bodies({}), "2");
    });

    it("on a Gateway or a Service is for the rules without one", async () => {
      for (const target of [atGateway("gw"), { targetRefs: [{ name: "app" }] }]) {
        const page = gateway.page({ headers: fresh }, "/plain");
        await gateway.product.write("attached.yaml", typedFilter("attached", { cache: {}, ...target }));
        await gateway.when("a.example", page.path, (answer) => statusOf(answer) === "hit");
        await gateway.product.remove("attached.yaml");
        await gateway.when("a.example", page.path, (answer) => statusOf(answer) === undefined);
      }
    });

    it("runs after an extension of the last stage, which may be a login", async () => {
      const guard = `function envoy_on_request(h) if not h:headers():get("x-pass") then h:respond({[":status"] = "403"}, "") end end`;
      const [page, pass] = [gateway.page({ headers: shared }), { "x-pass": "1" }];
      await page.ask();
      await gateway.product.write("extension.yaml", extension("STATS", guard));
      await gateway.when("a.example", page.path, ({ status }) => status === 403);
      assert.equal(await page.bodies(pass), "1");
      const personal = gateway.page({ headers: fresh });
      await gateway.when("a.example", personal.path, (answer) => statusOf(answer) === "fwd=miss; detail=credentials", {
        headers: pass,
      });
    });

    it("goes by the rule to which an extension moves a request", async () => {
      const script = `function envoy_on_request(h)
        local path = h:headers():get("x-path")
        if path then h:headers():replace(":path", path) end
      end`;
      const [cached, plain] = [gateway.page({ headers: shared }), gateway.page({ headers: shared }, "/plain")];
      await gateway.product.write("extension.yaml", extension("AUTHN", script));
      await gateway.when("a.example", "/plain", (answer) => statusOf(answer) === "hit", {
        headers: { "x-path": cached.path },
      });
      assert.equal(await cached.bodies({ "x-path": plain.path }, { "x-path": plain.path }), "1 2");
    });
  });
});
