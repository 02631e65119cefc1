import assert from "node:assert/strict";
import { failure, failureOfEndingNamespace, isRecord, type JsonObject } from "../../../kubernetes/testing/index.ts";
import type { DesiredObject } from "../../../../core/kubernetes-facts/index.ts";
import {
  autoscaler,
  createCluster,
  deployment,
  gateway,
  labels,
  message,
  object,
  objects,
  open,
  owner,
  paths,
  service,
} from "./testing/cluster.ts";

describe("createApplier()", () => {
  it("creates the wanted objects in order, and then nothing more", async () => {
    const { created, writes, api, applier } = await open(service(80), deployment());
    assert.deepEqual(created, ["PATCH services", "PATCH deployments"]);
    assert.deepEqual(api.get(paths.service)?.["spec"], service(80)["spec"]);
    applier.want(gateway, objects(service(80), deployment()));
    applier.compareAll();
    await applier.settled();
    assert.deepEqual(writes(), []);
  });

  it("lets the next list report what it has written, which a restore of etcd may undo", async () => {
    const { doubted } = await open(service(80), deployment());
    assert.deepEqual(
      doubted.map((ref) => ref.split(" ")[0]),
      ["Service", "Deployment"],
    );
  });

  it("applies its fields as a field manager and takes them over from others", async () => {
    const cluster = createCluster();
    const applier = cluster.create();
    applier.want(gateway, objects(service(80)));
    await applier.synced;
    await applier.settled();
    const patch = cluster.api.requests.find(({ method }) => method === "PATCH");
    assert.deepEqual(patch?.query, { fieldManager: "gatewright", force: true });
    assert.equal(patch.contentType, "application/apply-patch+yaml");
  });

  it("writes only changed objects", async () => {
    const { applier, writes, api } = await open(service(80), deployment());
    applier.want(gateway, objects(service(80, 443), deployment()));
    await applier.settled();
    assert.deepEqual(writes(), ["PATCH services"]);
    assert.deepEqual(api.get(paths.service)?.["spec"], service(80, 443)["spec"]);
  });

  it("writes only changed objects after a restart", async () => {
    const { applier, create, writes } = await open(service(80), deployment());
    await applier.close();
    const second = create();
    second.want(gateway, objects(service(80), deployment({ replicas: 3 })));
    await second.synced;
    second.compareAll();
    await second.settled();
    assert.deepEqual(writes(), ["PATCH deployments"]);
  });

  it("does not treat a value that the API server normalizes as an external change", async () => {
    const { api, applier, create, writes, override } = await open();
    override(({ method, path, body }) => {
      if (method !== "PATCH" || !isRecord(body)) return undefined;
      const status = api.get(path)?.["status"];
      return {
        status: 200,
        body: api.put(path, { ...body, spec: { cpu: "1" }, ...(status !== undefined && { status }) }),
      };
    });
    const wanted = objects(deployment({ cpu: "1000m" }));
    applier.want(gateway, wanted);
    await applier.settled();
    api.put(paths.deployment, { ...api.get(paths.deployment), status: { readyReplicas: 1 } });
    await applier.settled();
    assert.deepEqual(writes(), ["PATCH deployments"]);
    await applier.close();
    // A new process cannot know that and applies once, which changes nothing.
    const second = create();
    second.want(gateway, wanted);
    await second.synced;
    await second.settled();
    assert.ok(writes().length <= 1);
    assert.equal(second.stats().corrections, 0);
  });

  it("reverts changed fields and keeps added ones", async () => {
    const { api, applier, writes } = await open(service(80), deployment());
    const current = api.get(paths.deployment);
    api.put(paths.deployment, { ...current, spec: { replicas: 2, paused: false } });
    await applier.settled();
    assert.deepEqual(writes(), []);
    api.put(paths.deployment, { ...api.get(paths.deployment), spec: { replicas: 9, paused: false } });
    await applier.settled();
    assert.deepEqual(writes(), ["PATCH deployments"]);
    assert.deepEqual(api.get(paths.deployment)?.["spec"], { replicas: 2, paused: false });
    assert.equal(applier.stats().corrections, 1);
  });

  describe("with objects from a backup, which have no owner", () => {
    const ports = { 'k:{"port":80,"protocol":"TCP"}': { ".": {}, "f:port": {} } };
    const fieldsV1 = { "f:spec": { "f:ports": ports, "f:loadBalancerClass": {} } };
    async function restored(metadata: JsonObject = {}) {
      const cluster = await open();
      const managedFields = [{ manager: "velero", operation: "Update", fieldsV1 }];
      const stored = { ...service(80).metadata, ownerReferences: [], managedFields, ...metadata };
      const { uid } = cluster.api.put(paths.service, { ...service(80), metadata: stored }).metadata;
      const want = () => {
        cluster.applier.want(gateway, objects(service(80)));
        return cluster.applier.settled();
      };
      return { ...cluster, uid, want };
    }

    it("adopts them in place, and becomes the only manager of the fields that it sets", async () => {
      const { api, applier, uid, want } = await restored();
      await want();
      const { metadata } = api.get(paths.service) ?? assert.fail();
      assert.deepEqual([metadata.uid, metadata["ownerReferences"], applier.stats().troubled], [uid, [owner], 0]);
      const claim = JSON.stringify(api.requests.find(({ method }) => method === "PATCH")?.body);
      assert.ok(claim.includes(`"f:spec":${JSON.stringify({ "f:ports": ports })}`), claim);
      assert.doesNotMatch(claim, /velero|loadBalancerClass/);
    });

    it("keeps them while their Gateway is not restored yet", async () => {
      const { applier, writes } = await restored();
      applier.compareAll();
      await applier.settled();
      assert.deepEqual(writes(), []);
    });

    it("takes none of another namespace, whose labels and name a tenant can choose", async () => {
      const { api, applier, want } = await restored();
      const path = paths.service.replace("/shop/", "/bank/");
      const metadata = { name: "web-gatewright", namespace: "bank", labels };
      const theirs = structuredClone(api.put(path, { ...service(443), metadata }));
      await want();
      assert.deepEqual(api.get(paths.service)?.metadata["ownerReferences"], [owner]);
      applier.want(gateway, objects());
      applier.compareAll();
      await applier.settled();
      assert.deepEqual([api.get(paths.service), api.get(path)], [undefined, theirs]);
    });

    it("leaves them to a deletion of the Gateway with --cascade=orphan", async () => {
      const { setGateway, want, writes } = await restored();
      setGateway({ uid: owner.uid, deletionTimestamp: "2026-01-01T00:00:00Z" });
      await want();
      assert.deepEqual(writes(), []);
    });

    for (const [what, metadata] of Object.entries({
      "another Gateway's name": { labels: { ...labels, "gateway.networking.k8s.io/gateway-name": "api" } },
      "only our label, as the operator's own Secrets have": {
        labels: { "app.kubernetes.io/managed-by": "gatewright" },
      },
      "another tool's label": { labels: { ...labels, "app.kubernetes.io/managed-by": "Helm" } },
      "another controller's annotation": { annotations: { "gatewright.dev/controller": "example.com/theirs" } },
      "an owner of another kind": { ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name: "a", uid: "1" }] },
    }))
      it(`does not adopt one with ${what}`, async () => {
        const { states, want, writes } = await restored(metadata);
        await want();
        assert.deepEqual(writes(), []);
        assert.match(message(states.get(gateway)) ?? "", /exists already/);
      });
  });

  it("recreates deleted objects and restores removed labels", async () => {
    const { api, time, applier, writes } = await open(service(80));
    api.delete(paths.service);
    await applier.settled();
    assert.deepEqual(writes(), ["PATCH services"]);
    const { metadata, ...rest } = api.get(paths.service) ?? assert.fail();
    api.put(paths.service, { ...rest, metadata: { ...metadata, labels: {} } });
    await applier.settled();
    await time.advance(1_000);
    await applier.settled();
    assert.deepEqual(api.get(paths.service)?.metadata["labels"], labels);
  });

  for (const [how, metadata] of [
    ["is gone", undefined],
    ["was replaced by another of the same name", { uid: "gw-2" }],
    ["is being deleted", { uid: "gw-1", deletionTimestamp: "2026-01-01T00:00:00Z" }],
  ] as const)
    it(`recreates nothing for a Gateway that ${how}, before the watch reports it`, async () => {
      const { api, applier, writes, setGateway, ours } = await open(service(80), deployment());
      ours.add(gateway);
      setGateway(metadata);
      // The garbage collector deletes them one after another.
      for (const path of [paths.service, paths.deployment]) {
        api.delete(path);
        await applier.settled();
      }
      ours.delete(gateway);
      applier.want(gateway, undefined);
      await applier.settled();
      assert.deepEqual(writes(), []);
      assert.equal(applier.stats().corrections, 0);
      // A new Gateway of the same name gets all objects.
      setGateway({ uid: "gw-2" });
      const renewed = object("v1", "Service", { metadata: { ownerReferences: [{ ...owner, uid: "gw-2" }] } });
      applier.want(gateway, objects(renewed));
      await applier.settled();
      assert.deepEqual(writes(), ["PATCH services"]);
    });

  it("neither reports nor retries while the namespace is being deleted", async () => {
    const { api, time, applier, writes, override, states } = await open(service(80), deployment());
    override(({ method }) => (method === "PATCH" ? failureOfEndingNamespace("shop") : undefined));
    for (const path of [paths.deployment, paths.service]) {
      api.delete(path);
      await applier.settled();
    }
    await time.advance(600_000);
    assert.deepEqual(writes(), ["PATCH deployments", "PATCH services"]);
    assert.equal(applier.stats().troubled, 0);
    assert.equal(message(states.get(gateway)), "the proxies are being deployed");
  });

  it("recreates deleted objects only after it has checked that the Gateway exists, or may not check", async () => {
    const { api, time, applier, writes, override } = await open(service(80));
    override(({ path }) => (path === paths.gateway ? failure(503, "ServiceUnavailable", "etcd") : undefined));
    api.delete(paths.service);
    await applier.settled();
    assert.deepEqual(writes(), []);
    override(({ path }) => (path === paths.gateway ? failure(403, "Forbidden", "no") : undefined));
    await time.advance(500);
    await applier.settled();
    assert.deepEqual(writes(), ["PATCH services"]);
  });

  it("waits ever longer before reverting the changes of a persistent client", async () => {
    const { api, time, applier, writes } = await open(deployment());
    const undo = () => api.put(paths.deployment, { ...api.get(paths.deployment), spec: { replicas: 9 } });
    const waits: number[] = [];
    for (let round = 0; round < 6; round++) {
      undo();
      await applier.settled();
      let waited = 0;
      for (; writes().length === 0; waited += 500) await time.advance(500);
      waits.push(waited);
    }
    assert.deepEqual(waits, [0, 1_000, 2_000, 4_000, 8_000, 16_000]);
    await time.advance(700_000);
    undo();
    await applier.settled();
    assert.deepEqual(writes(), ["PATCH deployments"], "after a long pause it reverts at once again");
  });

  it("keeps a workload until one of the other kind has enough available pods", async () => {
    const { api, applier, states } = await open(deployment({ replicas: 3 }));
    /** Returns whether both exist afterwards. */
    const report = async (path: string, status: JsonObject) => {
      api.put(path, { ...api.get(path), status: { observedGeneration: 1, ...status } });
      await applier.settled();
      return api.get(paths.deployment) !== undefined && api.get(paths.daemonSet) !== undefined;
    };
    await report(paths.deployment, { readyReplicas: 3, availableReplicas: 3 });
    applier.want(gateway, objects(object("apps/v1", "DaemonSet", { spec: {} })));
    await applier.settled();
    assert.ok(await report(paths.daemonSet, { desiredNumberScheduled: 0, currentNumberScheduled: 0 }));
    assert.match(message(states.get(gateway)) ?? "", /^the Deployment serves until the DaemonSet .* no node matches/);
    const nodes = { desiredNumberScheduled: 9, currentNumberScheduled: 9, numberReady: 8 };
    assert.ok(await report(paths.daemonSet, { ...nodes, numberAvailable: 2 }));
    assert.ok(!(await report(paths.daemonSet, { ...nodes, numberAvailable: 3 })));
    assert.equal(message(states.get(gateway)), "ready");

    applier.want(gateway, objects(deployment({}), { ...autoscaler, spec: { minReplicas: 2 } } as DesiredObject));
    await applier.settled();
    assert.ok(await report(paths.deployment, { readyReplicas: 1, availableReplicas: 1 }));
    assert.ok(!(await report(paths.deployment, { readyReplicas: 2, availableReplicas: 2 })));
    assert.equal(api.get(paths.daemonSet), undefined);
  });

  it("deletes objects that are no longer needed, but none of others", async () => {
    const { api, applier, writes, ours } = await open(service(80), deployment(), autoscaler);
    const foreign = "/api/v1/namespaces/shop/services/web-istio";
    api.put(foreign, object("v1", "Service", { metadata: { name: "web-istio", labels: {} } }));
    applier.want(gateway, objects(service(80), deployment()));
    await applier.settled();
    assert.deepEqual(writes(), ["DELETE horizontalpodautoscalers"]);
    applier.want(gateway, { kind: "keep" });
    applier.compareAll();
    await applier.settled();
    assert.deepEqual(writes(), []);
    ours.add(gateway);
    applier.want(gateway, undefined);
    applier.compareAll();
    await applier.settled();
    assert.deepEqual(writes(), [], "an invalid Gateway keeps its objects");
    ours.delete(gateway);
    applier.want(gateway, undefined);
    await applier.settled();
    assert.deepEqual(writes().toSorted(), ["DELETE deployments", "DELETE services"]);
    assert.deepEqual(api.paths(), [foreign]);
  });

  describe("with another operator", () => {
    const made = (controller: string | undefined, className = "gatewright") =>
      object("v1", "Service", {
        metadata: {
          labels: { ...labels, "gateway.networking.k8s.io/gateway-class-name": className },
          ...(controller !== undefined && { annotations: { "gatewright.dev/controller": controller } }),
        },
        spec: { type: "ClusterIP", clusterIP: "192.0.2.1" },
      });
    const start = async (standing: DesiredObject & JsonObject) => {
      const cluster = createCluster();
      const before = cluster.api.put(paths.service, standing);
      const applier = cluster.create();
      await applier.synced;
      return { ...cluster, applier, before };
    };

    for (const [what, standing] of [
      ["its objects", made("example.com/theirs")],
      ["the objects of an earlier release of it", made(undefined, "theirs")],
    ] as const)
      it(`does not change ${what} for a Gateway that is not ours`, async () => {
        const { api, applier, before, writes } = await start(standing);
        applier.compareAll();
        await applier.settled();
        assert.deepEqual(api.get(paths.service), before);
        assert.deepEqual(writes(), []);
      });

    for (const [what, standing] of [
      ["we", made("example.com/ours")],
      ["an earlier release", made(undefined)],
    ] as const)
      it(`deletes what ${what} created for a Gateway that is no longer ours`, async () => {
        const { api, applier } = await start(standing);
        applier.compareAll();
        await applier.settled();
        assert.equal(api.get(paths.service), undefined);
      });

    it("takes over the objects of a Gateway whose class has become ours, and the other operator does not delete them", async () => {
      const { api, applier, before, placements, override } = await start(made("example.com/theirs"));
      applier.want(gateway, { kind: "keep" });
      await applier.settled();
      assert.deepEqual(placements.get(gateway)?.addresses, [], "the objects are not ours yet");
      const ours = made("example.com/ours");
      applier.want(gateway, objects(ours));
      await applier.settled();
      const after = api.get(paths.service);
      assert.equal(after?.metadata.uid, before.metadata.uid);
      assert.deepEqual(placements.get(gateway)?.addresses[0]?.value, "192.0.2.1");
      const deletions: unknown[] = [];
      override(({ method, body }) => {
        if (method === "DELETE") deletions.push(isRecord(body) && body["preconditions"]);
        return undefined;
      });
      applier.want(gateway, undefined);
      applier.compareAll();
      await applier.settled();
      const { uid, resourceVersion } = after?.metadata ?? {};
      assert.deepEqual(deletions, [{ uid, resourceVersion }]);
    });
  });

  it("deletes nothing before it knows all wanted objects", async () => {
    const { applier, create, writes } = await open(service(80));
    await applier.close();
    const second = create();
    await second.synced;
    await second.settled();
    assert.deepEqual(writes(), []);
    second.compareAll();
    await second.settled();
    assert.deepEqual(writes(), ["DELETE services"]);
  });

  for (const [whose, metadata] of [
    ["nobody's", { labels: {}, ownerReferences: [] }],
    ["of another implementation for the same Gateway", { labels: {} }],
    ["ours for another Gateway", { ownerReferences: [{ ...owner, name: "other" }] }],
  ] as const)
    it(`does not change an object of the same name that is ${whose}, and reports the conflict`, async () => {
      const cluster = createCluster();
      const theirs = cluster.api.put(paths.service, object("v1", "Service", { metadata, spec: { type: "ClusterIP" } }));
      const applier = cluster.create();
      applier.want("shop/other", { kind: "keep" });
      applier.want(gateway, objects(service(80), deployment()));
      await applier.synced;
      applier.compareAll();
      await applier.settled();
      assert.deepEqual(cluster.api.get(paths.service), theirs);
      assert.match(message(cluster.states.get(gateway)) ?? "", /^Service shop\/web-gatewright exists already, and /);
      assert.ok(cluster.api.get(paths.deployment), "the other objects are created");
    });

  it("uses a name as soon as the conflicting object is deleted", async () => {
    const cluster = createCluster();
    cluster.api.put(paths.service, object("v1", "Service", { metadata: { labels: {}, ownerReferences: [] } }));
    const applier = cluster.create();
    applier.want(gateway, objects(service(80), deployment()));
    await applier.synced;
    await applier.settled();
    cluster.api.delete(paths.service);
    applier.noteGone("Service", "shop/other");
    await applier.settled();
    assert.equal(cluster.api.get(paths.service), undefined);
    applier.noteGone("Service", "shop/web-gatewright");
    await applier.settled();
    assert.ok(cluster.api.get(paths.service), "it does not wait for the next retry");
  });

  it("takes over the objects of an earlier Gateway with the same name", async () => {
    const cluster = createCluster();
    const left = object("v1", "Service", { metadata: { ownerReferences: [{ ...owner, uid: "gw-0" }] } });
    cluster.api.put(paths.service, left);
    const applier = cluster.create();
    applier.want(gateway, objects(service(80)));
    await applier.synced;
    await applier.settled();
    assert.deepEqual(cluster.api.get(paths.service)?.metadata["ownerReferences"], [owner]);
  });

  it("does not write to an object that replaced the one it knew", async () => {
    const { api, applier, states, override } = await open(service(80));
    const stranger = {
      ...service(1),
      metadata: { name: "web-gatewright", namespace: "shop", uid: "x", resourceVersion: "9" },
    };
    // The watch has not reported the replacement yet.
    override(({ method, path, body }) => {
      if (path !== paths.service) return undefined;
      if (method === "GET") return { status: 200, body: stranger };
      assert.ok(isRecord(body) && isRecord(body["metadata"]));
      assert.equal(body["metadata"]["uid"], api.get(path)?.metadata.uid);
      return failure(409, "Conflict", "uid mismatch");
    });
    applier.want(gateway, objects(service(81)));
    await applier.settled();
    assert.match(message(states.get(gateway)) ?? "", /^Service shop\/web-gatewright exists already/);
  });

  it("reports what the API server rejects, retries, and reports the recovery", async () => {
    const { time, applier, states, override, writes } = await open(service(80));
    override(({ method, path }) =>
      method === "PATCH" && path === paths.deployment
        ? failure(403, "Forbidden", "exceeded quota: compute")
        : undefined,
    );
    applier.want(gateway, objects(service(80), deployment()));
    await applier.settled();
    const expected = "Deployment shop/web-gatewright cannot be applied: 403 Forbidden: exceeded quota: compute";
    assert.equal(message(states.get(gateway)), expected);
    assert.equal(applier.stats().troubled, 1);
    await time.advance(4_000);
    assert.deepEqual(writes(), ["PATCH deployments"], "nothing has changed meanwhile");
    override(undefined);
    await time.advance(2_000);
    await applier.settled();
    assert.equal(message(states.get(gateway)), "0 of 2 proxies are ready");
    assert.equal(applier.stats().troubled, 0);
  });

  it("does not blame users for an unavailable server, and continues when it is back", async () => {
    const { api, time, applier, states, override, writes } = await open(service(80));
    override(({ method }) => (method === "GET" ? undefined : failure(503, "ServiceUnavailable", "etcd")));
    applier.want(gateway, objects(service(81), deployment()));
    await applier.settled();
    assert.equal(message(states.get(gateway)), "the proxies are being deployed");
    assert.deepEqual(writes(), ["PATCH services"], "one failed request is enough");
    override(undefined);
    await time.advance(500);
    await applier.settled();
    assert.ok(api.get(paths.deployment));
  });

  it("writes only as the leader, but always reports the state of proxies", async () => {
    const cluster = createCluster();
    cluster.lead(false);
    const applier = cluster.create();
    applier.want(gateway, objects(service(80), deployment()));
    await applier.synced;
    applier.compareAll();
    await applier.settled();
    assert.deepEqual(cluster.writes(), []);
    cluster.api.put(paths.deployment, { ...deployment(), status: { readyReplicas: 1 } });
    assert.deepEqual(cluster.states.get(gateway), { kind: "ready" });
    cluster.lead(true);
    applier.compareAll();
    await applier.settled();
    assert.deepEqual(cluster.writes(), ["PATCH services", "PATCH deployments"]);
  });

  it("leaves the number of replicas to an autoscaler without setting it to 1 in between", async () => {
    const { api, applier } = await open(deployment({ replicas: 4, paused: false }));
    applier.want(gateway, objects(deployment({ paused: false }), autoscaler));
    await applier.settled();
    assert.deepEqual(api.get(paths.deployment)?.["spec"], { replicas: 4, paused: false });
    // The autoscaler has taken over the field.
    const { metadata, ...rest } = api.get(paths.deployment) ?? assert.fail();
    api.put(paths.deployment, {
      ...rest,
      spec: { replicas: 6, paused: false },
      metadata: { ...metadata, managedFields: [] },
    });
    await applier.settled();
    assert.deepEqual(api.get(paths.deployment)?.["spec"], { replicas: 6, paused: false });
    assert.equal(applier.stats().corrections, 0);
  });
});
