import assert from "node:assert/strict";
import { configurationOf, type PathMatch, type Route } from "../../core/ir/index.ts";
import { planRoutes } from "./plan.ts";

const login = {
  filter: "respond",
  config: { status: 401 },
  origin: { kind: "HTTPFilter", namespace: "a", name: "login" },
};

const routeAt = (path: PathMatch, method: string, isGuarded: boolean): Route => ({
  name: path.value,
  origin: { kind: "HTTPRoute", namespace: "a", name: path.value },
  match: { path, method, headers: [], queryParams: [] },
  action: { kind: "forward", backends: [{ cluster: "a/app|80", weight: 1 }], mirrors: [] },
  ...(isGuarded && { filters: [login] }),
});

const german: Route = {
  ...routeAt({ kind: "prefix", value: "/de" }, "GET", false),
  action: {
    kind: "forward",
    backends: [{ cluster: "a/app|80", weight: 1 }],
    mirrors: [],
    rewrite: { path: { kind: "prefix", value: "/" } },
  },
};

describe("the routes of a host", () => {
  it("grow with the number of its rules, and not with that of their pairs", () => {
    const routes = [
      ...Array.from({ length: 16 }, (_, at) => routeAt({ kind: "regex", value: `.*x${at}` }, "DELETE", true)),
      ...Array.from({ length: 300 }, (_, at) => routeAt({ kind: "prefix", value: `/${at}` }, "POST", false)),
    ];
    const planned = planRoutes({ proxy: configurationOf("a/gw"), routeTable: "table", host: "*", routes });
    assert.ok(planned.length < 1_200 + 8 * routes.length, `${planned.length} routes`);
    const checked = new Set(planned.flatMap(({ headerTests }) => headerTests.map(({ pattern }) => pattern)));
    const refusing = new Set(planned.flatMap(({ route, refusal }) => (refusal ? route.name : [])));
    for (const { name } of routes.slice(16))
      assert.ok(refusing.has(name) || checked.values().some((pattern) => pattern.includes(`${name}(`)), name);
  });

  it("remove the headers that a guarded rule removes, where a rewrite borrows its filters", () => {
    const removing = (name: string) => ({ requestHeaders: { set: [], add: [], remove: [name] } });
    const admin = { ...routeAt({ kind: "prefix", value: "/admin" }, "GET", true), ...removing("x-client") };
    const routes = [admin, { ...german, ...removing("x-debug") }];
    const planned = planRoutes({ proxy: configurationOf("a/gw"), routeTable: "table", host: "*", routes });
    assert.deepEqual(Object.fromEntries(planned.map(({ route }) => [route.name, route.requestHeaders?.remove])), {
      "/admin": ["x-client"],
      "/de like /admin": ["x-debug", "x-client"],
      "/de": ["x-debug"],
    });
  });

  it("serve a rewrite to two rules that offer a choice of guards with the filters of each", () => {
    const byPassword = routeAt({ kind: "prefix", value: "/api" }, "GET", true);
    const byToken: Route = {
      ...byPassword,
      name: "token",
      origin: { ...byPassword.origin, name: "token" },
      match: { ...byPassword.match, headers: [{ name: "x-token", kind: "regex", value: ".+" }] },
      filters: [{ ...login, origin: { ...login.origin, name: "token" } }],
    };
    const routes = [byToken, byPassword, german];
    const planned = planRoutes({ proxy: configurationOf("a/gw"), routeTable: "table", host: "*", routes });
    const rewritten = planned.filter(({ index }) => index === 2).map(({ route, refusal }) => refusal ?? route.name);
    assert.deepEqual([...new Set(rewritten)], ["/de like token", "/de like /api", "/de"]);
  });
});
