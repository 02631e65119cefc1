import assert from "node:assert/strict";
import { planOf } from "./plan.ts";
import { shownWorkloads } from "./report-tables.ts";
import { envoySides } from "./sides/side.ts";
import { workloads } from "./workload-list.ts";

const counts = [1, 100, 1_000, 5_000, 10_000];
const planned = (side: (typeof envoySides)[number], round: number) =>
  new Set(counts.flatMap((routes) => planOf(side, routes, round, { mostChanges: 50 }).workloads));

describe("the plan of a run", () => {
  it("measures all that the page shows", () => {
    // `W6 certificate` is a part of W6.
    const shown = shownWorkloads.map((workload) => workload.split(" ")[0] ?? "");
    const missing = [...new Set(shown)].filter((name) => !planned("ours", 1).has(name));
    assert.deepEqual(missing, []);
  });

  it("names only existing workloads", () => {
    const known = new Set(["W1", "W11", ...workloads.map(({ name }) => name)]);
    for (const side of envoySides) for (const name of planned(side, 1)) assert.ok(known.has(name), name);
  });

  it("measures the peer as it measures ours", () => {
    assert.deepEqual(planned("envoy-gateway", 2), planned("ours", 2));
  });

  it("measures the starts of the page in every round, and the floor of the target", () => {
    for (const [side, routes] of [
      ["ours", 1_000],
      ["ours", 10_000],
      ["null", 10_000],
    ] as const)
      for (const round of [1, 2, 3])
        assert.ok(planOf(side, routes, round, { mostChanges: 50 }).workloads.includes("W10"));
  });

  it("never has more changes than were asked for", () => {
    for (const side of envoySides)
      for (const routes of counts)
        for (const { name } of workloads) {
          const changes = planOf(side, routes, 1, { mostChanges: 3 }).changes(name);
          assert.ok((changes >= 1 || name === "W12") && changes <= 3, name);
        }
  });
});
