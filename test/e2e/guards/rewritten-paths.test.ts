// `forwardAuth` behind a rewrite, with a server that has rules for paths: docs/reference/filters/forwardAuth.md#rewrites
import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { SendOptions } from "../../support/http-client.ts";
import { rule } from "../../review/support/site.ts";
import { useCaseGateway } from "../support/case-gateway.ts";

const rewriting = (path: object) => ({ type: "URLRewrite", urlRewrite: { path } });
const to = (replacePrefixMatch: string) => rewriting({ type: "ReplacePrefixMatch", replacePrefixMatch });

describe("forwardAuth on a rule with a rewrite", function () {
  this.timeout(120_000);
  const cases = useCaseGateway();
  const { ask, filter, route } = cases;

  /** It refuses strangers below `/admin` in the way that `x-refusal` names, and renews the session `old` once. */
  const questions: string[] = [];
  let isRenewed = false;
  const server = createServer(({ headers, url }, response) => {
    const path = String(headers["x-forwarded-uri"]);
    questions.push(path);
    if (url !== `/check?url=${encodeURIComponent(String(headers["x-original-url"]))}`) response.statusCode = 500;
    const renews = headers.cookie === "a=1; sid=old" && !isRenewed;
    isRenewed ||= renews;
    const isKnown = renews || headers.authorization === "Bearer ann" || headers.cookie === "sid=new; a=1";
    const isRefused = headers["x-refused"] === "all" || (/^\/admin/i.test(path) && !isKnown);
    if (isRefused) response.statusCode = Number(headers["x-refusal"] ?? 401);
    response.setHeader("location", `/login?rd=${path}`).setHeader("authorization", `for ${path}`);
    response.setHeader("set-cookie", renews ? "sid=new; Path=/" : headers.cookie ? [] : `asked=${path}`).end();
  });
  cases.backend("auth", server);
  const forwardAuth = {
    backendRef: { name: "auth", port: 80 },
    path: "/check?url={url}",
    responseHeaders: ["authorization"],
  };
  filter("login", { forwardAuth });
  const ann = { authorization: "Bearer ann" };

  /** `expected` has for each path the status, and then the paths about which the server is asked. */
  const asks = (host: string, title: string, expected: Readonly<Record<string, string>>, options?: SendOptions) =>
    it(title, async () => {
      for (const [path, outcome] of Object.entries(expected)) {
        questions.length = 0;
        const { status } = await ask(host, path, options);
        assert.equal([status, ...questions].join(" "), outcome);
      }
    });

  const admin = rule("/admin", "app", ["login"]);
  route("own", [rule("/"), admin, rule("/de", "app", [to("/")]), rule("/de/admin", "app", ["login", to("/admin")])]);
  asks("own", "asks about the rewritten path too", {
    "/de/admin/users?a=b": "401 /de/admin/users?a=b /admin/users?a=b",
    "/de/admin": "401 /de/admin /admin",
    "/de;x/Admin/users": "401 /de;x/Admin/users /admin/users",
    "/admin/users": "401 /admin/users",
    "/de/page": "200",
  });

  it("passes an entitled client, with the headers and cookies of the first response", async () => {
    const { echo, headers } = await ask("own", "/de/admin/users", { headers: ann });
    assert.deepEqual(
      [echo?.path, echo?.headers["authorization"], headers["set-cookie"]],
      ["/admin/users", "for /de/admin/users", ["asked=/de/admin/users"]],
    );
  });

  it("asks with the session that the first response has renewed", async () => {
    const { status, headers } = await ask("own", "/de/admin", { headers: { cookie: "a=1; sid=old" } });
    assert.deepEqual([status, headers["set-cookie"]], [200, ["sid=new; Path=/"]]);
  });

  filter("sign-in", { forwardAuth: { ...forwardAuth, signInURL: "/start?rd={path}" } });
  route("sign-in", [rule("/admin", "app", ["sign-in"]), rule("/de", "app", ["sign-in", to("/")])]);
  it("redirects only to the path that the client has asked for", async () => {
    const outcomeAt = async (host: string, more = {}) => {
      const { status, headers } = await ask(host, "/de/admin", { headers: { "x-refusal": "302", ...more } });
      return [status, headers.location];
    };
    assert.deepEqual(await outcomeAt("own", { "x-refused": "all" }), [302, "/login?rd=/de/admin"]);
    assert.deepEqual(await outcomeAt("own"), [401, undefined]);
    assert.deepEqual(await outcomeAt("sign-in"), [302, "/start?rd=%2Fde%2Fadmin"]);
  });

  filter("but-public", { forwardAuth, except: [{ path: { value: "/admin/public" } }] });
  route("parts", [
    rule("/"),
    rule("/admin", "app", ["but-public"]),
    rule("/admin/help"),
    rule("/shop", "other", ["but-public"]),
    rule({ path: { value: "/orders" }, method: "DELETE" }, "app", ["but-public"]),
    rule("~/users/[0-9]+", "app", ["but-public"]),
    rule("/de", "app", ["but-public", to("/")]),
  ]);
  asks("parts", "asks again only if the path leads to another rule with the filter, at the same backend", {
    "/de/page": "200 /de/page",
    "/de/administrator": "200 /de/administrator",
    "/de/admin/help": "200 /de/admin/help",
    "/de/admin/public/a": "200 /de/admin/public/a",
    "/de/shop": "200 /de/shop",
    "/de/orders": "200 /de/orders",
    "/de/users/7": "200 /de/users/7 /users/7",
    "/de/admin/HELP": "401 /de/admin/HELP /admin/HELP",
    "/de/Admin;x/a": "401 /de/Admin;x/a /Admin;x/a",
    "/de/admin%2Fa": "401 /de/admin%2Fa /admin%2Fa",
    "/de/admin/help/%252e%252e": "401 /de/admin/help/%252e%252e /admin/help/%252e%252e",
  });
  asks(
    "parts",
    "asks about both paths with both methods",
    { "/de/orders": "200 /de/orders /de/orders /orders /orders" },
    { method: "POST", headers: { "x-http-method-override": "DELETE" } },
  );

  filter("strip", { pathRewrite: { pattern: "^/en(/|$)(.*)", replacement: "/$2" } });
  filter("swap", { pathRewrite: { pattern: "^/v[0-9]+/([a-z]+)/([a-z]+)", replacement: "/$2/$1" } });
  route("kinds", [
    admin,
    rule("~/v[0-9]+/.*", "app", ["login", "swap"]),
    rule("/en", "app", ["login", "strip"]),
    rule("~/[a-z]+/panel", "app", ["login", rewriting({ type: "ReplaceFullPath", replaceFullPath: "/admin/panel" })]),
    rule("/", "app", ["login", to("/admin")]),
  ]);
  asks("kinds", "knows each kind of rewrite", {
    "/en/admin/a": "401 /en/admin/a /admin/a",
    "/en": "200 /en",
    "/v2/users/admin?a": "401 /v2/users/admin?a /admin/users?a",
    "/v2/admin/users": "200 /v2/admin/users",
    "/v2/7": "200 /v2/7",
    "/fr/panel?a": "401 /fr/panel?a /admin/panel?a",
    "/users": "401 /users /admin/users",
  });

  const targeting = (...names: readonly string[]) => names.map((name) => ({ kind: "HTTPRoute", name }));
  filter("both", { forwardAuth, targetRefs: targeting("site", "german"), except: [{ routes: [{ name: "german" }] }] });
  route("site", [rule("/admin")]);
  route("german", [rule("/de", "app", [to("/")])], { hostnames: ["site.example"] });
  asks("site", "asks again where an exception is ignored", {
    "/de/admin/a": "401 /de/admin/a /admin/a",
    "/de/a": "200",
  });

  filter("of-service", { forwardAuth, targetRefs: [{ kind: "Service", name: "guarded" }] });
  cases.backend(
    "guarded",
    createServer((_, response) => response.end()),
  );
  route("service", [rule("/", "guarded"), rule("/de", "guarded", [to("/")])]);
  asks("service", "asks again as the filter of a Service", { "/de/admin": "401 /de/admin /admin", "/de": "200 /de /" });

  cases.listener("whole", { protocol: "HTTP", tls: undefined });
  filter("of-listener", { forwardAuth, targetRefs: [{ kind: "Gateway", name: "gw", sectionName: "whole" }] });
  const beta = { headers: [{ name: "x-beta", value: "1" }] };
  route("whole", [
    rule("/"),
    rule("/de", "app", [to("/")]),
    rule("/de/blog", "other"),
    rule(beta, "app", [to("/admin")]),
  ]);
  asks("whole", "asks again as the filter of a listener, only on the rule with the rewrite", {
    "/de/admin": "401 /de/admin /admin",
    "/de/page": "200 /de/page /page",
    "/de/blog": "200 /de/blog",
    "/page": "200 /page",
  });
  asks("whole", "follows a match by header", { "/page": "401 /page /admin/page" }, { headers: { "x-beta": "1" } });

  filter("read-only", { directResponse: { status: 405 }, except: [{ methods: ["GET"] }] });
  route("copy", [admin, rule("/de", "app", ["login", to("/"), "read-only"])]);
  asks("copy", "asks again for a request that skips a fixed response", { "/de/admin": "401 /de/admin /admin" });

  cases.listener("gated", { protocol: "HTTP", tls: undefined });
  filter("of-gated", { forwardAuth, targetRefs: [{ kind: "Gateway", name: "gw", sectionName: "gated" }] });
  route("gated", [
    rule("/admin", "app", ["read-only"]),
    rule("/de", "app", [to("/")]),
    rule("/fr", "app", [to("/"), "read-only"]),
  ]);
  asks("gated", "asks again as the filter of a listener, before a request has skipped a fixed response", {
    "/de/admin": "401 /de/admin /admin",
    "/fr/admin": "401 /fr/admin /admin",
    "/de/page": "200 /de/page",
    "/fr/page": "200 /fr/page",
  });
  asks(
    "gated",
    "passes an entitled client that skips a fixed response",
    { "/de/admin": "200 /de/admin /admin", "/fr/admin": "200 /fr/admin /admin" },
    { headers: ann },
  );

  cases.listener("sockets", { protocol: "HTTP", tls: undefined });
  const atSockets = { targetRefs: [{ kind: "Gateway", name: "gw", sectionName: "sockets" }] };
  filter("of-sockets", { forwardAuth, ...atSockets });
  filter("buffered", { bodyLimit: { maxSize: "1Mi" }, ...atSockets });
  route("sockets", [rule("/"), rule("/de", "app", [to("/")])]);
  asks(
    "sockets",
    "asks again for an upgrade, which has no rule yet while the listener's filters run",
    { "/de/admin": "401 /de/admin /admin", "/admin": "401 /admin" },
    { headers: { connection: "upgrade", upgrade: "websocket" } },
  );
});
