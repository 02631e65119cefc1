import assert from "node:assert/strict";
import { runCli } from "../../operator/src/commands/cli/index.ts";
import type { WarningRule } from "../../operator/src/core/ir/index.ts";
import { captureIo } from "../support/capture-io.ts";
import { manifest } from "../explain/support/tables.ts";
import { manifestText, opaque } from "../support/manifest.ts";
import { acknowledging } from "./support/acknowledged.ts";
import { document } from "./support/gitops.ts";
import {
  allowing,
  basicAuth,
  filter,
  gateway,
  gatewayWith,
  jwt,
  listener,
  listingAtGateway,
  login,
  oidc,
  parentRefs,
  route,
  rule,
  script,
} from "./support/site.ts";
import { findingsOf, options, translatedOf } from "./support/versions.ts";

/** Each case has its manifests, and a pattern for its warnings, unless it must have none. */
type Cases = Readonly<Record<string, readonly [text: string, expected?: RegExp]>>;

const service = manifest("Service", "shop/app", { ports: [{ name: "http", port: 80 }] });

function describeRule(id: WarningRule, cases: Cases): void {
  describe(`the warning ${id}`, () => {
    for (const [title, [own, expected]] of Object.entries(cases))
      it(`${expected ? "is in check and in the status for" : "spares"} ${title}`, () => {
        const text = service + own;
        const all = findingsOf(text);
        assert.deepEqual(
          all.filter(({ severity }) => severity === "error"),
          [],
        );
        const found = all.filter((each) => each.rule === id);
        assert.match(
          found.map(({ name, field, message }) => `${name} ${field}: ${message}`).join("\n"),
          expected ?? /^$/,
        );
        if (expected === undefined) return;
        const [stated, acknowledged] = [translatedOf(text), translatedOf(acknowledging(text, id))];
        for (const { kind, namespace, name, message } of found) {
          const key = namespace ? `${namespace}/${name}` : name;
          const status = JSON.stringify(stated.statuses.get(`${kind} ${key}`)?.status);
          const silent = JSON.stringify(acknowledged.statuses.get(`${kind} ${key}`));
          const quoted = JSON.stringify(message).slice(1, -1);
          assert(status.includes(quoted), status);
          assert(!silent.includes(quoted), `acknowledged: ${silent}`);
        }
      });
  });
}

const shop = (...rules: readonly object[]) => route("shop/shop", rules);
const onGateway = (name: string, spec: object, sectionName?: string) =>
  manifest("HTTPFilter", `edge/${name}`, { ...spec, targetRefs: [{ kind: "Gateway", name: "web", sectionName }] });
const onRule = (spec: object) => gateway + filter("own", spec) + shop(rule("/", "app", ["own"]));
const at = (...names: readonly string[]) => ({
  parentRefs: names.map((sectionName) => ({ ...parentRefs[0], sectionName })),
});
const anyHost = { hostnames: undefined };
const asPublic = (text: string) => text.replace(/"?metadata"?: ?\{/, '$&"labels": {"gatewright.dev/public": "true"}, ');

const admin = rule("/shop/admin", "app", ["login"]);
const header = (type: string, value: string) => ({ headers: [{ name: "x-user", type, value }] });
const hiding = (...rules: readonly object[]) => gateway + login + shop(...rules);

const settingsRef = (name: string) => ({ group: "config.aether.io", kind: "MeshConfig", name });
const classSettings = (name: string) => manifest("MeshConfig", `gatewright-system/${name}`, { requireGuards: true });
const classWith = (name: string) =>
  classSettings(name) +
  document("gateway.networking.k8s.io/v1", "GatewayClass", `/${name}`, {
    spec: {
      controllerName: options.controllerName,
      parametersRef: { ...settingsRef(name), namespace: "gatewright-system" },
    },
  });

describeRule("unused-settings", {
  "a MeshConfig beside the class's": [classWith("edge") + classSettings("default"), /^default .*edge refers to edge$/],
  "the MeshConfigs of two classes": [classWith("edge") + classWith("inner")],
  "a MeshConfig whose class is not in the input": [classSettings("default")],
  "a Gateway's MeshConfig": [
    classWith("edge") +
      classSettings("own") +
      manifest("Gateway", "gatewright-system/web", {
        gatewayClassName: "edge",
        listeners: [listener("HTTP", 80)],
        infrastructure: { parametersRef: settingsRef("own") },
      }),
  ],
});

const former = (spec: object) => manifest("MeshConfig", "gatewright-system/default", spec);

describeRule("dropped-protection", {
  "a class that has left a MeshConfig with source ranges": [
    classWith("edge") +
      former({ requireGuards: true, proxy: { service: { loadBalancerSourceRanges: ["10.0.0.0/8"] } } }),
    /^edge spec.parametersRef: MeshConfig edge lacks spec.proxy.service.loadBalancerSourceRanges of MeshConfig gatewright-system\/default,/,
  ],
  "a class that has left settings which protect nothing": [
    classWith("edge") + former({ proxy: { replicas: 3 }, mesh: { enabled: false }, gatewayOverrides: "Replace" }),
  ],
  "a class that has left settings which are stricter than the defaults": [
    classWith("edge") + former({ paths: { escapedSlashes: "Reject" }, namespaceBudget: { configuration: "8Mi" } }),
    /lacks spec.paths.escapedSlashes, spec.namespaceBudget.configuration of/,
  ],
  "a class that has left the values of the defaults, or looser ones": [
    classWith("edge") + former({ paths: { escapedSlashes: "KeepUnchanged" }, defaultGateways: { namespaces: ["*"] } }),
  ],
});

describeRule("hidden-rule", {
  "a login behind a path in any case": [
    hiding(rule("~(?i)/shop(/.*)?"), admin),
    /rules\[1\].matches\[0\]: spec.rules\[0\].* without HTTPFilter shop\/login, so it does not get them/,
  ],
  "the login as a longer expression": [
    hiding(rule("~(?i)/shop(/.*)?"), rule("~(?i)/shop/admin(/.*)?", "app", ["login"])),
  ],
  "a prefix that two rules take together": [hiding(rule("=/a"), rule("~/a/.*"), rule("/a")), /rules\[2\].* take all/],
  "a prefix that keeps one path": [hiding(rule("~/a/.*"), rule("/a"))],
  "an expression behind a longer one": [hiding(rule("~/v1/.*"), rule("~/v[0-9]+/.*")), /^shop spec.rules\[0\]/],
  "a header behind an expression for it": [
    hiding(rule(header("RegularExpression", "a.*")), rule(header("Exact", "ann"))),
    /^shop spec.rules\[1\]/,
  ],
  "a prefix behind an expression for one method": [
    hiding(rule({ path: { type: "RegularExpression", value: "/(.*)" }, method: "GET" }), rule("/a")),
  ],
  "a rule that another route hides on one host": [
    hiding(rule("~/(.*)")) + route("shop/two", [rule("/a")], "", { hostnames: ["shop.io", "b.io"] }),
    /^two .*for shop.io, this match never applies: HTTPRoute shop\/shop/,
  ],
  "a route for all hosts behind that of one host": [
    hiding(rule("/a")) + route("shop/all", [rule("/a/b")], "", anyHost),
  ],
  "an expression that leads past a login": [
    hiding(rule(String.raw`~.*\.php`), admin),
    /such as \/shop\/admin\/.php, to the same backend/,
  ],
  "such an expression with retries": [
    hiding(rule(String.raw`~.*\.php`, "app", [], { retry: { attempts: 2 } }), admin),
    /to the same backend without/,
  ],
  "such an expression in a route that the Gateway's login excepts": [
    gateway +
      onGateway("login", { ...basicAuth, except: [{ routes: [{ name: "open", namespace: "shop" }] }] }) +
      route("shop/open", [rule(String.raw`~.*\.php`)]) +
      shop(rule("/shop/admin")),
    /to the same backend without HTTPFilter edge\/login/,
  ],
  "an expression that opens a part of a guarded prefix": [hiding(rule("~/shop/admin/[a-z]+.css"), admin)],
  "an expression with another backend": [hiding(rule(String.raw`~.*\.css`, "static"), admin)],
  "an equal match without the login": [hiding(rule("/shop/admin"), admin), /without HTTPFilter shop\/login/],
  "expressions that take too long to compare": [hiding(rule("~/[ab]*a[ab]{12}|/other"), rule("~/[ab]*a[ab]{12}"))],
});

describeRule("shadowed-rule", { "a prefix behind all paths": [hiding(rule("~/.*"), rule("/a")), /never applies/] });

const both = gatewayWith([listener("HTTP", 80), listener("HTTPS", 443)]);
const toHttps = [rule("/", "", [{ type: "RequestRedirect", requestRedirect: { scheme: "https" } }])];
const redirect = both + route("edge/redirect", toHttps, "shop.io", at("http-80"));
const toWww = { type: "RequestRedirect", requestRedirect: { scheme: "https", hostname: "www.shop.io" } };
const redirectToWww = both + route("edge/redirect", [rule("/", "", [toWww])], "shop.io", at("http-80"));
const redirectOfAll = both + route("edge/redirect", toHttps, "", { ...at("http-80"), ...anyHost });
const shopAt = (...names: readonly string[]) => route("shop/shop", [rule("/")], "shop.io", at(...names));
const secureLogin = onGateway("login", basicAuth, "https-443");
const challenge = rule("=/.well-known/acme-challenge/abc");

describeRule("skipped-redirect", {
  "a host that precedes the redirect": [redirectOfAll + shop(rule("/")), /^shop spec.parentRefs: .*edge\/redirect/],
  "a path that precedes the redirect": [redirect + shop(rule("/a")), /only to https-443/],
  "a route that loses all requests to the redirect": [redirect + shop(rule("/"))],
  "a route that names both listeners": [redirectOfAll + shopAt("http-80", "https-443")],
  "a route that is redirected for its login": [secureLogin + redirect + shop(rule("/a"))],
  "a solver of challenges": [redirectOfAll + shop(challenge)],
  "a Gateway without a redirect": [both + shop(rule("/"))],
});

describeRule("plain-password", {
  "a password before a redirect to another host": [
    onGateway("login", basicAuth) + redirectToWww + shopAt("https-443"),
    /^login spec.basicAuth/,
  ],
  "a password that the redirect skips": [onGateway("login", basicAuth) + redirect + shopAt("https-443")],
  "a password after the redirect": [secureLogin + redirectToWww + shopAt("https-443")],
  "a password that the host skips": [
    onGateway("login", { ...basicAuth, except: [{ hostnames: ["shop.io"] }] }) + redirectToWww,
  ],
  "a password of a route that precedes the redirect": [redirectOfAll + login + shop(admin), /^shop spec.rules\[0\]/],
});

const validation = { caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }] };
const mutual = gatewayWith([listener("HTTP", 80), listener("HTTPS", 443)], {
  tls: { frontend: { default: { validation } } },
});
const mutualRedirect = mutual + route("edge/redirect", toHttps, "shop.io", at("http-80"));

describeRule("open-over-http", {
  "a route without client certificates over HTTP": [mutual + shop(rule("/")), /plain HTTP at listener http-80/],
  "a route that names both listeners": [mutual + shopAt("http-80", "https-443")],
  "a route that takes requests from the redirect": [mutualRedirect + shop(rule("/a")), /http-80/],
  "a route that loses all requests to the redirect": [mutualRedirect + shop(rule("/"))],
  "a route that is redirected for its login": [secureLogin + redirect + shop(rule("/a"))],
  "a route without any guard": [both + shop(rule("/"))],
});

const twoPorts = (frontend?: object) =>
  gatewayWith([listener("HTTPS", 443), listener("HTTPS", 8443)], frontend && { tls: { frontend } });
const verifying = twoPorts({ default: {}, perPort: [{ port: 443, tls: { validation } }] });
const naming = { basicAuth: { ...basicAuth.basicAuth, forwardUserHeader: "x-user" } };

describeRule("open-at-listener", {
  "a second port without client certificates": [
    verifying + shop(rule("/")),
    /reach its backends at listener https-8443/,
  ],
  "a route that names both ports": [verifying + shopAt("https-443", "https-8443")],
  "a public route": [verifying + asPublic(shop(rule("/")))],
  "a match of a header that all listeners set": [
    twoPorts() + onGateway("one", naming) + shop(rule(header("Exact", "ann"))),
  ],
});

const excepting = (entry: object, spec: object = basicAuth) =>
  gateway + onGateway("login", { ...spec, except: [entry] });
const byName = { routes: [{ name: "shop", namespace: "shop" }] };
const www = excepting({ hostnames: ["www.io"] });
const everywhere = (own: object) => route("shop/shop", [own], "", anyHost);

describeRule("open-exception", {
  "an excepted route without a guard": [
    excepting(byName) + shop(rule("/")),
    /except\[0\].routes\[0\]: .* no guard of its own/,
  ],
  "an excepted route with its own login": [excepting(byName) + login + shop(admin)],
  "an excepted route that is public": [excepting(byName) + asPublic(shop(rule("/")))],
  "another team's route for all hosts": [excepting(byName) + login + everywhere(admin), /has no hostnames/],
  "a route for all hosts beside an excepted host": [
    www + everywhere(rule("/")),
    /hostnames\[0\]: .*HTTPRoute shop\/shop;/,
  ],
  "the rest of an excepted host": [
    www + everywhere(rule("/")) + route("shop/www", [rule("/a")], "www.io"),
    /^shop spec.hostnames: .* excepts www.io for HTTPRoute shop\/www, .* still guards this route/,
  ],
  "an excepted host whose route takes all paths": [
    www + everywhere(rule("/")) + route("shop/www", [rule("/")], "www.io"),
  ],
  "a route for all hosts with its own login": [www + login + everywhere(admin)],
});

const staff = { name: "staff", principals: [{ claim: { name: "group", value: "staff" } }] };
const health = { path: { value: "/health" } };
const byClaims = (entry: object, more: object = {}) =>
  excepting(entry, { jwt }) + onGateway("staff", { rbac: { policies: [staff] }, ...more }) + shop(rule("/"));

describeRule("futile-exception", {
  "a route that only the login excepts": [byClaims(byName), /^staff .*skip HTTPFilter edge\/login/],
  "a path that only the login excepts": [byClaims(health), /have no claims/],
  "a path that both except": [byClaims(health, { except: [health] })],
  "a path that the policy admits": [
    byClaims(health, { rbac: { policies: [staff, { name: "all", permissions: [{ pathPrefix: "/health" }] }] } }),
  ],
});

const tenant = (metadataKey = "tenant") => ({ headerToMetadata: { rules: [{ header: "x-tenant", metadataKey }] } });
const teamCopy = {
  headerMutation: { request: { set: [{ name: "x-team", value: "%DYNAMIC_METADATA(envoy.lb:tenant)%" }] } },
};
const ofTenant = { metadata: { filter: "envoy.lb", path: [{ key: "tenant" }], value: { presentMatch: true } } };
const byTenant = (rules = "rules", action = "ALLOW") =>
  opaque("rbac", "RBACPerRoute", {
    rbac: { [rules]: { action, policies: { p: { permissions: [{ any: true }], principals: [ofTenant] } } } },
  });
const onShop = (spec: object, kind = "HTTPRoute", name = "shop") =>
  manifest("HTTPFilter", "shop/deny", { ...spec, targetRefs: [{ kind, name }] });

describeRule("missing-metadata", {
  "a Gateway's guard, and a rule's writer": [
    onRule(tenant()) + onGateway("deny", byTenant()),
    /^deny .*metadata envoy.lb:tenant.*HTTPFilter own writes it only later/,
  ],
  "a Service's guard, and a rule's writer": [onRule(tenant()) + onShop(byTenant(), "Service", "app"), /only later/],
  "a writer of another key": [onRule(tenant("team")) + onShop(byTenant()), /no filter writes it/],
  "a route's guard, and a rule's writer": [onRule(tenant()) + onShop(byTenant())],
  "a rule's guard, and a Gateway's writer": [onRule(byTenant()) + onGateway("tenant", tenant())],
  "audited rules": [onRule(byTenant("shadowRules", "DENY"))],
  "a Gateway's copy, and a rule's writer": [
    onRule(tenant()) + onGateway("copy", teamCopy),
    /^copy .*own writes it only later/,
  ],
  "a rule's copy, and a Gateway's writer": [onRule(teamCopy) + onGateway("tenant", tenant())],
});

describeRule("refused-challenge", {
  "a Gateway's login": [gateway + onGateway("login", basicAuth) + shop(challenge), /^login .*\nshop spec.rules\[0\]/],
  "a Gateway's allowlist": [gateway + onGateway("lan", allowing("10.0.0.0/8")) + shop(challenge), /^lan /],
  "a login with the exception": [excepting({ path: { value: "/.well-known/acme-challenge" } }) + shop(challenge)],
  "a login for HTTPS only": [both + secureLogin + shop(challenge)],
});

const cors = (origin: string, allowCredentials = true) =>
  shop(rule("/", "app", [{ type: "CORS", cors: { allowOrigins: [origin], allowCredentials } }]));
const corsFilter = (matcher: object) =>
  opaque("cors", "CorsPolicy", { allowOriginStringMatch: [matcher], allowCredentials: true });

const gatewayLimit = onGateway("limit", { localRateLimit: { requests: 1, per: "1h" } });

describeRule("refused-preflight", {
  "a Gateway's login": [gateway + onGateway("login", { jwt }) + cors("https://a.io")],
  "a listener's login before its allowlist": [
    listingAtGateway({ login: { jwt }, lan: allowing("10.0.0.0/8") }) + cors("https://a.io"),
    /edge\/login, refuses them first; list HTTPFilter edge\/lan before/,
  ],
  "a Gateway with a cors filter": [
    gateway +
      onGateway("login", { jwt }) +
      onGateway("cors", corsFilter({ exact: "https://a.io" })) +
      cors("https://a.io"),
  ],
  "a Gateway's limit": [gateway + gatewayLimit + cors("https://a.io"), /a 429 of .*edge\/limit, lacks the rule's CORS/],
  "a Gateway's limit with a cors filter": [
    gateway + gatewayLimit + onGateway("cors", corsFilter({ exact: "https://a.io" })) + cors("https://a.io"),
  ],
  "a Gateway's limit without CORS": [gateway + gatewayLimit + shop(rule("/"))],
  "a login that excepts OPTIONS": [excepting({ methods: ["OPTIONS"] }) + cors("https://a.io")],
});

describeRule("any-origin", {
  "all origins": [gateway + cors("*"), /cors.allowOrigins/],
  "all origins with HTTPS": [gateway + cors("https://*"), /cors.allowOrigins/],
  "an expression for all origins": [
    onRule(corsFilter({ safeRegex: { regex: "https://.*" } })),
    /^own spec.typedConfig/,
  ],
  "all origins without credentials": [gateway + cors("*", false)],
  subdomains: [gateway + cors("https://*.a.io")],
});

const policy = (action: string, parts: object) => ({ rbac: { action, policies: [{ name: "p", ...parts }] } });
const denying = (permission: object) =>
  onRule(
    opaque("rbac", "RBACPerRoute", {
      rbac: { rules: { action: "DENY", policies: { p: { principals: [{ any: true }], permissions: [permission] } } } },
    }),
  );

describeRule("literal-star", {
  "a path": [onRule(policy("ALLOW", { permissions: [{ pathPrefix: "/admin/*" }] })), /permissions\[0\].pathPrefix/],
  "a claim": [
    onGateway("login", { jwt }) +
      onRule(policy("ALLOW", { principals: [{ claim: { name: "email", value: "*@a.io" } }] })),
    /claim.value/,
  ],
  "the opaque form": [
    denying({ notRule: { urlPath: { path: { prefix: "/admin/*" } } } }),
    /policy p: \* is not a wildcard/,
  ],
  "a media range": [onRule(policy("ALLOW", { permissions: [{ header: { name: "accept", value: "*/*" } }] }))],
  "a denied path": [onRule(policy("DENY", { permissions: [{ pathPrefix: "/admin/*" }] }))],
  "a path that the opaque form denies": [denying({ urlPath: { path: { prefix: "/admin/*" } } })],
});

const onService = (spec: object) => gateway + filter("own", { ...spec, targetRefs: [{ name: "app" }] });
const forPaths = (action: string, ...paths: readonly string[]) =>
  onService(policy(action, { permissions: paths.map((pathPrefix) => ({ pathPrefix })) }));
const rewriting = (from: string, path: object) => rule(from, "app", [{ type: "URLRewrite", urlRewrite: { path } }]);
const replacing = (from: string, to: string) => rewriting(from, { type: "ReplacePrefixMatch", replacePrefixMatch: to });

const denyingAdmin = gateway + onGateway("deny", policy("DENY", { permissions: [{ pathPrefix: "/admin" }] }));

describeRule("rewritten-path", {
  "a stripped prefix": [
    forPaths("DENY", "/admin") + shop(replacing("/shop", "/")),
    /shop\/shop spec.rules\[0\] rewrites \/shop\/admin to \/admin,/,
  ],
  "a full path": [
    forPaths("DENY", "/admin") + shop(rewriting("/a", { type: "ReplaceFullPath", replaceFullPath: "/admin/b" })),
    /\/a to \/admin\/b/,
  ],
  "a way out of the allowed paths": [forPaths("ALLOW", "/public") + shop(replacing("/public", "/")), /\/public to \/,/],
  "a policy of the Gateway": [
    denyingAdmin + shop(replacing("/de", "/"), rule("/")),
    /rewrites \/de\/admin to \/admin,/,
  ],
  "a policy of the Gateway for another backend": [denyingAdmin + shop(replacing("/de", "/"), rule("/", "other"))],
  "a policy with both paths": [forPaths("DENY", "/admin", "/shop/admin") + shop(replacing("/shop", "/"))],
  "a policy with the client's path": [forPaths("DENY", "/shop/admin") + shop(replacing("/shop", "/"))],
  "a rewrite to other paths": [forPaths("DENY", "/admin") + shop(replacing("/shop", "/v2"))],
  "a path that another rule takes": [forPaths("DENY", "/admin") + shop(replacing("/shop", "/"), rule("/shop/admin"))],
});

const credential = onService({
  backendCredential: { header: { name: "x-key", valueFrom: { name: "key", key: "key" } } },
});

describeRule("open-credential", {
  "a rule without a guard": [credential + shop(rule("/")), /credential of HTTPFilter shop\/own/],
  "a Gateway that the files lack": [credential.replace(gateway, "") + shop(rule("/"))],
  "a rule with a login": [credential + login + shop(admin)],
  "a public route": [credential + asPublic(shop(rule("/")))],
});

const removing = (name: string) =>
  gateway +
  onGateway("login", naming) +
  onGateway("strip", { headerMutation: { request: { remove: [name] } } }) +
  shop(rule("/"));

describeRule("removed-identity", {
  "the user's header": [removing("X-User"), /^strip .*its header x-user/],
  "the password": [removing("authorization")],
});

const setting = (value: string) =>
  gateway +
  shop(rule("/", "app", [{ type: "RequestHeaderModifier", requestHeaderModifier: { set: [{ name: "x-a", value }] } }]));

describeRule("literal-variable", {
  "a header's value": [setting("id-%REQ(x-b)%"), /set\[0\].value: %REQ\(x-b\)% is sent/],
  "the client's address": [setting("%DOWNSTREAM_REMOTE_ADDRESS%"), /headerMutation/],
  "encoded text": [setting("%C3%A9%EFBC%20 100%")],
  "a group of a regex": [setting("/$1/x"), /set\[0\].value: \$1 is sent as literal text/],
  "a group in headerMutation": [
    shop(rule("/", "app")) +
      manifest("HTTPFilter", "shop/prefix", {
        targetRefs: [{ kind: "HTTPRoute", name: "shop" }],
        headerMutation: { response: { add: [{ name: "x-a", value: "/$2" }] } },
      }),
    /response.add\[0\].value: \$2 is sent/,
  ],
  "prices and hashes": [setting("$10 $1.50 $2y$05$abc $1$salt")],
});

const withClass = (spec: object) =>
  manifest("MeshConfig", "gatewright-system/settings", spec) +
  `\n---\n${manifestText(
    "GatewayClass",
    { name: "gatewright" },
    {
      spec: {
        controllerName: "gatewright.dev/gateway-controller",
        parametersRef: {
          group: "config.aether.io",
          kind: "MeshConfig",
          name: "settings",
          namespace: "gatewright-system",
        },
      },
    },
  )}\n---\n`;

const fingerprinting = onRule({
  headerMutation: { request: { set: [{ name: "x-ja4", value: "%TLS_JA4_FINGERPRINT%" }] } },
});

describeRule("empty-fingerprint", {
  "a Gateway that has switched them off": [
    fingerprinting + withClass({ clients: { tlsFingerprints: false } }),
    /empty at Gateway edge\/web; remove clients.tlsFingerprints: false/,
  ],
  "a Gateway without the setting": [fingerprinting],
});

const notLogging = (ref: object) =>
  gateway +
  shop(rule("/", "app")) +
  withClass({ telemetry: { accessLog: { exceptRoutes: [{ name: "shop", ...ref }] } } });

describeRule("unknown-logged-route", {
  "a forgotten namespace": [notLogging({}), /exceptRoutes\[0\]: .*no route gatewright-system\/shop/],
  "a misspelled rule": [notLogging({ namespace: "shop", sectionName: "helth" }), /has no rule helth/],
  "a route that exists": [notLogging({ namespace: "shop" })],
});

const refusal = 'handle:respond({[":status"] = "403"}, "")';

const lua = (handler: string, name: string, more: object = {}) =>
  manifest("HTTPFilter", "gatewright-system/lua", {
    lua: { inlineCode: `function envoy_on_${handler}(h) h:headers():replace("${name}", "/") end`, ...more },
  });

describeRule("fixed-header", {
  "the host": [lua("request", ":authority"), /line 1: a script cannot change :authority/],
  "a forwarding header": [lua("request", "X-Forwarded-For"), /x-forwarded-for/],
  "the path": [lua("request", ":path"), /set allowPathChange/],
  "the path with allowPathChange": [lua("request", ":path", { allowPathChange: true })],
  "a response": [lua("response", "x-envoy-upstream-service-time")],
});

const dns = (sectionName?: string) =>
  manifest("Service", "shop/dns", {
    ports: ["TCP", "UDP"].map((protocol) => ({ name: protocol.toLowerCase(), port: 53, protocol })),
  }) + manifest("ServicePolicy", "shop/dns", { targetRefs: [{ name: "dns", sectionName }], proxyProtocol: "V2" });

describeRule("unused-for-udp", { "a whole Service": [dns(), /UDP port 53/], "its port for TCP": [dns("tcp")] });

const tuned = (spec: object, name = "app") =>
  manifest("ServicePolicy", "shop/own", { targetRefs: [{ name }], ...spec });
const served = gateway + shop(rule("/"));
const overTcp =
  gatewayWith([listener("TCP", 90)]) +
  manifest("TCPRoute", "shop/tcp", { parentRefs, rules: [{ backendRefs: [{ name: "app", port: 80 }] }] });
const withClients = (clients: object, port = 80) =>
  gatewayWith([listener("HTTP", port)], {
    infrastructure: { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "own" } },
  }) + manifest("MeshConfig", "edge/own", { clients });
const [pings, toClusterIp] = [{ http2: { pingInterval: "9s" } }, { routeTo: "ClusterIP" }];

describeRule("futile-setting", {
  "pings over HTTP/1.1": [served + tuned(pings), /pingInterval: .* needs HTTP\/2/],
  "pings over HTTP/2": [served + tuned({ ...pings, protocol: "HTTP2", maxConnectionAge: "1m" })],
  "ALPN without TLS": [served + tuned({ protocol: "Auto" }), /spec.protocol: .* TLS/],
  "a write timeout for HTTP": [served + tuned({ tcpWriteTimeout: "1m" }), /a TCPRoute or TLSRoute/],
  "an age for TCP": [overTcp + tuned({ maxConnectionAge: "1m" }), /tcpMaxConnectionAge/],
  "reported load for TCP": [overTcp + tuned({ loadBalancing: { algorithm: "BackendUtilization" } }), /RoundRobin/],
  "a cluster IP that the cluster will assign": [served + tuned(toClusterIp)],
  "the cluster IP of a Service that the files lack": [gateway + shop(rule("/", "far")) + tuned(toClusterIp, "far")],
  "the cluster IP of a headless Service": [
    manifest("Service", "shop/bare", { clusterIP: "None", ports: [{ port: 80 }] }) + tuned(toClusterIp, "bare"),
    /has no cluster IP/,
  ],
  "the cluster IP in our mesh": [
    `${served + tuned(toClusterIp)}\n---\n{apiVersion: gateway.networking.x-k8s.io/v1alpha1, kind: XMesh, metadata: {name: mesh}, spec: {controllerName: ${options.controllerName}}}`,
    /mesh is enabled/,
  ],
  "sessions at a cluster IP": [
    gateway + shop(rule("/", "app", [], { sessionPersistence: { cookie: {} } })) + tuned(toClusterIp),
    /do not stick to a pod/,
  ],
  "a port for HTTPS without a listener": [withClients({ httpsPorts: [443] }), /no listener has port 443/],
  "a port for HTTPS in a PROXY header": [withClients({ httpsPorts: [443], proxyProtocol: "Required" })],
});

const filtered = (spec: object) => filter("own", spec) + shop(rule("/", "app", ["own"]));

const limited = (limits: object, clients = {}, ports = [80]) =>
  gatewayWith(
    ports.map((port) => ({ ...listener("HTTP", port), name: `http${port}` })),
    {
      infrastructure: { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "own" } },
    },
  ) + manifest("MeshConfig", "edge/own", { proxy: { resources: { limits } }, clients });
const scripted =
  withClass({ trafficExtensions: { luaNamespaces: ["shop"] } }) +
  filtered({ lua: { inlineCode: "function envoy_on_response(handle) end" } });

const limitOf = (limit: object) => ({ localRateLimit: { requests: 10, ...limit } });
const countedOn = (ports: number[], memory: string, limit: object) =>
  limited({ memory }, {}, ports) + filtered(limitOf(limit));
const inRules = (count: number, limit: object) =>
  limited({ memory: "256Mi" }) +
  filter("own", limitOf(limit)) +
  Array.from({ length: count }, (_, index) => route(`shop/r${index}`, [rule(`/${index}`, "app", ["own"])])).join("");
function inOneRule(...specs: readonly object[]) {
  const names = specs.map((_, index) => `own${index}`);
  const filters = specs.map((spec, index) => filter(`own${index}`, spec));
  return limited({ memory: "256Mi" }) + filters.join("") + shop(rule("/", "app", names));
}
const behindLogin = (exceptedHost: string) =>
  limited({ memory: "256Mi" }) +
  onGateway("login", { ...basicAuth, except: [{ hostnames: [exceptedHost] }] }) +
  onGateway("outer", limitOf(byHeader)) +
  shop(rule("/", "app")) +
  route("shop/admin", [rule("/", "app")], "admin.io");
const ofHeader = { requestHeaders: { headerName: "x-key", descriptorKey: "key" } };
const remembering = (maxDynamicDescriptors: number, action: object = { remoteAddress: {} }) => {
  const [tokenBucket, always] = [{ maxTokens: 10, fillInterval: "1s" }, { defaultValue: { numerator: 100 } }];
  const typedConfig = {
    "@type": "type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit",
    statPrefix: "own",
    tokenBucket,
    filterEnabled: always,
    filterEnforced: always,
    rateLimits: [{ actions: [action] }],
    descriptors: [{ entries: [{ key: "remoteAddress" in action ? "remote_address" : "key" }], tokenBucket }],
    maxDynamicDescriptors,
  };
  return { filter: "envoy.filters.http.local_ratelimit", typedConfig };
};
const [byAddress, byHeader] = [{ perClient: { ipv6PrefixLength: 64 } }, { keys: { headers: ["x-key"] } }];

const onFastPath = (...limits: readonly object[]) =>
  limited({ memory: "256Mi" }) +
  limits.map((limit, index) => onGateway(`outer${index}`, limitOf(limit))).join("") +
  shop(rule("/", "app"));

describeRule("memory-limit", {
  "a limit by address on the fast path": [onFastPath(byAddress)],
  "two limits of a Gateway, where the first has its own": [
    onFastPath(byAddress, { ...byAddress, requests: 20 }),
    /279 MiB/,
  ],
  "a limit by address in little memory": [
    countedOn([80], "128Mi", byAddress),
    /remembers can need .* 173 MiB, but Envoy has 128/,
  ],
  "a limit by address on two ports": [countedOn([80, 81], "256Mi", byAddress)],
  "a limit by header on one port": [countedOn([80], "256Mi", byHeader)],
  "a limit by header on two ports": [countedOn([80, 81], "256Mi", byHeader), /279 MiB/],
  "a limit between two fill times": [countedOn([80], "256Mi", { ...byAddress, per: "3s" }), /289 MiB/],
  "20 rules that limit by header": [inRules(20, byHeader)],
  "20 rules that limit by header, between two fill times": [inRules(20, { ...byHeader, per: "3s" }), /491 MiB/],
  "a limit by header on a Gateway whose trusted proxies have a filter chain of their own": [
    limited({ memory: "256Mi" }, { trustedProxies: { addresses: ["10.0.0.0/8"] } }) + filtered(limitOf(byHeader)),
    /289 MiB/,
  ],
  "20 rules that limit by address": [inRules(20, byAddress)],
  "a limit by header on a rule, and one on the Gateway": [
    countedOn([80], "256Mi", byHeader) + onGateway("outer", limitOf(byHeader)),
    /279 MiB/,
  ],
  "a limit by header that is enforced, and one that is audited": [
    inOneRule(limitOf(byHeader), limitOf({ ...byHeader, mode: "AUDIT" })),
    /289 MiB/,
  ],
  "two limits by header with one fill time": [inOneRule(limitOf(byHeader), limitOf({ ...byHeader, requests: 20 }))],
  "a limit by header on each side of a login": [inOneRule(limitOf(byHeader), basicAuth, limitOf(byHeader)), /279 MiB/],
  "a limit behind a login that all hosts run": [behindLogin("other.io")],
  "a limit behind a login that one of two hosts skips": [behindLogin("shop.io"), /289 MiB/],
  "two limits by header behind a login": [inOneRule(basicAuth, limitOf(byHeader), limitOf(byHeader))],
  "20 rules that limit by header with globalRateLimit": [
    inRules(20, byHeader).replaceAll("localRateLimit", "globalRateLimit"),
  ],
  "an opaque limit that remembers a million clients": [inOneRule(remembering(1e6)), /1233 MiB/],
  "an opaque limit that remembers a thousand clients": [inOneRule(remembering(1e3))],
  "an opaque limit that keeps the whole header of a thousand clients": [
    inOneRule(remembering(1e3, ofHeader)),
    /own0 spec.typedConfig: .* can take 251 MiB .* use localRateLimit, which keeps only a digest/,
  ],
  "the same, if headers are short": [
    limited({ memory: "256Mi" }, { maxRequestHeadersKiB: 16 }) + filtered(remembering(1e3, ofHeader)),
  ],
  "long keys without a memory limit": [
    limited({ memory: "0" }) + filtered(remembering(1e4, ofHeader)),
    /can need 2506 MiB of Envoy's heap, which is limited to 2048 MiB/,
  ],
  "a limit without keys": [countedOn([80], "128Mi", {})],
  "a cache in 64 workers": [
    limited({ cpu: "64", memory: "2Gi" }) + filtered({ cache: {} }),
    /64 workers, each with a cache of 32 MiB, needs a memory limit of 9216 MiB, but has 2048 MiB/,
  ],
  "a cache in two workers": [limited({ memory: "2Gi" }) + filtered({ cache: {} })],
  "a cache without a memory limit": [limited({ cpu: "64", memory: "0" }) + filtered({ cache: {} })],
  "64 workers with one script": [limited({ cpu: "64", memory: "2Gi" }) + scripted],
  "a script in workers that barely fit": [limited({ cpu: "64", memory: "100Mi" }) + scripted, /1 Lua script,/],
  "large buffers for clients": [
    limited({ memory: "256Mi" }, { bufferSize: "1Mi" }),
    /1000 paused downloads need a memory limit of 1912 MiB, but Envoy has 256 MiB.* lower clients\.bufferSize/,
  ],
  "large buffers that fit": [limited({ memory: "2Gi" }, { bufferSize: "1Mi" })],
  "the default buffer, spelled out": [limited({ memory: "80Mi" }, { bufferSize: "32Ki" })],
});

describe("the rate limits of fifty teams on one listener", () => {
  const fillTimes = ["1s", "10s", "1m", "1h", "24h"];
  const teams = Array.from({ length: 50 }, (_, team) => [
    ...fillTimes.map((per) => manifest("HTTPFilter", `team-${team}/${per}`, limitOf({ ...byHeader, per }))),
    manifest("Service", `team-${team}/app`, { ports: [{ name: "http", port: 80 }] }),
    route(
      `team-${team}/api`,
      fillTimes.map((per) => rule(`/${per}`, "app", [per])),
      `team-${team}.io`,
    ),
  ]);
  const warned = (more = "") =>
    findingsOf(limited({ memory: "2Gi" }) + teams.flat().join("") + more)
      .filter((each) => each.rule === "memory-limit" || each.severity === "error")
      .map(({ kind, namespace }) => `${kind} in ${namespace}`);

  it("fit into the default memory limit, with five limits each", () => assert.deepEqual(warned(), []));

  it("get no warning for another team's limit that does not fit", () =>
    assert.deepEqual(warned(service + filtered(remembering(1e4, ofHeader))).toSorted(), [
      "Gateway in edge",
      "HTTPFilter in shop",
    ]));
});

describeRule("hindered-filter", {
  "a login that loses its port": [withClients({ stripHostPort: true }, 8080) + filtered({ oidc }), /stripHostPort/],
  "a login on the usual port": [withClients({ stripHostPort: true }) + filtered({ oidc })],
  "a filter that waits for the body": [
    withClients({ expectContinue: "Backend" }) +
      filtered({ externalProcessor: { backendRef: { name: "app", port: 80 }, request: { body: "Buffered" } } }),
    /100 Continue/,
  ],
  "a limit of the body": [withClients({ expectContinue: "Backend" }) + filtered({ bodyLimit: { maxSize: "1Mi" } })],
});

it("translate prints a warning of a Gateway's filter, and exits with 0", async () => {
  const io = captureIo(gateway + onGateway("own", policy("ALLOW", { permissions: [{ path: "/*" }] })));
  assert.equal(await runCli(["translate", "-"], io), 0, io.complaints());
  assert.match(io.complaints(), /^warning: .* is not a wildcard/);
});

const moving = (from: string, replacePrefixMatch: string, backend = "app", guards: readonly string[] = []) =>
  rule(from, backend, [
    ...guards,
    { type: "URLRewrite", urlRewrite: { path: { type: "ReplacePrefixMatch", replacePrefixMatch } } },
  ]);

describeRule("guarded-rewrite", {
  "a rewrite that includes a guarded path": [hiding(admin, moving("/open", "/shop")), /need that guard/],
  "a rewrite to a guard that judges paths": [
    filter("own", policy("DENY", { permissions: [{ pathPrefix: "/admin/a" }] })) +
      hiding(rule("/admin", "app", ["own", "login"]), moving("/open", "/")),
    /returns 403/,
  ],
  "a rewrite to several guarded rules": [
    hiding(...["/a", "/b", "/c", "/d"].map((path) => rule(path, "app", ["login"])), moving("/open", "/")),
    /rules\[0\] and .*rules\[1\] and .*rules\[2\] and 1 more rule guard at/,
  ],
  "a rewrite to rules that need different steps": [
    filter("own", { directResponse: { status: 403 } }) +
      hiding(rule("/aa", "app", ["login"]), rule("/b", "", ["own"]), moving("/open", "/"), rule("/")),
    /^(?=.*rules\[0\] guards [^\n]*need that guard)(?=.*rules\[1\] guards [^\n]*returns 403)/s,
  ],
  "a rewrite to a guarded path": [hiding(admin, moving("/open", "/shop/admin/a")), /without that guard/],
  "one pattern in an open and a guarded rule": [
    filter("strip", { pathRewrite: { pattern: "^/shop(/|$)(.*)", replacement: "/$2" } }) +
      hiding(rule("/shop", "app", ["strip"]), rule("/shop/admin", "app", ["login", "strip"])),
  ],
  "a rewrite to other paths": [hiding(admin, moving("/open", "/docs"))],
  "a rewrite with the guard": [hiding(admin, moving("/open", "/", "app", ["login"]))],
  "guarded paths with their own rule": [hiding(moving("/app/admin", "/admin", "app", ["login"]), moving("/app", "/"))],
  "an open part of a guarded application": [hiding(rule("/", "app", ["login"]), moving("/status", "/healthz"))],
});

const server = { backendRef: { name: "app", port: 80 } };
const sharing = (spec: object, ...rules: readonly object[]) =>
  withClass({ trafficExtensions: { luaNamespaces: ["shop"] } }) + filter("own", spec) + hiding(...rules);
const [guarded, copy] = [rule("/admin", "app", ["own"]), moving("/de", "/", "app", ["own"])];
const processor = { externalProcessor: server };
const refusingBy = (name: string) => `if handle:headers():get("${name}") == "/admin" then ${refusal} end`;
const scriptBy = (name: string) => ({
  lua: { inlineCode: `function envoy_on_request(handle) ${refusingBy(name)} end` },
});

describeRule("unseen-rewrite", {
  "a processor": [sharing(processor, guarded, copy), /^own .*before .*rules\[1\] rewrites them to .*rules\[0\]/],
  "a script that refuses by the path, and runs twice": [sharing(scriptBy(":path"), guarded, copy)],
  "a TrafficExtension that reads the path": [
    script(refusingBy(":path")) + hiding(rule("/"), moving("/de", "/")),
    /^shop spec.rules\[1\]: TrafficExtension gatewright-system\/script sees/,
  ],
  "a script that reads a header": [sharing(scriptBy("x-page"), guarded, copy)],
  "a TrafficExtension that reads a header": [script(refusingBy("x-page")) + hiding(rule("/"), moving("/de", "/"))],
  "forwardAuth, which asks again": [sharing({ forwardAuth: server }, guarded, copy)],
  "a rewrite to other paths": [sharing(processor, guarded, moving("/de", "/shop", "app", ["own"]))],
  "a rewrite for another backend": [sharing(processor, guarded, moving("/de", "/", "other", ["own"]))],
  "two prefixes of one application": [sharing(processor, copy, moving("/en", "/", "app", ["own"]))],
});

const ignoringCase = (path: string) =>
  withClass({ paths: { case: "Insensitive" }, trafficExtensions: { luaNamespaces: ["shop"] } }) +
  gateway +
  shop(rule("/a", "app", ["own"])) +
  filter("own", {
    lua: {
      inlineCode: `function envoy_on_request(h) if ${path} == "/a/b" then h:respond({[":status"] = "403"}, "") end end`,
    },
  });

describeRule("path-case", {
  "a script that compares the path": [ignoringCase('h:headers():get(":path")'), /also matches \/A, and the script/],
  "a script that ignores case too": [ignoringCase('h:headers():get(":path"):lower()')],
});

const hashing = (name: string, hashAcrossBackends?: boolean, type = "ClientAddress") =>
  manifest("ServicePolicy", `shop/${name}`, {
    targetRefs: [{ name }],
    loadBalancing: { algorithm: "Maglev", hashBy: [{ type }], hashAcrossBackends },
  });
const canary = (weight: number, more: object = {}) =>
  gateway +
  manifest("Service", "shop/next", { ports: [{ name: "http", port: 80 }] }) +
  shop(
    rule("/", "", [], {
      backendRefs: [
        { name: "app", port: 80 },
        { name: "next", port: 80, weight },
      ],
      ...more,
    }),
  );

describeRule("unhashed-backends", {
  "a hash beside a canary": [canary(1) + hashing("app"), /backendRefs\[0\]: .*set loadBalancing\.hashAcrossBackends/],
  "two different hashes": [
    canary(1) + hashing("app", true) + hashing("next", true, "Path"),
    /backendRefs\[1\]: .*the hashBy of backendRefs\[0\] chooses the backend/,
  ],
  "a hash across backends": [canary(1) + hashing("app") + hashing("next", true)],
  "a hash that is meant only for pods": [canary(1) + hashing("app", false)],
  "a canary without weight": [canary(0) + hashing("app")],
  "a rule with sessions": [canary(1, { sessionPersistence: { cookie: {} } }) + hashing("app")],
});

const trusting = (...additionalOrigins: readonly object[]) =>
  gateway +
  filter(
    "csrf",
    opaque("csrf", "CsrfPolicy", { filterEnabled: { defaultValue: { numerator: 100 } }, additionalOrigins }),
  ) +
  shop(rule("/", "app", ["csrf"]));

describeRule("futile-setting", {
  "a trusted origin with a scheme": [
    trusting({ exact: "a.io" }, { exact: "https://a.io" }, { safeRegex: { regex: "^https?://.*" } }),
    /additionalOrigins\[1\] never matches.*\n.*additionalOrigins\[2\] never matches/,
  ],
  "trusted hosts": [trusting({ exact: "a.io:8443" }, { suffix: ".a.io" }, { safeRegex: { regex: "https://b|c" } })],
});
