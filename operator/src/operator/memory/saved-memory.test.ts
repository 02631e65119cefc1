// A replica that has just started serves what an old one serves.
import assert from "node:assert/strict";
import { changesOf } from "../../../../test/e2e/support/control-plane.ts";
import { controllerName, rootNamespace } from "../../../../test/support/translation.ts";
import type { Change } from "../../core/store/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
import { createFakeCluster, marked } from "./testing/cluster.ts";

const gone = (change: Change): Change => ({ ...change, object: undefined });
function objectOf(apiVersion: string, kind: string, metadata: object, spec: object): Change {
  const [change = assert.fail()] = changesOf(JSON.stringify({ apiVersion, kind, metadata, spec }));
  return marked(change, {
    metadata: { uid: "1", generation: 1, creationTimestamp: "2026-01-01T00:00:00Z", ...metadata },
  });
}
const [standard, ours] = ["gateway.networking.k8s.io/v1", "config.aether.io/v1"];
const reference = (name: string) => ({ group: "config.aether.io", kind: "MeshConfig", name });
const gatewayClass = (config = "common", controller = controllerName) =>
  objectOf(
    standard,
    "GatewayClass",
    { name: "ours" },
    { controllerName: controller, parametersRef: { ...reference(config), namespace: rootNamespace } },
  );
const gateway = ({ className = "ours", config = "own", uid = "1" } = {}) =>
  objectOf(
    standard,
    "Gateway",
    { name: "gw", namespace: "a", uid },
    {
      gatewayClassName: className,
      infrastructure: { parametersRef: reference(config) },
      listeners: [{ name: "web", port: 80, protocol: "HTTP" }],
    },
  );
const common = objectOf(ours, "MeshConfig", { name: "common", namespace: rootNamespace }, { proxy: { replicas: 3 } });
const ownSpec = {
  requireGuards: true,
  clients: { proxyProtocol: "Required" },
  telemetry: { accessLog: { format: "own" } },
};
const own = objectOf(ours, "MeshConfig", { name: "own", namespace: "a" }, ownSpec);
const login = objectOf(
  ours,
  "HTTPFilter",
  { name: "login", namespace: "a" },
  { basicAuth: { usersFrom: { name: "users" } } },
);

const servedBy = ({ ir, translation }: Reconciler) => ({
  proxy: ir.proxies.get("a/gw"),
  listener: ir.listeners.get("a/gw|80"),
  requirement: translation.guards.requirements.get("a/gw"),
});

describe("persistLastKnownGood()", () => {
  let cluster: ReturnType<typeof createFakeCluster>;
  let old: Reconciler;
  beforeEach(async () => {
    cluster = createFakeCluster([gatewayClass(), gateway(), common, own]);
    old = await cluster.start();
  });
  afterEach(() => cluster.close());

  const ofClass = {
    "the class's MeshConfig is deleted": [gone(common)],
    "the class names a missing MeshConfig": [gatewayClass("typo")],
    "the class is deleted": [gone(gatewayClass())],
    "the Gateway names a missing class": [gateway({ className: "typo" })],
  };
  for (const [mistake, changes] of Object.entries({
    ...ofClass,
    "the Gateway's MeshConfig is deleted": [gone(own)],
    "the Gateway's MeshConfig is invalid": [marked(own, { spec: { mesh: { enabled: true } } })],
    "the Gateway names a missing MeshConfig": [gateway({ config: "typo" })],
    "all is lost at once": [gateway({ className: "typo" }), ...[own, common, gatewayClass()].map(gone)],
  }))
    it(`lets a new replica serve and report what an old one does if ${mistake}`, async () => {
      const before = servedBy(old);
      assert.ok(before.listener && before.requirement);
      await cluster.write(...changes);
      const fresh = await cluster.start();
      assert.deepEqual([servedBy(old), servedBy(fresh)], [before, before]);
      assert.deepEqual(fresh.statuses.get("Gateway a/gw"), old.statuses.get("Gateway a/gw"));
    });

  for (const [mistake, changes] of Object.entries(ofClass))
    it(`serves a Gateway of which 0.5.0 has left only its Service if ${mistake}`, async () => {
      await cluster.write(...changes);
      for (const { key } of cluster.copies("settings")) cluster.objects.delete(key);
      const released = `{"owner":{"kind":"GatewayClass","name":"ours"},"name":"common","namespace":"${rootNamespace}","spec":{"proxy":{"replicas":3}}}`;
      const key = `${rootNamespace}/gatewright-settings-b411ab49-44c8fdebd58e9e23`;
      cluster.objects.set(
        key,
        marked({ kind: "ConfigMap", key, object: undefined }, { metadata: {}, data: { 0: released } }),
      );
      const labels = {
        "app.kubernetes.io/managed-by": "gatewright",
        "gateway.networking.k8s.io/gateway-class-name": "ours",
      };
      const ownerReferences = [{ apiVersion: standard, kind: "Gateway", name: "gw", uid: "1" }];
      const metadata = { name: "gw-ours", namespace: "a", labels, ownerReferences };
      cluster.objects.set("a/gw-ours", objectOf("v1", "Service", metadata, { ports: [{ port: 80 }] }));
      assert.deepEqual(servedBy(await cluster.start()), servedBy(old));
      assert.equal(cluster.copies("settings").length, 2);
    });

  for (const who of ["the leader", "the other replica"])
    it(`gives all replicas the leader's form of a route table if only ${who} has seen an obstacle`, async () => {
      const leader = await cluster.start();
      const parentRefs = [{ name: "gw" }];
      const rules = [{ matches: [{ path: { type: "PathPrefix", value: "/" } }] }];
      const routeAt = (hostname: string, at: number) =>
        objectOf(
          standard,
          "HTTPRoute",
          { name: `r${at}`, namespace: "a" },
          { parentRefs, hostnames: [hostname], rules },
        );
      await cluster.write(marked(own, { spec: { proxy: { splitRouteTables: { minHosts: 0 } } } }));
      const wildcards = Array.from({ length: 101 }, (_, at) => routeAt(`*.w${at}.test`, at));
      const witness = who === "the leader" ? leader : old;
      for (const change of [...wildcards, ...wildcards.map(gone)]) await cluster.showOnlyTo(witness, change);
      const partsAt = ({ ir }: Reconciler) => ir.routeTables.get("a/gw|80")?.split?.parts;
      assert.equal(partsAt(witness), undefined);
      await cluster.wait();
      const expected = who === "the leader" ? undefined : 16;
      assert.deepEqual([old, leader, await cluster.start()].map(partsAt), [expected, expected, expected]);
    });

  for (const [whose, config] of Object.entries({ "the class": common, "the Gateway": own }))
    for (const who of ["the leader", "the other replica"])
      it(`keeps the last settings of ${whose} if only ${who} has seen them`, async () => {
        const leader = await cluster.start();
        const [before, witness] = [servedBy(old), who === "the leader" ? leader : old];
        const metadata = { ...config.object?.metadata, generation: 2 };
        await cluster.showOnlyTo(witness, marked(config, { metadata, spec: { proxy: { replicas: 7 } } }));
        const last = servedBy(witness);
        assert.notDeepEqual(last, before);
        await cluster.write(gone(config));
        await cluster.wait();
        assert.deepEqual([old, leader, await cluster.start()].map(servedBy), [last, last, last]);
      });

  for (const [whose, namespace, owner] of [
    ["the class", rootNamespace, gatewayClass("next")],
    ["the Gateway", "a", gateway({ config: "next" })],
  ] as const)
    for (const who of ["the leader", "the other replica"])
      it(`keeps the MeshConfig to which ${whose} has moved if only ${who} has seen it`, async () => {
        const leader = await cluster.start();
        const [before, witness] = [servedBy(old), who === "the leader" ? leader : old];
        const next = objectOf(ours, "MeshConfig", { name: "next", namespace }, { proxy: { replicas: 7 } });
        await cluster.showOnlyTo(witness, next);
        await cluster.write(marked(owner, { metadata: { ...owner.object?.metadata, resourceVersion: "2" } }));
        const last = servedBy(witness);
        assert.notDeepEqual(last, before);
        await cluster.write(gone(next));
        await cluster.wait();
        assert.deepEqual([old, leader, await cluster.start()].map(servedBy), [last, last, last]);
      });

  it("gives nothing to a Gateway that is created again", async () => {
    await cluster.write(gone(own), gateway({ uid: "2" }));
    assert.deepEqual([servedBy(old).proxy, servedBy(await cluster.start()).proxy], [undefined, undefined]);
  });

  for (const [ending, change] of Object.entries({
    "its last Gateway goes": gone(gateway()),
    "another controller takes its name": gatewayClass("common", "example.com/other"),
  }))
    it(`forgets a deleted class when ${ending}`, async () => {
      await cluster.write(gone(gatewayClass()));
      await cluster.write(change);
      assert.deepEqual([old.translation.classes.size(), cluster.copies("settings")], [0, []]);
    });

  describe("with a guard that has vanished with its CRD", () => {
    const hasGuard = ({ store }: Reconciler) => store.objects.HTTPFilter.get(login.key) !== undefined;
    beforeEach(async () => {
      await cluster.write(marked(login, { kept: "CRD" }));
      cluster.objects.delete(login.key);
    });

    it("gives it to a new replica, and deletes its copy when it is created again", async () => {
      assert.ok(hasGuard(await cluster.start()));
      await cluster.write(login);
      assert.deepEqual(cluster.copies("guards"), []);
    });

    it("deletes its copy if it was created again while no replica ran", async () => {
      cluster.objects.set(login.key, login);
      await cluster.start();
      assert.deepEqual(cluster.copies("guards"), []);
    });

    it("ends it when the ConfigMap that the event names is deleted", async () => {
      const [fresh, [copy = assert.fail()]] = [await cluster.start(), cluster.copies("guards")];
      assert.ok(cluster.notes[0]?.includes(`delete the ConfigMap ${copy.key}`));
      await cluster.write(gone(copy));
      await cluster.wait();
      assert.deepEqual([hasGuard(old), hasGuard(fresh), cluster.copies("guards")], [false, false, []]);
    });
  });

  it("saves nothing of a guard that waits for its namespace", async () => {
    await cluster.write(marked(login, { kept: "namespace" }));
    assert.deepEqual(cluster.copies("guards"), []);
  });

  it("reports a pruned spec, and saves it until its object is edited", async () => {
    await cluster.write(marked(own, { pruned: ["spec.requireGuards"] }));
    for (const told of [cluster.notes, old.statuses.get("MeshConfig a/own")])
      assert.match(JSON.stringify(told), /its CRD has pruned spec.requireGuards/);
    cluster.specs.length = 0;
    cluster.objects.set(own.key, marked(own, { spec: {} }));
    await cluster.start();
    assert.partialDeepStrictEqual(cluster.specs, [{ object: { spec: ownSpec } }]);
    assert.equal(cluster.copies("specs").length, 1);
    await cluster.write(marked(own, { spec: {}, metadata: { ...own.object?.metadata, generation: 2 } }));
    assert.deepEqual(cluster.copies("specs"), []);
  });
});
