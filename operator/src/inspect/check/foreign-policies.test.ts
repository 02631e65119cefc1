import assert from "node:assert/strict";
import { check } from "./check.ts";

const object = (apiVersion: string, kind: string, name: string, spec: object, namespace = "shop") => ({
  apiVersion,
  kind,
  metadata: { name, namespace },
  spec,
});
const api = "gateway.networking.k8s.io";
const gateway = (name: string, gatewayClassName = "gatewright") =>
  object(`${api}/v1`, "Gateway", name, { gatewayClassName, listeners: [{ name: "http", port: 80, protocol: "HTTP" }] });
const route = (parents: readonly string[], rule = {}) =>
  object(`${api}/v1`, "HTTPRoute", "wiki", { parentRefs: parents.map((name) => ({ name })), rules: [rule] });
const [onRoute, onGateway] = [
  { targetRefs: [{ group: api, kind: "HTTPRoute", name: "wiki" }] },
  { targetRefs: [{ group: api, kind: "Gateway", name: "web" }] },
];
const ofEnvoy = (kind: string, spec: object) => object("gateway.envoyproxy.io/v1alpha1", kind, "x", spec);
const ofIstio = (kind: string, spec: object, namespace?: string) =>
  object("security.istio.io/v1", kind, "x", spec, namespace);
const middleware = (spec: object) => object("traefik.io/v1alpha1", "Middleware", "guard", spec);
const filter = (spec: object) => object("config.aether.io/v1", "HTTPFilter", "f", spec);
const login = ofEnvoy("SecurityPolicy", { ...onRoute, basicAuth: {} });
const basicAuth = { basicAuth: { usersFrom: { name: "users" } } };
const [web, wiki] = [gateway("web"), route(["web"])];

/** What `check` says of the last object. */
function findingOf(...values: readonly { readonly kind: string }[]): string {
  const { findings } = check([{ name: "in", values }], {
    channel: "experimental",
    isComplete: false,
    controllerName: "gatewright.dev/gateway-controller",
    gatewayClass: "gatewright",
    rootNamespace: "gatewright-system",
    nowMs: 0,
  });
  const found = findings.filter(({ kind }) => kind === values.at(-1)?.kind);
  return found.map(({ severity, message }) => severity + message.replace(/^.* has no effect/, "")).join("\n");
}

const open = (routes: string, substitute: string) =>
  `error: ${routes} will be open, unless ${substitute} takes its place`;
const wikiLacks = (form: string) => open("HTTPRoute shop/wiki", `an HTTPFilter with ${form}`);
const clientCA = "the listener's option gatewright.dev/client-ca";
const twoListeners = object(`${api}/v1`, "Gateway", "web", {
  gatewayClassName: "gatewright",
  listeners: [80, 81].map((port) => ({ name: `p${port}`, port, protocol: "HTTP" })),
});
const twoRules = { ...wiki, spec: { ...wiki.spec, rules: [{ name: "a" }, { matches: [{ path: { value: "/b" } }] }] } };
const [onRule, onListener] = [
  { targetRefs: [{ ...onRoute.targetRefs[0], sectionName: "a" }] },
  { targetRefs: [{ ...onGateway.targetRefs[0], sectionName: "p80" }] },
];
const ingressRoute = (name: string) =>
  object("traefik.io/v1alpha1", "IngressRoute", "guard", { routes: [{ middlewares: [{ name }] }] });
const ofEntryPoint = open("routes that get it from an entry point", "an HTTPFilter with rbac");
const withMetadata = <T extends { metadata: object }>(base: T, more: object) => ({
  ...base,
  metadata: { ...base.metadata, ...more },
});
const imported = (spec: object, from = "SecurityPolicy shop/x") =>
  withMetadata(filter({ ...onRoute, ...spec }), { annotations: { "gatewright.dev/imported-from": from } });
const twoGuards = ofEnvoy("SecurityPolicy", { ...onRoute, basicAuth: {}, authorization: {} });
const plugin = ofEnvoy("EnvoyExtensionPolicy", { ...onGateway, wasm: [{}] });
const extension = (spec: object) =>
  object("extensions.istio.io/v1alpha1", "TrafficExtension", "e", { wasm: { url: "oci://a.example/b" }, ...spec });
const [lacksPlugin, podsOf] = [
  open("HTTPRoute shop/wiki", "a TrafficExtension"),
  (name: string) => ({ selector: { matchLabels: { [`${api}/gateway-name`]: name } } }),
];
const ofYear = (year: number, spec: object) =>
  withMetadata(ofEnvoy("SecurityPolicy", spec), { name: `of-${year}`, creationTimestamp: `${year}-01-01T00:00:00Z` });
const [older, guarded] = [ofYear(2020, { ...onRoute, basicAuth: {} }), filter({ ...onRoute, ...basicAuth })];

describe("check of other implementations' policies", () => {
  const cases: readonly (readonly [name: string, expected: string, ...{ readonly kind: string }[]])[] = [
    ["a login of a route", wikiLacks("basicAuth"), web, wiki, login],
    [
      "a route that a chart writes",
      open("HTTPRoute shop/wiki (not among the files)", "an HTTPFilter with basicAuth"),
      web,
      login,
    ],
    [
      "a selector that matches no route in the files",
      open("the HTTPRoutes that it selects (not among the files)", "an HTTPFilter with oidc"),
      web,
      ofEnvoy("SecurityPolicy", { targetSelectors: [{ kind: "HTTPRoute" }], oidc: {} }),
    ],
    [
      "a Gateway without routes",
      open("the routes of Gateway shop/web", "an HTTPFilter with jwt"),
      web,
      ofEnvoy("SecurityPolicy", { ...onGateway, jwt: {} }),
    ],
    [
      "the old Gateway of a route with two parents",
      wikiLacks("rbac"),
      gateway("web", "eg"),
      gateway("new"),
      route(["web", "new"]),
      ofEnvoy("SecurityPolicy", { ...onGateway, authorization: {} }),
    ],
    [
      "a route that is not ours yet",
      wikiLacks("basicAuth").replace("error", "warning"),
      gateway("web", "eg"),
      gateway("new"),
      wiki,
      login,
    ],
    ["a substitute that targets the route", "warning", web, filter({ ...onRoute, ...basicAuth }), login],
    ["a substitute that targets the Gateway", "warning", web, wiki, filter({ ...onGateway, ...basicAuth }), login],
    [
      "a substitute for one of two rules",
      wikiLacks("basicAuth"),
      web,
      twoRules,
      filter({ ...onRule, ...basicAuth }),
      login,
    ],
    [
      "a substitute for one of two listeners",
      wikiLacks("basicAuth"),
      twoListeners,
      wiki,
      filter({ ...onListener, ...basicAuth }),
      login,
    ],
    [
      "a substitute for the policy's rule",
      "warning",
      web,
      twoRules,
      filter({ ...onRule, ...basicAuth }),
      ofEnvoy("SecurityPolicy", { ...onRule, basicAuth: {} }),
    ],
    [
      "a substitute for the policy's listener",
      "warning",
      twoListeners,
      wiki,
      filter({ ...onListener, ...basicAuth }),
      ofEnvoy("SecurityPolicy", { ...onListener, basicAuth: {} }),
    ],
    [
      "a substitute on the new Gateway of a route",
      "warning",
      gateway("old", "eg"),
      web,
      route(["old", "web"]),
      filter({ ...onGateway, ...basicAuth }),
      ofEnvoy("SecurityPolicy", { targetRefs: [{ kind: "Gateway", name: "old" }], basicAuth: {} }),
    ],
    [
      "a filter that only audits",
      wikiLacks("rbac"),
      web,
      wiki,
      filter({ ...onRoute, rbac: { mode: "AUDIT", policies: [{ name: "all" }] } }),
      ofEnvoy("SecurityPolicy", { ...onRoute, authorization: {} }),
    ],
    [
      "a substitute for a guard of an unknown kind",
      "warning",
      web,
      wiki,
      filter({ ...onRoute, ...basicAuth }),
      object("kuadrant.io/v1", "AuthPolicy", "x", onRoute),
    ],
    ["an imported filter for one of two guards", wikiLacks("rbac"), web, wiki, imported(basicAuth), twoGuards],
    ["an imported filter that is no guard", wikiLacks("basicAuth"), web, wiki, imported({ compression: {} }), login],
    [
      "a filter that refuses all requests",
      "warning",
      web,
      wiki,
      imported({ rbac: { action: "DENY", policies: [{ name: "all" }] } }),
      twoGuards,
    ],
    [
      "an authorization that refuses nobody",
      "warning",
      web,
      wiki,
      guarded,
      ofEnvoy("SecurityPolicy", { ...onRoute, basicAuth: {}, authorization: { defaultAction: "Allow" } }),
    ],
    ["an extension of the Gateway", "warning", web, wiki, extension(onGateway), plugin],
    ["an extension of the Gateway's pods", "warning", web, wiki, extension(podsOf("web")), plugin],
    ["an extension of other pods", lacksPlugin, web, wiki, extension(podsOf("other")), plugin],
    [
      "an extension of another Gateway",
      lacksPlugin,
      web,
      wiki,
      extension({ targetRefs: [{ group: api, kind: "Gateway", name: "other" }] }),
      plugin,
    ],
    [
      "a policy that has lost to an older one",
      "warning\nwarning",
      web,
      wiki,
      guarded,
      older,
      ofYear(2021, { ...onRoute, jwt: {} }),
    ],
    [
      "a selector that has lost to an older policy",
      "warning\nwarning",
      web,
      wiki,
      guarded,
      older,
      ofYear(2021, { targetSelectors: [{ kind: "HTTPRoute" }], jwt: {} }),
    ],
    [
      "the older of two policies",
      `${wikiLacks("jwt")}\nwarning`,
      web,
      wiki,
      guarded,
      older,
      ofYear(2019, { ...onRoute, jwt: {} }),
    ],
    [
      "a later policy for a rule",
      `${wikiLacks("jwt")}\nwarning`,
      web,
      twoRules,
      guarded,
      older,
      ofYear(2021, { ...onRule, jwt: {} }),
    ],
    [
      "a policy without an age whose rival is imported",
      "warning\nwarning",
      web,
      wiki,
      imported(basicAuth),
      login,
      ofYear(2021, { ...onRoute, jwt: {} }),
    ],
    ["a filter of another kind", wikiLacks("basicAuth"), web, wiki, filter({ ...onRoute, compression: {} }), login],
    [
      "a substitute for one of two guards",
      wikiLacks("rbac"),
      web,
      wiki,
      filter({ ...onRoute, ...basicAuth }),
      ofEnvoy("SecurityPolicy", { ...onRoute, basicAuth: {}, authorization: {} }),
    ],
    [
      "a patch that adds a guard",
      open("HTTPRoute shop/wiki", "an HTTPFilter"),
      web,
      wiki,
      ofEnvoy("EnvoyPatchPolicy", { ...onGateway, jsonPatches: [{ operation: { value: "envoy.filters.http.rbac" } }] }),
    ],
    [
      "CORS alone",
      "warning: HTTPRoute shop/wiki will be served without it, unless the CORS filter takes its place",
      web,
      wiki,
      ofEnvoy("SecurityPolicy", { ...onRoute, cors: {} }),
    ],
    [
      "a rate limit",
      wikiLacks("localRateLimit"),
      web,
      wiki,
      ofEnvoy("BackendTrafficPolicy", { ...onRoute, rateLimit: {} }),
    ],
    [
      "client certificates",
      open("HTTPRoute shop/wiki", clientCA),
      web,
      wiki,
      ofEnvoy("ClientTrafficPolicy", { ...onGateway, tls: { clientValidation: {} } }),
    ],
    ["Istio's authorization", wikiLacks("rbac"), web, wiki, ofIstio("AuthorizationPolicy", onGateway)],
    [
      "Istio's external authorization",
      wikiLacks("forwardAuth"),
      web,
      wiki,
      ofIstio("AuthorizationPolicy", { ...onGateway, action: "CUSTOM" }),
    ],
    [
      "Istio's selector for a Gateway's pods",
      wikiLacks("jwt"),
      web,
      wiki,
      ofIstio("RequestAuthentication", { selector: { matchLabels: { [`${api}/gateway-name`]: "web" } } }),
    ],
    ["Istio's policy for the Gateway's namespace", wikiLacks("rbac"), web, wiki, ofIstio("AuthorizationPolicy", {})],
    ["Istio's policy for another namespace", "", web, wiki, ofIstio("AuthorizationPolicy", {}, "other")],
    [
      "Istio's policy for other pods",
      "",
      web,
      wiki,
      ofIstio("AuthorizationPolicy", { selector: { matchLabels: { app: "a" } } }),
    ],
    [
      "a WasmPlugin that authenticates",
      open("HTTPRoute shop/wiki", "a TrafficExtension"),
      web,
      wiki,
      object("extensions.istio.io/v1alpha1", "WasmPlugin", "x", { phase: "AUTHN" }),
    ],
    [
      "a Middleware of a rule",
      wikiLacks("forwardAuth").replace("be open", "answer 500"),
      web,
      route(["web"], {
        filters: [{ type: "ExtensionRef", extensionRef: { group: "traefik.io", kind: "Middleware", name: "guard" } }],
      }),
      middleware({ forwardAuth: {} }),
    ],
    ["a Middleware that no rule names", ofEntryPoint, web, middleware({ ipAllowList: {} })],
    [
      "a Middleware of an IngressRoute",
      ofEntryPoint.replace("error", "warning"),
      web,
      ingressRoute("guard"),
      middleware({ ipAllowList: {} }),
    ],
    [
      "a Middleware whose name an IngressRoute only contains",
      ofEntryPoint,
      web,
      ingressRoute("guard-2"),
      middleware({ ipAllowList: {} }),
    ],
    [
      "Traefik's default TLSOption",
      open("HTTPRoute shop/wiki", clientCA),
      web,
      wiki,
      object("traefik.io/v1alpha1", "TLSOption", "default", { clientAuth: {} }, "traefik"),
    ],
  ];
  for (const [name, expected, ...objects] of cases)
    it(`judges ${name}`, () => assert.equal(findingOf(...objects), expected));

  it("only warns while no Gateway of ours is among the files", () =>
    assert.match(findingOf(wiki, login), /^warning: /));
});
