import assert from "node:assert/strict";
import { manifest, tablesOf } from "../../../../test/explain/support/tables.ts";
import { gateway, route, rule } from "../../../../test/review/support/site.ts";
import { manifestText } from "../../../../test/support/manifest.ts";

const mesh = manifestText(
  "XMesh",
  { name: "mesh" },
  {
    spec: {
      controllerName: "gatewright.dev/gateway-controller",
      parametersRef: { group: "config.aether.io", kind: "MeshConfig", name: "mesh", namespace: "gatewright-system" },
    },
  },
);

async function usesClusterIp(more: string): Promise<boolean> {
  const { ir } = await tablesOf(
    gateway +
      route("shop/shop", [rule("/")]) +
      manifest("Service", "shop/app", { clusterIP: "198.51.100.1", ports: [{ port: 80 }] }) +
      manifest("ServicePolicy", "shop/app", { targetRefs: [{ name: "app" }], routeTo: "ClusterIP" }) +
      more,
  );
  const cluster = ir.clusters.get("shop/app|80") ?? assert.fail("no cluster");
  return cluster.traffic?.usesClusterIp === true;
}

describe("a ServicePolicy with routeTo: ClusterIP", () => {
  it("sends requests to the cluster IP", async () => assert.equal(await usesClusterIp(""), true));

  it("sends them to the endpoints while there is a mesh", async () =>
    assert.equal(
      await usesClusterIp(manifest("MeshConfig", "gatewright-system/mesh", { mesh: { enabled: true } }) + mesh),
      false,
    ));
});
