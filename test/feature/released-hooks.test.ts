// Programs of earlier releases adapt resources with `tailor`, `locate` and `amend`, which `compat` maps to and from adaptations.
import assert from "node:assert/strict";
import { createAdsServer } from "../../operator/src/compat/ads.ts";
import { createReconciler, type Publisher } from "../../operator/src/compat/reconcile.ts";
import { type EnvoyLocation, type ResourceSuffix, silentLogger } from "../../operator/src/core/lib/index.ts";
import { makeResource } from "../../operator/src/serve/ads/testing/content.ts";
import { FakeEnvoy } from "../../operator/src/serve/ads/testing/fake-envoy.ts";
import { set } from "../../operator/src/serve/ads/testing/scripted.ts";
import { until } from "../support/wait.ts";
import { connectEnvoy } from "../../operator/src/serve/ads/testing/wire.ts";
import { buildAmendments, checkExtension } from "../../operator/src/xds/index.ts";
import { enrol, mesh, pod, service } from "../support/mtls-objects.ts";
import { controllerName, parseManifests, rootNamespace, toChange } from "../support/translation.ts";

const envoySlice = `
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: { namespace: shop, name: envoys, labels: { app.kubernetes.io/name: gatewright-proxy } }
addressType: IPv4
endpoints: [{ addresses: [10.1.0.9], nodeName: one, zone: east, targetRef: { name: envoy } }]
`;

describe("the released ways to adapt a resource", () => {
  it("tell a program's own publisher the locations and amendments, even if it is frozen", async () => {
    const locations = new Map<string, EnvoyLocation | undefined>();
    const amended = new Map<string, readonly ResourceSuffix[]>();
    const nothing = () => undefined;
    const reconciler = createReconciler({
      logger: silentLogger,
      settings: { controllerName, rootNamespace },
      checkExtension,
      publisher: Object.freeze<Publisher>({
        publish: nothing,
        remove: nothing,
        retry: nothing,
        onVerdict: () => nothing,
        locate: (nodeId, location) => void locations.set(nodeId, location),
        amend: (proxy, nodeId, amendments) => void amended.set(`${proxy} ${nodeId}`, amendments),
      }),
    });
    const objects = [mesh(), service("cart"), pod("cart", "one", "10.1.0.1"), enrol("cart"), envoySlice];
    reconciler.countMeshNodes({ kind: "some", ready: 1, total: 1 });
    reconciler.apply(objects.flatMap(parseManifests).map(toChange));
    reconciler.synced();
    await reconciler.settled();
    await reconciler.close();
    assert.deepEqual([...locations], [["shop/envoy", { node: "one", zone: "east" }]]);
    const expected = buildAmendments(reconciler.translation.meshNodes.get("one") ?? assert.fail());
    assert.deepEqual(
      amended.get("nodes one"),
      expected.map(({ type, name, version, body }) => ({ type, name, version, body: Buffer.from(body) })),
    );
  });

  it("give one client of the xDS server its variant of a listener", async () => {
    await using started = new AsyncDisposableStack();
    const variant = (edition: number) => () => makeResource("listener", "l", { name: "l", edition });
    const tailorOf = (cluster: string) => (cluster === "a/old" ? variant(1) : undefined);
    const server = started.adopt(createAdsServer({ logger: silentLogger, tailorOf }), (each) => each.close(0));
    const address = `127.0.0.1:${await server.listen("127.0.0.1:0")}`;
    server.tailor("a/own", "envoy", variant(2));
    const envoys = ["a/old", "a/own", "a/other"].map((cluster) => {
      const envoy = new FakeEnvoy("delta");
      server.publish(cluster, [set("listener", "l", { name: "l", edition: 0 })]);
      started.adopt(connectEnvoy(address, envoy, { id: "envoy", cluster }), (wire) => wire.close());
      return envoy;
    });
    await until(() => envoys.every(({ config }) => config.listener.has("l")));
    assert.deepEqual(
      envoys.map(({ config }) => config.listener.get("l")?.content.edition),
      [1, 2, 0],
    );
  });
});
