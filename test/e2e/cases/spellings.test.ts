// Neither capitals nor a rewrite lead past a guard, on a real Envoy.
import assert from "node:assert/strict";
import { filterRef, prefixRewrite } from "../../support/manifest.ts";
import { to, useCaseGateway } from "../support/case-gateway.ts";

const rule = (path: string | object, backend = "app", ...filters: readonly (string | object)[]) => ({
  matches: [{ path: typeof path === "string" ? { value: path } : path }],
  filters: filters.map((each) => (typeof each === "string" ? filterRef(each) : each)),
  ...(backend && to(backend)),
});
const regex = (value: string) => ({ type: "RegularExpression", value });
const admin = rule("/admin", "app", "login");

function useSites(paths: object = {}) {
  const cases = useCaseGateway([], "HTTP/1.1", { paths });
  cases.object("v1", "Secret", "users", { stringData: { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" } });
  cases.filter("login", { basicAuth: { usersFrom: { name: "users" } } });
  cases.filter("strip", { pathRewrite: { pattern: "^/open(/|$)(.*)", replacement: "/$2" } });
  let count = 0;
  /** `expected` has for each path the status of a DELETE, or the backend with the path that it gets. */
  function site(title: string, rules: readonly object[], expected: Readonly<Record<string, number | string>>): void {
    const name = `site-${count++}`;
    cases.route(name, rules);
    it(title, async () => {
      for (const [path, answer] of Object.entries(expected)) {
        const { status, echo } = await cases.ask(name, path, { method: "DELETE" });
        assert.equal(echo ? `${echo.backend} ${echo.path}` : status, answer, path);
      }
    });
  }
  return { ...cases, site };
}

describe("a guarded path", function () {
  this.timeout(120_000);
  const { site, filter } = useSites();
  filter("deny", { rbac: { action: "DENY", policies: [{ name: "admin", permissions: [{ pathPrefix: "/admin" }] }] } });
  filter("gone", { directResponse: { status: 404 } });

  site("is guarded in any case", [admin, rule("/")], { "/Admin": 401, "/ADMIN;x/a": 401, "/Admins": "app /Admins" });
  site("leaves other cases to another backend", [admin, rule("/", "other")], { "/Admin": "other /Admin" });
  site("leaves a rule its own spelling", [admin, rule("/Admin", "other"), rule("/")], {
    "/Admin?a": "other /Admin?a",
    "/ADMIN": 401,
  });
  site("is denied by a policy in any case", [rule("/", "app", "deny")], { "/Admin/a": 403, "/A": "app /A" });
  site("lets a write with an escaped slash pass as it came", [admin, rule("/")], {
    "/d%5Cx": "app /d%5Cx",
    "/Admin%5Cx": 401,
  });

  const closing = {
    "a guarded prefix": admin,
    "a guarded expression": rule(regex("^/admin/[a-z]+$"), "app", "login"),
    "a guarded rewrite": rule("/staff", "app", "login", prefixRewrite("/admin")),
    "a rule that lacks its filter": rule("/admin", "app", "missing"),
    "a fixed refusal": rule("/admin", "", "gone"),
  };
  for (const [title, closed] of Object.entries(closing)) {
    const status = title.includes("guarded") ? 401 : 403;
    for (const [how, rewrite] of Object.entries({ prefix: prefixRewrite("/"), pattern: "strip" }))
      site(`of ${title} is not reached by a rewritten ${how}`, [closed, rule("/open", "app", rewrite), rule("/")], {
        "/open/admin/a?b": status,
        "/open/Admin;x/a": status,
        "/open/admin%2Fa": status,
        "/open/admins": "app /admins",
        "/open/a/admin/a": "app /a/admin/a",
      });
  }
  site(
    "closes no rewrite to another backend",
    [admin, rule("/api", "missing"), rule("/open", "other", prefixRewrite("/"))],
    {
      "/open/admin": "other /admin",
      "/open/api": "other /api",
    },
  );
});

describe("paths.case: Insensitive", function () {
  this.timeout(120_000);
  const { site, filter } = useSites({ case: "Insensitive", escapedSlashes: "Reject" });
  filter("gone", { directResponse: { status: 404 } });

  site(
    "keeps the precedence of rules",
    [rule("/shop"), rule("/shop/cart", "other"), rule({ type: "Exact", value: "/shop/cart/a" }), rule(regex("/r"))],
    {
      "/SHOP/a": "app /SHOP/a",
      "/shop/Cart?a": "other /shop/Cart?a",
      "/Shop/cart/A": "app /Shop/cart/A",
      "/Shops": 404,
      "/R": 404,
    },
  );
  site(
    "opens no guarded rule",
    [rule("/Admin"), rule("/ADMIN/a"), admin, rule("/shop/pay", "app", "login"), rule("/shop")],
    {
      "/admin": 401,
      "/admin/a": 401,
      "/SHOP/Pay": 401,
      "/SHOP/Pay;x": 401,
    },
  );
  const below = [rule("/public"), rule("/docs", "other"), rule("/help", "app", prefixRewrite("/help"))];
  site("opens no other page of a guarded backend", [...below, rule("/", "app", "login")], {
    "/public/A": "app /public/A",
    "/Public": 401,
    "/Docs": "other /Docs",
    "/Help/A": "app /help/A",
  });
  site("opens none if that guard is missing", [...below, rule("/", "app", "missing")], { "/Public": 500 });
  site("applies beside a catch-all for 404", [...below, rule("/", "", "gone")], { "/Public": "app /Public" });
  site("rewrites", [admin, rule("/v1", "app", prefixRewrite("/api")), rule("/open", "app", "strip")], {
    "/V1/A": "app /api/A",
    "/OPEN/A": "app /A",
    "/OPEN/admin": 401,
  });
  site("goes with escapedSlashes: Reject", [rule("/")], { "/d%5Cx": 400, "/d%2fx": 400, "/d?%2F": "app /d?%2F" });
  const dots = "/a/%2e%2e;x/admin";
  site("then passes dot segments to a backend that gets every path", [rule("/")], { [dots]: "app /a/..;x/admin" });
  for (const [title, only] of Object.entries({
    "only some paths": rule("/a"),
    "rewritten paths": rule("/", "app", prefixRewrite("/a")),
    "guarded paths": rule("/", "app", "login"),
  }))
    site(`but not to one that gets ${title}`, [only], { [dots]: 400 });
});
