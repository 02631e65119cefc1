// What the annotation of a class changes, and how fields override it.
import assert from "node:assert/strict";
import { defaultsAnnotation, latestDefaults, namedDefaults, switchedOff } from "@gatewright/crd-types/internal";
import { fieldAt, removedFields } from "../../operator/src/core/lib/index.ts";
import { meshSettingsOf } from "../../operator/src/gatewayapi/mesh/index.ts";
import { manifest } from "../support/manifest.ts";
import { openCase } from "../support/translation-case.ts";
import { controllerName, rootNamespace } from "../support/translation.ts";

const [api, group] = ["gateway.networking.k8s.io/v1", "config.aether.io"];

function translated(name: string | undefined, ofClass?: object, own?: object) {
  const ref = { group, kind: "MeshConfig", name: "settings" };
  const root = { namespace: rootNamespace };
  const metadata = { name: "ours", ...(name !== undefined && { annotations: { [defaultsAnnotation]: name } }) };
  const spec = { controllerName, ...(ofClass && { parametersRef: { ...ref, ...root } }) };
  const listeners = [{ name: "http", port: 80, protocol: "HTTP" }];
  const { ir, statuses } = openCase([
    { apiVersion: api, kind: "GatewayClass", metadata, spec },
    manifest("MeshConfig", "settings", { apiVersion: `${group}/v1`, spec: ofClass ?? {} }, root),
    manifest("MeshConfig", "settings", { apiVersion: `${group}/v1`, spec: own ?? {} }),
    manifest("Gateway", "web", {
      apiVersion: api,
      spec: { gatewayClassName: "ours", listeners, ...(own && { infrastructure: { parametersRef: ref } }) },
    }),
  ]);
  const problems = ["GatewayClass ours", "Gateway team-a/web"].flatMap((key) => statuses.get(key)?.problems ?? []);
  return {
    proxy: ir.proxies.get("team-a/web"),
    listeners: JSON.stringify([...ir.listeners.keys()].map((each) => ir.listeners.get(each))),
    said: problems.map(({ reason, field, message }) => `${reason} ${field}: ${message}`).join("\n"),
  };
}

const resources = (fields: object) => ({ proxy: { resources: fields } });

describe("named defaults", () => {
  it("apply without a MeshConfig, and three replicas are one field", () => {
    const expected = {
      deployment: { drainSeconds: 60, resources: { limits: { memory: "2Gi" } } },
      clients: { errorPage: true, paths: { keepsEscapedSlashes: true } },
    };
    assert.partialDeepStrictEqual(translated("0.7"), { proxy: expected, said: "" });
    assert.match(translated("0.7").listeners, /"accessLog":\{"path":"stdout"/);
    const three = { proxy: { replicas: 3 } };
    for (const { proxy } of [translated("0.7", three), translated("0.7", undefined, three)])
      assert.partialDeepStrictEqual(proxy, { ...expected, deployment: { ...expected.deployment, replicas: 3 } });
  });

  it("give what a MeshConfig with their fields gives", () => {
    assert.deepEqual(translated(latestDefaults, {}), translated(undefined, namedDefaults[latestDefaults]));
  });

  it("do not apply to a class without the annotation, or with the name none", () => {
    assert.deepEqual(translated(undefined).proxy?.deployment, {});
    assert.deepEqual(translated("none"), translated(undefined));
  });

  it("reach the mesh that their class enables, and not that of an XMesh", () => {
    const parametersRef = { group, kind: "MeshConfig", name: "settings", namespace: rootNamespace };
    const metadata = { name: "ours", annotations: { [defaultsAnnotation]: "0.7" } };
    const objects = [
      { apiVersion: api, kind: "GatewayClass", metadata, spec: { controllerName, parametersRef } },
      manifest(
        "MeshConfig",
        "settings",
        { apiVersion: `${group}/v1`, spec: { mesh: { enabled: true } } },
        { namespace: rootNamespace },
      ),
    ];
    const xmesh = manifest("XMesh", metadata, { spec: { controllerName, parametersRef } });
    const orderingOf = (all: readonly object[]) =>
      meshSettingsOf(openCase(all).mesh)?.config.spec?.extensionFilters?.ordering;
    assert.deepEqual([objects, [...objects, xmesh]].map(orderingOf), ["AsWritten", undefined]);
  });

  it("can each be switched off by a field", () => {
    for (const set of Object.values(namedDefaults))
      for (const path of removedFields(set, switchedOff).filter((each) => each.length > 0))
        assert.match(path.join("."), /^(proxy.resources.requests.memory|telemetry.accessLog.path)$/);
    const [off, none] = [translated(latestDefaults, switchedOff), translated(undefined, {})];
    // These are the values that the pods get if no field is set.
    const deployment = { drainSeconds: 30, resources: { requests: { memory: "256Mi" } } };
    assert.deepEqual(off, { ...none, proxy: { ...none.proxy, deployment } });
  });

  it("can be switched off for one Gateway", () => {
    const { proxy, listeners } = translated("0.7", {}, { proxy: switchedOff.proxy, telemetry: switchedOff.telemetry });
    assert.deepEqual(proxy?.deployment.resources, { requests: { memory: "256Mi" } });
    assert.doesNotMatch(listeners, /accessLog/);
    const logs = { telemetry: { accessLog: {} } };
    assert.match(translated("0.7", switchedOff, logs).listeners, /"accessLog":\{"path":"stdout"/);
  });

  for (const [stated, expected] of [
    [{ requests: { cpu: "1" } }, { requests: { cpu: "1", memory: "256Mi" }, limits: { memory: "2Gi" } }],
    [{ requests: { memory: "4Gi" } }, { requests: { memory: "4Gi" } }],
    [{ limits: { memory: "128Mi" } }, { requests: {}, limits: { memory: "128Mi" } }],
  ] as const)
    it(`give way to the resources ${JSON.stringify(stated)}`, () => {
      for (const each of [translated("0.7", resources(stated)), translated("0.7", {}, resources(stated))])
        assert.deepEqual([fieldAt(each.proxy, "deployment", "resources"), each.said], [expected, ""]);
    });

  for (const name of ["0.9", "latest", "", "constructor"])
    it(`do not include ${JSON.stringify(name)}, which is an error of the class`, () => {
      const { proxy, said } = translated(name);
      assert.equal(proxy, undefined);
      assert.match(said, /^InvalidParameters metadata.annotations\["gatewright.dev\/defaults"\]: no defaults have/);
    });
});
