import assert from "node:assert/strict";
import { failure } from "../../../kubernetes/testing/index.ts";
import { deployment, gateway, labels, message, object, objects, open, paths, service } from "./testing/cluster.ts";

describe("what an applier reports of a proxy", () => {
  it("is pending while a Service selects none of the ready pods", async () => {
    const { api, applier, states } = await open(object("v1", "Service", { spec: { selector: labels } }), deployment());
    api.put(paths.deployment, { ...api.get(paths.deployment), status: { readyReplicas: 1 } });
    const ready = { conditions: [{ type: "Ready", status: "True" }] };
    api.put("/api/v1/namespaces/shop/pods/web-1", object("v1", "Pod", { metadata: { name: "web-1" }, status: ready }));
    await applier.settled();
    assert.equal(message(states.get(gateway)), "ready");
    api.put(paths.service, { ...api.get(paths.service), spec: { selector: { ...labels, team: "a" } } });
    await applier.settled();
    assert.match(
      message(states.get(gateway)) ?? "",
      /^Service web-gatewright selects no Envoy.*its selector has team=a$/,
    );
  });

  it("reports placement and state of a proxy once for each change", async () => {
    const { api, applier, placements, states } = await open(service(80), deployment());
    assert.deepEqual(placements.get(gateway)?.addresses, []);
    assert.deepEqual(placements.get(gateway)?.bind(80), { address: "0.0.0.0", port: 80 });
    assert.equal(placements.get(gateway)?.unavailablePorts?.get(19_001), "taken");
    const before = placements.get(gateway);
    const pod = "/api/v1/namespaces/shop/pods/web-1";
    const waiting = { reason: "ImagePullBackOff", message: "no such image" };
    api.put(pod, {
      metadata: { name: "web-1", namespace: "shop", labels },
      status: { containerStatuses: [{ state: { waiting } }] },
    });
    assert.equal(message(states.get(gateway)), "0 of 2 proxies are ready: ImagePullBackOff: no such image");
    assert.equal(placements.get(gateway), before);
    api.delete(pod);
    assert.equal(message(states.get(gateway)), "0 of 2 proxies are ready");
    api.put(paths.deployment, { ...api.get(paths.deployment), status: { readyReplicas: 1 } });
    api.put(paths.service, { ...api.get(paths.service), status: { loadBalancer: { ingress: [{ ip: "192.0.2.1" }] } } });
    assert.deepEqual(placements.get(gateway)?.addresses, [{ type: "IPAddress", value: "192.0.2.1" }]);
    assert.deepEqual(states.get(gateway), { kind: "ready" });
    applier.want(gateway, undefined);
    assert.deepEqual([placements.get(gateway), states.get(gateway)], [undefined, undefined]);
  });

  it("reports the folders that all Envoys have mounted, also those that are not ready", async () => {
    const { api, placements } = await open(service(80), deployment());
    const mounted = () => placements.get(gateway)?.mountPaths;
    const put = (name: string, phase: string, ...folders: readonly string[]) =>
      api.put(`/api/v1/namespaces/shop/pods/${name}`, {
        metadata: { name, namespace: "shop", labels },
        spec: { containers: [{ name: "envoy", volumeMounts: folders.map((mountPath) => ({ mountPath })) }] },
        status: { phase },
      });
    assert.equal(mounted(), undefined);
    put("new", "Pending", "/tmp", "/logs");
    put("old", "Running", "/tmp");
    assert.deepEqual(mounted(), ["/tmp"]);
    put("old", "Failed", "/tmp");
    assert.deepEqual(mounted(), ["/logs", "/tmp"]);
  });

  it("serves a Gateway without an address that the cluster rejects, reports why, and retries", async () => {
    const { api, applier, placements, states, override, time } = await open(service(80), deployment());
    api.put(paths.deployment, { ...api.get(paths.deployment), status: { readyReplicas: 1 } });
    const further = object("v1", "Service", {
      metadata: { name: "web-gatewright-cluster-198-51-100-9" },
      spec: { type: "ClusterIP", clusterIP: "198.51.100.9" },
    });
    const wanted = {
      ...objects(service(80), further, deployment({ replicas: 3 })),
      addressServices: new Map([["web-gatewright-cluster-198-51-100-9", "the address"]]),
    };
    let isTaken = true;
    override(({ method, path }) =>
      isTaken && method === "PATCH" && path.endsWith("198-51-100-9")
        ? failure(422, "Invalid", "provided IP is already allocated")
        : undefined,
    );
    applier.want(gateway, wanted);
    await applier.settled();
    assert.match(placements.get(gateway)?.unusableAddresses?.get("the address") ?? "", /already allocated/);
    assert.deepEqual(states.get(gateway), { kind: "ready" });
    assert.deepEqual(api.get(paths.deployment)?.["spec"], { replicas: 3 });
    isTaken = false;
    await time.advance(600_000);
    await applier.settled();
    assert.equal(placements.get(gateway)?.unusableAddresses, undefined);
    assert.ok(api.get(`${paths.service}-cluster-198-51-100-9`));
    // Services that are no longer requested are deleted.
    applier.want(gateway, objects(service(80), deployment({ replicas: 3 })));
    await applier.settled();
    assert.equal(api.get(`${paths.service}-cluster-198-51-100-9`), undefined);
  });

  it("reports node addresses for a Service of type NodePort, and reads nodes only for that", async () => {
    const nodePort = object("v1", "Service", { spec: { type: "NodePort", ipFamilies: ["IPv4"] } });
    const { api, applier, placements, watched } = await open(service(80), deployment());
    const node = (name: string, address: string, ready = "True") =>
      api.put(`/api/v1/nodes/${name}`, {
        metadata: { name },
        status: { addresses: [{ type: "InternalIP", address }], conditions: [{ type: "Ready", status: ready }] },
      });
    assert.ok(!watched().includes("/api/v1/nodes"));
    applier.want(gateway, objects(nodePort, deployment()));
    await applier.settled();
    assert.ok(watched().includes("/api/v1/nodes"));
    node("b", "192.0.2.2");
    node("a", "192.0.2.1");
    node("c", "192.0.2.3", "False");
    assert.deepEqual(
      placements.get(gateway)?.addresses.map(({ value }) => value),
      ["192.0.2.1", "192.0.2.2"],
    );
    api.delete("/api/v1/nodes/a");
    assert.deepEqual(
      placements.get(gateway)?.addresses.map(({ value }) => value),
      ["192.0.2.2"],
    );
  });

  it("returns the proxy's identity from its Secret", async () => {
    const secret = object("v1", "Secret", { data: { "tls.crt": "Y3J0" } });
    const { applier } = await open(secret);
    assert.deepEqual(applier.secretData(gateway), { "tls.crt": "Y3J0" });
    assert.equal(applier.secretData("shop/other"), undefined);
  });
});
