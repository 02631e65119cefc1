// A rule that rewrites `/de` to `/`, beside the checks of other rules, on a real Envoy: docs/reference/protections.md
import assert from "node:assert/strict";
import type { SendOptions } from "../../support/http-client.ts";
import { to, useCaseGateway } from "../support/case-gateway.ts";
import { filterRef } from "../../support/manifest.ts";

const rule = (value: string, ...filters: readonly string[]) => ({
  matches: [{ path: { value } }],
  filters: filters.map((each) => filterRef(each)),
  ...to("app"),
});
const rewriting = (value: string, replacePrefixMatch: string, ...filters: readonly string[]) => {
  const own = rule(value, ...filters);
  const urlRewrite = { path: { type: "ReplacePrefixMatch", replacePrefixMatch } };
  return { ...own, filters: [...own.filters, { type: "URLRewrite", urlRewrite }] };
};
const denying = (...permissions: object[]) => ({ rbac: { action: "DENY", policies: [{ name: "some", permissions }] } });
const denyingPaths = (...paths: object[]) => ({
  filter: "envoy.filters.http.rbac",
  typedConfig: {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.rbac.v3.RBAC",
    rules: { action: "DENY", policies: { some: { permissions: paths, principals: [{ any: true }] } } },
  },
});

describe("a rule that rewrites to the paths of another", function () {
  this.timeout(120_000);
  const cases = useCaseGateway(["rbac"], "HTTP/1.1");
  const { ask, filter, route } = cases;
  cases.object("v1", "Secret", "users", { stringData: { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" } });
  cases.object("v1", "Secret", "keys", { stringData: { one: "example-key" } });

  /** `expected` has for each path the status, or the path that the backend gets. */
  const gets = (name: string, title: string, expected: Record<string, number | string>, options?: SendOptions) =>
    it(title, async () => {
      for (const [path, answer] of Object.entries(expected)) {
        const { status, echo } = await ask(name, path, options);
        assert.equal(echo?.path ?? status, answer, path);
      }
    });

  filter("no-metrics", denying({ pathPrefix: "/metrics" }, { path: "/" }, { pathPrefix: "/de/secret" }));
  route("paths", [rule("/", "no-metrics"), rewriting("/de", "/")]);
  gets("paths", "runs a deny list on the rewritten path, in each spelling", {
    "/de/page": "/page",
    "/de/metricsx": "/metricsx",
    "/de/secret": "/secret",
    "/de": 403,
    "/de/": 403,
    "/de/metrics/a": 403,
    "/de/Metrics": 403,
    "/de/metrics;x": 403,
    "/de/de/secret": 403,
  });

  filter("no-keys", denying({ pathPrefix: "/app/keys" }, { pathPrefix: "/other" }));
  route("mounted", [rewriting("/app", "/inner", "no-keys"), rewriting("/v1", "/inner")]);
  gets("mounted", "follows the other rule's own rewrite", { "/v1/keys": 403, "/v1/other": "/inner/other" });

  const urlPath = (path: object) => ({ urlPath: { path } });
  filter("no-dumps", denyingPaths(urlPath({ suffix: ".sql" }), urlPath({ safeRegex: { regex: "^/api/[0-9]+$" } })));
  route("regex", [rule("/api", "no-dumps"), rewriting("/v1", "/api")]);
  gets("regex", "runs a policy's suffixes and regexes on it", { "/v1/a.sql": 403, "/v1/7": 403, "/v1/a": "/api/a" });

  filter(
    "any-case",
    denyingPaths(urlPath({ safeRegex: { regex: "(?i)/api/keys/.*" } }), urlPath({ safeRegex: { regex: "/(a|b)/.*" } })),
  );
  route("any-case", [rule("/api", "any-case"), rewriting("/v1", "/api")]);
  gets("any-case", "runs a regex with a flag, and none for other paths", { "/v1/Keys/a": 403, "/v1/a/b": "/api/a/b" });

  filter("across", denyingPaths(urlPath({ contains: "pi/secret" })));
  route("across", [rule("/api", "across"), rewriting("/v1", "/api")]);
  gets("across", "is refused if a policy's test may begin inside the new prefix", { "/v1/secret": 403, "/v1/a": 403 });

  filter("by-header", denyingPaths({ header: { name: ":path", stringMatch: { prefix: "/metrics" } } }));
  route("by-header", [rule("/", "by-header"), rewriting("/de", "/")]);
  gets("by-header", "is refused if a policy reads the path as a header", { "/de/metrics": 403, "/de/page": 403 });

  filter("no-admin", {
    ...denying({ pathPrefix: "/admin" }),
    targetRefs: [{ kind: "HTTPRoute", name: "excepted" }],
    except: [{ path: { value: "/de" } }],
  });
  route("excepted", [rule("/"), rule("/admin/help"), rewriting("/de", "/")]);
  gets("excepted", "does not pass a policy whose exception it cannot use", {
    "/de/admin": 403,
    "/de/admin/help": 403,
    "/de/page": "/page",
  });

  filter("local-pages", {
    rbac: {
      policies: [
        {
          name: "a",
          principals: [{ cidr: "127.0.0.0/8" }],
          permissions: [{ pathPrefix: "/de" }, { pathPrefix: "/page" }],
        },
      ],
    },
    targetRefs: [{ kind: "Gateway", name: "gw", sectionName: "local" }],
    except: [{ routes: [{ name: "local-de" }] }],
  });
  cases.listener("local", { protocol: "HTTP", tls: undefined });
  route("local", [rule("/")]);
  route("local-de", [rewriting("/de", "/")], { hostnames: ["local.example"] });
  gets("local", "serves the clients whom such a policy of its listener admits", { "/de/page": "/page", "/de/a": 403 });

  filter("gone", { directResponse: { status: 404 } });
  filter("own-key", { apiKeyAuth: { keysFrom: { name: "keys" } } });
  route("island", [rule("/", "gone"), rule("/help", "no-metrics"), rewriting("/de", "/", "own-key")]);
  gets(
    "island",
    "serves an open rule's paths beside a fixed refusal, with its own authentication",
    { "/de/help/a": "/help/a", "/de/HELP": 403, "/de/help/%252e%252e/a": 403, "/de/a": 403 },
    { headers: { "x-api-key": "example-key" } },
  );
  gets("island", "still needs that authentication there", { "/de/help/a": 401 });

  filter("closed", { directResponse: { status: 403 }, except: [{ path: { value: "/de/admin" } }] });
  route("closed", [rule("/", "closed"), rewriting("/de", "/")]);
  gets("closed", "cannot use the exception of another rule's fixed refusal", { "/de/admin": 403 });

  const key = { headers: { "x-api-key": "example-key" } };
  filter("login", { basicAuth: { usersFrom: { name: "users" } } });
  filter("writers", { apiKeyAuth: { keysFrom: { name: "keys" } }, except: [{ methods: ["GET", "HEAD"] }] });
  route("writers", [rule("/"), rule("/admin", "login"), rule("/admin/help"), rewriting("/de", "/", "writers")]);
  gets("writers", "ignores the exceptions of its own authentication for guarded paths", {
    "/de/admin/users": 401,
    "/de/admin/help": "/admin/help",
    "/de/page": "/page",
  });
  gets("writers", "serves these paths to a client with its own credentials", { "/de/admin/a": "/admin/a" }, key);

  filter("partners", { apiKeyAuth: { keysFrom: { name: "keys" } } });
  route("internal", [rule("/", "no-metrics"), rewriting("/internal", "/", "partners")]);
  gets("internal", "needs no deny list if it authenticates every request", { "/internal/metrics": "/metrics" }, key);
});
