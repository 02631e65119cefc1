// Honest requests get through beside guards, on a real Envoy: docs/reference/protections.md
import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { SendOptions } from "../../support/http-client.ts";
import { filterRef, manifestText } from "../../support/manifest.ts";
import { to, useCaseGateway } from "../support/case-gateway.ts";
import { service } from "../support/manifests.ts";

const rule = (match: string | object, backend = "app", ...filters: readonly (string | object)[]) => ({
  matches: [typeof match === "string" ? { path: { value: match } } : match],
  filters: filters.map((each) => (typeof each === "string" ? filterRef(each) : each)),
  ...(backend && to(backend)),
});
const regex = (value: string) => ({ path: { type: "RegularExpression", value } });
const prefix = (replacePrefixMatch: string, more = {}) => ({
  type: "URLRewrite",
  urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch }, ...more },
});
const basicAuth = { usersFrom: { name: "users" }, forwardPassword: false };
const password = (text = "ann:secret") => ({ authorization: `Basic ${btoa(text)}` });

describe("an honest request", function () {
  this.timeout(120_000);
  const cases = useCaseGateway([], "HTTP/1.1", undefined, { trafficExtensions: { luaNamespaces: ["*"] } });
  const { ask, filter, route } = cases;
  cases.object("v1", "Secret", "users", { stringData: { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" } });
  filter("login", { basicAuth });
  const admin = rule("/admin", "app", "login");

  /** `expected` has for each path the status, or the backend with the path that it gets. */
  function gets(
    name: string,
    title: string,
    expected: Readonly<Record<string, number | string>>,
    options?: SendOptions,
  ) {
    it(title, async () => {
      for (const [path, answer] of Object.entries(expected)) {
        const { status, echo } = await ask(name, path, options);
        assert.equal(echo ? `${echo.backend} ${echo.path}` : status, answer, path);
      }
    });
  }

  route("exact", [
    rule({ path: { type: "Exact", value: "/api/login" } }),
    rule(regex("/(api|dav)/.*"), "app", "login"),
    rule("/"),
  ]);
  gets("exact", "keeps its parameters on an open path beside a guarded regex", {
    "/api;v=1/login": "app /api;v=1/login",
    "/api;v=1/login/x": 401,
    "/api;v=1/users": 401,
  });

  route("session", [
    rule({ path: { type: "Exact", value: "/admin/help" } }),
    rule(regex("/admin/[a-z/]+"), "app", "login"),
    rule("/"),
  ]);
  gets("session", "keeps its session ID on an open path below a guarded regex", {
    "/admin/help;jsessionid=1?a=b": "app /admin/help;jsessionid=1?a=b",
    "/admin;v=1/help;jsessionid=1": "app /admin;v=1/help;jsessionid=1",
    "/admin/users;jsessionid=1": 401,
    "/admin/help;x/users": 401,
    "/admin/help;x%2Fusers": 401,
    "/admin/HELP;x": 401,
  });

  const hook = { path: { type: "Exact", value: "/hooks/github" } };
  const toRoot = { type: "URLRewrite", urlRewrite: { path: { type: "ReplaceFullPath", replaceFullPath: "/" } } };
  filter("but-hook", { basicAuth, except: [hook] });
  filter("hook-limit", { localRateLimit: { requests: 1_000 } });
  route("limited-hook", [rule(hook, "app", "but-hook", "hook-limit", toRoot), rule("/", "app", "but-hook")]);
  gets(
    "limited-hook",
    "leaves its rule for another rule's limit only through parameters",
    { "/Hooks/github": "app /Hooks/github", "/hooks;x/github": "app /" },
    { headers: password() },
  );
  gets("limited-hook", "needs the password outside of the exception", { "/Hooks/github": 401, "/hooks;x/github": 401 });

  route("posts", [
    rule({ ...regex("/(api|dav)/.*"), method: "POST" }),
    rule("/api/hooks"),
    rule("/api", "app", "login"),
  ]);
  gets(
    "posts",
    "keeps its override where an open prefix would take that method",
    { "/api/hooks/a%23b": "app /api/hooks/a%23b", "/api/users": 401, "/api/hooks/%252e%252e/users": 401 },
    { method: "POST", headers: { "x-http-method-override": "DELETE" } },
  );

  filter("but-feeds", { basicAuth, except: [{ path: { value: "/feeds" } }] });
  route("same-guard", [
    rule({ ...regex("/[A-Z]+(/.*)?"), method: "POST" }, "app", "but-feeds"),
    rule("/feeds", "app", "but-feeds", prefix("/admin")),
    rule("/admin", "app", "but-feeds"),
  ]);
  gets(
    "same-guard",
    "keeps its override where it passes the same guard as the other method",
    { "/FEEDS/a": "app /FEEDS/a" },
    { method: "POST", headers: { ...password(), "x-http-method-override": "DELETE" } },
  );

  /** A route of another namespace, which has no grant. */
  const neighbour = (name: string, rules: readonly object[], namespace = "team-b") =>
    cases.add(
      manifestText(
        "HTTPRoute",
        { name, namespace },
        { spec: { parentRefs: [{ name: "gw", namespace: "team-a" }], hostnames: [`${name}.example`], rules } },
      ),
    );

  filter("hidden", { directResponse: { status: 403 } });
  cases.listener("denied", { protocol: "HTTP", tls: undefined, allowedRoutes: { namespaces: { from: "All" } } });
  route("denied", [rule("/actuator", "", "hidden"), rule("/")]);
  neighbour("denied", [rule("/actuator", "own")]);
  cases.add(service("own", [], "team-b"));
  gets("denied", "meets a fixed refusal in each spelling, although a neighbour has a rule for that path", {
    "/actuator/env": 403,
    "/Actuator/env": 403,
    "/actuator;x/env": 403,
    "/other": "app /other",
  });

  describe("beside a route that a fixed refusal excepts", () => {
    const except = [{ path: { value: "/admin/help" } }, { methods: ["PUT"] }, { routes: [{ name: "partly-open" }] }];
    filter("partly", { directResponse: { status: 403 }, except });
    const deletion = { path: { value: "/files" }, method: "DELETE" };
    route("partly", [rule("/admin", "app", "partly"), rule(deletion, "app", "partly")]);
    route("partly-open", [rule("/de", "app", "partly", prefix("/")), rule("/", "app", "partly")], {
      hostnames: ["partly.example"],
    });
    gets("partly", "gets the excepted pages", {
      "/other;x": "app /other;x",
      "/de/other": "app /other",
      "/admin/help": "app /admin/help",
    });
    gets(
      "partly",
      "keeps the exception of its method",
      { "/admin;x/a": "app /admin;x/a", "/de/admin/a": "app /admin/a" },
      { method: "PUT" },
    );
    gets("partly", "meets the refusal in each spelling", { "/admin/a": 403, "/admin;x/a": 403, "/Admin/a": 403 });
    gets("partly", "meets the refusal behind a rewrite", { "/de/admin/users": 403 });
    const overriding = { method: "POST", headers: { "x-http-method-override": "DELETE" } };
    gets("partly", "meets the refusal with an override", { "/files": 403, "/other": "app /other" }, overriding);

    filter("but-de", { directResponse: { status: 403 }, except: [{ path: { value: "/de" } }, { methods: ["PUT"] }] });
    route("but-de", [rule("/admin", "app", "but-de"), rule("/de", "app", "but-de", prefix("/"))]);
    gets("but-de", "meets the refusal behind the rewrite of an excepted path", {
      "/de/other": "app /other",
      "/de/admin/users": 403,
    });
    const disguised = { method: "PUT", headers: { "x-http-method-override": "DELETE" } };
    gets("but-de", "loses the exception of its method with an override", { "/de/admin/users": 403 }, disguised);

    for (const [name, range, answer] of [
      ["inside", "127.0.0.0/8", "app /admin/users"],
      ["outside", "192.0.2.0/24", 403],
    ] as const) {
      filter(name, { directResponse: { status: 403 }, except: [{ path: { value: "/de" } }, { clientCIDRs: [range] }] });
      route(name, [rule("/admin", "app", name), rule("/de", "app", name, prefix("/"))]);
      gets(name, `gets the same answer behind a rewrite, from ${name} the excepted addresses`, {
        "/admin/users": answer,
        "/de/admin/users": answer,
        "/de/other": "app /other",
      });
    }
  });

  cases.listener("shared", { protocol: "HTTP", tls: undefined, allowedRoutes: { namespaces: { from: "All" } } });
  route("shared", [rule("/api", "app", prefix("/")), rule("/")]);
  neighbour("shared", [
    rule(regex("/(?!shop)[a-z]+/reports"), "own", "missing"),
    { ...rule("/orders", ""), backendRefs: [{ name: "app", namespace: "team-a", port: 80 }] },
    rule("/cart", "", "missing"),
  ]);
  gets("shared", "is not closed by a neighbour's broken rules", {
    "/a/reports": "app /a/reports",
    "/orders": 500,
    "/orders;x": "app /orders;x",
    "/api/orders": "app /orders",
    "/api/cart": "app /cart",
  });

  route("cases", [
    rule(regex("/[A-Z]{2,9}"), "app", "login"),
    rule(regex("/[a-z]+/v2"), "app", "login"),
    rule("/Reports", "other"),
    rule("/"),
  ]);
  gets("cases", "meets no guard of another case class or backend", {
    "/about": "app /about",
    "/NYSE;x": 401,
    "/Sales/v2": 401,
    "/Reports/v2": "other /Reports/v2",
  });

  filter("limit", { localRateLimit: { requests: 1000, per: "1s" } });
  route("limited", [rule("/admin/help"), admin, rule("/", "app", "limit")]);
  gets("limited", "passes in another case with its password", { "/Admin/a": "app /Admin/a" }, { headers: password() });
  gets("limited", "passes in an open part", {
    "/Admin/help": "app /Admin/help",
    "/Admin/HELP": 401,
    "/Admin/help/%252e%252e/a": 401,
  });

  filter("most", { basicAuth, except: [{ path: { value: "/api/login" }, methods: ["GET"] }] });
  filter("gone", { directResponse: { status: 410 } });
  filter("frame", { lua: { inlineCode: 'function envoy_on_response(h) h:headers():replace("x-a", "b") end' } });
  const parts = [
    admin,
    rule("/admin/help"),
    rule("/api", "app", "most"),
    rule("/old", "", "gone"),
    rule("/a", "app", "frame"),
  ];
  route("parts", [...parts, rule("/de", "app", prefix("/")), rule("/")]);
  gets("parts", "is rewritten to each path that is open", {
    "/de/admin/help/a%23b": "app /admin/help/a%23b",
    "/de/api/login": "app /api/login",
    "/de/old": "app /old",
    "/de/a": "app /a",
    "/de/admin/Help": 401,
    "/de/admin/help/%252e%252e/a": 401,
    "/de/api/a": 401,
  });
  gets("parts", "is not rewritten past the method of an exception", { "/de/api/login": 401 }, { method: "PUT" });

  route("whole", [rule("/help"), rule("/de", "app", prefix("/")), rule("/", "app", "login")]);
  gets("whole", "is rewritten only to the open parts of a guarded backend", { "/de/help": "app /help", "/de/a": 401 });
  gets("whole", "is rewritten to guarded paths with its password", { "/de/a": "app /a" }, { headers: password() });

  filter("pages", { rbac: { action: "DENY", policies: [{ name: "a", permissions: [{ pathPrefix: "/admin/a" }] }] } });
  filter("tenants", { basicAuth, except: [regex("/de/.*")] });
  const byPath = [rule("/admin", "app", "pages"), rule("/shop", "app", "tenants"), rule("/ask", "app", "ask")];
  route("by-path", [...byPath, rule("/de", "app", prefix("/"))]);
  gets(
    "by-path",
    "is refused where the guard would misjudge the path",
    { "/de/admin/a": 403, "/de/shop/a": 403, "/de/ask": 403, "/de/a": "app /a" },
    { headers: password() },
  );

  for (const [name, targetRefs] of Object.entries({
    "at-listener": [{ kind: "Gateway", name: "gw", sectionName: "at-listener" }],
    "at-routes": ["at-routes", "at-routes-open"].map((each) => ({ kind: "HTTPRoute", name: each })),
  })) {
    cases.listener(name, { protocol: "HTTP", tls: undefined });
    filter(name, { basicAuth, targetRefs, except: [{ routes: [{ name: `${name}-open` }] }] });
    route(name, [
      rule("/admin"),
      rule({ path: { value: "/items" }, method: "DELETE" }),
      rule(regex(String.raw`/.*\.php`)),
    ]);
    const rules = [
      rule("/de", "app", prefix("/")),
      rule("/hooks", "app", prefix("/api")),
      rule("/de/admin/own", "other"),
    ];
    route(`${name}-open`, [...rules, rule("/admin/help")], { hostnames: [`${name}.example`] });
    gets(name, `keeps the exception of its route unless it is rewritten to a guarded path (${name})`, {
      "/de/a": "app /a",
      "/de/items": "app /items",
      "/de/admin/help": "app /admin/help",
      "/de/admin/own": "other /de/admin/own",
      "/hooks/a": "app /api/a",
      "/de/admin/a": 401,
      "/de/Admin;x": 401,
      "/de/admin/help/%252e%252e/a": 401,
      "/hooks/a.php": 401,
    });
    gets(name, `needs the guard of its method after a rewrite (${name})`, { "/de/items": 401 }, { method: "DELETE" });
    const entitled = { "/de/admin/a": "app /admin/a" };
    gets(name, `passes the guard that its route skips elsewhere (${name})`, entitled, { headers: password() });
  }

  const forPaths = (pathPrefix: string) => ({ name: "paths", permissions: [{ pathPrefix }] });
  const forClients = (cidr: string) => ({ name: "clients", principals: [{ cidr }] });
  for (const [name, rbac, answer] of [
    ["denies-target", { action: "DENY", policies: [forPaths("/admin")] }, 403],
    ["allows-source", { policies: [forClients("192.0.2.0/24"), forPaths("/de")] }, 403],
    ["allows-others", { policies: [forClients("192.0.2.0/24"), forPaths("/health")] }, 403],
    ["allows-client", { policies: [forClients("127.0.0.0/8"), forPaths("/health")] }, "app /admin/a"],
    ["allows-longer-source", { policies: [forClients("127.0.0.0/8"), forPaths("/debug")] }, "app /admin/a"],
    ["allows-below-source", { policies: [forClients("192.0.2.0/24"), forPaths("/de/admin")] }, 403],
  ] as const) {
    const targetRefs = [name, `${name}-open`].map((each) => ({ kind: "HTTPRoute", name: each }));
    filter(name, { rbac, targetRefs, except: [{ routes: [{ name: `${name}-open` }] }] });
    route(name, [rule(regex("/admin/[a-z]+"))]);
    route(`${name}-open`, [rule("/de", "app", prefix("/"))], { hostnames: [`${name}.example`] });
    gets(name, `gets the same answer from a policy for paths behind the rewrite of an excepted route (${name})`, {
      "/admin/a": answer,
      "/de/admin/a": answer,
      "/de/a": "app /a",
    });
  }

  const nested = ["nested", "nested-open"].map((name) => ({ kind: "HTTPRoute", name }));
  filter("nested", { basicAuth, targetRefs: nested, except: [{ routes: [{ name: "nested-open" }] }] });
  route("nested", [rule(regex("/(api|dav)/.*"))]);
  route("nested-open", [rule("/hooks", "app", prefix("/api"))], { hostnames: ["nested.example"] });
  gets("nested", "keeps the exception for a path that a regex guards only below it", {
    "/hooks": "app /api",
    "/hooks/a": 401,
  });

  filter("key", { basicAuth });
  const both = ["two", "two-open"].map((name) => ({ kind: "HTTPRoute", name }));
  filter("wide", {
    basicAuth,
    targetRefs: both,
    except: [{ routes: [{ name: "two-open" }] }, { path: { value: "/api" } }],
  });
  route("two", [rule("/api/hooks", "app", "key")]);
  route("two-open", [rule("/de", "app", prefix("/api/hooks"))], { hostnames: ["two.example"] });
  gets("two", "skips by its exception no other guard", { "/de/a": 401 });

  route("badges", [rule(regex("/projects/[^/]+/badge")), rule("/", "app", "login")]);
  gets("badges", "is not disguised as an open regex", {
    "/projects/a/badge": "app /projects/a/badge",
    "/projects/a%2Fb/badge": 401,
  });
  const badge = { "/projects/a%2Fb/badge": "app /projects/a%2Fb/badge" };
  gets("badges", "passes the guard of the other reading", badge, { headers: password() });

  filter("reading", { basicAuth, except: [{ methods: ["GET"] }] });
  route("methods", [
    rule({ path: { value: "/api" }, method: "GET" }),
    rule("/api", "app", "login"),
    rule("/v1", "app", "reading", prefix("/old")),
    rule("/"),
  ]);
  gets("methods", "keeps its rule in another case if its method is open", {
    "/API/a": "app /API/a",
    "/V1/a": "app /V1/a",
  });
  gets("methods", "does not with another method", { "/API/a": 401, "/V1/a": 401 }, { method: "PUT" });
  const deleting = { headers: { "x-http-method-override": "DELETE" } };
  gets("methods", "does not with an override", { "/API/a": 401, "/V1/a": 401 }, deleting);

  filter("but-admin", { basicAuth, except: [{ path: { value: "/admin" } }] });
  const partial = [
    rule(regex("/admin/[a-z]+"), "app", "but-admin"),
    rule({ path: { value: "/admin" }, method: "PUT" }, "app", "reading"),
  ];
  route("partial", [...partial, admin, rule("/de", "app", prefix("/")), rule("/")]);
  gets("partial", "skips by the exception of one rule no guard of another", {
    "/admin;x/a/b": 401,
    "/de/admin/a/b": 401,
  });

  const bucket = (hostname: string) => prefix("/", { hostname });
  route("hosts", [rule("/a", "app", bucket("a.test")), rule("/b", "app", "login", bucket("b.test"))]);
  gets("hosts", "reaches another host of the backend", { "/a/x": "app /x", "/b/x": 401 });

  const targetRefs = ["hooks", "hooks-open"].map((name) => ({ kind: "HTTPRoute", name }));
  filter("sso", { basicAuth, targetRefs, except: [{ routes: [{ name: "hooks-open" }] }, { path: { value: "/dav" } }] });
  route("hooks", [rule("/")]);
  const open = [
    rule("/hooks", "app", prefix("/api/hooks")),
    rule("/de", "app", prefix("/")),
    rule(regex("(/git)?/(v1|v2).*")),
    rule(regex("/[A-Z]{2,9}(/.*)?")),
  ];
  route("hooks-open", open, { hostnames: ["hooks.example"] });
  gets("hooks", "keeps its exception", {
    "/hooks/a": "app /api/hooks/a",
    "/v1/a%2Fb": "app /v1/a%2Fb",
    "/NYSE/a%2Fb": "app /NYSE/a%2Fb",
    "/dav/Invoice%20%2312.pdf": "app /dav/Invoice%20%2312.pdf",
    "/dav/50%25.png": "app /dav/50%25.png",
    "/api/hooks/a": 401,
    "/de/a": 401,
    "/dav/%252e%252e/a": 401,
  });

  cases.listener("hidden", { protocol: "HTTP", tls: undefined, allowedRoutes: { namespaces: { from: "All" } } });
  filter("front", {
    basicAuth,
    targetRefs: ["hidden", "hidden-open"].map((name) => ({ kind: "HTTPRoute", name })),
    except: [{ routes: [{ name: "hidden-open" }] }],
  });
  // Of equal matches, the first by namespace and name wins.
  route("hidden", [rule("/")]);
  route("hidden-open", [rule("/de", "app", prefix("/")), rule("/hooks")], { hostnames: ["hidden.example"] });
  neighbour("hidden", [rule("/", "own")], "rival");
  gets("hidden", "gains nothing if a neighbour hides the guarded rule", { "/de/a": 401, "/hooks": "app /hooks" });

  filter("elsewhere", {
    basicAuth,
    targetRefs: [{ kind: "HTTPRoute", name: "mq" }],
    except: [{ hostnames: ["mq.example"] }],
  });
  route("mq", [rule("/")]);
  it("keeps its own password only on a host that is excepted as a whole", async () => {
    const headers = password("rabbit:carrot");
    assert.equal((await ask("mq", "/", { headers })).echo?.headers["authorization"], headers.authorization);
    assert.equal((await ask("hooks", "/dav", { headers })).echo?.headers["authorization"], undefined);
  });

  cases.listener("beside", { protocol: "HTTP", tls: undefined, allowedRoutes: { namespaces: { from: "All" } } });
  filter("beside", {
    basicAuth,
    targetRefs: [{ kind: "Gateway", name: "gw", sectionName: "beside" }],
    except: [{ routes: [{ name: "beside-open" }] }],
  });
  route("beside-open", [rule("/")], { hostnames: ["beside.example"] });
  neighbour("beside", [rule("/reports", "own")]);
  it("loses only the Gateway's passwords if a neighbour's route asks for these", async () => {
    const arrives = async (text: string) =>
      (await ask("beside", "/", { headers: password(text) })).echo?.headers["authorization"] ?? "none";
    assert.equal(await arrives("rabbit:carrot"), password("rabbit:carrot").authorization);
    assert.deepEqual([await arrives("ann:secret"), await arrives("ann:mistyped")], ["none", "none"]);
  });

  describe("that overrides its method", () => {
    /** The override that the backend gets with a POST, or the status. */
    async function overriding(name: string, method: string, more = {}, path = "/a") {
      const { status, echo } = await ask(name, path, {
        method: "POST",
        headers: { "x-http-method-override": method, ...more },
      });
      return echo ? echo.headers["x-http-method-override"] : status;
    }

    cases.backend(
      "asked",
      createServer(({ headers }, response) =>
        response
          .writeHead(headers["x-forwarded-method"] === "PUT" || headers["x-asked"] !== headers.cookie ? 403 : 200)
          .end(),
      ),
    );
    filter("ask", { forwardAuth: { backendRef: { name: "asked", port: 80 }, responseHeaders: ["cookie"] } });
    route("asking", [rule("/", "app", "ask")]);
    it("passes if the server allows both methods", async () =>
      assert.deepEqual(
        await Promise.all(
          ["DELETE", "put", "GET,PUT"].map((each) => overriding("asking", each, { cookie: "a", "x-asked": "a" })),
        ),
        ["DELETE", 403, 400],
      ));

    route("reads", [rule({ method: "GET" }), rule({ method: "POST" }), rule("/", "app", "login")]);
    it("needs the guard of all other methods", async () => {
      assert.deepEqual([await overriding("reads", "GET"), await overriding("reads", "PURGE")], ["GET", 401]);
      assert.equal(await overriding("reads", "PURGE", password()), "PURGE");
    });

    filter("only-posts", { directResponse: { status: 403 }, except: [{ methods: ["POST", "PATCH"] }] });
    route("only-posts", [rule("/", "app", "only-posts")]);
    it("skips a fixed response only if both methods are excepted", async () =>
      assert.deepEqual(
        [await overriding("only-posts", "PATCH"), await overriding("only-posts", "DELETE")],
        ["PATCH", 403],
      ));

    const at = (method: string) => ({ path: { value: "/a" }, method });
    filter("nobody", { directResponse: { status: 403 } });
    route("writes", [
      rule(at("DELETE"), "app", "login"),
      rule(at("PUT"), "", "nobody"),
      rule(at("PATCH"), "other", "login"),
      rule("/"),
    ]);
    it("cannot name a second method, or another spelling, to skip a guard", async () => {
      assert.equal(await overriding("writes", "DELETE", password()), "DELETE");
      assert.equal(await overriding("writes", "PATCH"), "PATCH");
      assert.equal(await overriding("writes", "DELETE", { ...password(), "x-http-method": "PUT" }), 400);
      assert.equal(await overriding("writes", "DELETE", {}, "/A"), 400);
    });

    filter("policy", { rbac: { action: "DENY", policies: [{ name: "a", permissions: [{ method: "DELETE" }] }] } });
    route("policy", [rule("/", "app", "policy")]);
    const deletion = { pathPrefix: "/admin", method: "DELETE" };
    filter("below", { rbac: { action: "DENY", policies: [{ name: "a", permissions: [deletion] }] } });
    filter("some", { rbac: { policies: [{ name: "a", permissions: [{ method: "GET" }, { method: "POST" }] }] } });
    route("policies", [rule("/", "app", "below"), rule("/some", "app", "some")]);
    it("passes a policy that treats both methods alike on its path", async () => {
      const on = (path: string, method = "DELETE") => overriding("policies", method, {}, path);
      assert.deepEqual([await on("/posts"), await on("/admin/a"), await on("/Admin;x")], ["DELETE", 400, 400]);
      assert.deepEqual([await on("/some", "GET"), await on("/some")], ["GET", 400]);
    });
    const external = (...allowedHeaders: readonly string[]) => ({
      type: "ExternalAuth",
      externalAuth: { protocol: "HTTP", backendRef: { name: "asked", port: 80 }, http: { allowedHeaders } },
    });
    route("external", [rule("/a", "app", external()), rule("/b", "app", external("x-http-method-override"))]);
    it("is refused where its guard cannot judge the override", async () => {
      assert.deepEqual([await overriding("policy", "PUT"), await overriding("policy", "DELETE")], ["PUT", 400]);
      assert.deepEqual(
        [await overriding("external", "PUT"), await overriding("external", "PUT", {}, "/b")],
        [400, "PUT"],
      );
    });
  });
});
