import assert from "node:assert/strict";
import { createMeter, parseCounters } from "./traffic.ts";

const counted = (envoys: Readonly<Record<string, number>>) =>
  new Map(
    Object.entries(envoys).map(([name, count]) => [
      name,
      parseCounters(`envoy_gatewright_requests{code="200",route="a/b.c/0/1"} ${count}\n`, "a/gw"),
    ]),
  );

describe("traffic rates", () => {
  const cases = {
    "adds up Envoys": [{ one: 120, two: 120 }, 2_000, 20],
    "ignores the history of an Envoy that it reads for the first time": [{ one: 120, three: 9_000 }, 2_000, 10],
    "counts from zero after a restart": [{ one: 4, two: 100 }, 2_000, 2],
    "has no rate after a time without readings": [{ one: 500, two: 500 }, 60_000, 0],
  } as const;
  for (const [title, [envoys, atMs, perSecond]] of Object.entries(cases))
    it(title, () => {
      const meter = createMeter();
      meter(counted({ one: 100, two: 100 }), 0);
      assert.equal(meter(counted(envoys), atMs).get("a/b.c/0")?.perSecond, perSecond);
    });
});
