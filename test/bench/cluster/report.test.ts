import assert from "node:assert/strict";
import { readFile } from "node:fs/promises";
import { published, readPublished } from "../readme.ts";
import type { Cell } from "./cell.ts";
import { fillParts, partsOf } from "./report.ts";
import { createFigureSource } from "./report-figures.ts";
import { formatCircumstances, formatFigures, formatLeft, formatProduction, missingFigures } from "./report-tables.ts";
import type { Results } from "./results.ts";
import type { SideName } from "./sides/side.ts";

const measured = (side: SideName, round: number, routes: number, sideCpuMs: number): Cell => ({
  side,
  version: "1",
  round,
  routes,
  date: "",
  seconds: 60,
  loadAtBegin: 0,
  foreignShare: 0.02,
  outcomes: [{ workload: "W2 new route", figures: { sideCpuMs } }],
  left: {},
});

const resultsOf = (cells: readonly Cell[]): Results => ({
  machine: {
    processor: "a processor",
    cores: 2,
    memoryGiB: 8,
    linux: "6",
    date: "2026-01-02T00:00:00Z",
    command: "command",
    versions: { ours: "1" },
  },
  cells,
});

const source = createFigureSource([
  resultsOf([
    ...[4, 5, 6].map((value, at) => measured("ours", at + 1, 100, value)),
    ...[4, 5, 6].map((value, at) => measured("ours", at + 1, 1_000, value)),
    ...[2, 3, 3.5].map((value, at) => measured("envoy-gateway", at + 1, 100, value)),
    ...[200, 300, 350].map((value, at) => measured("envoy-gateway", at + 1, 1_000, value)),
    measured("null", 1, 1_000, 1.5),
  ]),
]);

describe("the report", () => {
  it("has the median of the rounds", () => {
    assert.match(formatFigures(source), /\| new route: CPU \| 5\.0 ms \| 300 ms \| 1\.5 ms \|/);
  });

  it("takes a figure from the last run that has it", () => {
    const runs = [measured("ours", 1, 1_000, 2), measured("ours", 1, 1_000, 7), measured("ours", 1, 100, 1)];
    assert.match(formatFigures(createFigureSource(runs.map((cell) => resultsOf([cell])))), /CPU \| 7\.0 ms \|/);
  });

  it("marks where the peer wins, and a missed target, in the production workload", () => {
    const cell = (side: SideName, p50Ms: number, sideCpuMs: number) => ({
      ...measured(side, 1, 10_000, 0),
      outcomes: [{ workload: "production change", figures: { p50Ms, sideCpuMs } }],
    });
    const text = formatProduction(
      createFigureSource([resultsOf([cell("ours", 30, 10), cell("envoy-gateway", 20, 40)])]),
    );
    assert.match(text, /\| 30 ms \| \*\*20 ms\*\* \| 1\.50 \| \*\*0\.02, missed\*\* \|/);
    assert.match(text, /\| 10 ms \| 40 ms \| 0\.25 \| {2}\|/);
  });

  it("states a target that was not measured, without a verdict", () =>
    assert.match(formatProduction(source), /cold start \| 10,000 \|( not measured \|){2} {2}\| 1\.1 \|/));

  it("names the measurements that a run lacks, and the published results lack none", async () => {
    assert.ok(missingFigures(source).includes("W4 of null with 1,000 routes"));
    assert.deepEqual(missingFigures(createFigureSource(await readPublished("results.json"))), []);
  });

  it("is what the page shows; `npm run bench -- pages` writes it", async () => {
    const page = await readFile(published("README.md"), "utf8");
    assert.equal(page, fillParts(page, partsOf(await readPublished("results.json"))));
  });

  it("says in a sentence what could not be measured", () => {
    const cell = { ...measured("envoy-gateway", 1, 100, 1), left: { W6: "a change had no effect" } };
    assert.equal(formatLeft([resultsOf([cell, cell])]), "With Envoy Gateway, a change had no effect.");
  });

  it("says where it was disturbed", () => {
    const disturbed = { ...measured("ours", 1, 100, 1), foreignShare: 0.4 };
    assert.match(
      formatCircumstances([resultsOf([disturbed])]),
      /1 of 1 measurements were disturbed.*Gatewright with 100 routes in round 1/,
    );
    assert.doesNotMatch(formatCircumstances([resultsOf([measured("ours", 1, 100, 1)])]), /disturbed/);
  });

  it("names the version of each implementation but the floor", () => {
    const { machine, cells } = resultsOf([measured("ours", 1, 100, 1)]);
    const versionsOf = (versions: Record<string, string>) =>
      formatCircumstances([{ machine: { ...machine, versions }, cells }]).split("\n")[1];
    assert.equal(versionsOf({ ours: "1", null: "1" }), "Versions: Gatewright 1.");
    assert.equal(versionsOf({ envoy: "2", "envoy-gateway": "3" }), "Versions: envoy 2, Envoy Gateway 3.");
  });

  it("replaces what is between the marks of a page, and nothing else", () => {
    const page = "# Mine\n<!-- written by the benchmark: a -->\nold\n<!-- end -->\nmine too\n";
    assert.equal(fillParts(page, { a: "new" }), page.replace("old", "new"));
    assert.throws(() => fillParts(page, { b: "new" }), /has no part .*benchmark: b/);
  });
});
