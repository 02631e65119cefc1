import assert from "node:assert/strict";
import { createEditInProgress } from "./edit-in-progress.ts";

function open() {
  let nowMs = 0;
  const timers = new Map<() => void, number>();
  const clock = {
    after: (delayMs: number, action: () => void) => {
      timers.set(action, nowMs + delayMs);
      return () => void timers.delete(action);
    },
  };
  const edit = createEditInProgress(clock, 1_000, () => undefined);
  /** How long `isWaiting` holds, while `step` runs every 50 ms. */
  function waitMs(isWaiting: () => boolean, step: (nowMs: number) => void = () => undefined): number {
    for (; isWaiting(); step(nowMs)) {
      nowMs += 50;
      for (const [action, dueMs] of timers) if (dueMs <= nowMs && timers.delete(action)) action();
    }
    return nowMs;
  }
  return { edit, waitMs };
}

describe("an edit in progress", () => {
  it("is over at once for one file, unless it removes an object that may be moving to another", () => {
    const { edit, waitMs } = open();
    edit.touch("a");
    assert.equal(edit.beginReading()(false), false);
    assert.equal(
      waitMs(() => edit.beginReading()(true)),
      100,
    );
  });

  it("is not prolonged by a file that is written all the time", () => {
    const { edit, waitMs } = open();
    for (const path of ["a", "log"]) edit.touch(path);
    assert.equal(
      waitMs(
        () => edit.beginReading()(false),
        () => edit.touch("log"),
      ),
      100,
    );
  });

  it("lasts while further files change, up to a limit", () => {
    const { edit, waitMs } = open();
    for (const path of ["a", "b"]) edit.touch(path);
    assert.equal(
      waitMs(
        () => edit.beginReading()(false),
        (nowMs) => edit.touch(String(nowMs)),
      ),
      5_000,
    );
  });

  for (const [busyMs, expectedMs] of [
    [0, 1_000],
    [1_500, 2_000],
    [Infinity, 5_000],
  ] as const)
    it(`awaits a missing file for ${expectedMs} ms if others change for ${busyMs} ms`, () => {
      const { edit, waitMs } = open();
      const step = (nowMs: number) => nowMs < busyMs && edit.touch(String(nowMs));
      assert.equal(
        waitMs(() => edit.awaits("a"), step),
        expectedMs,
      );
    });
});
