import assert from "node:assert/strict";
import { changesOf } from "../../../test/e2e/support/control-plane.ts";
import { checkExtension } from "../../../test/support/translation.ts";
import { createFakeApiServer, createManualTime, failure } from "../cluster/kubernetes/testing/index.ts";
import { createUnheldLease } from "../cluster/lease/index.ts";
import { fieldAt, silentLogger } from "../core/lib/index.ts";
import type { Change } from "../core/store/index.ts";
import { type LastKnownGood, toSavedMeshConfig } from "../gatewayapi/index.ts";
import { createReconciler } from "../serve/reconcile/index.ts";
import { createDefaultClass, type DefaultClassOptions } from "./default-class.ts";

const apiVersion = "gateway.networking.k8s.io/v1";
const path = `/apis/${apiVersion}/gatewayclasses/edge`;
const controllerName = "example.com/edge";

const settingsPath = "/apis/config.aether.io/v1/namespaces/root/meshconfigs/default";
const parametersRef = { group: "config.aether.io", kind: "MeshConfig", name: "default", namespace: "root" };
const ofChart = { name: "edge", labels: { "app.kubernetes.io/part-of": "gatewright" } };
const named = { gatewayClass: "edge" };

type Class = { readonly metadata: { readonly name: string }; readonly spec: object; readonly status?: object };
type Before = { readonly known?: Class; readonly others?: readonly Change[]; readonly kept?: LastKnownGood };

function gatewayWith(status: object): readonly Change[] {
  const spec = { gatewayClassName: "edge", listeners: [{ name: "http", port: 80, protocol: "HTTP" }] };
  const changes = changesOf(JSON.stringify({ apiVersion, kind: "Gateway", metadata: { name: "gw" }, spec }));
  return changes.map((each) => ({ ...each, object: { ...each.object, status } }) as Change);
}

describe("createDefaultClass()", () => {
  let replicas: AsyncDisposableStack;
  beforeEach(() => (replicas = new AsyncDisposableStack()));
  afterEach(() => replicas.disposeAsync());

  async function open(options: Partial<DefaultClassOptions>, { known, others = [], kept }: Before = {}) {
    const [api, clock, logger] = [createFakeApiServer(), createManualTime(), silentLogger];
    const settings = { controllerName, rootNamespace: "root", ownClass: options.gatewayClass };
    const reconciler = createReconciler({ logger, settings, checkExtension, keepsClasses: true });
    const settled = () => reconciler.settled().then(clock.settle).then(reconciler.settled).then(clock.settle);
    /** Lets the reconciler see the class as the API server has it. */
    function watch(): Promise<void> {
      const object = { apiVersion, kind: "GatewayClass", ...api.get(path) };
      reconciler.apply([{ kind: "GatewayClass", key: "edge", object } as unknown as Change]);
      return settled();
    }
    const bring = (object: Class) => (api.put(path, object), watch());
    const common = { api, clock, controllerName, namespace: "root", logger, reconciler };
    const { create, close } = createDefaultClass({ ...common, ...options });
    replicas.defer(() => close().then(reconciler.close));
    if (kept) reconciler.memory.restore(kept);
    reconciler.prepare();
    reconciler.apply(others);
    if (known) await bring(known);
    reconciler.synced();
    await settled();
    const stored = () => fieldAt(api.get(path), "spec", "parametersRef");
    const wait = () => clock.advance(60_000).then(settled);
    return { api, create, bring, watch, wait, stored };
  }

  it("creates a missing class with an empty MeshConfig", async () => {
    const { api, create, stored } = await open(named);
    await create();
    assert.deepEqual([stored(), api.get(settingsPath)?.["spec"]], [parametersRef, {}]);
  });

  it("first creates a Lease without a holder, by which other operators know the namespace", async () => {
    const lease = { namespace: "root", name: "gatewright", controllerName, now: () => new Date() };
    const { api, create } = await open({
      ...named,
      announce: (): Promise<void> => createUnheldLease({ ...lease, api }),
    });
    await create();
    const created = api.requests.filter(({ method }) => method === "POST").map((each) => each.path.split("/").at(-1));
    assert.deepEqual(created, ["leases", "meshconfigs", "gatewayclasses"]);
    assert.partialDeepStrictEqual(api.get("/apis/coordination.k8s.io/v1/namespaces/root/leases/gatewright"), {
      metadata: { labels: { "app.kubernetes.io/managed-by": "gatewright" } },
      spec: { holderIdentity: "" },
    });
  });

  it("gives the same to the installation's class, whether that comes before the operator or after it", async () => {
    const ofAdministrator = { metadata: { name: "edge" }, spec: { controllerName } };
    const known = { ...ofAdministrator, metadata: ofChart };
    const all = [await open({}, { known }), await open(named, { known: ofAdministrator }), await open({})];
    for (const { create } of all) await create();
    await all[2]?.bring(known);
    for (const { stored } of all) assert.deepEqual(stored(), parametersRef);
  });

  it("keeps the reference that a new class has", async () => {
    const spec = { controllerName, parametersRef: { ...parametersRef, name: "chart-values" } };
    const { api, create } = await open({}, { known: { metadata: ofChart, spec } });
    await create();
    assert.deepEqual(api.requests, []);
  });

  it("waits for the CRD of MeshConfig, although the class is served meanwhile", async () => {
    const { api, create, bring, watch, wait, stored } = await open(named);
    const install = api.intercept((each) =>
      each.path.endsWith("meshconfigs") ? failure(404, "NotFound", "no") : undefined,
    );
    await create();
    await watch();
    await bring({
      ...(api.get(path) as unknown as Class),
      status: { conditions: [{ type: "Accepted", status: "True" }] },
    });
    assert.deepEqual(stored(), undefined);
    install();
    await wait();
    assert.deepEqual(stored(), parametersRef);
  });

  it("sends nothing without a name, or for a class that has served or is another one", async () => {
    const status = { conditions: [{ type: "Accepted", status: "True", observedGeneration: 1 }] };
    const known = { metadata: ofChart, spec: { controllerName } };
    for (const { api, create } of [
      await open({}),
      await open({}, { known: { ...known, metadata: { name: "edge" } } }),
      await open(named, { known: { ...known, status } }),
      await open(named, { known, kept: { kind: "GatewayClass", key: "edge", config: toSavedMeshConfig() } }),
      await open({}, { known: { ...known, spec: { controllerName: "example.com/other" } } }),
    ]) {
      await create();
      assert.deepEqual(api.requests, []);
    }
  });

  it("creates the class without settings if its Gateways have been served, or a backup is being restored", async () => {
    const others = gatewayWith({ listeners: [] });
    const kept = { kind: "GatewayClass", key: "edge", config: toSavedMeshConfig() } as const;
    for (const { api, create, watch, stored } of [await open(named, { others }), await open(named, { kept })]) {
      await create();
      await watch();
      assert.deepEqual([stored(), api.get(settingsPath)], [undefined, undefined]);
    }
  });

  it("refers to a MeshConfig that was applied first, and leaves it as it is", async () => {
    const { api, create, stored } = await open(named);
    const spec = { requireGuards: true };
    api.put(settingsPath, { metadata: { name: "default", namespace: "root" }, spec });
    await create();
    assert.deepEqual([stored(), api.get(settingsPath)?.["spec"]], [parametersRef, spec]);
  });

  it("does not overwrite a class that somebody has just created", async () => {
    const { api, create, wait } = await open(named);
    const theirs = api.put(path, { metadata: { name: "edge" }, spec: { controllerName, description: "theirs" } });
    await create();
    await wait();
    assert.deepEqual([api.get(path), api.requests.length], [theirs, 2]);
  });

  it("lets the operator start if it fails, and tries again", async () => {
    const { api, create, wait, stored } = await open(named);
    const allow = api.intercept(() => failure(403, "Forbidden", "no"));
    await create();
    assert.equal(api.get(path), undefined);
    allow();
    await wait();
    assert.deepEqual(stored(), parametersRef);
  });
});
