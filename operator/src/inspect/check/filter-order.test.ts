import assert from "node:assert/strict";
import { filterRef, opaque } from "../../../../test/support/manifest.ts";
import { loadText } from "../../cluster/source/index.ts";
import { filtersOfRule } from "../../core/ir/index.ts";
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
  readonly ordering?: "AsWritten";
  readonly isListener?: true;
  readonly hasExtension?: true;
  readonly targeting?: keyof typeof specs;
};

const [api, config, root] = ["gateway.networking.k8s.io/v1", "config.aether.io/v1", "gatewright-system"];
const controllerName = "gatewright.dev/gateway-controller";
const settings = { controllerName, rootNamespace: root, nowMs: 0 };

function textOf(written: readonly Name[], { ordering, isListener, hasExtension, targeting }: Setup): Buffer {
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
    object(config, "MeshConfig", "a", { extensionFilters: { ordering, allowed } }, root),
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

/** The errors, and the warnings about order. */
function findings(setup: Setup, ...written: readonly Name[]): string {
  const options = { ...settings, channel: "experimental", isComplete: false, gatewayClass: "gatewright" } as const;
  return check([{ name: "a.yaml", bytes: textOf(written, setup) }], options)
    .findings.filter(({ severity, rule }) => severity === "error" || rule === "filter-order")
    .map(({ severity, rule, field, message }) => `${severity} ${rule} ${field}: ${message}`)
    .join("\n");
}

function withoutClass(setup: Setup, ...written: readonly Name[]) {
  const [, , ...others] = textOf(written, setup).toString().split("\n---\n");
  const options = { ...settings, channel: "experimental", isComplete: false, gatewayClass: "a" } as const;
  const { findings: all } = check([{ name: "a.yaml", bytes: Buffer.from(others.join("\n---\n")) }], options);
  return all.filter(({ rule }) => rule === "filter-order");
}

function translated(setup: Setup, ...written: readonly Name[]) {
  const { changes } = loadText("a.yaml", textOf(written, setup));
  return translateOnce(changes, { ...settings, absent: [], onBug: ({ key }) => assert.fail(key) });
}

const statusOf = (object: string, ...stated: Parameters<typeof translated>): string =>
  JSON.stringify(translated(...stated).statuses.get(object)?.status);

type Case = readonly [readonly Name[], RegExp];

describe("check: filters in the fixed order", () => {
  it("says that a new installation refuses a list, if the files lack the class", () => {
    const found = withoutClass({}, "rewrite", "office");
    assert.match(found.map(({ message }) => message).join(), /^a new installation.* answers 500 for this rule: move /);
    assert.doesNotMatch(findings({}, "rewrite", "office"), /new installation/);
  });

  it("says so of a listener's list too, and does not recommend the setting that refuses it", () => {
    const found = withoutClass({ isListener: true }, "quota", "token");
    assert.deepEqual(
      found.map(({ severity, field }) => `${severity} ${field}`),
      ["warning spec.listeners[0].filters.requests[1]"],
    );
    assert.match(
      found[0]?.message ?? "",
      /^a new installation.* does not accept this listener: move HTTPFilter token /,
    );
    assert.deepEqual(withoutClass({ isListener: true }, "token", "quota"), []);
  });

  const cases: readonly Case[] = [
    [
      ["office", "limit"],
      /^warning filter-order spec.rules\[0\].filters\[1\]: HTTPFilter limit runs before HTTPFilter office, which is written first, so the limit also counts the requests that HTTPFilter office refuses$/,
    ],
    [
      ["office", "login"],
      /login runs before HTTPFilter office.* its server also gets the requests that HTTPFilter office refuses/,
    ],
    [["office", "token"], /token runs before HTTPFilter office.* a request that both refuse gets its response/],
    [["role", "login"], /login runs before HTTPFilter role.* sees x-role as the client sent it$/],
    [["modifier", "admins"], /admins runs before RequestHeaderModifier.* sees x-role as the client sent it$/],
    [["admins", "role"], /so HTTPFilter admins sees x-role as HTTPFilter role leaves it$/],
    [["staff", "token"], /because HTTPFilter staff needs the claims that HTTPFilter token verifies$/],
    [["office", "pages"], /it also replaces the errors of HTTPFilter office$/],
    [["login", "cors"], /CORS runs before HTTPFilter login.* preflight requests skip HTTPFilter login$/],
    [["rewrite", "office"], /office runs before URLRewrite.* sees the path as the client sent it$/],
    [["capture", "copy"], /copy runs before HTTPFilter capture.* it does not see what HTTPFilter capture sets$/],
    [["constant", "copy"], /it does not see what HTTPFilter constant sets$/],
    [["constant", "keep"], /it does not see what HTTPFilter constant sets$/],
    [["token", "subject"], /it does not see what HTTPFilter token sets$/],
    [["keep", "capture"], /so HTTPFilter keep sees what HTTPFilter capture sets$/],
    [["capture", "stranger", "echo"], /^$/],
    [["limit", "login", "role", "admins"], /^$/],
    [["login", "limit"], /^$/],
    [["modifier", "office", "gzip"], /^$/],
    [["rewrite", "role", "gzip", "cors"], /^$/],
  ];
  for (const [written, expected] of cases)
    it(`judges ${written.join(", ")}`, () => assert.match(findings({}, ...written), expected));

  it("warns in the status of a route, of a listener, and of a login that an extension moves", () => {
    assert.match(statusOf("HTTPRoute a/app", {}, "office", "login"), /"Accepted","message":"[^"]*login runs before/);
    const listener = { isListener: true } as const;
    assert.match(statusOf("Gateway a/gw", listener, "quota", "token"), /"Accepted","message":"[^"]*token runs before/);
    assert.match(
      findings(listener, "quota", "token"),
      /^warning filter-order spec.listeners\[0\].filters.requests\[1\]/,
    );
    assert.match(
      findings({ hasExtension: true }, "pages", "token"),
      /^warning .* runs before HTTPFilter pages .*AUTHZ/,
    );
  });
});

describe("check: filters that are to run as written", () => {
  const ordering = "AsWritten";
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
      const found = findings({ ordering }, ...written);
      assert.match(found, /^error IncompatibleFilters spec.rules\[0\].filters\[1\]: move [\w ]+ before [\w ]+: .*$/);
      assert.match(found, expected);
      assert.equal(findings({ ordering }, ...written.toReversed()), "");
      // So whoever has no warnings can switch a class.
      assert.match(findings({}, ...written), /^warning filter-order/);
    });

  it("says nothing about lists that the fixed order would change", () => {
    assert.equal(findings({ ordering }, "office", "limit", "whole", "modifier", "admins", "login", "pages"), "");
    assert.equal(findings({ ordering, isListener: true }, "limit", "whole", "office", "token", "staff"), "");
  });

  it("drops only the rule, and refuses a listener with the reason of the Gateway API", () => {
    assert.match(statusOf("HTTPRoute a/app", { ordering }, "staff", "token"), /"PartiallyInvalid".*"Dropped Rule 0: /);
    assert.match(
      findings({ ordering, isListener: true }, "quota", "token"),
      /^error InvalidListenerFilterOrder spec.listeners\[0\].filters.requests\[1\]: move HTTPFilter token before HTTPFilter quota/,
    );
  });

  it("takes the filters that target a rule into account", () => {
    const { virtualHosts } = translated({ ordering, targeting: "limit" }, "office", "modifier", "admins").ir;
    const filters = [...virtualHosts.keys()]
      .flatMap((key) => virtualHosts.get(key)?.routes.at(-1) ?? [])
      .flatMap(filtersOfRule);
    assert.deepEqual(
      filters.map(({ origin, filter }) => origin?.name ?? filter),
      ["limit", "office", "RequestHeaderModifier", "admins"],
    );
    assert.match(
      findings({ ordering, targeting: "login" }, "office", "whole"),
      /move HTTPFilter whole before HTTPFilter office/,
    );
    assert.equal(findings({ ordering, targeting: "login" }, "whole", "office"), "");
    // The guard waits for the rule's login, so there is nothing to warn of.
    assert.equal(findings({ ordering, targeting: "users" }, "token"), "");
    assert.equal(findings({ ordering, targeting: "pages", hasExtension: true }, "token"), "");
  });

  it("refuses a rule whose login an extension would move", () => {
    const setup = { ordering, hasExtension: true } as const;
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
