// A guard holds for the requests that its author means, also if its text or its place would let them pass.
import assert from "node:assert/strict";
import { rule } from "../../review/support/site.ts";
import { manifestText, opaque } from "../../support/manifest.ts";
import { useCaseGateway } from "../support/case-gateway.ts";

const headers = { authorization: `Basic ${btoa("ann:secret")}` };
const denying = (...permissions: readonly object[]) => ({
  rbac: { action: "DENY", policies: [{ name: "p", permissions }] },
});
const raw = (action: string, permission: object, principal: object = { any: true }) =>
  opaque("rbac", "RBACPerRoute", {
    rbac: { rules: { action, policies: { p: { principals: [principal], permissions: [permission] } } } },
  });

describe("a guard whose text is not what it means", function () {
  this.timeout(120_000);
  const { add, ask, filter, object, route, status } = useCaseGateway(["rbac"]);
  object("v1", "Secret", "users", { stringData: { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" } });
  filter("login", { basicAuth: { usersFrom: { name: "users" } } });
  filter("broken", { basicAuth: { usersFrom: { name: "gone" } } });
  filter("forbidden", { directResponse: { status: 403 } });
  const acknowledging = (name: string, kind: string, key: string, spec: object) =>
    add(
      manifestText(kind, key, {
        metadata: { name: key, namespace: "team-a", annotations: { "gatewright.dev/acknowledge": name } },
        spec,
      }),
    );
  const gets = (host: string, title: string, expected: Readonly<Record<string, number>>) =>
    it(title, async () => {
      const found = Object.keys(expected).map(async (path) => [path, (await ask(host, path)).status] as const);
      assert.deepEqual(Object.fromEntries(await Promise.all(found)), expected);
    });
  const guardedBy = (name: string, spec: object, acknowledged?: string) => {
    if (acknowledged) acknowledging(acknowledged, "HTTPFilter", name, spec);
    else filter(name, spec);
    route(name, [rule("/", "app", [name])]);
  };

  const rules = [
    rule("/admin/*", "app", ["login"]),
    rule("/users/:id/edit", "app", ["login"]),
    rule("~/glob/*", "app", ["login"]),
    rule("/broken/*", "app", ["broken"]),
    rule("/hidden/*", "", ["forbidden"]),
    rule("/admin/help"),
    rule("/open/*"),
    rule("/", "other"),
  ];
  route("paths", rules);
  gets("paths", "guards the paths that a pattern in a match means", {
    "/admin": 401,
    "/admin/users": 401,
    "/Admin/users": 401,
    "/admin;x/users": 401,
    "/users/5/edit": 401,
    "/glob/a": 401,
    "/broken/a": 500,
    "/hidden/a": 403,
  });
  gets("paths", "leaves other paths open", { "/administrator": 200, "/admin/help": 200, "/users/5": 200 });
  it("changes no request's backend", async () => {
    const backendOf = async (path: string) => (await ask("paths", path, { headers })).echo?.backend;
    const paths = ["/admin/users", "/admin/*", "/open/a", "/open/*"];
    assert.deepEqual(await Promise.all(paths.map(backendOf)), ["other", "app", "other", "app"]);
    assert.match(JSON.stringify(await status("HTTPRoute", "paths")), /unless the route acknowledges literal-path/);
  });

  const strip = { type: "URLRewrite", urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch: "/" } } };
  route("moved", [rule("/v1/admin/*", "app", ["login"]), rule("/v1", "app", [strip])]);
  gets("moved", "guards them on a rule with a rewrite", { "/v1/admin/a": 401, "/v1/a": 200, "/admin/a": 404 });
  it("keeps that rewrite", async () =>
    assert.equal((await ask("moved", "/v1/admin/a", { headers })).echo?.path, "/admin/a"));

  /** Each of `count` guarded patterns needs a route before each of `count` wider rules. */
  function crowd(name: string, count: number) {
    const both = Array.from({ length: count }, (_, at) => [
      rule(`/admin/${at}/*`, "app", ["login"]),
      rule({ headers: [{ name: "x-at", value: String(at) }] }),
    ]).flat();
    for (let at = 0; at < both.length; at += 16)
      route(`${name}-${at}`, both.slice(at, at + 16), { hostnames: [`${name}.example`] });
    return (path: string, more = {}) =>
      ask(name, path, { headers: { "x-at": "7", ...more } }).then((each) => each.status);
  }
  const [many, tooMany] = [crowd("many", 12), crowd("too-many", 40)];
  it("guards them on many wider rules", async () =>
    assert.deepEqual(
      await Promise.all([many("/admin/3/a"), many("/admin/3/a", headers), many("/admin/a")]),
      [401, 200, 200],
    ));
  it("refuses only their common prefix beyond the limit of routes, and says so", async () => {
    assert.deepEqual(
      await Promise.all(["/admin/3/a", "/Admin/3/a", "/shop"].map((path) => tooMany(path))),
      [500, 500, 200],
    );
    assert.match(JSON.stringify(await status("HTTPRoute", "too-many-0")), /more than 1024 routes .* refuses \/admin;/);
  });

  acknowledging("literal-path", "HTTPRoute", "literal", {
    parentRefs: [{ name: "gw" }],
    hostnames: ["literal.example"],
    rules,
  });
  gets("literal", "guards only the literal path if the route says so", { "/admin/users": 200, "/admin/*": 401 });

  const stars = denying(
    { pathPrefix: "/internal/*" },
    { path: "/api/*/keys" },
    { header: { name: "x-mail", value: "*@a.io" } },
  );
  guardedBy("stars", stars);
  gets("stars", "denies by a wildcard in a path", {
    "/internal": 403,
    "/Internal;x/keys": 403,
    "/api/v1/keys": 403,
    "/internals": 200,
    "/api/v1": 200,
  });
  it("denies by a wildcard in a header", async () => {
    const statusOf = async (mail: string) => (await ask("stars", "/", { headers: { "x-mail": mail } })).status;
    assert.deepEqual([await statusOf("ann@a.io"), await statusOf("ann@b.io")], [403, 200]);
  });
  guardedBy("literal-stars", stars, "literal-star");
  gets("literal-stars", "denies only the literal text if the filter says so", {
    "/internal/a": 200,
    "/internal/*": 403,
  });
  guardedBy("allowed", raw("ALLOW", { urlPath: { path: { exact: "/public/*" } } }));
  gets("allowed", "admits nobody by a wildcard", { "/public/a": 403, "/public/*": 200 });

  const header = { name: ":path", stringMatch: { prefix: "/admin/" } };
  const spellings = { "/admin/a": 403, "/admin;x/a": 403, "/ADMIN/a": 403, "/a?/admin/": 200 };
  guardedBy("raw", raw("DENY", { header }));
  gets("raw", "denies all spellings of a :path", spellings);
  guardedBy("inverted", raw("ALLOW", { any: true }, { header: { ...header, invertMatch: true } }));
  gets("inverted", "admits no spelling of an excluded :path", spellings);
  guardedBy("as-sent", raw("DENY", { header }), "raw-path");
  gets("as-sent", "denies only one spelling if the filter says so", { "/admin/a": 403, "/admin;x/a": 200 });

  const typed = (name: string, type: string, config: object) => ({
    name,
    typedConfig: { "@type": `type.googleapis.com/envoy.${type}`, ...config },
  });
  const inputOf = (headerName: string) => typed("in", "type.matcher.v3.HttpRequestHeaderMatchInput", { headerName });
  const [allow, deny] = ["ALLOW", "DENY"].map((action) => ({
    action: typed(action, "config.rbac.v3.Action", { name: action, action }),
  }));
  const has = (valueMatch: object, name = ":path") => ({ singlePredicate: { input: inputOf(name), valueMatch } });
  const list = (predicate: object, onMatch: unknown, onNoMatch: unknown) => ({
    matcherList: { matchers: [{ predicate, onMatch }] },
    onNoMatch,
  });
  const byMatcher = (matcher: object) => opaque("rbac", "RBACPerRoute", { rbac: { matcher } });
  const isAdmin = has({ prefix: "/admin/" });
  guardedBy("listed", byMatcher(list(isAdmin, deny, allow)));
  gets("listed", "denies all spellings of a :path in a matcher", { ...spellings, "/A;x/b": 200 });
  guardedBy("negated", byMatcher(list({ notMatcher: isAdmin }, allow, deny)));
  gets("negated", "admits no spelling of a :path that a matcher excludes", { ...spellings, "/A;x/b": 200 });
  const map = { "/": allow, "/admin/": deny, "/admin/help": allow };
  guardedBy("mapped", byMatcher({ matcherTree: { input: inputOf(":path"), prefixMatchMap: { map } } }));
  gets("mapped", "denies all spellings of a prefix in a map", { ...spellings, "/admin/help": 200, "/Shop": 200 });
  const exactMatchMap = { map: { "/keys": deny } };
  guardedBy("exact", byMatcher({ matcherTree: { input: inputOf(":path"), exactMatchMap }, onNoMatch: allow }));
  gets("exact", "denies an exact :path with any query", { "/keys": 403, "/keys?a": 403, "/Keys": 403, "/keys/a": 200 });
  const forGet = { matcher: list(has({ exact: "GET" }, ":method"), allow, deny) };
  guardedBy("nested", byMatcher(list(isAdmin, forGet, allow)));
  gets("nested", "refuses the spellings that would skip a nested matcher", { ...spellings, "/admin/a": 200 });
  guardedBy("public", byMatcher(list(has({ prefix: "/public/" }), allow, deny)));
  gets("public", "admits no other spelling by a matcher", { "/public/A": 200, "/Public/a": 403 });
  guardedBy("query", byMatcher(list(has({ contains: "debug=1" }), deny, allow)));
  gets("query", "leaves a matcher's test of the query alone", { "/?debug=1": 403, "/?DEBUG=1": 200 });
  guardedBy("listed-as-sent", byMatcher(list(isAdmin, deny, allow)), "raw-path");
  gets("listed-as-sent", "denies one spelling by a matcher if the filter says so", {
    "/admin/a": 403,
    "/ADMIN/a": 200,
  });

  const metadata = { filter: "envoy.lb", path: [{ key: "tenant" }], value: { presentMatch: true } };
  const byTenant = { ...raw("DENY", { any: true }, { metadata }), except: [{ path: { value: "/health" } }] };
  filter("tenant", { headerToMetadata: { rules: [{ header: "x-tenant", metadataKey: "tenant" }] } });
  filter("by-tenant", byTenant);
  acknowledging("missing-metadata", "HTTPFilter", "optional", byTenant);
  route("metadata", [
    rule("/", "app", ["by-tenant"]),
    rule("/written", "app", ["tenant", "by-tenant"]),
    rule("/optional", "app", ["optional"]),
  ]);
  gets("metadata", "refuses the requests of a denial by metadata that nothing writes", {
    "/": 500,
    "/health": 200,
    "/written": 200,
    "/optional": 200,
  });
  it("says how to mend that", async () => {
    const advice = /attach a filter that writes it .* gatewright.dev\/acknowledge: missing-metadata/;
    assert.match(JSON.stringify(await status("HTTPRoute", "metadata")), advice);
  });
});
