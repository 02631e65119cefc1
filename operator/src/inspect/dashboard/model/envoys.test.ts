import assert from "node:assert/strict";
import { checkExtension, controllerName, rootNamespace } from "../../../../../test/support/translation.ts";
import { silentLogger } from "../../../core/lib/index.ts";
import { createReconciler } from "../../../serve/reconcile/index.ts";
import { envoyItems } from "./envoys.ts";

describe("envoyItems()", () => {
  it("shows each Envoy that a status reports as behind, whether or not a replica lists it", async () => {
    const settings = { controllerName, rootNamespace };
    const reconciler = createReconciler({ logger: silentLogger, settings, checkExtension });
    const proxy = "shop/web";
    const clients = ["well", "stale"].map((nodeId) => ({ proxy, nodeId, address: "", isCurrent: true, rejected: [] }));
    const behind = ["stale", "lost"].map((nodeId) => ({ proxy, nodeId, lag: `about ${nodeId}` }));
    const items = [
      ...envoyItems(
        reconciler,
        [{ replica: "one", clients, traffic: [], failing: [], recentMs: 0, unread: [] }],
        behind,
      ),
    ];
    assert.deepEqual(
      items.map(({ name, state, lag }) => [name, state, lag]),
      [
        ["well", "current", undefined],
        ["stale", "behind", "about stale"],
        ["lost", "disconnected", "about lost"],
      ],
    );
    await reconciler.close();
  });
});
