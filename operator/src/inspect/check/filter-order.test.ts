import assert from "node:assert/strict";
import { filterRef, opaque } from "../../../../test/support/manifest.ts";
import { loadText } from "../../cluster/source/index.ts";
import { filtersOfRule } from "../../core/ir/index.ts";
import { routeKey, swapEffectOf } from "../../gatewayapi/index.ts";
import { check } from "./check.ts";
import { translateOnce } from "./translate.ts";

const header = { name: "X-Role", value: "guest" };
const backendRef = { name: "app", port: 80 };
const byHeader = (name: string) => ({
  rbac: { policies: [{ name: "a", permissions: [{ header: { name, value: "a" } }] }] },
});

const copying = (side: string, entry: string) => ({
  headerMutation: { [side]: { set: [{ name: "x-copy", value: `%DYNAMIC_METADATA(${entry})%` }] } },
});

const specs = {
  limit: { localRateLimit: { requests: 1 } },
  quota: { localRateLimit: { requests: 1, keys: { claims: ["sub"] } } },
  login: { forwardAuth: { backendRef } },
  token: {
    jwt: {
      providers: [{ name: "a", issuer: "https://a.test", claimsToHeaders: [{ claim: "sub", header: "x-user" }] }],
    },
  },
  staff: { rbac: { policies: [{ name: "a", principals: [{ claim: { name: "role", value: "staff" } }] }] } },
  users: byHeader("x-user"),
  admins: byHeader("x-role"),
  office: { rbac: { policies: [{ name: "a", principals: [{ cidr: "192.0.2.0/24" }] }] } },
  role: { headerMutation: { request: { set: [header] } } },
  capture: { headerToMetadata: { rules: [{ header: "x-tenant", metadataKey: "tenant" }] } },
  constant: opaque("set_metadata", "Config", { metadata: [{ metadataNamespace: "envoy.lb", value: { tenant: "a" } }] }),
  copy: copying("request", "envoy.lb:tenant"),
  stranger: copying("request", "envoy.lb:other"),
  echo: copying("response", "envoy.lb:tenant"),
  subject: copying("request", "envoy.filters.http.jwt_authn:claims:sub"),
  parse: opaque("json_to_metadata", "JsonToMetadata", {
    requestRules: {
      rules: [{ selectors: [{ key: "a" }], onPresent: { metadataNamespace: "envoy.lb", key: "tenant" } }],
    },
  }),
  keep: opaque("set_filter_state", "Config", {
    onRequestHeaders: [
      {
        objectKey: "tenant",
        factoryKey: "envoy.string",
        formatString: { textFormatSource: { inlineString: "%DYNAMIC_METADATA(envoy.lb:tenant)%" } },
      },
    ],
  }),
  gzip: { compression: { algorithm: "Gzip" } },
  pages: { errorPages: { backendRef, statuses: [403] } },
  store: { cache: {} },
  whole: opaque("buffer", "BufferPerRoute", { buffer: { maxRequestBytes: 1 } }),
};

const allowed = Object.values(specs).flatMap((spec) => ("filter" in spec ? spec.filter : []));

const builtIn = {
  modifier: { type: "RequestHeaderModifier", requestHeaderModifier: { set: [header] } },
  cors: { type: "CORS", cors: { allowOrigins: ["*"] } },
  rewrite: { type: "URLRewrite", urlRewrite: { path: { type: "ReplaceFullPath", replaceFullPath: "/a" } } },
  redirect: { type: "RequestRedirect", requestRedirect: { scheme: "https" } },
};

type Name = keyof typeof specs | keyof typeof builtIn;
type Setup = {
  readonly isListener?: true;
  readonly hasExtension?: true;
  readonly targeting?: keyof typeof specs;
};

const [api, config, root] = ["gateway.networking.k8s.io/v1", "config.aether.io/v1", "gatewright-system"];
const controllerName = "gatewright.dev/gateway-controller";
const settings = { controllerName, rootNamespace: root, nowMs: 0 };

function textOf(written: readonly Name[], { isListener, hasExtension, targeting }: Setup): Buffer {
  const entries = new Map<string, object>(Object.entries(builtIn));
  const filters = written.map((name) => entries.get(name) ?? filterRef(name));
  const listener = { name: "a", port: 80, protocol: "HTTP", ...(isListener && { filters: { requests: filters } }) };
  const rule = { ...(!isListener && { filters }), ...(!written.includes("redirect") && { backendRefs: [backendRef] }) };
  const parametersRef = { group: "config.aether.io", kind: "MeshConfig", name: "a", namespace: root };
  const extension = { phase: "AUTHZ", lua: { inlineCode: "function envoy_on_request(handle) end" } };
  const object = (apiVersion: string, kind: string, name: string, spec: object, namespace: string | undefined = "a") =>
    JSON.stringify({ apiVersion, kind, metadata: { name, ...(kind !== "GatewayClass" && { namespace }) }, spec });
  const objects = [
    object(api, "GatewayClass", "a", { controllerName, parametersRef }),
    object(config, "MeshConfig", "a", { extensionFilters: { allowed } }, root),
    object(api, "Gateway", "gw", { gatewayClassName: "a", listeners: [listener] }),
    object("v1", "Service", "app", { ports: [{ port: 80 }] }),
    object(api, "HTTPRoute", "app", {
      parentRefs: [{ name: "gw" }],
      rules: [rule, { matches: [{ path: { value: "/b" } }], backendRefs: [backendRef] }],
    }),
    ...Object.entries(specs).flatMap(([name, spec]) =>
      written.some((each) => each === name) ? object(config, "HTTPFilter", name, spec) : [],
    ),
    ...(targeting
      ? [
          object(config, "HTTPFilter", targeting, {
            ...specs[targeting],
            targetRefs: [{ kind: "HTTPRoute", name: "app" }],
          }),
        ]
      : []),
    ...(hasExtension ? [object("extensions.istio.io/v1alpha1", "TrafficExtension", "a", extension, root)] : []),
  ];
  return Buffer.from(objects.join("\n---\n"));
}

function findings(setup: Setup, ...written: readonly Name[]): string {
  const options = { ...settings, channel: "experimental", isComplete: false, gatewayClass: "gatewright" } as const;
  return check([{ name: "a.yaml", bytes: textOf(written, setup) }], options)
    .findings.filter(({ severity }) => severity === "error")
    .map(({ severity, rule, field, message }) => `${severity} ${rule} ${field}: ${message}`)
    .join("\n");
}

function translated(setup: Setup, ...written: readonly Name[]) {
  const { changes } = loadText("a.yaml", textOf(written, setup));
  return translateOnce(changes, { ...settings, absent: [], onBug: ({ key }) => assert.fail(key) });
}

const statusOf = (object: string, ...stated: Parameters<typeof translated>): string =>
  JSON.stringify(translated(...stated).statuses.get(object)?.status);

type Case = readonly [readonly Name[], RegExp];

describe("swapEffectOf()", () => {
  const cases: readonly Case[] = [
    [["office", "limit"], /^the limit also counts the requests that HTTPFilter office refuses$/],
    [["office", "login"], /^its server also gets the requests that HTTPFilter office refuses/],
    [["office", "token"], /^a request that both refuse gets its response/],
    [["role", "login"], /^it sees x-role as the client sent it$/],
    [["modifier", "admins"], /^it sees x-role as the client sent it$/],
    [["admins", "role"], /^HTTPFilter admins sees x-role as HTTPFilter role leaves it$/],
    [["office", "pages"], /^it also replaces the errors of HTTPFilter office$/],
    [["capture", "copy"], /^it does not see what HTTPFilter capture sets$/],
    [["constant", "copy"], /^it does not see what HTTPFilter constant sets$/],
    [["constant", "keep"], /^it does not see what HTTPFilter constant sets$/],
    [["token", "subject"], /^it does not see what HTTPFilter token sets$/],
    [["keep", "capture"], /^HTTPFilter keep sees what HTTPFilter capture sets$/],
    [["capture", "stranger"], /^$/],
    [["capture", "echo"], /^$/],
    [["modifier", "office"], /^$/],
    [["rewrite", "role"], /^$/],
    [["gzip", "cors"], /^$/],
  ];
  for (const [written, expected] of cases)
    it(`judges ${written.join(", ")}`, () => {
      const [rule] = translated({}, ...written).rules.get(routeKey("HTTPRoute", "a/app"))?.rules ?? [];
      const [first, second] = rule?.order?.lists[0]?.entries ?? [];
      assert.ok(first && second);
      assert.match(swapEffectOf(first, second) ?? "", expected);
    });
});

describe("check: the order of filters", () => {
  const refused: readonly Case[] = [
    [["staff", "token"], /staff needs the claims that HTTPFilter token verifies/],
    [["quota", "token"], /quota needs the claims/],
    [["users", "token"], /users reads x-user, which a client can forge until HTTPFilter token has set it/],
    [["login", "whole"], /whole must get the whole body/],
    [["login", "cors"], /preflight requests skip HTTPFilter login/],
    [["rewrite", "office"], /sees the path as the client sent it/],
    [["redirect", "office"], /can refuse requests that RequestRedirect would respond to/],
    [["store", "token"], /can refuse requests that HTTPFilter store would respond to/],
  ];
  for (const [written, expected] of refused)
    it(`refuses ${written.join(", ")}, and serves the opposite order`, () => {
      const found = findings({}, ...written);
      assert.match(found, /^error IncompatibleFilters spec.rules\[0\].filters\[1\]: move [\w ]+ before [\w ]+: .*$/);
      assert.match(found, expected);
      assert.equal(findings({}, ...written.toReversed()), "");
    });

  it("accepts any order that Envoy can run", () => {
    assert.equal(findings({}, "office", "limit", "whole", "modifier", "admins", "login", "pages"), "");
    assert.equal(findings({ isListener: true }, "limit", "whole", "office", "token", "staff"), "");
  });

  it("drops only the rule, and refuses a listener with the reason of the Gateway API", () => {
    assert.match(statusOf("HTTPRoute a/app", {}, "staff", "token"), /"PartiallyInvalid".*"Dropped Rule 0: /);
    assert.match(
      findings({ isListener: true }, "quota", "token"),
      /^error InvalidListenerFilterOrder spec.listeners\[0\].filters.requests\[1\]: move HTTPFilter token before HTTPFilter quota/,
    );
  });

  it("takes the filters that target a rule into account", () => {
    const { virtualHosts } = translated({ targeting: "limit" }, "office", "modifier", "admins").ir;
    const filters = [...virtualHosts.keys()]
      .flatMap((key) => virtualHosts.get(key)?.routes.at(-1) ?? [])
      .flatMap(filtersOfRule);
    assert.deepEqual(
      filters.map(({ origin, filter }) => origin?.name ?? filter),
      ["limit", "office", "RequestHeaderModifier", "admins"],
    );
    assert.match(findings({ targeting: "login" }, "office", "whole"), /move HTTPFilter whole before HTTPFilter office/);
    assert.equal(findings({ targeting: "login" }, "whole", "office"), "");
    // The guard waits for the rule's login.
    assert.equal(findings({ targeting: "users" }, "token"), "");
    assert.equal(findings({ targeting: "pages", hasExtension: true }, "token"), "");
  });

  it("refuses a rule whose login an extension would move", () => {
    const setup = { hasExtension: true } as const;
    assert.match(
      findings(setup, "pages", "token"),
      /^error IncompatibleFilters .* move HTTPFilter token before .*AUTHZ/,
    );
    assert.match(statusOf("HTTPRoute a/app", setup, "pages", "token"), /"Dropped Rule 0: .*AUTHZ/);
    assert.equal(findings(setup, "limit", "role", "token", "pages"), "");
    // The copy waits for its metadata, which cannot be written early.
    assert.equal(findings(setup, "parse", "copy", "token"), "");
  });
});
