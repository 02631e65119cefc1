import assert from "node:assert/strict";
import fc from "fast-check";
import { hasItem, itemsOf, type SmallSet, withItem, withoutItem } from "./small-set.ts";

describe("SmallSet", () => {
  it("behaves like a Set after any additions and removals, in the same order", () => {
    const edit = fc.record({ add: fc.boolean(), item: fc.integer({ min: 0, max: 14 }).map(String) });
    fc.assert(
      fc.property(fc.array(edit, { maxLength: 80 }), (edits) => {
        let few: SmallSet<string>;
        const set = new Set<string>();
        for (const { add, item } of edits) {
          few = add ? withItem(few, item) : withoutItem(few, item);
          if (add) set.add(item);
          else set.delete(item);
          assert.deepEqual([...itemsOf(few)], [...set]);
          assert.equal(few === undefined, set.size === 0);
          assert.equal(hasItem(few, item), add);
        }
      }),
    );
  });
});
