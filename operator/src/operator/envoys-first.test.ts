import assert from "node:assert/strict";
import { createManualTime } from "../cluster/kubernetes/testing/index.ts";
import type { ConnectedEnvoy } from "../serve/ads/index.ts";
import { envoyReconnectMs, maxStartDelayMs, minRoutesToDelay, pollMs, waitForEnvoysToSync } from "./envoys-first.ts";

const loading: ConnectedEnvoy = { proxy: "team/gw", nodeId: "a", waitingMs: 0, isSynced: false };
const synced: ConnectedEnvoy = { ...loading, isSynced: true };

/** When the wait ends on a clock that the test moves. Each entry gives the Envoys from a time on. */
async function endOf(routes: number, ...history: (readonly [fromMs: number, ...ConnectedEnvoy[]])[]) {
  const clock = createManualTime();
  function attendees(): readonly ConnectedEnvoy[] {
    const [, ...envoys] = history.findLast(([fromMs]) => fromMs <= clock.now()) ?? [0];
    return envoys;
  }
  let endMs: number | undefined;
  let timers: number | undefined;
  void waitForEnvoysToSync({ routes, attendees, clock }).then(() => ([endMs, timers] = [clock.now(), clock.waiting()]));
  await clock.advance(2 * maxStartDelayMs);
  assert.equal(timers, 0);
  return endMs;
}

describe("waitForEnvoysToSync()", () => {
  it("does not wait with few routes", async () => {
    assert.equal(await endOf(minRoutesToDelay - 1), 0);
    assert.equal(await endOf(minRoutesToDelay - 1, [0, loading]), 0);
  });

  it("waits until all connected Envoys have their configuration", async () =>
    assert.equal(
      await endOf(minRoutesToDelay, [500, loading, loading], [3_000, synced, loading], [4_000, synced]),
      4_000,
    ));

  it("hardly waits for an Envoy that comes back with its configuration", async () =>
    assert.equal(await endOf(minRoutesToDelay, [1, synced]), pollMs));

  it("gives up early if no Envoy connects, or only one that is too old", async () => {
    assert.equal(await endOf(minRoutesToDelay), envoyReconnectMs);
    assert.equal(
      await endOf(minRoutesToDelay, [0, { ...loading, refusal: { kind: "other generation" } }]),
      envoyReconnectMs,
    );
  });

  it("ends when the last Envoy leaves", async () =>
    assert.equal(await endOf(minRoutesToDelay, [0, loading], [5_000]), 5_000));

  it("gives up on an Envoy that never gets its configuration", async () =>
    assert.equal(await endOf(minRoutesToDelay, [0, synced, loading]), maxStartDelayMs));
});
