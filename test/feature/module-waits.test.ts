import assert from "node:assert/strict";
import { createGraph } from "../../operator/src/core/lib/index.ts";
import type { ExtensionPlans } from "../../operator/src/gatewayapi/index.ts";
import type { ModuleState, ModuleStore } from "../../operator/src/modules/index.ts";
import { createManualClock } from "../../operator/src/serve/ads/testing/manual-clock.ts";
import { createModuleFeed } from "../../operator/src/serve/reconcile/slow-modules.ts";

describe("the wait for the code of extensions", () => {
  const request = { kind: "wasm", use: "http", url: "", requester: "" } as const;
  const policy = { delivery: "Mirror", enforceEnvoyVersion: true, maxBytes: 1, envoyVersion: "1.40" } as const;

  /** No code ever arrives. */
  function open(state: ModuleState) {
    const [graph, clock] = [createGraph(), createManualClock()];
    const plans = graph.source<NonNullable<ReturnType<ExtensionPlans["get"]>>>("plans");
    const inputs = {
      states: graph.source<ReadonlyMap<string, ModuleState>>("states"),
      slow: graph.source<true>("slow"),
    };
    const store: ModuleStore = { want: () => {}, state: () => state, onChange: () => () => {}, close: async () => {} };
    const feed = createModuleFeed(store, plans, inputs, clock, (action) => action());
    return {
      clock,
      create: (key: string) => {
        plans.set(key, new Map([["class", { kind: "valid", callouts: [], wanted: { request, policy } }]]));
        graph.settle();
        feed.sync();
      },
      /** The extensions for which other changes wait. */
      awaited: () => [...plans.keys()].filter((key) => !inputs.slow.get(key)),
    };
  }

  for (const [what, state, waitMs] of [
    ["download", { kind: "pending" }, 2_000],
    ["trial", { kind: "pending", isOnTrial: true }, 14_000],
  ] as const) {
    it(`lasts ${waitMs / 1000} s for a ${what}`, () => {
      const { clock, create, awaited } = open(state);
      create("team/one");
      clock.advance(waitMs - 1);
      assert.deepEqual(awaited(), ["team/one"]);
      clock.advance(1);
      assert.deepEqual([awaited(), clock.waiting()], [[], 0]);
    });

    it(`ends after 30 s for a namespace that keeps starting a ${what}, and only for that one`, () => {
      const { clock, create, awaited } = open(state);
      for (let second = 0; second < 30; second++) {
        create(`tenant/${second}`);
        assert.ok(awaited().includes(`tenant/${second}`));
        clock.advance(1_000);
      }
      create("tenant/more");
      create("platform/guard");
      assert.deepEqual(awaited(), ["platform/guard"]);
      clock.advance(2_000);
      create("tenant/later");
      assert.ok(awaited().includes("tenant/later"));
    });
  }
});
