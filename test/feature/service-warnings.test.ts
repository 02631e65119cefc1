// What the statuses say about the ways in which a Service's guard or its Secret can be lost.
import assert from "node:assert/strict";
import { silentLogger } from "../../operator/src/core/lib/index.ts";
import { createReconciler } from "../../operator/src/serve/reconcile/index.ts";
import { checkExtension } from "../../operator/src/xds/index.ts";
import { grant } from "../support/extension-manifests.ts";
import { manifestText } from "../support/manifest.ts";
import { edge, enrol, guard, mesh, route, service, toCart } from "../support/mtls-objects.ts";
import { controllerName, parseManifests, rootNamespace, toChange } from "../support/translation.ts";

async function statusOf(key: string, ...objects: readonly string[]): Promise<string> {
  const reconciler = createReconciler({
    logger: silentLogger,
    settings: { controllerName, rootNamespace },
    checkExtension,
  });
  reconciler.apply([service("cart"), ...objects].flatMap(parseManifests).map(toChange));
  reconciler.synced();
  await reconciler.settled();
  const { status } = reconciler.statuses.get(key) ?? assert.fail(`${key} has no status`);
  await reconciler.close();
  return JSON.stringify(status);
}

describe("warnings about a Service", () => {
  it("say that its guard lapses with a node's Envoy, unless the mesh or mTLS closes it", async () => {
    const lapses = async (...objects: readonly string[]) =>
      (await statusOf("HTTPFilter shop/guard", guard("cart"), ...objects)).includes("set mesh.failureMode: Closed");
    assert.equal(await lapses(mesh()), true);
    assert.equal(await lapses(mesh("{ enabled: true, failureMode: Closed }")), false);
    assert.equal(await lapses(mesh("{ enabled: false }")), false);
    assert.equal(await lapses(mesh(), enrol("cart")), false);
  });

  it("say that plaintext lets clients claim an identity", async () => {
    const statusWith = (mtls: string) => statusOf("ServicePolicy shop/cart", mesh(), enrol("cart", mtls));
    assert.match(await statusWith("{ plaintext: Allow }"), /spec.mtls.plaintext: .*can claim any identity/);
    assert.doesNotMatch(await statusWith("{}"), /can claim/);
  });

  it("name another team's Gateway that gets a Secret, until that is granted", async () => {
    const [group, shop] = ["gateway.networking.k8s.io", { namespace: "shop" }];
    const header = { name: "x-key", valueFrom: { name: "key", key: "key" } };
    const spec = { targetRefs: [{ name: "cart" }], backendCredential: { header } };
    const moved = (text: string) => text.replace("namespace: shop", "namespace: other");
    const statusWith = (...objects: readonly string[]) =>
      statusOf(
        "HTTPFilter shop/key",
        mesh("{}"),
        moved(edge).replace("protocol: HTTP", "protocol: HTTP, allowedRoutes: { namespaces: { from: All } }"),
        manifestText("Secret", "key", { data: { key: btoa("k") } }, shop),
        manifestText("HTTPFilter", "key", { spec }, shop),
        ...objects,
      );
    const granting = (from: string, to: string) =>
      grant("shop", { group, kind: from, namespace: "other" }, { group: "", kind: to }).replace(
        "extensions",
        to.toLowerCase(),
      );
    const theirs = [
      moved(route(toCart)).replace("name: cart", "namespace: shop, name: cart"),
      granting("HTTPRoute", "Service"),
    ];
    assert.match(await statusWith(...theirs), /the owner of Gateway other\/edge can read Secret shop\/key/);
    assert.doesNotMatch(await statusWith(...theirs, granting("Gateway", "Secret")), /can read/);
    assert.match(await statusWith(route(toCart, "{ namespace: other, name: edge }")), /^(?!.*can read).*"edge"/);
  });
});
