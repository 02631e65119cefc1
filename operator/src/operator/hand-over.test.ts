import assert from "node:assert/strict";
import { createIdentity, type OperatorIdentity } from "../cluster/identity/index.ts";
import { createFakeApiServer, createManualTime } from "../cluster/kubernetes/testing/index.ts";
import type { ViewFreshness } from "../cluster/source/kubernetes/index.ts";
import { Sensitive, silentLogger } from "../core/lib/index.ts";
import { createAdsServer } from "../serve/ads/index.ts";
import { createHandOver } from "./hand-over.ts";
import { isPeerViewCurrent, peerViewHandlers } from "./peer-view.ts";

describe("createHandOver()", () => {
  function replica() {
    const clock = createManualTime();
    const world = { view: { kind: "current" } as ViewFreshness, peer: Promise.resolve(true), questions: 0 };
    const told: (string | undefined)[] = [];
    let listener = () => {};
    createHandOver({
      freshness: { view: () => world.view, onChange: (given) => void (listener = given) },
      isPeerCurrent: () => {
        world.questions++;
        return world.peer;
      },
      onChange: (reason) => told.push(reason),
      clock,
      logger: silentLogger,
    });
    const turn = (kind: ViewFreshness["kind"]) => {
      world.view = kind === "current" ? { kind } : { kind, sinceMs: 0, reason: "cut off" };
      listener();
      return clock.settle();
    };
    return { clock, world, told, turn };
  }

  it("hands over while its view is stale and another is current, and asks nobody otherwise", async () => {
    const { clock, world, told, turn } = replica();
    await turn("stale");
    assert.deepEqual(told, ["cut off"]);
    await turn("current");
    await clock.advance(60_000);
    assert.deepEqual([told, world.questions], [["cut off", undefined], 1]);
  });

  it("keeps its Envoys while no replica is current, and hands them over when one is", async () => {
    const { clock, world, told, turn } = replica();
    world.peer = Promise.resolve(false);
    await turn("stale");
    await clock.advance(60_000);
    assert.deepEqual(told, []);
    world.peer = Promise.resolve(true);
    await clock.advance(3_000);
    assert.deepEqual(told, ["cut off"]);
  });

  it("serves again when the other replica is gone, but not after one question without an answer", async () => {
    const { clock, world, told, turn } = replica();
    await turn("stale");
    world.peer = Promise.resolve(false);
    await clock.advance(3_000);
    assert.deepEqual(told, ["cut off"]);
    await clock.advance(3_000);
    assert.deepEqual(told, ["cut off", undefined]);
  });

  it("ignores an answer that arrives when its view is current again", async () => {
    const { clock, world, told, turn } = replica();
    const answer = Promise.withResolvers<boolean>();
    world.peer = answer.promise;
    await turn("stale");
    await turn("current");
    answer.resolve(true);
    await clock.settle();
    assert.deepEqual(told, []);
  });
});

describe("isPeerViewCurrent()", () => {
  it("says yes only if a replica with a current view answers, and only to a replica", async () => {
    const names = { namespace: "system", secretName: "ca", serverNames: ["a.test"] };
    const identity = await createIdentity({ api: createFakeApiServer(), logger: silentLogger, ...names });
    const { "tls.crt": certificate = "", "tls.key": key = "" } = await identity.proxySecretData("a/b", undefined);
    const envoy: Pick<OperatorIdentity, "bundle" | "replicaCertificate"> = {
      bundle: identity.bundle,
      replicaCertificate: async () => ({ certificate: atob(certificate), privateKey: new Sensitive(atob(key)) }),
    };
    let isCurrent = true;
    const ads = createAdsServer({ logger: silentLogger, methods: peerViewHandlers(() => isCurrent) });
    const peer = {
      address: `127.0.0.1:${await ads.listen("127.0.0.1:0", identity.credentials)}`,
      servername: "a.test",
    };
    try {
      assert.deepEqual([await isPeerViewCurrent(peer, identity), await isPeerViewCurrent(peer, envoy)], [true, false]);
      isCurrent = false;
      assert.equal(await isPeerViewCurrent(peer, identity), false);
    } finally {
      await ads.close(0);
    }
    assert.equal(await isPeerViewCurrent(peer, identity), false);
  });
});
