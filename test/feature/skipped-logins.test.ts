// A request that skips the Gateway's login gives a route's author no say over other namespaces: docs/reference/filter-laws.md
import assert from "node:assert/strict";
import { filterRef } from "../support/manifest.ts";
import { joinDocuments, service } from "../e2e/support/manifests.ts";
import { ask, classWith, manifest, tablesOf } from "../explain/support/tables.ts";

const except = [{ path: { value: "/public" } }];
const login = (forwardUserHeader = "x-user") => ({ basicAuth: { usersFrom: { name: "users" }, forwardUserHeader } });
const users = { stringData: { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" } };
const app = (namespace: string) => ({ name: "app", namespace, port: 80 });
const mirror = (namespace: string) => ({ type: "RequestMirror", requestMirror: { backendRef: app(namespace) } });
const standby = (namespace: string) =>
  manifest("ServicePolicy", "shop/spare", { targetRefs: [{ name: "web" }], failover: [app(namespace)] });
const rewrite = { type: "URLRewrite", urlRewrite: { path: { type: "ReplaceFullPath", replaceFullPath: "/admin" } } };
const everyNamespace = { namespaces: { from: "All" } };

const common = joinDocuments(
  classWith("own", {
    clients: { forwardClientCertificate: { enabled: true } },
  }),
  manifest("Gateway", "edge/gw", {
    gatewayClassName: "own",
    allowedListeners: everyNamespace,
    listeners: [{ name: "web", port: 80, protocol: "HTTP", allowedRoutes: everyNamespace }],
  }),
  manifest("HTTPFilter", "edge/login", { ...login(), except, targetRefs: [{ kind: "Gateway", name: "gw" }] }),
  manifest("HTTPFilter", "shop/login", login()),
  manifest("Secret", "edge/users", users),
  manifest("Secret", "shop/users", users),
  service("web", [{ port: 3000 }], "shop"),
  service("app", [{ port: 3001 }], "shop"),
  service("app", [{ port: 3002 }], "bank"),
  manifest("ReferenceGrant", "bank/shop", {
    from: [
      { group: "gateway.networking.k8s.io", kind: "HTTPRoute", namespace: "shop" },
      ...["HTTPFilter", "ServicePolicy"].map((kind) => ({ group: "config.aether.io", kind, namespace: "shop" })),
    ],
    to: [{ group: "", kind: "Service" }],
  }),
);

/** What happens to an excepted request, on a route of the namespace `shop` with these filters. */
async function outcomeOf(filters: readonly (string | object)[], more = "", spec: object = {}, rule: object = {}) {
  const route = manifest("HTTPRoute", "shop/shop", {
    parentRefs: [{ name: "gw", namespace: "edge" }],
    rules: [
      {
        matches: except,
        filters: filters.map((each) => (typeof each === "string" ? filterRef(each) : each)),
        backendRefs: [{ name: "web", port: 80 }],
        ...rule,
      },
    ],
    ...spec,
  });
  const tables = await tablesOf(joinDocuments(common, route, more));
  const { steps } = ask(tables, "http://shop.io/public", { headers: [`authorization: Basic ${btoa("ann:secret")}`] });
  return {
    steps: steps.map(({ text }) => text).join("\n"),
    statusOf: (object: string) => JSON.stringify(tables.statuses.get(object)?.status ?? assert.fail(object)),
  };
}

describe("a request that skips the Gateway's login", function () {
  this.timeout(60_000);
  for (const [namespace, isOwn] of [
    ["shop", true],
    ["bank", false],
  ] as const) {
    const whose = isOwn ? "the route's namespace" : "another namespace";
    for (const [what, filters, more] of [
      ["mirror", [mirror(namespace)], ""],
      ["standby", [], standby(namespace)],
    ] as const) {
      it(`${isOwn ? "takes" : "takes no"} user from the route's login, with a ${what} in ${whose}`, async () => {
        const { steps, statusOf } = await outcomeOf(["login", ...filters], more);
        assert.equal(/restores .*x-user/.test(steps), !isOwn);
        assert.equal(statusOf("HTTPRoute shop/shop").includes("has no effect on x-user"), !isOwn);
      });

      it(`${isOwn ? "may" : "may not"} be rewritten, with a ${what} in ${whose}`, async () => {
        const { statusOf } = await outcomeOf([rewrite, ...filters], more);
        assert.equal(statusOf("HTTPFilter edge/login").includes("an exception is ignored"), !isOwn);
      });
    }
  }
});

describe("the server of a route's login, for a request that skips the Gateway's", function () {
  this.timeout(60_000);
  const asking = (namespace: string, more: object = {}) =>
    manifest("HTTPFilter", "shop/ask", { forwardAuth: { backendRef: app(namespace), ...more } });

  it("gets the user of an earlier login only if it is in the route's namespace", async () => {
    assert.doesNotMatch((await outcomeOf(["login", "ask"], asking("shop"))).steps, /restores .*x-user/);
    const { steps, statusOf } = await outcomeOf(["login", "ask"], asking("bank"));
    assert.equal(steps.match(/restores .*x-user/g)?.length, 2);
    assert.match(statusOf("HTTPRoute shop/shop"), /shop\/login has no effect on x-user/);
  });

  it("names the user from another namespace too, but gets none from the route", async () => {
    const setting = { headerMutation: { request: { set: [{ name: "x-user", value: "root" }] } } };
    const more = asking("bank", { responseHeaders: ["x-user"] }) + manifest("HTTPFilter", "shop/root", setting);
    const { steps, statusOf } = await outcomeOf(["root", "ask"], more);
    assert.equal(steps.match(/restores .*x-user/g)?.length, 1);
    assert.doesNotMatch(statusOf("HTTPRoute shop/shop"), /shop\/ask has no effect/);
  });
});

describe("a request that skips a ListenerSet's login", function () {
  this.timeout(60_000);

  it("gets no client certificate from a route's login", async () => {
    const naming = login("x-forwarded-client-cert");
    const more = joinDocuments(
      manifest("ListenerSet", "shop/set", {
        parentRef: { name: "gw", namespace: "edge" },
        listeners: [{ name: "web", port: 80, protocol: "HTTP", hostname: "shop.io" }],
      }),
      manifest("HTTPFilter", "shop/outer", { ...naming, except, targetRefs: [{ kind: "ListenerSet", name: "set" }] }),
      manifest("HTTPFilter", "shop/inner", naming),
    );
    const parentRefs = [{ kind: "ListenerSet", name: "set" }];
    const { steps } = await outcomeOf(["inner"], more, { parentRefs }, { backendRefs: [app("bank")] });
    // Once behind the filters of the ListenerSet, and once behind those of the route.
    assert.equal(steps.match(/restores .*x-forwarded-client-cert/g)?.length, 2);
  });
});
