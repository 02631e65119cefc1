import assert from "node:assert/strict";
import { changesOf } from "../e2e/support/control-plane.ts";
import { gatewayClass, httpGateway, joinDocuments } from "../e2e/support/manifests.ts";
import { checkExtension, controllerName, placed, rootNamespace } from "../support/translation.ts";
import { createManualClock } from "../../operator/src/serve/ads/testing/manual-clock.ts";
import { silentLogger } from "../../operator/src/core/lib/index.ts";
import { createReconciler, type Publisher } from "../../operator/src/serve/reconcile/index.ts";

const proxy = "team-a/gw";

/** A Gateway that has moved from port 80 to 81. */
async function startMoved() {
  const published = new Set<string>();
  const envoy = { isSubscribed: true, claim: (_table: { proxy: string; name: string }): void => undefined };
  const publisher: Publisher = {
    publish: (_, changes) => {
      for (const { name, resource } of changes) published[resource ? "add" : "delete"](name);
    },
    remove: () => undefined,
    retry: () => undefined,
    onVerdict: () => () => undefined,
    tableSubscriptions: {
      has: () => envoy.isSubscribed,
      onUnknown: (listener) => {
        envoy.claim = listener;
        return () => undefined;
      },
    },
  };
  const clock = createManualClock();
  const settings = { controllerName, rootNamespace };
  const reconciler = createReconciler({ logger: silentLogger, settings, checkExtension, publisher, clock });
  reconciler.place(proxy, placed("127.0.0.1"));
  reconciler.synced();
  for (const port of [80, 81]) {
    reconciler.apply(changesOf(joinDocuments(gatewayClass, httpGateway(port)), port));
    await reconciler.settled();
  }
  async function namesAt(port: number): Promise<readonly string[]> {
    await reconciler.settled();
    return [...published].filter((name) => name.startsWith(`${proxy}|${port}`));
  }
  return { reconciler, envoy, clock, namesAt };
}

describe("createReconciler(): a removed route table", () => {
  let world: Awaited<ReturnType<typeof startMoved>>;
  beforeEach(async () => (world = await startMoved()));
  afterEach(() => world.reconciler.close());

  it("is published until no Envoy subscribes to it", async () => {
    const { envoy, clock, namesAt } = world;
    clock.advance(3_600_000);
    assert.deepEqual(await namesAt(80), ["team-a/gw|80+fast+host", "team-a/gw|80+fast+host/*"]);
    envoy.isSubscribed = false;
    clock.advance(60_000);
    assert.deepEqual(await namesAt(80), []);
    assert.equal(clock.waiting(), 1, "only the tick that follows the wall clock");
  });

  it("ends with its Gateway", async () => {
    world.reconciler.place(proxy, undefined);
    assert.deepEqual(await world.namesAt(80), []);
  });

  it("can be claimed only by the Envoys of its Gateway", async () => {
    const name = "team-a/gw|79";
    world.envoy.claim({ proxy: "team-b/gw", name });
    assert.deepEqual(await world.namesAt(79), []);
    world.envoy.claim({ proxy, name });
    assert.deepEqual(await world.namesAt(79), [name]);
  });
});
