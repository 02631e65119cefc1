// All ways of guarding one route and leaving another open protect alike, on a real Envoy.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import { to, useCaseGateway } from "../support/case-gateway.ts";
import { atPath } from "../support/filters.ts";
import { filterRef } from "../../support/manifest.ts";

const basicAuth = { usersFrom: { name: "users" } };
const upgrade = { connection: "upgrade", upgrade: "websocket" };
const rewriting = (path: string, replacePrefixMatch: string) => ({
  ...atPath(path),
  filters: [{ type: "URLRewrite", urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch } } }],
});

describe("an open route beside a guarded one", function () {
  this.timeout(120_000);
  const paths = { repeatedSlashes: "KeepUnchanged" };
  const allowed = ["basic_auth", "body_size_limit"];
  const { ask, backend, filter, listener, object, route, status } = useCaseGateway(allowed, "HTTP/1.1", { paths });
  object("v1", "Secret", "users", { stringData: { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" } });

  const onListener = (sectionName: string) => [{ kind: "Gateway", name: "gw", sectionName }];
  const onRoutes = (...names: readonly string[]) => names.map((name) => ({ kind: "HTTPRoute", name }));
  const excepting = (name: string, targetRefs: object, more = {}) => ({
    targetRefs,
    except: [{ routes: [{ name: `${name}-open` }], ...more }],
  });
  const forms: Record<string, object> = {
    listed: {},
    targeted: { targetRefs: onRoutes("targeted") },
    listener: excepting("listener", onListener("listener")),
    limited: excepting("limited", onListener("limited")),
    nearby: excepting("nearby", onListener("nearby"), { clientCIDRs: ["127.0.0.0/8"] }),
    routes: excepting("routes", onRoutes("routes", "routes-open")),
    service: excepting("service", [{ name: "service" }]),
  };
  filter("size", { targetRefs: onListener("limited"), bodyLimit: { maxSize: "1Ki" } });

  const policies = [{ name: "docs", permissions: [{ pathPrefix: "/docs" }] }];
  const alone = { policy: { rbac: { policies } }, rest: { basicAuth, except: [{ routes: [{ name: "rest" }] }] } };
  for (const [name, spec] of Object.entries(alone)) {
    listener(name, { protocol: "HTTP", tls: undefined });
    filter(name, { ...spec, targetRefs: onListener(name) });
    route(name, [{ ...atPath("/docs"), ...to("app") }]);
    it(`passes on no header that names a guarded path without a rule: ${name}`, async () => {
      const answer = await ask(name, "/docs", { headers: { "x-original-url": "/admin" } });
      assert.deepEqual([answer.status, answer.echo?.headers["x-original-url"]], [200, undefined]);
    });
  }

  for (const [name, form] of Object.entries(forms))
    describe(`in the form ${name}`, () => {
      backend(
        name,
        createServer(({ headers }, response) => response.end(Object.keys(headers).join())),
      );
      listener(name, { protocol: "HTTP", tls: undefined });
      filter(name, { basicAuth, ...form });
      const matches = [{ path: { value: "/admin" } }, { method: "DELETE" }];
      const filters = name === "listed" ? [filterRef(name)] : [];
      route(name, [{ matches, filters, ...to(name) }]);
      const open = [{}, rewriting("/p", "/"), rewriting("/old", "/new"), atPath("/new")];
      route(
        `${name}-open`,
        open.map((rule) => ({ ...rule, ...to(name) })),
        { hostnames: [`${name}.example`] },
      );

      it("takes no other spelling of a guarded path", async () => {
        for (const path of ["/admin", "/admin;x/u", "/;x/admin", "//admin", "/admin%2Fu"])
          assert.equal((await ask(name, path)).status, 401, path);
        for (const path of ["/", "/a;jsessionid=1", "/old/a"]) assert.equal((await ask(name, path)).status, 200, path);
      });

      it("passes on no header that names another path", async () => {
        const headers = { "x-original-url": "/admin", x_http_method_override: "DELETE", "x-other": "1" };
        const got = (await ask(name, "/", { headers })).body.split(",");
        assert.deepEqual(
          got.filter((each) => each in headers),
          ["x-other"],
        );
      });

      it("gives an overridden method the guard of that method", async () => {
        const overriding = (method: string, more = {}) =>
          ask(name, "/", { method: "POST", headers: { "x-http-method-override": method, ...more } });
        assert.equal((await overriding("delete")).status, 401);
        const password = { authorization: `Basic ${btoa("ann:secret")}` };
        for (const { body } of [await overriding("DELETE", password), await overriding("PUT")])
          assert.match(body, /x-http-method-override/);
      });

      it("treats a WebSocket like any other request", async () => {
        assert.equal((await ask(name, "/", { headers: upgrade })).status, 200);
        for (const path of ["/admin", "/admin;x"])
          assert.equal((await ask(name, path, { headers: upgrade })).status, 401, path);
      });

      it("guards only those paths that it would rewrite to guarded ones", async () => {
        const headers = { authorization: `Basic ${btoa("ann:secret")}` };
        assert.equal((await ask(name, "/p/admin")).status, 401);
        assert.equal((await ask(name, "/p/admin", { headers })).status, 200);
        assert.equal((await ask(name, "/p/about")).status, 200);
        assert.match(JSON.stringify(await status("HTTPRoute", `${name}-open`)), /these requests need that guard/);
      });
    });
});
