import assert from "node:assert/strict";
import {
  applyFilesToCluster,
  type ClusterObjects,
  diff,
  sourceFromCluster,
  sourceFromInputs,
  translateVersions,
} from "../../operator/src/inspect/review/index.ts";
import { manifest } from "../explain/support/tables.ts";
import { gateway, login, route, rule } from "./support/site.ts";
import { options } from "./support/versions.ts";

const sourceOf = (text: string) => sourceFromInputs([{ name: "new.yaml", bytes: Buffer.from(text) }]);

function diffWith(stored: string, applied: string, forbidden: readonly string[] = []) {
  const cluster: ClusterObjects = {
    changes: sourceOf(stored).changes,
    forbidden,
    isUnread: (kind) => forbidden.includes(kind),
  };
  return diff(
    translateVersions([sourceFromCluster(cluster), applyFilesToCluster(cluster, sourceOf(applied))], options),
    100,
  );
}

describe("diff with a cluster", () => {
  const guarded = login + route("shop/shop", [rule("/", "app", ["login"])]);
  const open = route("shop/shop", [rule("/")]);

  it("compares the routes of a team that may read neither Gateways nor classes", () => {
    const { counts, gaps } = diffWith(guarded, open, ["Gateway", "GatewayClass", "Secret", "Service"]);
    assert.equal(counts["lost-guard"], 1);
    assert.match(gaps.map(({ text }) => text).join(), /you may not read every Gateway/);
  });

  it("cannot say what an object without a namespace does, if another namespace has one of its name", () => {
    const stored =
      manifest("GatewayClass", "/gatewright", { controllerName: options.controllerName }) + gateway + guarded;
    const withoutNamespace = open.replace(/"namespace":"shop",|,"namespace":"shop"/, "");
    assert.notEqual(withoutNamespace, open);
    assert.deepEqual(
      diffWith(stored, withoutNamespace).gaps.map(({ object, text }) => `${object}: ${text}`),
      ["HTTPRoute default/shop: it has no namespace, but the cluster has HTTPRoute shop/shop: state the namespace"],
    );
    assert.deepEqual(diffWith(stored, open).gaps, []);
  });
});
