import assert from "node:assert/strict";
import fc from "fast-check";
import { applyJsonPatch } from "../../../kubernetes/testing/index.ts";
import { itemwiseJsonPatch } from "./items.ts";
import type { ObservedStatus } from "./plan.ts";

const observed = (status: object | undefined): ObservedStatus => ({
  resourceVersion: "1",
  uid: "u",
  generation: 1,
  status: status as ObservedStatus["status"],
});
const applied = (object: object, before: object | undefined, after: object) =>
  applyJsonPatch({ metadata: { uid: "u" }, ...object }, itemwiseJsonPatch(observed(before), after as never))?.[
    "status"
  ];
const item = (name: string, value = 0) => ({ parentRef: { name }, controllerName: "c", value });

describe("itemwiseJsonPatch()", () => {
  it("converts any status to any other", () => {
    const name = fc.constantFrom("a", "b", "c", "d", "e");
    const list = fc.uniqueArray(fc.record({ name, value: fc.nat({ max: 2 }) }, { noNullPrototype: true }), {
      selector: (each) => each.name,
    });
    const status = fc.record(
      { parents: list, conditions: list, addresses: fc.array(fc.nat()), foo: fc.nat() },
      { requiredKeys: [], noNullPrototype: true },
    );
    fc.assert(
      fc.property(fc.option(status, { nil: undefined }), status, (before, after) => {
        assert.deepEqual(applied(before === undefined ? {} : { status: before }, before, after), after);
      }),
      { numRuns: 500 },
    );
  });

  it("neither changes other items nor fails because of them", () => {
    const before = { parents: [item("theirs"), item("ours"), item("old")], foo: 1 };
    const after = { parents: [item("theirs"), item("ours", 1), item("new")], foo: 1 };
    const now = { parents: [item("theirs", 9), item("ours"), item("old"), item("late")], foo: 2 };
    assert.deepEqual(applied({ status: now }, before, after), {
      parents: [item("theirs", 9), item("ours", 1), item("late"), item("new")],
      foo: 2,
    });
  });

  it("changes nothing if an item has changed or the object was replaced", () => {
    const [before, after] = [{ parents: [item("ours")] }, { parents: [item("ours", 1)] }];
    assert.equal(applied({ status: { parents: [item("ours", 7)] } }, before, after), undefined);
    assert.equal(applied({ status: { parents: [item("theirs"), item("ours")] } }, before, after), undefined);
    assert.equal(applied({ status: before }, undefined, after), undefined);
    assert.equal(applied({ status: before, metadata: { uid: "v" } }, before, after), undefined);
    assert.deepEqual(applied({ status: before }, before, after), after);
  });
});
