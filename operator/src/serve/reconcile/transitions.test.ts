import assert from "node:assert/strict";
import { bareManifest, manifest } from "../../../../test/support/manifest.ts";
import { conditionsIn } from "../../../../test/support/translation-dump.ts";
import {
  checkExtension,
  controllerName,
  placed,
  rootNamespace,
  toChange,
} from "../../../../test/support/translation.ts";
import { silentLogger } from "../../core/lib/index.ts";
import { createReconciler, type Publisher } from "./index.ts";

const guardIn = (phase: string) =>
  manifest(
    "TrafficExtension",
    { name: "guard", namespace: rootNamespace },
    { spec: { phase, lua: { inlineCode: "function envoy_on_request() end" } } },
  );

describe("A guard that moves to another stage", () => {
  it("is Programmed only when the Envoys have dropped the old one", async () => {
    let [published, applied] = [0, 0];
    const publisher: Publisher = {
      publish: () => {
        published++;
      },
      remove: () => undefined,
      retry: () => undefined,
      onVerdict: () => () => undefined,
      barrier: () => {
        const awaited = published;
        return () => applied >= awaited;
      },
    };
    const timers = new Set<() => void>();
    const clock = { after: (_: number, action: () => void) => (timers.add(action), () => timers.delete(action)) };
    const settings = { controllerName, rootNamespace };
    const reconciler = createReconciler({ logger: silentLogger, settings, checkExtension, publisher, clock });

    async function applyInEnvoys(): Promise<void> {
      await reconciler.settled();
      applied = published;
      for (const action of Array.from(timers)) if (timers.delete(action)) action();
      await reconciler.settled();
    }

    function state() {
      const status = reconciler.statuses.get(`TrafficExtension ${rootNamespace}/guard`);
      const conditions = [...(status ? conditionsIn(status) : [])].map(([, condition]) => condition);
      return [conditions.find(({ type }) => type === "Programmed")?.reason, published - applied];
    }

    try {
      const spec = { gatewayClassName: "ours", listeners: [{ name: "web", port: 80, protocol: "HTTP" }] };
      const gateway = manifest("Gateway", { name: "gw", namespace: "infra" }, { spec });
      reconciler.apply(
        [bareManifest("GatewayClass", "ours", { controllerName }), gateway, guardIn("AUTHN")].map(toChange),
      );
      reconciler.synced();
      reconciler.place("infra/gw", placed("127.0.0.1"));
      reconciler.report("infra/gw", { kind: "ready" });
      await applyInEnvoys();
      assert.deepEqual(state(), ["Programmed", 0]);

      reconciler.apply([toChange(guardIn("AUTHZ"))]);
      await reconciler.settled();
      assert.deepEqual(state(), ["Pending", 1], "both guards are published");
      await applyInEnvoys();
      assert.deepEqual(state(), ["Pending", 1], "the removal of the old guard is published");
      await applyInEnvoys();
      assert.deepEqual(state(), ["Programmed", 0]);
    } finally {
      await reconciler.close();
    }
  });
});
