import assert from "node:assert/strict";
import { createWatchTimeouts, type WatchTimeouts } from "./watch-times.ts";

describe("the time of a watch", () => {
  let nowMs = 0;
  let times: WatchTimeouts;
  beforeEach(() => void (times = createWatchTimeouts(() => nowMs)));

  it("is long only for a small kind whose last two watches have brought bookmarks", () => {
    const seconds = [true, false, true, true].map((hadBookmark) => {
      times.ended(hadBookmark);
      return times.nextSeconds(true);
    });
    assert.deepEqual([...seconds, times.nextSeconds(false)], [48, 48, 48, 240, 48]);
  });

  for (const [limit, ageMs, idleMs, seconds] of [
    ["35 s without data", 47_000, 35_000, 26],
    ["60 s without data", 200_000, 60_000, 45],
    ["15 s for a response", 15_000, 100, 11],
  ] as const)
    it(`stays below a proxy's limit of ${limit}, and for hours once the proxy has cut twice`, () => {
      assert.equal(times.cut(ageMs, idleMs), undefined);
      assert.equal(times.nextSeconds(true), seconds);
      nowMs += 600_000;
      assert.equal(times.nextSeconds(true), 48);
      assert.ok(times.cut(ageMs, idleMs));
      nowMs += 36_000_000;
      assert.equal(times.nextSeconds(true), seconds);
    });

  it("stays as it is after an early cut, and after a restart of the API server", () => {
    times.cut(2_000, 2_000);
    assert.equal(times.nextSeconds(true), 48);
    times.cut(20_000, 20_000);
    times.excuse();
    assert.equal(times.nextSeconds(true), 48);
  });
});
