import assert from "node:assert/strict";
import { figuresOf, type Sample, type Taker } from "./requests.ts";

const sample = (sentMs: number, taker?: Taker, tookMs = 5): Sample => ({ sentMs, tookMs, taker });

describe("the figures of a failover", () => {
  const phase = { fromMs: 1_000, toMs: 9_000, taker: "standby" } as const;

  it("count a request that the event cuts off, and settle with the last that is slow", () => {
    const samples = [sample(500, "primary"), sample(998), sample(3_000, "standby", 7_000), sample(4_000, "standby")];
    assert.deepEqual(figuresOf([...samples, sample(9_500)], phase), {
      requests: 3,
      failed: 1,
      slow: 1,
      settledMs: 2_000,
    });
  });

  it("do not exist if the standby never takes over", () =>
    assert.throws(() => figuresOf([sample(2_000, "standby"), sample(8_000, "primary")], phase), /has not taken over/));
});
