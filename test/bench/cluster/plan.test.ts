import assert from "node:assert/strict";
import { planOf } from "./plan.ts";
import { shownFigures } from "./report-tables.ts";
import { envoySides, type SideName } from "./sides/side.ts";
import { workloads } from "./workload-list.ts";

const counts = [100, 1_000, 10_000];
const planned = (side: SideName, routes: number, round: number) =>
  planOf(side, routes, round, { mostChanges: 50 }).workloads;

describe("the plan of a run", () => {
  it("measures all that the page shows, and nothing else", () => {
    // `W6 certificate` is a part of W6.
    const shown = shownFigures.map(([side, [, workload, , , routes]]) => `${side} ${routes} ${workload.split(" ")[0]}`);
    const measured = envoySides.flatMap((side) =>
      counts.flatMap((routes) => planned(side, routes, 1).map((name) => `${side} ${routes} ${name}`)),
    );
    assert.deepEqual(new Set(measured), new Set(shown));
  });

  it("names only existing workloads", () => {
    const known = new Set(["W1", ...workloads.map(({ name }) => name)]);
    for (const side of envoySides)
      for (const routes of counts) for (const name of planned(side, routes, 1)) assert.ok(known.has(name), name);
  });

  it("measures the peer as it measures ours, and the largest set-up in every round", () => {
    for (const round of [1, 2, 3]) {
      for (const routes of counts)
        assert.deepEqual(planned("envoy-gateway", routes, round), planned("ours", routes, round));
      assert.deepEqual(planned("ours", 10_000, round), ["production"]);
    }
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
