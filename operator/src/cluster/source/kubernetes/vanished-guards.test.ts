import assert from "node:assert/strict";
import { until } from "../../../../../test/support/wait.ts";
import { retentionCauseOf, unreadFieldsOf } from "../../../core/store/index.ts";
import { filter, filterDefinition, route, startCluster, type TestCluster } from "./testing/cluster.ts";

describe("a guard that Kubernetes deletes", () => {
  let cluster: TestCluster;
  beforeEach(async () => {
    cluster = await startCluster();
    cluster.server.put("httpfilters", filter("admin"));
    cluster.server.put("httproutes", route("admin"));
  });
  afterEach(() => cluster.close());

  const ending = { deletionTimestamp: "2026-01-03T00:00:00Z" };
  const cause = () => retentionCauseOf(cluster.store.get("HTTPFilter a/admin"));
  const define = (metadata: object) =>
    cluster.server.put("customresourcedefinitions", { metadata: { ...filterDefinition.metadata, ...metadata } });

  it("stays until its namespace is gone, also if the watch of namespaces is silent at first", async () => {
    const { server, store, opened } = cluster;
    await cluster.start();
    server.silence("namespaces");
    server.put("namespaces", { metadata: { name: "a", ...ending } });
    server.remove("httpfilters", "a/admin");
    await until(() => cause() === "namespace");
    cluster.install("Namespace", "other version")();
    await until(() => store.get("Namespace a")?.metadata.deletionTimestamp !== undefined);
    server.silence("httproutes");
    server.remove("httproutes", "a/admin");
    server.remove("namespaces", "a");
    await until(() => !store.has("HTTPFilter a/admin"));
    assert.deepEqual(opened, []);
  });

  it("has its namespace's routes and Services closed by an operator that starts afterwards", async () => {
    const { server, store, opened } = cluster;
    server.put("services", { metadata: { name: "app", namespace: "a" } });
    server.put("namespaces", { metadata: { name: "a", ...ending } });
    server.remove("httpfilters", "a/admin");
    await cluster.start();
    server.put("httproutes", { ...route("admin"), status: { parents: [] } });
    await until(() => JSON.stringify(store.get("HTTPRoute a/admin")).includes("parents"));
    assert.match(JSON.stringify(store.get("HTTPRoute a/admin")), /its guards may be gone/);
    assert.deepEqual([opened, store.has("Service a/app")], [[], false]);
  });

  for (const [title, change] of [
    ["is being deleted", () => define(ending)],
    ["is gone", () => cluster.server.remove("customresourcedefinitions", filterDefinition.metadata.name)],
    ["was replaced", () => define({ creationTimestamp: ending.deletionTimestamp })],
  ] as const)
    it(`stays if its CRD ${title}, until it is created again`, async () => {
      const { server, store, opened } = cluster;
      await cluster.start();
      change();
      server.remove("httpfilters", "a/admin");
      await until(() => cause() === "CRD");
      cluster.withdraw("HTTPFilter");
      await cluster.roundTrip();
      define({});
      cluster.install("HTTPFilter")();
      server.put("httpfilters", filter("admin"));
      await until(() => cause() === undefined);
      assert.deepEqual(opened, []);
      server.remove("httpfilters", "a/admin");
      await until(() => !store.has("HTTPFilter a/admin"));
    });

  it("stays if discovery drops its kind before the watch reports anything", async () => {
    await cluster.start();
    cluster.server.remove("customresourcedefinitions", filterDefinition.metadata.name);
    cluster.withdraw("HTTPFilter");
    await until(() => cause() === "CRD");
    assert.deepEqual(cluster.opened, []);
  });

  it("stays while its CRD serves no version that we know", async () => {
    await cluster.start();
    cluster.withdraw("HTTPFilter");
    await until(() => cause() === "CRD");
    cluster.install("HTTPFilter")();
    cluster.server.put("httpfilters", filter("admin"));
    await until(() => cause() === undefined);
    assert.deepEqual(cluster.opened, []);
  });

  describe("while no operator runs", () => {
    const condition = { type: "HTTPFilterAffected", status: "True", lastTransitionTime: "2026-01-02T00:00:00Z" };
    const report = (told: object, generation = 1) => {
      const { metadata, spec } = route("admin", `v${generation}.example`);
      const status = { parents: [{ conditions: [{ ...told, observedGeneration: 1 }] }] };
      cluster.server.put("httproutes", { metadata: { ...metadata, generation }, spec, status });
    };
    const closure = () => unreadFieldsOf(cluster.store.get("HTTPRoute a/admin") ?? assert.fail())[0]?.message;
    beforeEach(() => {
      report(condition);
      cluster.server.remove("httpfilters", "a/admin");
    });

    for (const [title, change] of [
      ["is being deleted", () => define(ending)],
      ["is gone", () => cluster.server.remove("customresourcedefinitions", filterDefinition.metadata.name)],
      ["was replaced", () => define({ creationTimestamp: ending.deletionTimestamp })],
    ] as const)
      it(`leaves its route closed if its CRD ${title}, until a filter targets the route again`, async () => {
        change();
        await cluster.start();
        assert.match(closure() ?? "", /were deleted with their CRD; create one again/);
        cluster.server.put("httpfilters", filter("admin"));
        await until(() => closure() === undefined);
        assert.deepEqual(cluster.opened, []);
      });

    for (const [sign, told] of Object.entries({
      "its reason": { reason: "GuardsDeleted" },
      "the words of 0.5.0": { message: "spec: the HTTPFilters that targeted this object were deleted with their CRD" },
    }))
      it(`leaves its route closed for the next operator by ${sign}, until the route is edited`, async () => {
        report({ type: "Accepted", status: "False", ...told });
        await cluster.start();
        assert.notEqual(closure(), undefined);
        report({}, 2);
        await until(() => closure() === undefined);
      });

    it("leaves its route closed while its CRD serves no version that we know", async () => {
      cluster.withdraw("HTTPFilter");
      await cluster.start();
      assert.notEqual(closure(), undefined);
      cluster.install("HTTPFilter")();
      cluster.server.put("httpfilters", filter("admin"));
      await until(() => closure() === undefined);
      assert.deepEqual(cluster.opened, []);
    });

    it("closes nothing if somebody has deleted just the guard", async () => {
      await cluster.start();
      assert.equal(closure(), undefined);
    });
  });

  it("keeps the data of its Secret, and ends when it is discarded", async () => {
    const { server, store } = cluster;
    const users = (password: string) => ({ metadata: { name: "users", namespace: "a" }, data: { password } });
    server.put("secrets", users("eA=="));
    await cluster.start({
      dataRefsOf: ({ kind, object }) => (kind === "HTTPFilter" && object ? [{ kind: "Secret", key: "a/users" }] : []),
    });
    define(ending);
    server.remove("httpfilters", "a/admin");
    await until(() => cause() === "CRD");
    server.put("secrets", users("eQ=="));
    await until(() => JSON.stringify(store.get("Secret a/users")).includes("eQ=="));
    cluster.source().guards.discard("HTTPFilter", "a/admin");
    await until(() => !store.has("HTTPFilter a/admin"));
  });
});
