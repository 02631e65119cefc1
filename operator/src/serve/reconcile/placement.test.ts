import assert from "node:assert/strict";
import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import type { Condition } from "@gatewright/crd-types/meta/v1";
import { bareManifest, manifest } from "../../../../test/support/manifest.ts";
import { checkExtension, controllerName, placed, rootNamespace } from "../../../../test/support/translation.ts";
import { silentLogger } from "../../core/lib/index.ts";
import type { Change } from "../../core/store/index.ts";
import { type EnvoyFaults, envoyFaultsIn } from "../../gatewayapi/index.ts";
import { createReconciler, type Publisher, type Reconciler } from "./index.ts";

/** Adds a GatewayClass of ours and a Gateway with one listener. */
function putGateway({ store: { objects } }: Reconciler, listener: Gateway["spec"]["listeners"][number]): void {
  objects.GatewayClass.set("ours", bareManifest("GatewayClass", "ours", { controllerName }));
  objects.Gateway.set(
    "infra/gw",
    manifest(
      "Gateway",
      { name: "gw", namespace: "infra" },
      { spec: { gatewayClassName: "ours", listeners: [listener] } },
    ),
  );
}

describe("createReconciler(): proxies", () => {
  it("has conditions for faults of Envoys only while they last, and stays programmed", async () => {
    const settings = { controllerName, rootNamespace };
    const reconciler = createReconciler({ logger: silentLogger, settings, checkExtension });
    putGateway(reconciler, { name: "web", port: 80, protocol: "HTTP" });
    reconciler.synced();
    reconciler.place("infra/gw", placed("127.0.0.1"));
    const conditionsWith = async (faults: EnvoyFaults) => {
      reconciler.report("infra/gw", { kind: "ready", ...faults });
      await reconciler.settled();
      return reconciler.statuses.get("Gateway infra/gw")?.status["conditions"] as readonly Condition[];
    };
    const faults = { behind: { reason: "Disconnected", message: "a" }, stuck: { reason: "NotReady", message: "b" } };
    const [troubled, well] = [await conditionsWith(faults), await conditionsWith({})];
    assert.deepEqual([envoyFaultsIn(troubled), envoyFaultsIn(well)], [faults, {}]);
    assert.deepEqual(troubled.slice(0, -2), well);
    await reconciler.close();
  });

  it("reports when a proxy is needed and when not, and removes it after its last publication", async () => {
    const calls: string[] = [];
    const publisher: Publisher = {
      publish: (proxy, changes) =>
        calls.push(`publish ${proxy} ${changes.every(({ resource }) => resource === undefined) ? "nothing" : "some"}`),
      remove: (proxy) => calls.push(`remove ${proxy}`),
      retry: () => undefined,
      onVerdict: () => () => undefined,
    };
    const settings = { controllerName, rootNamespace };
    const reconciler = createReconciler({ logger: silentLogger, settings, checkExtension, publisher });
    const wanted: string[][] = [];
    reconciler.onRound((round) => wanted.push([...round.wanted]));
    putGateway(reconciler, { name: "web", port: 80, protocol: "HTTP" });
    reconciler.synced();
    reconciler.apply([]);
    await reconciler.settled();
    reconciler.place("infra/gw", placed("127.0.0.1"));
    await reconciler.settled();
    reconciler.apply([{ kind: "Gateway", key: "infra/gw", object: undefined }]);
    reconciler.place("infra/gw", undefined);
    await reconciler.settled();
    await reconciler.close();
    assert.deepEqual(wanted, [["infra/gw"], [], ["infra/gw"]]);
    assert.deepEqual(calls.slice(-2), ["publish infra/gw nothing", "remove infra/gw"]);
  });

  it("reports Gateways whose class is created or deleted, since another controller may own their objects meanwhile", async () => {
    const settings = { controllerName, rootNamespace };
    const reconciler = createReconciler({ logger: silentLogger, settings, checkExtension });
    const wanted: string[][] = [];
    reconciler.onRound((round) => wanted.push([...round.wanted]));
    const isUnclaimed: boolean[] = [];
    const take = async (change: Change) => {
      reconciler.apply([change]);
      await reconciler.settled();
      isUnclaimed.push(reconciler.unclaimed.get("infra/gw") === true);
    };
    const gateway: Change = {
      kind: "Gateway",
      key: "infra/gw",
      object: manifest(
        "Gateway",
        { name: "gw", namespace: "infra" },
        { spec: { gatewayClassName: "theirs", listeners: [{ name: "web", port: 80, protocol: "HTTP" }] } },
      ),
    };
    const theirs: Change = {
      kind: "GatewayClass",
      key: "theirs",
      object: bareManifest("GatewayClass", "theirs", { controllerName: "example.com/other" }),
    };
    reconciler.synced();
    await take(gateway);
    await take(theirs);
    await take({ ...theirs, object: undefined });
    await take({ ...gateway, object: undefined });
    await reconciler.close();
    assert.deepEqual(isUnclaimed, [true, false, true, false]);
    assert.deepEqual(wanted, [["infra/gw"], ["infra/gw"], ["infra/gw"], ["infra/gw"]]);
  });

  it("publishes an empty configuration for a placed proxy without a valid listener, since its Envoy waits for a response", async () => {
    const published: [proxy: string, changes: number][] = [];
    const publisher: Publisher = {
      publish: (proxy, changes) => published.push([proxy, changes.length]),
      remove: () => undefined,
      retry: () => undefined,
      onVerdict: () => () => undefined,
    };
    const settings = { controllerName, rootNamespace };
    const reconciler = createReconciler({ logger: silentLogger, settings, checkExtension, publisher });
    putGateway(reconciler, { name: "other", port: 80, protocol: "example.com/other" });
    reconciler.synced();
    reconciler.apply([]);
    await reconciler.settled();
    assert.deepEqual(published, []);
    reconciler.place("infra/gw", placed("127.0.0.1"));
    await reconciler.settled();
    await reconciler.close();
    assert.deepEqual(published, [["infra/gw", 0]]);
  });
});
