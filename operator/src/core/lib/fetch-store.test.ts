import assert from "node:assert/strict";
import { setImmediate as nextTick } from "node:timers/promises";
import { createFetchStore, type NextAttempt } from "./fetch-store.ts";

/** A store with one job, whose attempts end when the test says so. */
function open() {
  const timers = new Map<() => void, number>();
  const after = (delayMs: number, action: () => void) => {
    timers.set(action, delayMs);
    return () => void timers.delete(action);
  };
  const store = createFetchStore({ after });
  const attempts: PromiseWithResolvers<NextAttempt>[] = [];
  const attempt = () => {
    const ending = Promise.withResolvers<NextAttempt>();
    attempts.push(ending);
    return ending.promise;
  };
  const want = () => store.want(new Map([["a", {}]]), () => ({ attempt }));
  want();
  /** Ends the last attempt, and returns the pauses that follow it. Then it lets them pass. */
  async function end(next: NextAttempt): Promise<readonly number[]> {
    attempts.at(-1)?.resolve(next);
    await nextTick();
    const pauses = [...timers.values()];
    for (const action of timers.keys()) action();
    await nextTick();
    return pauses;
  }
  return { store, attempts, want, end };
}

describe("createFetchStore()", () => {
  it("pauses longer after each failure, within the job's bounds, and starts over after a success", async () => {
    const { end } = open();
    const failed = (minPauseMs = 0) => ({ withinMs: 35, retry: { firstMs: 10, maxMs: 100, minPauseMs } });
    const pauses = [];
    for (const next of [failed(), failed(25), failed(), { withinMs: 500 }, failed()]) pauses.push(...(await end(next)));
    assert.deepEqual(pauses, [10, 25, 35, 500, 10]);
  });

  it("leaves a finished job alone until it is woken, and repeats an attempt during which it was woken", async () => {
    const { store, attempts, want, end } = open();
    assert.deepEqual(await end({}), []);
    want();
    assert.equal(attempts.length, 1);
    store.wake("a");
    await nextTick();
    store.wake("a");
    assert.deepEqual([await end({ withinMs: 500 }), attempts.length], [[], 3]);
  });

  it("waits at its close for the attempt of a job that is no longer wanted, and starts no other", async () => {
    const { store, attempts, end } = open();
    store.want(new Map(), () => assert.fail());
    let isClosed = false;
    void store.close().then(() => (isClosed = true));
    await nextTick();
    assert.equal(isClosed, false);
    assert.deepEqual([await end({ withinMs: 500 }), isClosed, attempts.length], [[], true, 1]);
  });
});
