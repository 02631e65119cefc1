import assert from "node:assert/strict";
import type { Cell } from "../cluster/cell.ts";
import { formatPublic, formatThroughput } from "./report.ts";

const cell = (side: Cell["side"], p50Ms: number, rateRatio: number): Cell => ({
  side,
  version: "1",
  round: 1,
  routes: 5_000,
  date: "",
  seconds: 1,
  loadAtBegin: 0,
  foreignShare: 0,
  left: {},
  outcomes: [
    { workload: "probe", figures: { p50Ms } },
    { workload: "traffic 16", figures: { rateRatio } },
  ],
});

describe("the report of the public benchmark", () => {
  it("marks a peer that takes less time or answers more requests, and leaves out what was not measured", () => {
    const cells = [cell("ours", 20, 0.8), cell("envoy-gateway", 19, 0.95), cell("traefik", 10, 0.6)];
    const lines = `${formatPublic(cells)}\n${formatThroughput(cells)}`.split("\n");
    for (const line of [
      "| a new route answers after | 20 ms | 19 ms | **10 ms** |",
      "| requests per second, 16 at a time | 0.80 | **0.95** | 0.60 |",
      "| errors while a route changes |  |  |  |",
    ])
      assert.ok(lines.includes(line), `${line}\nis not in\n${lines.join("\n")}`);
  });
});
