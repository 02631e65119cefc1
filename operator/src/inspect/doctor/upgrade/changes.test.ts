// The changes of requests that no condition shows, each beside a set-up that the upgrade leaves alone.
// ../checks/upgrade.test.ts has the whole check.
import assert from "node:assert/strict";
import { changesOf } from "../../../../../test/e2e/support/control-plane.ts";
import { makeCertificate } from "../../../../../test/support/certificates.ts";
import { bareManifest, filterRef, manifest } from "../../../../../test/support/manifest.ts";
import { closedBypassesOf, translateOnce } from "../../check/index.ts";
import { findAppliedSettings } from "./applied-settings.ts";
import type { RequestChange, TranslatedCluster } from "./change.ts";
import { findMovedGuards } from "./moved-guards.ts";

const controllerName = "gatewright.dev/gateway-controller";
const inShop = (kind: string, name: string, spec: object, more: object = {}) =>
  manifest(kind, { name, namespace: "shop", ...more }, { spec });
const secret = (name: string, stringData: object, more: object = {}) =>
  manifest("Secret", { name, namespace: "shop" }, { stringData, ...more });
const acknowledging = (name: string) => ({ annotations: { "gatewright.dev/acknowledge": name } });
const { certificate, privateKey } = makeCertificate({ dnsNames: ["shop.test"] });

const gateway = (more: object = {}) =>
  inShop("Gateway", "gw", { gatewayClassName: "c", listeners: [{ name: "web", port: 80, protocol: "HTTP" }], ...more });
const service = (more: object = {}) => inShop("Service", "app", { ports: [{ name: "http", port: 80 }], ...more });
const route = (name: string, rule: object = {}) =>
  inShop("HTTPRoute", name, {
    parentRefs: [{ name: "gw" }],
    hostnames: [`${name}.test`],
    rules: [{ backendRefs: [{ name: "app", port: 80 }], ...rule }],
  });
const listing = (...names: readonly string[]) => ({ filters: names.map((name) => filterRef(name)) });
const basicAuth = { usersFrom: { name: "users" }, forwardUserHeader: "x-user" };
const admitting = (principal: object) => ({ rbac: { policies: [{ name: "p", principals: [principal] }] } });
const atSite = { targetRefs: [{ kind: "HTTPRoute", name: "site" }] };

/** Later objects replace earlier ones of their name. */
function changesFoundBy(find: (cluster: TranslatedCluster) => readonly RequestChange[], ...objects: readonly object[]) {
  const parametersRef = { group: "config.aether.io", kind: "MeshConfig", name: "m", namespace: "shop" };
  const all = [
    bareManifest("GatewayClass", "c", { controllerName, parametersRef }),
    inShop("MeshConfig", "m", {}),
    secret("users", { ".htpasswd": "ann:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" }),
    gateway(),
    service(),
    ...objects,
  ].flatMap((each) => changesOf(JSON.stringify(each)));
  const options = { controllerName, rootNamespace: "shop", nowMs: 0, absent: [] };
  const cluster = translateOnce(all, { ...options, onBug: ({ error }) => assert.ifError(error) });
  return [...new Set(find(cluster).map(({ kind, key, what }) => `${kind} ${key}: ${what}`))].join("\n");
}

describe("the doctor, about the requests that an upgrade changes", () => {
  it("names the rule that loses another rule's identity header", () => {
    const found = (more: object) =>
      changesFoundBy(
        closedBypassesOf,
        inShop("HTTPFilter", "login", { basicAuth }, more),
        route("site", listing("login")),
        route("open"),
      );
    assert.match(found({}), /^HTTPRoute shop\/open: spec.rules\[0\] would remove a client's x-user, .*$/);
    assert.equal(found(acknowledging("forged-identity")), "");
  });

  it("names the match on a header that only one listener sets", () => {
    const listeners = [80, 81].map((port) => ({ name: `at-${port}`, port, protocol: "HTTP" }));
    const found = (target: object) =>
      changesFoundBy(
        closedBypassesOf,
        gateway({ listeners }),
        inShop("HTTPFilter", "login", { basicAuth, targetRefs: [{ kind: "Gateway", name: "gw", ...target }] }),
        route("site", { matches: [{ headers: [{ name: "X-User", value: "ann" }] }] }),
      );
    assert.match(found({ sectionName: "at-80" }), /shop\/site: spec.rules\[0\] would refuse the requests with x-user/);
    assert.equal(found({}), "");
  });

  it("names the allowlist that contains a trusted proxy", () => {
    const found = (cidr: string) =>
      changesFoundBy(
        closedBypassesOf,
        inShop("MeshConfig", "m", { clients: { trustedProxies: { addresses: ["10.1.0.0/24"] } } }),
        inShop("HTTPFilter", "office", admitting({ cidr })),
        route("site", listing("office")),
      );
    assert.match(found("10.0.0.0/8"), /^HTTPFilter shop\/office: it would refuse .* names no client.*$/);
    assert.equal(found("192.0.2.0/24"), "");
  });

  it("names the guard that now runs after the mutation that sets its header", () => {
    const found = (name: string) =>
      changesFoundBy(
        findMovedGuards,
        inShop("HTTPFilter", "guard", {
          ...atSite,
          rbac: { policies: [{ name: "p", permissions: [{ header: { name: "x-role", value: "admin" } }] }] },
        }),
        inShop("HTTPFilter", "role", { ...atSite, headerMutation: { request: { set: [{ name, value: "guest" }] } } }),
        route("site"),
      );
    assert.match(found("x-role"), /^HTTPFilter shop\/guard: it would see x-role as HTTPFilter shop\/role sets it.*$/);
    assert.equal(found("x-other"), "");
  });

  it("names the mutation that copies from an unverified certificate", () => {
    const set = [{ name: "x-subject", value: "%DOWNSTREAM_PEER_SUBJECT%" }];
    const caCertificateRefs = [{ group: "", kind: "ConfigMap", name: "ca" }];
    const found = (mode: string) =>
      changesFoundBy(
        closedBypassesOf,
        secret("tls", { "tls.crt": certificate, "tls.key": privateKey }, { type: "kubernetes.io/tls" }),
        manifest("ConfigMap", { name: "ca", namespace: "shop" }, { data: { "ca.crt": certificate } }),
        gateway({
          listeners: [{ name: "web", port: 443, protocol: "HTTPS", tls: { certificateRefs: [{ name: "tls" }] } }],
          tls: { frontend: { default: { validation: { caCertificateRefs, mode } } } },
        }),
        inShop("HTTPFilter", "subject", { headerMutation: { request: { set } } }),
        route("site", listing("subject")),
      );
    assert.match(found("AllowInsecureFallback"), /^HTTPFilter shop\/subject: it would pass on no name .*$/);
    assert.equal(found("AllowValidOnly"), "");
  });

  it("names a regex and a copy of a rule that no longer skip a guard", () => {
    const backendRefs = [{ name: "app", port: 80 }];
    const path = { value: "/admin" };
    const rules = [
      { matches: [{ path }], backendRefs, ...listing("login") },
      { matches: [{ path: { type: "RegularExpression", value: ".*[.]css" } }], backendRefs },
      { matches: [{ path, headers: [{ name: "x-canary", value: "yes" }] }], backendRefs },
    ];
    const site = (more = {}) => inShop("HTTPRoute", "site", { parentRefs: [{ name: "gw" }], rules }, more);
    const login = inShop("HTTPFilter", "login", { basicAuth });
    assert.match(
      changesFoundBy(closedBypassesOf, login, site()),
      /rules\[1\] would leave .*rules\[2\].* that it copies/s,
    );
    assert.equal(changesFoundBy(closedBypassesOf, login, site(acknowledging("hidden-rule,forged-identity"))), "");
  });

  const query = (value: string) => route("site", { matches: [{ queryParams: [{ name: "to", value }] }] });
  const cors = route("site", { filters: [{ type: "CORS", cors: { allowOrigins: ["https://app.test"] } }] });
  const atGateway = inShop("HTTPFilter", "login", { basicAuth, targetRefs: [{ kind: "Gateway", name: "gw" }] });
  const cache = [
    inShop("HTTPFilter", "cache", { cache: {} }),
    inShop("HTTPFilter", "address", {
      headerMutation: { request: { set: [{ name: "x-client", value: "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%" }] } },
    }),
  ];
  const settings: Readonly<Record<string, readonly [RegExp, readonly object[], readonly object[]]>> = {
    sessionAffinity: [
      /^Service shop\/app: sessionAffinity /,
      [service({ sessionAffinity: "ClientIP" }), route("site")],
      [route("site")],
    ],
    "a query match": [/^HTTPRoute shop\/site: .* parameter to .* encoded/, [query("a@b")], [query("ab")]],
    "a rule's CORS": [/^HTTPRoute shop\/site: its CORS policy would answer preflights/, [cors, atGateway], [cors]],
    "a cache": [
      /^HTTPRoute shop\/site: its cache .* values of x-client/,
      [...cache, route("site", listing("address", "cache"))],
      [...cache, route("site", listing("cache"))],
    ],
  };
  for (const [title, [pattern, changed, unchanged]] of Object.entries(settings))
    it(`names ${title} that takes more effect`, () => {
      assert.match(changesFoundBy(findAppliedSettings, ...changed), pattern);
      assert.equal(changesFoundBy(findAppliedSettings, ...unchanged), "");
    });
});
