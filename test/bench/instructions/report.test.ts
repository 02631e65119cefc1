import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import type { Cell } from "../cluster/cell.ts";
import { fillParts } from "../cluster/report.ts";
import { published, readPublished } from "../readme.ts";
import { instructionParts } from "./report.ts";

const cell = (side: Cell["side"], counts: Readonly<Record<string, number>>): Cell => ({
  side,
  version: "1",
  round: 1,
  routes: 1,
  date: "",
  seconds: 1,
  loadAtBegin: 0,
  foreignShare: 0,
  left: {},
  outcomes: Object.entries(counts).map(([workload, instructions]) => ({ workload, figures: { instructions } })),
});

describe("the report of the instructions", () => {
  it("compares with the peer's defaults, and meets no target that was not measured", () => {
    const peer = cell("envoy-gateway", { http1: 150_000, "http1 protected": 160_000 });
    const { figures = "", targets = "" } = instructionParts([cell("ours", { onlyErrors: 153_040 }), peer]);
    assert.match(figures, /no feature \| {2}\| 150,000 \| 160,000 \|/);
    assert.match(targets, /its defaults \| 1.01 \| 1.02 \| \*\*no/);
    assert.match(targets, /metrics by route.*not measured/);
  });

  it("is on the page", async () => {
    const page = await readFile(published("instructions.md"), "utf8");
    const cells = (await readPublished("instructions-results.json")).flatMap((results) => results.cells);
    assert.equal(fillParts(page, instructionParts(cells)), page);
  });
});
