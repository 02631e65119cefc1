// The default settings, how fields override them, and the stored values that have no effect.
import assert from "node:assert/strict";
import { defaultSettings } from "@gatewright/crd-types/internal";
import { fieldAt } from "../../operator/src/core/lib/index.ts";
import { meshSettingsOf } from "../../operator/src/gatewayapi/mesh/index.ts";
import { exposureOf, findingsOf } from "../review/support/versions.ts";
import { manifest } from "../support/manifest.ts";
import { openCase } from "../support/translation-case.ts";
import { controllerName, rootNamespace } from "../support/translation.ts";

const [api, group] = ["gateway.networking.k8s.io/v1", "config.aether.io"];
const ref = { group, kind: "MeshConfig", name: "settings" };
const root = { namespace: rootNamespace };

function objectsWith(ofClass?: object, own?: object, name?: string) {
  const metadata = { name: "ours", ...(name !== undefined && { annotations: { "gatewright.dev/defaults": name } }) };
  const spec = { controllerName, ...(ofClass && { parametersRef: { ...ref, ...root } }) };
  const listeners = [{ name: "http", port: 80, protocol: "HTTP" }];
  return [
    { apiVersion: api, kind: "GatewayClass", metadata, spec },
    manifest("MeshConfig", "settings", { apiVersion: `${group}/v1`, spec: ofClass ?? {} }, root),
    manifest("MeshConfig", "settings", { apiVersion: `${group}/v1`, spec: own ?? {} }),
    manifest("Gateway", "web", {
      apiVersion: api,
      spec: { gatewayClassName: "ours", listeners, ...(own && { infrastructure: { parametersRef: ref } }) },
    }),
  ];
}

function translated(...stated: Parameters<typeof objectsWith>) {
  const { ir, statuses } = openCase(objectsWith(...stated));
  const problems = [...statuses.keys()].toSorted().flatMap((key) => statuses.get(key)?.problems ?? []);
  return {
    proxy: ir.proxies.get("team-a/web"),
    listeners: JSON.stringify([...ir.listeners.keys()].map((each) => ir.listeners.get(each))),
    said: problems.map(({ reason, field, message }) => `${reason} ${field}: ${message}`).join("\n"),
  };
}

const textOf = (objects: readonly object[]) => objects.map((each) => JSON.stringify(each)).join("\n---\n");
const resources = (fields: object) => ({ proxy: { resources: fields } });

describe("the default settings", () => {
  it("apply without a MeshConfig, and three replicas are one field", () => {
    const expected = {
      deployment: { drainSeconds: 60, resources: { limits: { memory: "2Gi" } } },
      clients: { errorPage: true, paths: { keepsEscapedSlashes: true } },
    };
    assert.partialDeepStrictEqual(translated(), { proxy: expected, said: "" });
    assert.match(translated().listeners, /"accessLog":\{"path":"stdout"/);
    const three = { proxy: { replicas: 3 } };
    for (const { proxy } of [translated(three), translated(undefined, three)])
      assert.partialDeepStrictEqual(proxy, { ...expected, deployment: { ...expected.deployment, replicas: 3 } });
  });

  it("give what a MeshConfig with their fields gives", () =>
    assert.deepEqual(translated({}), translated(defaultSettings)));

  it("reach the mesh, whether a class or an XMesh enables it", () => {
    const ofMesh = (objects: readonly object[]) => meshSettingsOf(openCase(objects).mesh)?.config.spec;
    const mesh = { enabled: true };
    assert.partialDeepStrictEqual(ofMesh(objectsWith({ mesh })), { ...defaultSettings, mesh });
    assert.deepEqual(ofMesh([manifest("XMesh", { name: "ours" }, { spec: { controllerName } })]), defaultSettings);
  });

  it("can be switched off for a class, or for one Gateway", () => {
    const off = { ...resources({ limits: { memory: "0" } }), telemetry: { accessLog: { enabled: false } } };
    for (const { proxy, listeners } of [translated(off), translated({}, off)]) {
      assert.deepEqual(proxy?.deployment.resources, { requests: { memory: "256Mi" } });
      assert.doesNotMatch(listeners, /accessLog/);
    }
    assert.match(translated(off, { telemetry: { accessLog: {} } }).listeners, /"accessLog":\{"path":"stdout"/);
  });

  it("let exposure pass no route whose default Gateway the cluster's class may allow", () => {
    const listeners = [{ name: "http", port: 80, protocol: "HTTP" }];
    const gapsBeside = (...more: readonly object[]) =>
      exposureOf(
        textOf([
          ...more,
          manifest("Gateway", "web", { spec: { gatewayClassName: "ours", defaultScope: "All", listeners } }),
          manifest("HTTPRoute", "app", { spec: { useDefaultGateways: "All" } }),
        ]),
      ).gaps.map(({ text }) => text);
    const [withoutSettings = {}] = objectsWith();
    assert.match(String(gapsBeside(withoutSettings)), /no default Gateway .* unless a MeshConfig/);
    assert.deepEqual(gapsBeside(...objectsWith({}).slice(0, 2)), []);
  });

  for (const [stated, expected] of [
    [{ requests: { cpu: "1" } }, { requests: { cpu: "1", memory: "256Mi" }, limits: { memory: "2Gi" } }],
    [{ requests: { memory: "4Gi" } }, { requests: { memory: "4Gi" } }],
    [{ limits: { memory: "128Mi" } }, { requests: {}, limits: { memory: "128Mi" } }],
  ] as const)
    it(`give way to the resources ${JSON.stringify(stated)}`, () => {
      for (const each of [translated(resources(stated)), translated({}, resources(stated))])
        assert.deepEqual([fieldAt(each.proxy, "deployment", "resources"), each.said], [expected, ""]);
    });
});

describe("retired values", () => {
  const clientsWith = (isOn: boolean) => ({ fastPath: isOn, errorPageSkipsPrograms: isOn, limitUnsentData: isOn });
  const clients = clientsWith(false);
  const retired = { extensionFilters: { ordering: "Fixed" }, gatewayOverrides: "Replace", clients };
  const clientFields = Object.keys(clients).map((name) => `spec.clients.${name}`);
  const fields = ["spec.extensionFilters.ordering", "spec.gatewayOverrides", ...clientFields];
  const annotation = 'metadata.annotations["gatewright.dev/defaults"]';

  for (const [title, stated, warned] of [
    ["of a class's MeshConfig", [retired, {}], fields],
    ["of a Gateway's MeshConfig", [{}, { clients }], clientFields],
    ["in the annotation", [{}, {}, "none"], [annotation]],
    ["with an unknown name", [{}, {}, "0.9"], [annotation]],
  ] as const)
    it(`${title} change nothing, and get a warning in the status and from check`, () => {
      const { said, ...served } = translated(stated[0], stated[1], stated[2]);
      assert.deepEqual({ ...served, said: "" }, translated({}, {}));
      assert.deepEqual(said.match(/(?<=^no-effect )\S+(?=: \S+ has no effect)/gm), warned);
      const text = textOf(objectsWith(stated[0], stated[1], stated[2]));
      assert.deepEqual(
        findingsOf(text).map(({ severity, rule, field }) => `${severity} ${rule} ${field}`),
        warned.map((field) => `warning no-effect ${field}`),
      );
    });

  it("get no warning if they state what happens anyway", () => {
    const stated = {
      extensionFilters: { ordering: "AsWritten" },
      gatewayOverrides: "Merge",
      clients: clientsWith(true),
    };
    assert.deepEqual(translated(stated, {}, "0.8"), translated({}, {}));
  });
});
