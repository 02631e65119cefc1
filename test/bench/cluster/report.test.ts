import assert from "node:assert/strict";
import type { Cell } from "./cell.ts";
import { chartSvg } from "./chart.ts";
import { fillParts } from "./report.ts";
import { createFigureSource } from "./report-figures.ts";
import { ms } from "./report-rows.ts";
import {
  formatBetter,
  formatCircumstances,
  formatFigures,
  formatLeft,
  formatSoak,
  formatTargets,
} from "./report-tables.ts";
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
    ...[4, 5, 6].map((value, at) => measured("ours", at + 1, 10_000, value)),
    ...[2, 3, 3.5].map((value, at) => measured("envoy-gateway", at + 1, 100, value)),
    ...[200, 300, 350].map((value, at) => measured("envoy-gateway", at + 1, 10_000, value)),
    measured("null", 1, 10_000, 1.5),
  ]),
]);

describe("the report", () => {
  it("has the median of the rounds", () => {
    assert.match(formatFigures(source), /\| new route: CPU \| 10,000 \| 5\.0 ms \| 300 ms \| 1\.5 ms \|/);
  });

  it("takes a figure from the last run that has it", () => {
    const runs = [measured("ours", 1, 10_000, 2), measured("ours", 1, 10_000, 7), measured("ours", 1, 100, 1)];
    assert.match(formatFigures(createFigureSource(runs.map((cell) => resultsOf([cell])))), /10,000 \| 7\.0 ms \|/);
  });

  it("compares a target with the side that it names, in the same run", () => {
    const cell = (side: SideName, workload: string, sideCpuMs: number) => ({
      ...measured(side, 1, 10_000, 0),
      outcomes: [{ workload, figures: { sideCpuMs } }],
    });
    const edits = createFigureSource([
      resultsOf([cell("ours", "W16", 5), cell("null", "W2 changed route", 1.5)]),
      resultsOf([cell("null", "W2 changed route", 9)]),
    ]);
    assert.match(formatTargets(edits), /\| 3 × floor \| 3\.33 × \| \*\*no\*\* \|/);
  });

  it("has the slopes of the soak with their noise", () => {
    const figures = { minutes: 30, edits: 18_000, heapMiB: 60, heapMiBPerHour: -0.25, heapMiBPerHourNoise: 1 };
    const cell = { ...measured("ours", 1, 100, 1), outcomes: [{ workload: "W13", figures }] };
    const text = formatSoak(createFigureSource([resultsOf([cell])]));
    assert.match(text, /^In 30 minutes with 100 routes, the soak made 18,000 edits/);
    assert.match(text, /live heap \| 60 MiB \| -0\.3 ± 1\.0 MiB \|/);
    assert.equal(formatSoak(source), "The soak has not run.");
  });

  it("says in a sentence what could not be measured", () => {
    const cell = { ...measured("envoy-gateway", 1, 100, 1), left: { W6: "a change had no effect" } };
    assert.equal(formatLeft([resultsOf([cell, cell])]), "With Envoy Gateway, a change had no effect.");
  });

  it("names each figure that is better for the peer, and no other", () => {
    const text = formatBetter(source);
    assert.match(text, /control plane CPU: 3\.0 ms against 5\.0 ms \(100 routes\)$/m);
    assert.doesNotMatch(text, /10,000/);
  });

  it("says where it was disturbed", () => {
    const disturbed = { ...measured("ours", 1, 100, 1), foreignShare: 0.4 };
    assert.match(
      formatCircumstances([resultsOf([disturbed])]),
      /1 of 1 measurements were disturbed.*Gatewright with 100 routes in round 1/,
    );
    assert.doesNotMatch(formatCircumstances([resultsOf([measured("ours", 1, 100, 1)])]), /disturbed/);
  });

  it("names the version of each implementation once, also if only a variant of it ran", () => {
    const { machine, cells } = resultsOf([measured("ours", 1, 100, 1)]);
    const versionsOf = (versions: Record<string, string>) =>
      formatCircumstances([{ machine: { ...machine, versions }, cells }]).split("\n")[1];
    assert.equal(versionsOf({ ours: "1", "ours-split": "1", null: "1" }), "Versions: Gatewright 1.");
    assert.equal(versionsOf({ "ours-split": "1", null: "1" }), "Versions: Gatewright, split tables 1.");
    assert.equal(versionsOf({ envoy: "2", "envoy-gateway": "3" }), "Versions: envoy 2, Envoy Gateway 3.");
  });

  it("replaces what is between the marks of a page, and nothing else", () => {
    const page = "# Mine\n<!-- written by the benchmark: a -->\nold\n<!-- end -->\nmine too\n";
    assert.equal(fillParts(page, { a: "new" }), page.replace("old", "new"));
    assert.throws(() => fillParts(page, { b: "new" }), /has no part .*benchmark: b/);
  });
});

describe("a chart", () => {
  const series = (name: string, ys: readonly number[]) => ({
    name,
    color: "#000",
    points: ys.map((y, at) => ({ x: 10 ** at, y, low: y * 0.9, high: y * 1.1 })),
  });

  it("has no overlapping labels, even if lines end at the same point", () => {
    const svg = chartSvg({
      title: "title",
      xLabel: "routes",
      format: ms,
      series: [series("one", [1, 10, 100]), series("two", [2, 20, 100]), series("three", [3, 30, 101])],
    });
    const texts = [...svg.matchAll(/<text class="\w+" x="([\d.]+)" y="([\d.]+)"[^>]*>([^<]*)</g)].map(
      ([, x = "", y = "", content = ""]) => ({ x: Number(x), y: Number(y), content }),
    );
    const ends = texts.filter(({ x }) => x > 650);
    assert.equal(ends.length, 3);
    for (const [at, one] of texts.entries())
      for (const other of texts.slice(at + 1))
        assert.ok(
          Math.abs(one.y - other.y) >= 12 || Math.abs(one.x - other.x) >= 12,
          `${one.content} and ${other.content}`,
        );
  });

  it("draws what is equal everywhere", () => {
    const svg = chartSvg({ title: "title", xLabel: "routes", format: ms, series: [series("one", [5])] });
    assert.doesNotMatch(svg, /NaN|Infinity/);
  });
});
