// The parts that keep the settings of a class, together with a reconciler.
import assert from "node:assert/strict";
import { changesOf } from "../../../../test/e2e/support/control-plane.ts";
import { checkExtension, controllerName, rootNamespace } from "../../../../test/support/translation.ts";
import type { ApiRequest, ApiServer } from "../../cluster/kubernetes/index.ts";
import { createFakeApiServer, createManualTime, failure } from "../../cluster/kubernetes/testing/index.ts";
import { fieldAt, fieldsOf, silentLogger } from "../../core/lib/index.ts";
import type { Change } from "../../core/store/index.ts";
import { meshSettingsOf } from "../../gatewayapi/index.ts";
import { createReconciler } from "../../serve/reconcile/index.ts";
import { reportDroppedProtections } from "../dropped-protections.ts";
import { createClassRefRestorer } from "./references.ts";
import { persistLastKnownGood } from "./saved-memory.ts";

const referenceTo = (name: string) => ({
  group: "config.aether.io",
  kind: "MeshConfig",
  name,
  namespace: rootNamespace,
});
const objectOf = (apiVersion: string, kind: string, metadata: object, spec: object) =>
  changesOf(JSON.stringify({ apiVersion, kind, metadata, spec }));
const specOf = (config?: string, controller = controllerName) => ({
  controllerName: controller,
  ...(config !== undefined && { parametersRef: referenceTo(config) }),
});
const gatewayClass = (...args: Parameters<typeof specOf>) =>
  objectOf("gateway.networking.k8s.io/v1", "GatewayClass", { name: "ours" }, specOf(...args));
const xmesh = (config?: string) =>
  objectOf("gateway.networking.x-k8s.io/v1alpha1", "XMesh", { name: "ours" }, specOf(config));
const meshConfig = (spec: object, name = "default") =>
  objectOf("config.aether.io/v1", "MeshConfig", { name, namespace: rootNamespace }, spec);
const without = (changes: readonly Change[]) => changes.map((each) => ({ ...each, object: undefined }));
const closed = meshConfig({ mesh: { enabled: true, failureMode: "Closed" } });
const unreadable = closed.map(({ object, ...change }) => {
  const unread = [{ field: "spec.later", reason: "UnknownField", message: "unknown field" }];
  return { ...change, object: Object.assign({}, object, { unread }) } as Change;
});

describe("the settings of a class", () => {
  let saved: Map<string, Change>;
  let requests: ApiRequest[];
  let told: string[];
  let refusals: number;
  let replicas: AsyncDisposableStack;
  beforeEach(() => {
    [saved, requests, told, refusals] = [new Map(), [], [], 0];
    replicas = new AsyncDisposableStack();
  });
  afterEach(() => replicas.disposeAsync());

  const api: ApiServer = {
    ...createFakeApiServer(),
    request: async (request) => {
      if (refusals-- > 0) return failure(403, "Forbidden", "no");
      requests.push(request);
      const key = `${rootNamespace}/${request.path.split("/").at(-1)}`;
      if (request.method === "DELETE") saved.delete(key);
      else if (request.path.includes("/configmaps/"))
        saved.set(key, { kind: "ConfigMap", key, object: request.body } as Change);
      return { status: 200, body: {} };
    },
  };
  const restored = () =>
    requests.flatMap(({ path, body }) =>
      path.endsWith("/gatewayclasses/ours") ? [fieldsOf(fieldsOf(body)["spec"])["parametersRef"]] : [],
    );

  /** Starts a replica, which reads these objects first and then the ConfigMaps. */
  async function start(objects: readonly (readonly Change[])[], isLeader = () => true) {
    const clock = createManualTime();
    const logger = silentLogger;
    const reconciler = createReconciler({
      logger,
      settings: { controllerName, rootNamespace },
      checkExtension,
      keepsClasses: true,
    });
    const common = { api, clock, logger, reconciler, controllerName, namespace: rootNamespace, isLeader };
    const settings = persistLastKnownGood({
      ...common,
      guards: () => assert.fail(),
      events: { tell: () => assert.fail() },
    });
    const dropped: string[] = [];
    const references = createClassRefRestorer({
      ...common,
      events: { tell: (_, { reason }) => told.push(reason) },
    });
    reconciler.onRound(reportDroppedProtections(reconciler, { tell: (_, { note }) => void dropped.push(note) }));
    replicas.defer(() => references.close().then(settings.close).then(reconciler.close));
    /** The failure mode of the mesh in each round, or "off". */
    const modes = new Set<string>();
    const mode = () => meshSettingsOf(reconciler.translation.mesh)?.failureMode ?? "off";
    reconciler.onRound(() => modes.add(mode()));
    function observe(changes: readonly Change[]): void {
      settings.observe(changes);
      reconciler.apply(changes);
    }
    const settled = () => reconciler.settled().then(clock.settle);
    reconciler.prepare();
    for (const changes of [objects.flat(), [...saved.values()]]) {
      observe(changes);
      await settled();
    }
    reconciler.synced();
    await settled();
    return {
      clock,
      modes,
      mode,
      lead: () => (settings.update(), references.update(), settled()),
      see: (...changes: readonly (readonly Change[])[]) => (observe(changes.flat()), settled()),
      dropped,
      translation: reconciler.translation,
      says: () => JSON.stringify(reconciler.statuses.get("GatewayClass ours")?.status["conditions"]),
    };
  }

  it("stay in effect if its reference is removed, which is restored with an event", async () => {
    const { see, modes } = await start([gatewayClass("default"), closed]);
    await see(gatewayClass());
    assert.deepEqual([[...modes], restored(), told], [["closed"], [referenceTo("default")], ["ParametersRestored"]]);
  });

  for (const [what, objects, references] of [
    ["its reference is removed", [gatewayClass(), closed], 1],
    ["its reference is misspelled", [gatewayClass("fault"), closed], 0],
    ["its MeshConfig is deleted", [gatewayClass("default")], 0],
    ["its MeshConfig becomes unreadable", [gatewayClass("default"), unreadable], 0],
    ["its reference and its MeshConfig are removed", [gatewayClass()], 1],
  ] as const)
    it(`stay in effect through restarts if ${what}`, async () => {
      await start([gatewayClass("default"), closed]);
      for (const count of [1, 2]) {
        const { modes } = await start(objects);
        assert.deepEqual([[...modes], restored().length], [["closed"], count * references]);
      }
    });

  it("are reported as missing while the saved ones apply", async () => {
    await start([gatewayClass("default"), closed]);
    const { says } = await start([gatewayClass("default")]);
    assert.match(says(), /InvalidParameters.*MeshConfig gatewright-system\/default does not exist/);
  });

  for (const [what, before, mode] of [
    ["with a MeshConfig", [xmesh("default"), closed], "closed"],
    ["with the defaults", [xmesh()], "open"],
  ] as const)
    it(`stay in effect through a restart for an XMesh ${what} too`, async () => {
      await start(before);
      assert.deepEqual([...(await start([xmesh("missing")])).modes], [mode]);
    });

  for (const [what, changes] of [
    ["the mesh is switched off", [meshConfig({ mesh: { enabled: false } })]],
    ["the class refers to another MeshConfig", [meshConfig({}, "empty"), gatewayClass("empty")]],
    ["the MeshConfig is emptied, and the reference removed", [meshConfig({}), gatewayClass()]],
    ["the class is deleted", [without(gatewayClass())]],
  ] as const)
    it(`end for good if ${what}`, async () => {
      const { see, mode } = await start([gatewayClass("default"), closed]);
      await see(...changes);
      assert.deepEqual([mode(), restored()], ["off", []]);
      assert.deepEqual([...(await start([gatewayClass("missing")])).modes], ["off"]);
    });

  it("are saved with the name of the defaults, by which release 0.8.0 keeps them after a rollback", async () => {
    await start([gatewayClass(), xmesh()]);
    const owners = [...saved.values()].map(({ object }) => JSON.parse(String(fieldAt(object, "data", "0"))).owner);
    assert.deepEqual(
      owners,
      ["GatewayClass", "XMesh"].map((kind) => ({ kind, name: "ours", defaults: "0.8" })),
    );
    assert.deepEqual(restored(), []);
  });

  it("reach a Gateway that has lost its own MeshConfig, unless they contradict what that has stated", async () => {
    const ofClass = (request: string) => meshConfig({ routeDefaults: { http: { timeouts: { request } } } });
    const place = { name: "web", namespace: "shop" };
    const http = { timeouts: { backendRequest: "2s" } };
    const own = objectOf("config.aether.io/v1", "MeshConfig", place, { routeDefaults: { http } });
    const gateway = objectOf("gateway.networking.k8s.io/v1", "Gateway", place, {
      gatewayClassName: "ours",
      infrastructure: { parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "web" } },
      listeners: [{ name: "http", port: 80, protocol: "HTTP" }],
    });
    await start([gatewayClass("default"), ofClass("20s"), gateway, own]);
    const { see, translation } = await start([gatewayClass("default"), ofClass("20s"), gateway]);
    for (const request of ["5s", "1s"]) {
      await see(ofClass(request));
      const { timeouts } = translation.ir.proxies.get("shop/web")?.clients?.routeDefaults?.HTTPRoute ?? {};
      assert.deepEqual(timeouts, { requestTimeoutMs: 5_000, backendTimeoutMs: 2_000 });
    }
  });

  it("get an event if a new reference drops a protection, also if the former MeshConfig goes with it", async () => {
    const guarding = meshConfig({ requireGuards: true });
    const { see, dropped } = await start([gatewayClass("default"), guarding]);
    await see(gatewayClass("values"), without(guarding));
    await see(meshConfig({ proxy: { replicas: 2 } }, "values"));
    await see(gatewayClass("default"), guarding);
    assert.deepEqual(dropped, [
      "the class now refers to MeshConfig values, which lacks spec.requireGuards of MeshConfig default",
    ]);
  });

  it("are not given to another controller's class of the same name", async () => {
    await start([gatewayClass("default"), closed]);
    await start([gatewayClass(undefined, "example.com/other"), closed]);
    assert.deepEqual(restored(), []);
  });

  it("are left to the leader at first, and written only if they have changed", async () => {
    let isLeader = false;
    const { see, lead, modes } = await start([gatewayClass("default"), closed], () => isLeader);
    await see(gatewayClass());
    assert.deepEqual([[...modes], requests], [["closed"], []]);
    isLeader = true;
    await lead();
    assert.deepEqual([saved.size, restored().length], [1, 1]);
    await start([gatewayClass("default"), closed]);
    await start([gatewayClass("default")]);
    assert.equal(requests.length, 2);
  });

  it("are saved by another replica if the leader does not, also after a refusal", async () => {
    const { clock } = await start([gatewayClass("default"), closed], () => false);
    refusals = 1;
    await clock.advance(60_000);
    assert.equal(requests.length, 1);
    assert.deepEqual([...(await start([gatewayClass("default")])).modes], ["closed"]);
  });

  it("are saved again if their ConfigMap is deleted or damaged", async () => {
    const { see } = await start([gatewayClass("default"), closed]);
    const whole = [...saved.values()];
    for (const object of [undefined, { metadata: {}, data: { 0: "{" } }]) {
      saved.clear();
      await see(whole.map((each) => ({ ...each, object }) as Change));
      assert.deepEqual([...saved.values()], whole);
    }
  });

  it("stay in effect while the reference cannot be restored", async () => {
    const { see, modes, clock } = await start([gatewayClass("default"), closed]);
    refusals = 1;
    await see(gatewayClass());
    assert.deepEqual(restored(), []);
    await clock.advance(10_000);
    assert.deepEqual([[...modes], restored().length], [["closed"], 1]);
  });
});
