import assert from "node:assert/strict";
import { backoffDelay, retry } from "./index.ts";

describe("backoffDelay()", () => {
  it("doubles with each failure up to a maximum", () => {
    const pauses = [0, 1, 2, 3, 10_000].map((failures) => backoffDelay(failures, { firstMs: 200, maxMs: 1_000 }));
    assert.deepEqual(pauses, [200, 400, 800, 1_000, 1_000]);
  });
});

describe("retry", () => {
  it("waits as each attempt asks, and returns the result of the last", async () => {
    const delays: number[] = [];
    const after = (delayMs: number, action: () => void) => {
      delays.push(delayMs);
      const timer = setImmediate(action);
      return () => clearImmediate(timer);
    };
    const result = await retry<string>(
      async (failures) => (failures < 3 ? { kind: "again", afterMs: 10 * failures } : { kind: "done", result: "ok" }),
      { clock: { after } },
    );
    assert.deepEqual([result, delays], ["ok", [0, 10, 20]]);
  });

  it("stops waiting when it is aborted", async () => {
    const stop = new AbortController();
    const pending = retry(async () => ({ kind: "again", afterMs: 3_600_000 }), { signal: stop.signal });
    setImmediate(() => stop.abort());
    await assert.rejects(pending, { name: "AbortError" });
  });
});
