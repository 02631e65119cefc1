import assert from "node:assert/strict";
import {
  envoyFilter,
  extension,
  extensionClass,
  greeting,
  root,
} from "../../../../test/support/extension-manifests.ts";
import { createWorld } from "../../../../test/support/translation.ts";
import { createTranslation } from "../translate.ts";

const group = "gateway.networking.k8s.io";
const gateway = (namespace: string) => `
apiVersion: ${group}/v1
kind: Gateway
metadata: {name: gw, namespace: ${namespace}}
spec:
  gatewayClassName: gatewright
  infrastructure: {labels: {team: ${namespace}}}
  listeners: [{name: web, port: 80, protocol: HTTP}]`;

function openWorld() {
  const world = createWorld(createTranslation);
  world.apply(
    extensionClass({ modules: { enabled: true }, trafficExtensions: { luaNamespaces: ["*"], wasmNamespaces: ["a"] } }),
  );
  for (const namespace of ["a", "b"]) {
    world.apply(gateway(namespace));
    world.place(`${namespace}/gw`);
  }
  return {
    ...world,
    at: (namespace: string) => world.ir.listeners.get(`${namespace}/gw|80`)?.extensions ?? [],
    problemsOf: (name: string) => world.statuses.get(name)?.problems?.map(({ reason, field }) => `${reason} ${field}`),
  };
}

describe("translation of extensions", () => {
  const toClass = { targetRefs: [{ group, kind: "GatewayClass", name: "gatewright" }] };
  const toGateway = { targetRefs: [{ group, kind: "Gateway", name: "gw" }] };
  for (const [namespace, spec, expected] of [
    [root, {}, ["a", "b"]],
    ["a", {}, ["a"]],
    [root, { selector: { matchLabels: { team: "b" } } }, ["b"]],
    ["a", { selector: { matchLabels: { team: "b" } } }, []],
    [root, toClass, ["a", "b"]],
    ["a", toClass, []],
    [root, toGateway, []],
    ["b", toGateway, ["b"]],
    ["a", { targetRefs: [{ kind: "Service", name: "gw" }] }, []],
    ["a", { match: [{ mode: "SERVER" }, { mode: "CLIENT", ports: [{ number: 80 }] }] }, ["a"]],
  ] as const)
    it(`applies ${JSON.stringify(spec)} in ${namespace} to [${expected.join(", ")}]`, () => {
      const { apply, at } = openWorld();
      apply(extension("x", { ...spec, ...greeting("") }, namespace));
      assert.deepEqual(
        ["a", "b"].filter((each) => at(each).length > 0),
        expected,
      );
    });

  it("waits for a Gateway that has no address yet, and blames no listener", () => {
    const { apply, statuses } = openWorld();
    apply(gateway("c"));
    apply(extension("x", greeting(""), "c"));
    assert.partialDeepStrictEqual(statuses.get("TrafficExtension c/x")?.status, {
      conditions: [{ type: "Programmed", status: "False", reason: "Pending" }],
    });
  });

  it("writes no status for another implementation's object, and corrects its own", () => {
    const { apply, statuses, inputs, remove, problemsOf } = openWorld();
    apply(extension("x", greeting(""), "istio-system"));
    assert.equal(statuses.get("TrafficExtension istio-system/x"), undefined);
    apply(extension("x", greeting(""), "a"));
    const object = inputs.store.objects.TrafficExtension.get("a/x") ?? assert.fail();
    apply([
      { ...object, metadata: { ...object.metadata, name: "x" }, status: statuses.get("TrafficExtension a/x")?.status },
    ]);
    remove("Gateway a/gw");
    assert.deepEqual(problemsOf("TrafficExtension a/x"), ["TargetNotFound undefined"]);
  });

  it("says which target is missing, if its namespace is named in the MeshConfig or another target is ours", () => {
    const { apply, problemsOf } = openWorld();
    const typo = { group, kind: "Gateway", name: "wg" };
    apply(extension("x", { targetRefs: [typo], ...greeting("") }, "a"));
    assert.deepEqual(problemsOf("TrafficExtension a/x"), ["TargetNotFound spec.targetRefs[0]"]);
    apply(extension("x", { targetRefs: [typo], ...greeting("") }, "b"));
    assert.equal(problemsOf("TrafficExtension b/x"), undefined);
    apply(extension("x", { targetRefs: [...toGateway.targetRefs, typo], ...greeting("") }, "b"));
    assert.deepEqual(problemsOf("TrafficExtension b/x"), ["TargetNotFound spec.targetRefs[1]"]);
  });

  it("names every obstacle of a module for Istio's sidecars, until none is left", () => {
    const { apply, statuses } = openWorld();
    const metadata = "metadata: {name: app, namespace: a}";
    const dynamicModule = { url: "example.com/m", sha256: "a".repeat(64), filterName: "f", imagePullSecret: "pull" };
    apply(`{apiVersion: v1, kind: Service, ${metadata}, spec: {ports: [{name: http, port: 80}]}}`);
    apply(extension("x", { targetRefs: [{ kind: "Service", name: "app" }], phase: "AUTHZ", dynamicModule }, "a"));
    const accepted = (settings: object) => {
      apply(extensionClass({ trafficExtensions: { wasmNamespaces: ["a"] }, ...settings }));
      return JSON.stringify(statuses.get("TrafficExtension a/x")?.status);
    };
    const cures = /must be created in root namespace.*set spec\.modules\.enabled.*Secret a\/pull does not exist/;
    assert.match(accepted({}), /"TargetNotServed".*gets requests from no Gateway, and is not in the mesh/);
    const rules = "rules: [{backendRefs: [{name: app, port: 80}]}]";
    apply(`{apiVersion: ${group}/v1, kind: HTTPRoute, ${metadata}, spec: {parentRefs: [{name: gw}], ${rules}}}`);
    const inSidecars = accepted({ trafficExtensions: { wasmNamespaces: ["a"], atGateways: false } });
    assert.match(inSidecars, /"TargetNotServed".*a\/app is not in the mesh.*by Gateway a\/gw; set spec\.atGateways/);
    assert.match(inSidecars, cures);
    assert.match(accepted({}), /"NotAllowed".*traffic is denied/);
    assert.match(accepted({}), cures);
    const allowing = { rootNamespace: "a", modules: { enabled: true } };
    assert.match(accepted(allowing), /"RefNotFound","message":"spec.dynamicModule.imagePullSecret: [^;"]*"/);
  });

  it("gives a team's wasm no files, environment, calls or Secrets of others", () => {
    const { apply, at, problemsOf } = openWorld();
    apply(
      `{apiVersion: v1, kind: Secret, metadata: {name: pull, namespace: b}, type: kubernetes.io/dockerconfigjson, data: {.dockerconfigjson: e30=}}`,
    );
    const url = "example.com/plugin";
    for (const [spec, problem] of [
      [{ wasm: { url: "file:///plugin.wasm" } }, "NotAllowed spec.wasm.url"],
      [{ wasm: { url, vmConfig: { env: [{ name: "A", valueFrom: "HOST" }] } } }, "NotAllowed spec.wasm.vmConfig.env"],
      [{ wasm: { url }, backendRefs: [{ name: "s", port: 80 }] }, "NotAllowed spec.backendRefs"],
      [{ wasm: { url, imagePullSecret: "pull" } }, "RefNotFound spec.wasm.imagePullSecret"],
      [{ wasm: { url, imagePullSecret: "b/pull" } }, "RefNotFound spec.wasm.imagePullSecret"],
    ] as const) {
      apply(extension("x", spec, "a"));
      assert.deepEqual(problemsOf("TrafficExtension a/x"), [problem]);
      assert.equal(at("a")[0]?.code.kind, "deny");
    }
  });

  it("takes LuaJIT's syntax, limits scripts by bytes, and survives deep nesting", () => {
    const { apply, statuses } = openWorld();
    for (const [inlineCode, count] of [
      ["local größe = 1ULL goto done ::done::", 0],
      ["-".repeat(65_536), 0],
      [`--${"é".repeat(32_768)}`, 1],
      ["x = 1 // 2", 1],
      ["(".repeat(60_000), 1],
    ] as const) {
      apply(extension("x", { lua: { inlineCode } }, "a"));
      const errors = statuses.get("TrafficExtension a/x")?.problems?.filter(({ isWarning }) => !isWarning);
      assert.equal(errors?.length, count, inlineCode.slice(0, 40));
    }
  });

  it("names the field of an EnvoyFilter that is outside of the subset", () => {
    const { apply, problemsOf } = openWorld();
    apply(extension("module", { dynamicModule: { url: "example.com/m", sha256: "a".repeat(64), filterName: "f" } }));
    for (const [good, bad, field] of [
      ["HTTP_ROUTE", "CLUSTER", "applyTo"],
      ["MERGE", "REMOVE", "patch.operation"],
      ["vhost:", "portName: x, vhost:", "match.routeConfiguration.portName"],
      ["typed_per_filter_config", "route", "patch.value.route"],
      ["extensions.istio.io/", "envoy.", "patch.value.typed_per_filter_config"],
    ] as const) {
      apply(envoyFilter("", {}).replace(good, bad));
      assert.deepEqual(problemsOf(`EnvoyFilter ${root}/override`), [`UnsupportedValue spec.configPatches[0].${field}`]);
    }
  });
});
