import assert from "node:assert/strict";
import { quantileMs } from "../counts.ts";
import { createTrafficMeter, parseCounters } from "./traffic.ts";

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
      const meter = createTrafficMeter();
      meter(counted({ one: 100, two: 100 }), 0);
      assert.equal(meter(counted(envoys), atMs).traffic.get("a/b.c/0")?.perSecond, perSecond);
    });
});

describe("traffic of a rule", () => {
  const counter = (code: number, grpc: string, count: number) =>
    `envoy_gatewright_requests{route="a/b/0/0",code="${code}",grpc_status="${grpc}"} ${count}\n`;
  const histogram = (match: number, buckets: Readonly<Record<string, number>>) =>
    Object.entries(buckets)
      .map(
        ([le, count]) =>
          `envoy_gatewright_request_duration_milliseconds_bucket{route="a/b/0/${match}",le="${le}"} ${count}\n`,
      )
      .join("");

  it("counts failed gRPC calls as errors", () => {
    const text =
      counter(200, "OK", 1) + counter(200, "NOT_FOUND", 2) + counter(200, "UNAVAILABLE", 4) + counter(503, "-", 8);
    assert.partialDeepStrictEqual(parseCounters(text, "a/gw").get("a/b/0"), {
      requests: 15,
      clientErrors: 2,
      serverErrors: 12,
    });
  });

  it("joins the histograms of its matches, and estimates quantiles", () => {
    const text =
      histogram(0, { 50: 0, 100: 40, 2500: 40, "+Inf": 40 }) + histogram(1, { 50: 0, 100: 40, 2500: 59, "+Inf": 60 });
    const { durations = [] } = parseCounters(text, "a/gw").get("a/b/0") ?? {};
    assert.deepEqual(
      [0.4, 0.99, 1].map((share) => quantileMs(durations, share)),
      [75, 2_500, 60_000],
    );
  });

  it("says how far its recent counts reach back", () => {
    const meter = createTrafficMeter();
    assert.deepEqual(
      [0, 20_000, 60_000, 70_000, 200_000].map((atMs) => meter(new Map(), atMs).recentMs),
      [0, 20_000, 60_000, 50_000, 0],
    );
  });

  it("forgets errors after a minute", () => {
    const meter = createTrafficMeter();
    const read = (errors: number, atMs: number) =>
      meter(new Map([["one", parseCounters(counter(500, "-", errors), "a/gw")]]), atMs).traffic.get("a/b/0")?.recent
        ?.serverErrors;
    assert.deepEqual(
      [read(9, 0), read(12, 20_000), read(12, 50_000), read(13, 70_000), read(13, 135_000)],
      [0, 3, 3, 1, 0],
    );
  });
});
