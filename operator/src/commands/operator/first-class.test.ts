import assert from "node:assert/strict";
import type { Gateway, GatewayClass } from "@gatewright/crd-types/gateway/v1";
import { createFakeApiServer, createManualTime, failure } from "../../cluster/kubernetes/testing/index.ts";
import { announce } from "../../cluster/lease/index.ts";
import { silentLogger } from "../../core/lib/index.ts";
import { createFirstClass, type FirstClassOptions } from "./first-class.ts";

const path = "/apis/gateway.networking.k8s.io/v1/gatewayclasses/edge";
const controllerName = "example.com/edge";

const settingsPath = "/apis/config.aether.io/v1/namespaces/root/meshconfigs/default";
const parametersRef = { group: "config.aether.io", kind: "MeshConfig", name: "default", namespace: "root" };
const asWritten = {
  extensionFilters: { ordering: "AsWritten" },
  gatewayOverrides: "Merge",
  defaultGateways: { namespaces: [] },
  trafficExtensions: { atGateways: true },
  proxy: { drainSeconds: 60, resources: { requests: { memory: "256Mi" }, limits: { memory: "2Gi" } } },
  namespaceBudget: { configuration: "128Mi", bufferedBytes: "512Mi" },
  clients: { errorPage: true },
  paths: { escapedSlashes: "KeepUnchanged" },
  telemetry: { accessLog: { path: "/dev/stdout" }, failureDetails: true },
};
const ofChart = { name: "edge", labels: { "app.kubernetes.io/part-of": "gatewright" } };

function open(
  options: Partial<FirstClassOptions>,
  known?: Parameters<ReturnType<typeof createFakeApiServer>["put"]>[1],
  gateway?: object,
) {
  const [api, clock] = [createFakeApiServer(), createManualTime()];
  const classes = new Map(known ? [["edge", api.put(path, known) as unknown as GatewayClass]] : []);
  const gateways = new Map(gateway ? [["a/gw", gateway as Gateway]] : []);
  const common = { api, clock, controllerName, namespace: "root", logger: silentLogger };
  const { create } = createFirstClass({ ...common, classes, gateways, hadSettings: () => false, ...options });
  return { api, clock, create };
}

describe("createFirstClass()", () => {
  it("creates a missing class, whose filters run as written", async () => {
    const { api, create } = open({ gatewayClass: "edge" });
    await create();
    assert.deepEqual(api.get(path)?.["spec"], { controllerName, parametersRef });
    assert.deepEqual(api.get(settingsPath)?.["spec"], asWritten);
  });

  it("first creates a Lease without a holder, by which other operators know the namespace", async () => {
    const lease = { namespace: "root", name: "gatewright", controllerName, now: () => new Date() };
    const { api, create } = open({ gatewayClass: "edge", announce: (): Promise<void> => announce({ ...lease, api }) });
    await create();
    const created = api.requests.filter(({ method }) => method === "POST").map((each) => each.path.split("/").at(-1));
    assert.deepEqual(created, ["leases", "meshconfigs", "gatewayclasses"]);
    assert.partialDeepStrictEqual(api.get("/apis/coordination.k8s.io/v1/namespaces/root/leases/gatewright"), {
      metadata: { labels: { "app.kubernetes.io/managed-by": "gatewright" } },
      spec: { holderIdentity: "" },
    });
  });

  it("gives the same settings to a class that a chart has just brought", async () => {
    const { api, create } = open({}, { metadata: ofChart, spec: { controllerName } });
    await create();
    assert.deepEqual(api.get(path)?.["spec"], { controllerName, parametersRef });
  });

  it("sends nothing without a name, or for a class that has served, has settings or is an administrator's", async () => {
    const status = { conditions: [{ type: "Accepted", observedGeneration: 1 }] };
    for (const { api, create } of [
      open({}),
      open({ gatewayClass: "edge" }, { metadata: { name: "edge" }, spec: { controllerName } }),
      open({}, { metadata: ofChart, spec: { controllerName }, status }),
      open({}, { metadata: ofChart, spec: { controllerName, parametersRef } }),
      open({}, { metadata: ofChart, spec: { controllerName: "example.com/other" } }),
    ]) {
      await create();
      assert.deepEqual(api.requests, []);
    }
  });

  it("creates the class without settings if its Gateways have been served, or a backup is being restored", async () => {
    const gateway = { spec: { gatewayClassName: "edge" }, status: { listeners: [] } };
    const named = { gatewayClass: "edge" };
    for (const { api, create } of [open(named, undefined, gateway), open({ ...named, hadSettings: () => true })]) {
      await create();
      assert.deepEqual([api.get(path)?.["spec"], api.get(settingsPath)], [{ controllerName }, undefined]);
    }
  });

  it("refers to another replica's MeshConfig, but not to an administrator's", async () => {
    for (const [spec, expected] of [
      [asWritten, { controllerName, parametersRef }],
      [{ mesh: { enabled: true } }, { controllerName }],
    ]) {
      const { api, create } = open({ gatewayClass: "edge" });
      api.put(settingsPath, { metadata: { name: "default", namespace: "root" }, spec });
      await create();
      assert.deepEqual([api.get(path)?.["spec"], api.get(settingsPath)?.["spec"]], [expected, spec]);
    }
  });

  it("leaves a class alone that somebody has just created", async () => {
    const { api, clock, create } = open({ gatewayClass: "edge" });
    const theirs = api.put(path, { metadata: { name: "edge" }, spec: { controllerName, description: "theirs" } });
    await create();
    await clock.advance(60_000);
    assert.deepEqual([api.get(path), api.requests.length], [theirs, 2]);
  });

  it("lets the operator start if it fails, and tries again", async () => {
    const { api, clock, create } = open({ gatewayClass: "edge" });
    const allow = api.intercept(() => failure(403, "Forbidden", "no"));
    await create();
    assert.equal(api.get(path), undefined);
    allow();
    await clock.advance(60_000);
    assert.notEqual(api.get(path), undefined);
  });
});
