import assert from "node:assert/strict";
import { filterRef } from "../../../../test/support/manifest.ts";
import { check } from "./check.ts";

const [api, config] = ["gateway.networking.k8s.io/v1", "config.aether.io/v1"];
const object = (apiVersion: string, kind: string, name: string, spec: object) =>
  ({ apiVersion, kind, metadata: { name, namespace: "a" }, spec }) as const;
const refs = (...names: readonly string[]) => names.map(filterRef);
const listeners = [{ name: "a", port: 80, protocol: "HTTP" }];
const gateway = (more = {}) => object(api, "Gateway", "gw", { gatewayClassName: "gatewright", listeners, ...more });

const findings = (objects: readonly object[], isComplete = false) =>
  check([{ name: "a.yaml", bytes: Buffer.from(objects.map((each) => JSON.stringify(each)).join("\n---\n")) }], {
    channel: "experimental",
    isComplete,
    controllerName: "gatewright.dev/gateway-controller",
    gatewayClass: "gatewright",
    rootNamespace: "gatewright-system",
    nowMs: 0,
  }).findings.map(({ severity, rule, name }) => `${severity} ${rule} ${name}`);

describe("check: rbac by claims", () => {
  const policies = [{ name: "guests", principals: [{ claim: { name: "role", value: "guest" } }] }];
  const noGuests = (more = {}) => object(config, "HTTPFilter", "deny", { rbac: { action: "DENY", policies }, ...more });
  const token = object(config, "HTTPFilter", "token", {
    jwt: { providers: [{ name: "p", audiences: ["a"], issuer: "https://i.test" }] },
  });
  const routed = (...filters: readonly string[]) => [
    object("v1", "Service", "app", { ports: [{ port: 80 }] }),
    object(api, "HTTPRoute", "app", {
      parentRefs: [{ name: "gw" }],
      rules: [{ filters: refs(...filters), backendRefs: [{ name: "app", port: 80 }] }],
    }),
  ];

  it("refuses one that is written before the login of its rule", () =>
    assert.deepEqual(findings([gateway(), token, noGuests(), ...routed("deny", "token")]), [
      "error IncompatibleFilters app",
    ]));

  it("finds one before which no login runs; that is certain only if the files are complete", () => {
    const objects = [gateway(), token, noGuests({ targetRefs: [{ name: "app" }] }), ...routed("token")];
    assert.deepEqual(findings(objects), ["warning ClaimsUnknown deny"]);
    assert.deepEqual(findings(objects, true), ["error ClaimsUnknown deny"]);
  });

  it("does not let the login of a ListenerSet give claims to its Gateway's guard", () => {
    const ofSet = [{ ...listeners[0], hostname: "b.test", filters: { requests: refs("token") } }];
    const objects = [
      gateway({
        allowedListeners: { namespaces: { from: "All" } },
        listeners: [{ ...listeners[0], filters: { requests: refs("token") } }],
      }),
      token,
      noGuests({ targetRefs: [{ kind: "Gateway", name: "gw" }] }),
    ];
    assert.deepEqual(findings(objects), []);
    const set = object(api, "ListenerSet", "set", { parentRef: { name: "gw" }, listeners: ofSet });
    assert.deepEqual(findings([...objects, set]), ["warning ClaimsUnknown deny"]);
  });
});

describe("check: default Gateways", () => {
  function allowing(...namespaces: readonly string[]) {
    const metadata = { name: "mesh", namespace: "gatewright-system" };
    const parametersRef = { group: "config.aether.io", kind: "MeshConfig", ...metadata };
    const spec = { controllerName: "gatewright.dev/gateway-controller", parametersRef };
    return findings([
      gateway({ defaultScope: "All" }),
      { apiVersion: api, kind: "GatewayClass", metadata: { name: "gatewright" }, spec },
      { apiVersion: config, kind: "MeshConfig", metadata, spec: { defaultGateways: { namespaces } } },
    ]);
  }

  it("only warns if the files lack the class's MeshConfig, which may allow it", () =>
    assert.deepEqual(findings([gateway({ defaultScope: "All" })]), ["warning NotAllowed gw"]));

  it("rejects one in a namespace that the class does not list", () =>
    assert.deepEqual([allowing("a"), allowing("*"), allowing("b")], [[], [], ["error NotAllowed gw"]]));
});

describe("check: a use that skips a guard", () => {
  const rbac = { action: "DENY", policies: [{ name: "admin", permissions: [{ pathPrefix: "/admin" }] }] };
  const ask = object(config, "HTTPFilter", "ask", {
    forwardAuth: { backendRef: { namespace: "a", name: "app", port: 80 } },
  });
  const objects = [
    object("v1", "Service", "app", { ports: [{ port: 80 }] }),
    object(config, "HTTPFilter", "guard", { rbac, targetRefs: [{ name: "app" }] }),
    { ...ask, metadata: { namespace: "b", name: "ask" } },
  ];
  const grant = object(api, "ReferenceGrant", "ask", {
    from: [{ group: "config.aether.io", kind: "HTTPFilter", namespace: "b" }],
    to: [{ group: "", kind: "Service" }],
  });
  const ofGuard = (all: readonly object[]) => findings(all).filter((each) => each.endsWith(" guard"));

  it("is named only if a grant permits it", () => {
    assert.deepEqual([ofGuard(objects), ofGuard([...objects, grant])], [[], ["warning no-effect guard"]]);
    assert.ok(findings(objects).includes("error RefNotPermitted ask"));
  });
});
