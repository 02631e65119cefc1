import assert from "node:assert/strict";
import { joinDocuments, httpGateway, httpRoute, service } from "../../../../test/e2e/support/manifests.ts";
import {
  envoyFilter,
  extension,
  extensionClass,
  onRequest,
  root,
} from "../../../../test/support/extension-manifests.ts";
import { load } from "js-yaml";
import { check } from "./check.ts";
import { formatText } from "./formats/text.ts";

const app = joinDocuments(
  httpGateway(80),
  service("app", [{ port: 8000 }]),
  httpRoute("app", "app.example", "  rules: [{backendRefs: [{name: app, port: 80}]}]"),
);
const allowing = extensionClass({ modules: { enabled: true }, trafficExtensions: { luaNamespaces: ["*"] } });

const checked = (...documents: readonly string[]) =>
  check([{ name: "a.yaml", bytes: Buffer.from(joinDocuments(...documents)) }], {
    channel: "experimental",
    isComplete: false,
    controllerName: "gatewright.dev/gateway-controller",
    gatewayClass: "gatewright",
    rootNamespace: root,
    nowMs: 0,
  }).findings;

const findingsOf = (...documents: readonly string[]): readonly string[] =>
  checked(...documents).map(({ severity, field, message }) => `${severity} ${field}: ${message}`);

function assertOnly(findings: readonly string[], expected: RegExp): void {
  assert.equal(findings.length, 1, findings.join("\n"));
  assert.match(findings[0] ?? "", expected);
}

describe("check of extensions", () => {
  const group = "gateway.networking.k8s.io";
  const gateway = (name: string) => ({ group, kind: "Gateway", name });
  for (const [selection, expected] of [
    [{ targetRefs: [gateway("wg")] }, /^warning spec.targetRefs\[0\]: Gateway team-a\/wg does not exist/],
    [{ targetRefs: [gateway("gw"), gateway("wg")] }, /^warning spec.targetRefs\[1\]: Gateway team-a\/wg does not/],
    [{ targetRefs: [{ kind: "Service", name: "app" }], atGateways: false }, /Service team-a\/app is not in the mesh/],
    [{ targetRefs: [{ group, kind: "GatewayClass", name: "gatewright" }] }, /outside its root namespace/],
    [{ selector: { matchLabels: { istio: "ingress" } } }, /^warning spec.selector: .* has the labels istio=ingress/],
  ] as const)
    it(`says that a team's guard misses a target with ${JSON.stringify(selection)}`, () => {
      const guard = extension("guard", { phase: "AUTHZ", ...selection, ...onRequest("") }, "team-a");
      assertOnly(findingsOf(app, allowing, guard), expected);
    });

  it("accepts a guard of a mesh Service whose address the cluster will assign, and names the Gateways that skip it", () => {
    const trafficExtensions = { luaNamespaces: ["*"], atGateways: false };
    const mesh = extensionClass({ mesh: { enabled: true }, trafficExtensions });
    const findingsWith = (atGateways?: boolean) => {
      const spec = { targetRefs: [{ kind: "Service", name: "app" }], atGateways, ...onRequest("") };
      return findingsOf(app, mesh, extension("guard", spec, "team-a"));
    };
    assert.deepEqual([findingsWith(true), findingsWith(false)], [[], []]);
    assertOnly(
      findingsWith(),
      /^warning spec.targetRefs: .* without this extension by Gateway team-a\/gw; set spec.atGateways/,
    );
  });

  it("says that an EnvoyFilter matches no route", () => {
    const dynamicModule = { url: "example.com/m", sha256: "a".repeat(64), filterName: "f" };
    const rest = [app, allowing, extension("module", { dynamicModule })];
    assert.deepEqual(findingsOf(...rest, envoyFilter("team-a/app", {})), []);
    assertOnly(findingsOf(...rest, envoyFilter("team-a/pap", {})), /^warning spec.configPatches: no patch is in/);
  });

  for (const [mistake, spec, expected] of [
    ["lacks a hash", {}, /^error spec.dynamicModule: .*sha256/],
    ["has an unknown phase", { phase: "LAST" }, /^error spec.phase: Unsupported value/],
  ] as const)
    it(`reports only the mistake of an overridden module that ${mistake}`, () => {
      const hash = "phase" in spec && { sha256: "a".repeat(64) };
      const module = extension("module", {
        ...spec,
        dynamicModule: { url: "example.com/m", filterName: "f", ...hash },
      });
      assertOnly(findingsOf(app, allowing, module, envoyFilter("team-a/app", {})), expected);
    });

  it("prints the TrafficExtension that replaces a WasmPlugin", () => {
    const wasm = { url: "example.com/auth", pluginName: "a", pluginConfig: { mode: "on" }, failStrategy: "FAIL_OPEN" };
    const place = { priority: 3, match: [{ mode: "CLIENT" }] };
    for (const [stated, wanted] of [
      [{ targetRef: gateway("gw"), phase: "UNSPECIFIED_PHASE" }, { targetRefs: [gateway("gw")] }],
      [
        { targetRefs: [gateway("gw")], phase: "AUTHN" },
        { targetRefs: [gateway("gw")], phase: "AUTHN" },
      ],
      [{ selector: { matchLabels: {} } }, { selector: { matchLabels: {} } }],
    ] as const) {
      const plugin = extension("auth", { ...stated, ...place, ...wasm }, "team-a").replace(
        "TrafficExtension",
        "WasmPlugin",
      );
      const [, printed = ""] = formatText(checked(app, plugin), false).split("hint: replace it with\n");
      assert.deepEqual(load(printed), load(extension("auth", { ...wanted, ...place, wasm }, "team-a")));
      assert.deepEqual(findingsOf(app, extensionClass({ trafficExtensions: { wasmNamespaces: ["*"] } }), printed), []);
    }
  });

  describe("of a module and its override for Istio's sidecars", () => {
    const module = `apiVersion: extensions.istio.io/v1alpha1
kind: TrafficExtension
metadata: {name: auth, namespace: istio-system}
spec:
  targetRefs: [{kind: Service, group: "", name: shop}]
  phase: AUTHZ
  dynamic_module:
    url: oci://registry.example.com/auth:v1
    sha256: "abc123..."
    filter_name: auth
    image_pull_secret: registry`;
    const override = `apiVersion: networking.istio.io/v1alpha3
kind: EnvoyFilter
metadata: {name: admin, namespace: istio-system}
spec:
  workloadSelector: {labels: {app: shop}}
  configPatches:
  - applyTo: HTTP_ROUTE
    match: {context: SIDECAR_INBOUND, routeConfiguration: {vhost: {route: {name: default}}}}
    patch:
      operation: MERGE
      value:
        typed_per_filter_config:
          extensions.istio.io/trafficextension/istio-system.auth:
            "@type": type.googleapis.com/envoy.extensions.filters.http.dynamic_modules.v3.DynamicModuleFilterPerRoute`;

    it("lists every edit in one run, each at its line", () => {
      const text = formatText(checked(module, override), false);
      for (const edit of [
        /:5:.*Service istio-system\/shop does not exist/,
        /:5:.*needs spec\.mesh\.enabled/,
        /:7:.*write dynamicModule/,
        /:7:.*root namespace "gatewright-system".*set spec\.rootNamespace: istio-system/,
        /:7:.*set spec\.modules\.enabled/,
        /:9:.*error: .*sha256/,
        /:11:.*Secret istio-system\/registry does not exist/,
        /has the labels app=shop/,
      ])
        assert.match(text, edit);
    });

    it("finds nothing after these edits", () => {
      const edited = module
        .replace("abc123...", "a".repeat(64))
        .replaceAll(/_(\w)/g, (_, letter: string) => letter.toUpperCase());
      const metadata = (name: string) => `metadata: {name: ${name}, namespace: istio-system}`;
      const others = [
        extensionClass({ rootNamespace: "istio-system", modules: { enabled: true }, mesh: { enabled: true } }),
        `{apiVersion: v1, kind: Service, ${metadata("shop")}, spec: {selector: {app: shop}, ports: [{name: http, port: 80}]}}`,
        `{apiVersion: v1, kind: Secret, ${metadata("registry")}, type: kubernetes.io/dockerconfigjson, stringData: {.dockerconfigjson: '{"auths":{}}'}}`,
      ];
      assert.deepEqual(findingsOf(edited, override, ...others), []);
    });

    it("names an unsupported patch although the EnvoyFilter selects nothing", () =>
      assert.match(findingsOf(override.replace("MERGE", "REPLACE")).join(), /only MERGE is supported/));
  });

  it("names all that a module lacks where it selects a Gateway", () => {
    const dynamicModule = { url: "example.com/m", sha256: "a".repeat(64), filterName: "f", imagePullSecret: "pull" };
    const findings = findingsOf(app, extensionClass({}), extension("module", { dynamicModule }, "team-a"));
    assert.match(
      findings.join("\n"),
      /^error .*root namespace "[^"]+"; .*selector.*registered\nerror .*modules are off.*\n.*team-a\/pull does not exist$/,
    );
  });

  it("rejects two configurations of a wasm plugin", () => {
    const wasm = { url: "example.com/a", pluginConfig: {}, pluginConfigText: "a" };
    assertOnly(findingsOf(app, extension("both", { wasm })), /^error spec.wasm.pluginConfigText: only one of/);
  });

  it("takes only the MeshConfig of the class as proof that a script is not allowed", () => {
    const script = extension("stamp", onRequest(""), "team-a");
    const config = (namespace: string) =>
      `{apiVersion: config.aether.io/v1, kind: MeshConfig, metadata: {name: size, namespace: ${namespace}}, spec: {proxy: {replicas: 3}}}`;
    const sized = `${httpGateway(80)}\n  infrastructure: {parametersRef: {group: config.aether.io, kind: MeshConfig, name: size}}`;
    assertOnly(findingsOf(sized, config("team-a"), script), /^warning spec.lua:/);
    assert.ok(findingsOf(app, config(root), script).every((finding) => finding.startsWith("warning")));
    assertOnly(findingsOf(app, extensionClass({}), script), /^error spec.lua:/);
  });

  const backend = service("authz", [{ port: 8000 }], root);
  const cluster = `outbound|80||authz.${root}.svc.cluster.local`;
  const ofScript = (script: object, phase = "AUTHZ") =>
    findingsOf(app, backend, extension("x", { phase, backendRefs: [{ name: "authz", port: 80 }], ...script }));

  for (const [code, expected] of [
    [`local json = require("cjson")`, /line 2: module cjson is not available to extensions, so .* gets 500/],
    [`require "ffi"`, /module ffi is not available/],
    [`io.open("/key")`, /io is not available/],
    [`dofile("/key")`, /dofile is not available/],
    [`local a = cjson.decode("1")`, /cjson is not available/],
    [`local a = os.getenv("KEY")`, /os.getenv is not available/],
    [
      `handle:httpCall("${cluster.replace("80", "8080")}", {}, "", 1)`,
      /8080.* is not in spec.backendRefs, which gives/,
    ],
    [`local to = "authz"\nhandle:httpCall(to, {}, "", 1)`, /line 3: cluster authz is not in/],
    [`handle:streamInfo():filterState():set("envoy.a", "b", "c")`, /filter state envoy.a is reserved/],
    [`for chunk in handle:bodyChunks() do end`, /lets the request continue to the backend/],
  ] as const)
    it(`names the mistake in ${JSON.stringify(code)}`, () => assertOnly(ofScript(onRequest(code)), expected));

  it("says nothing about requests if a script streams only responses", () => {
    const inlineCode = "function envoy_on_response(handle) for chunk in handle:bodyChunks() do end end";
    for (const more of ["", "\nfunction envoy_on_request() end"])
      assert.deepEqual(ofScript({ lua: { inlineCode: inlineCode + more } }), []);
  });

  it("refuses a script that certainly needs what the sandbox lacks while it loads, and only such a script", () => {
    const atTop = (code: string) => ofScript({ lua: { inlineCode: `${code}\nfunction envoy_on_request() end` } });
    for (const code of [`local json = require("cjson")`, `key = "a" .. os.getenv("KEY")`, `print({io.open("a")})`])
      assertOnly(atTop(code), /^error .*line 1: .* is not available to extensions, so Envoy cannot load the script/);
    for (const code of [
      `local has, json = pcall(require, "cjson")`,
      `local key = os.getenv and os.getenv("KEY")`,
      `if io then io.open("a") end`,
      `os.getenv = tostring local key = os.getenv("KEY")`,
      `_G["cjson"] = {} local decode = cjson.decode`,
    ])
      assert.doesNotMatch(atTop(code).join("\n"), /^error/m, code);
  });

  it("says what an error does outside of guards, and that a script has no hook", () => {
    assertOnly(ofScript(onRequest("io.read()"), "STATS"), /so the script stops at this line/);
    for (const inlineCode of ["function envoy_on_requests(h) end", "local function envoy_on_request(h) end"])
      assertOnly(ofScript({ lua: { inlineCode } }), /defines neither/);
  });

  it("finds nothing in a script that stays in the sandbox", () => {
    const inlineCode = `local io, to = {open = print}, "a"
      json = {}
      function json.decode(text) return helper(text) end
      function helper(text) return string.upper(text) end
      _G.envoy_on_request = function(handle)
        to = "${cluster}"
        io.open(json.decode(os.date()), require("bit"), pcall(require, "cjson"), debug)
        handle:httpCall(to, {}, "", handle:timestamp(EnvoyTimestampResolution.MILLISECOND))
        handle:httpCall("${cluster}", {}, "", 1)
        handle:streamInfo():dynamicMetadata():set("envoy.lb", "a", "b")
      end`;
    assert.deepEqual(ofScript({ lua: { inlineCode } }), []);
  });
});
