import assert from "node:assert/strict";
import type { DesiredStatus } from "../../../../gatewayapi/index.ts";
import { isNewerVersion, type ObservedStatus, patchHash, planStatus } from "./plan.ts";

const controllerName = "gatewright.dev/gateway-controller";
const now = "2026-01-01T00:00:00Z";
const condition = (observedGeneration: number, reason = "R") => ({
  type: "Accepted",
  status: "True",
  reason,
  message: "",
  observedGeneration,
});
const observed = (generation: number, conditionsOf?: number): ObservedStatus => ({
  resourceVersion: "1",
  uid: "u",
  generation,
  status:
    conditionsOf === undefined ? undefined : { conditions: [{ ...condition(conditionsOf), lastTransitionTime: now }] },
});
const desired = (generation: number, reason = "Other"): DesiredStatus => ({
  kind: "Gateway",
  key: "a/gw",
  generation,
  status: { conditions: [condition(generation, reason)] },
});
const plan = (wanted: DesiredStatus | undefined, seen: ObservedStatus, base = seen) =>
  planStatus(wanted, { seen, base, controllerName, now }).kind;

describe("planStatus()", () => {
  it("writes nothing if the status was computed from an older object than the store has", () => {
    assert.equal(plan(desired(1), observed(2, 1)), "outdated");
    assert.equal(plan(desired(2), observed(2, 1)), "write");
  });

  it("writes nothing over a status for a newer generation, unless that generation is impossible", () => {
    assert.equal(plan(desired(2), observed(2, 1), observed(3, 3)), "outdated");
    assert.equal(plan(desired(1), observed(1, 7)), "write");
  });

  it("writes to a newer object that has no status yet", () => {
    assert.equal(plan(desired(2), observed(2, 1), observed(3, 1)), "write");
    assert.equal(plan(desired(2), observed(2), observed(9)), "write");
  });

  it("stores no empty list of addresses, on which kubectl wait would fail", () => {
    const wanted = { ...desired(2, "R"), status: { ...desired(2, "R").status, addresses: [] } };
    assert.equal(plan(wanted, observed(2, 2)), "unchanged");
    for (const addresses of [[], [{ value: "192.0.2.1" }]]) {
      const base = { ...observed(2), status: { ...observed(2, 2).status, addresses } };
      const planned = planStatus(wanted, { seen: base, base, controllerName, now });
      assert.deepEqual(planned.kind === "write" && planned.patch, { addresses: null });
    }
  });

  it("writes nothing if the status is already stored, or if there is none", () => {
    assert.equal(plan(desired(2, "R"), observed(2, 2)), "unchanged");
    assert.equal(plan(undefined, observed(2, 2)), "unchanged");
    assert.equal(plan(undefined, observed(2)), "unchanged");
  });
});

describe("isNewerVersion()", () => {
  it("compares numbers of any length, and treats any other difference as newer", () => {
    assert.deepEqual(
      [
        isNewerVersion("10", "9"),
        isNewerVersion("9", "10"),
        isNewerVersion("10", "10"),
        isNewerVersion("99999999999999999999", "99999999999999999998"),
      ],
      [true, false, false, true],
    );
    assert.deepEqual(
      [isNewerVersion("a", "b"), isNewerVersion("b", "a"), isNewerVersion("a", "a"), isNewerVersion("", "5")],
      [true, true, false, true],
    );
  });
});

describe("patchHash()", () => {
  it("is equal for patches that differ only in times", () => {
    const of = (lastTransitionTime: string, reason = "R") =>
      patchHash({ conditions: [{ reason, lastTransitionTime }] });
    assert.equal(of("2026-01-01T00:00:00Z"), of("2027-01-01T00:00:00Z"));
    assert.notEqual(of("2026-01-01T00:00:00Z"), of("2026-01-01T00:00:00Z", "S"));
  });
});
