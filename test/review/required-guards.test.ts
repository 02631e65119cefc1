import assert from "node:assert/strict";
import { ask, classWith, manifest, tablesOf } from "../explain/support/tables.ts";
import {
  allowing,
  basicAuth,
  connections,
  filter,
  gateway,
  gatewayWith,
  jwt,
  listener,
  oidc,
  parentRefs,
  route,
  rule,
  script,
} from "./support/site.ts";
import { exposureOf, findingsOf } from "./support/versions.ts";

const requiring = classWith("gatewright", { requireGuards: true });

const closuresOf = (text: string) => findingsOf(text).filter(({ rule: id }) => id === "GuardRequired");

const guardedBy = (spec: object, match: string | object = "/") =>
  gateway + filter("guard", spec) + route("shop/shop", [rule(match, "app", ["guard"])]);
const targeting = (kind: string, name: string) => filter("guard", { ...basicAuth, targetRefs: [{ kind, name }] });
const labelled = (labels: object, ...rules: readonly object[]) =>
  gateway + manifest("HTTPRoute", "shop/shop", { parentRefs, rules }, { labels });
const own = (spec: object) =>
  manifest("MeshConfig", "edge/own", spec) +
  gatewayWith([listener("HTTP", 80)], {
    infrastructure: { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "own" } },
  });
const rbac = (...policies: readonly object[]) => ({
  rbac: { policies: policies.map((policy, index) => ({ name: `p${index}`, ...policy })) },
});
const near = { principals: [{ cidr: "10.0.0.0/8" }] };
const openBelow = (pathPrefix: string) => rbac(near, { permissions: [{ pathPrefix }] });
const open = route("shop/shop", [rule("/")]);
const both = { backendRefs: ["app", "other"].map((name) => ({ name, port: 80 })) };
const validation = { caCertificateRefs: [{ group: "", kind: "ConfigMap", name: "ca" }] };
const asking = (more: object) =>
  gatewayWith([listener("HTTPS", 443)], { tls: { frontend: { default: { validation: { ...validation, ...more } } } } });
const tcp = gatewayWith([listener("TCP", 5432)]) + connections("TCPRoute", 5432, "db");
const udp = gatewayWith([listener("UDP", 53)]) + connections("UDPRoute", 53, "dns");
const listFor = (kind: string, cidr: string) => filter("list", { ...allowing(cidr), targetSelectors: [{ kind }] });

describe("requireGuards", () => {
  const guarded: Record<string, string> = {
    "a password": guardedBy(basicAuth),
    "a token": guardedBy({ jwt }),
    "a list of addresses": guardedBy(rbac(near)),
    "a policy that opens only other paths": guardedBy(openBelow("/docs"), "/admin"),
    "a policy that opens only other methods": guardedBy(rbac(near, { permissions: [{ method: "GET" }] }), {
      method: "PUT",
    }),
    "a guard that targets the route": gateway + open + targeting("HTTPRoute", "shop"),
    "a guard of the Service": gateway + open + targeting("Service", "app"),
    "client certificates": asking({}) + open,
    "a TCPRoute with a list": tcp + listFor("TCPRoute", "10.0.0.0/8"),
    "a UDPRoute with a list": udp + listFor("UDPRoute", "10.0.0.0/8"),
    "a redirect":
      gateway +
      route("shop/shop", [rule("/", "", [{ type: "RequestRedirect", requestRedirect: { scheme: "https" } }])]),
  };
  const unguarded: Record<string, string> = {
    "no filter": gateway + open,
    "a rate limit": guardedBy({ localRateLimit: { requests: 5, per: "1s" } }),
    "an optional token": guardedBy({ jwt: { ...jwt, optional: true } }),
    "a deny list": guardedBy({ rbac: { ...rbac(near).rbac, action: "DENY" } }),
    "a policy that only audits": guardedBy({ rbac: { ...rbac(near).rbac, mode: "AUDIT" } }),
    "a range for everyone": guardedBy(allowing("0.0.0.0/0")),
    "a header that anyone can send": guardedBy(rbac({ permissions: [{ header: { name: "x-a", value: "1" } }] })),
    "a policy that opens some of the rule's paths": guardedBy(openBelow("/admin/docs"), "/admin"),
    "a policy that opens the paths of a pattern": guardedBy(openBelow("/docs"), "~/(docs|admin)"),
    "an address that anyone can state": guardedBy(rbac(near)).replace(
      gateway,
      own({ clients: { trustedProxies: { addresses: ["0.0.0.0/0"] } } }),
    ),
    "a script": gateway + open + script(""),
    "a guard of one of two Services":
      gateway + route("shop/shop", [rule("/", "", [], both)]) + targeting("Service", "app"),
    "optional client certificates": asking({ mode: "AllowInsecureFallback" }) + open,
    "a TCPRoute": tcp,
    "a UDPRoute with a list for everyone": udp + listFor("UDPRoute", "0.0.0.0/0"),
  };
  const hasWayIn = (text: string) => exposureOf(text).lines.some(({ access }) => /open|cannot-say/.test(access));

  for (const [isClosed, cases] of [
    [false, guarded],
    [true, unguarded],
  ] as const)
    for (const [title, text] of Object.entries(cases))
      it(`${isClosed ? "closes" : "serves"} a rule with ${title}, and exposure agrees`, () => {
        assert.equal(closuresOf(requiring + text).length, isClosed ? 1 : 0);
        assert.equal(hasWayIn(text), isClosed);
        if (isClosed) assert.equal(hasWayIn(requiring + text), false);
        else assert.deepEqual(exposureOf(requiring + text).lines, exposureOf(text).lines);
      });

  const solver = { "acme.cert-manager.io/http01-solver": "true" };
  const challenge = "=/.well-known/acme-challenge/token";
  const rewrite = { type: "URLRewrite", urlRewrite: { path: { type: "ReplaceFullPath", replaceFullPath: "/" } } };
  const declared: Record<string, readonly [text: string, isClosed: boolean]> = {
    "the label": [labelled({ "gatewright.dev/public": "true" }, rule("/")), false],
    "another value of the label": [labelled({ "gatewright.dev/public": "false" }, rule("/")), true],
    "an exception": [guardedBy({ ...basicAuth, except: [{ path: { value: "/up" } }] }), false],
    "an excepted host": [guardedBy({ ...basicAuth, except: [{ hostnames: ["shop.io"] }] }), false],
    "public paths": [guardedBy({ oidc: { ...oidc, publicPaths: [{ value: "/docs" }] } }), false],
    "preflights without a token": [guardedBy({ jwt: { ...jwt, allowCorsPreflight: true } }), false],
    "a solver": [labelled(solver, rule(challenge)), false],
    "a solver's label on another path": [labelled(solver, rule("/.well-known")), true],
    "a solver's label on a rewrite": [labelled(solver, rule(challenge, "app", [rewrite])), true],
    "a solver's label on a processor that may change the path": [
      labelled(solver, rule(challenge, "app", ["moving"])) +
        filter("moving", { externalProcessor: { backendRef: { name: "app", port: 80 }, allowPathChange: true } }),
      true,
    ],
    "a solver's path without its label": [labelled({}, rule(challenge)), true],
    "a filter that the files lack": [gateway + route("shop/shop", [rule("/", "app", ["elsewhere"])]), false],
    "a Gateway that the files lack": [open, false],
  };
  for (const [title, [text, isClosed]] of Object.entries(declared))
    it(`${isClosed ? "closes" : "leaves open"} a rule with ${title}`, () => {
      assert.equal(closuresOf(requiring + text).length, isClosed ? 1 : 0);
      assert.equal(hasWayIn(requiring + text), !isClosed);
    });

  it("applies for a Gateway that asks for it, which cannot lift the setting of its class", () => {
    assert.match(
      closuresOf(own({ requireGuards: true }) + open)[0]?.message ?? "",
      /Gateway edge\/web has requireGuards/,
    );
    const lifting = requiring + own({ requireGuards: false }) + open;
    assert.match(closuresOf(lifting)[0]?.message ?? "", /GatewayClass gatewright has requireGuards/);
    assert.ok(findingsOf(lifting).some(({ message }) => message.includes("a Gateway cannot turn that off")));
  });

  it("is named by check, exposure and explain", async () => {
    const text = requiring + guardedBy({ localRateLimit: { requests: 5, per: "1s" } });
    const message =
      "no guard refuses unauthenticated clients at listener http-80 (HTTPFilter shop/guard admits unauthenticated clients), and GatewayClass gatewright has requireGuards, " +
      'so its requests get 500 there; add a guard, or give the route the label gatewright.dev/public: "true"';
    assert.deepEqual(
      closuresOf(text).map((each) => [each.severity, each.field, each.message]),
      [["error", "spec.rules[0]", message]],
    );
    assert.equal(exposureOf(text).lines[0]?.answer, "500 (GuardRequired)");
    const service = manifest("Service", "shop/app", { ports: [{ port: 80 }] });
    const { steps } = ask(await tablesOf(text + service), "http://shop.io/");
    assert.ok(steps.some((step) => step.text.includes(message)));
  });
});
