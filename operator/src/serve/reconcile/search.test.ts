import assert from "node:assert/strict";
import fc from "fast-check";
import { createSearch } from "./search.ts";

/**
 * Plays an Envoy that rejects everything with a bad suspect. Returns who is held back at the end and how many attempts
 * failed.
 */
function play(suspects: readonly string[], culprits: ReadonlySet<string>) {
  const search = createSearch(suspects);
  const firstHeld = new Set(search.held);
  let rejections = 0;
  while (search.active()) {
    const spoiled = suspects.some((suspect) => culprits.has(suspect) && !search.held.has(suspect));
    if (spoiled) {
      rejections++;
      search.failed();
    } else search.passed();
  }
  return { held: search.held, firstHeld, rejections };
}

describe("createSearch()", () => {
  it("holds back a single suspect without an attempt", () => {
    assert.deepEqual(play(["a"], new Set(["a"])), { held: new Set(["a"]), firstHeld: new Set(["a"]), rejections: 0 });
  });

  it("holds back everything before the first attempt", () => {
    assert.deepEqual(play(["a", "b", "c"], new Set(["b"])).firstHeld, new Set(["a", "b", "c"]));
  });

  it("ends with exactly the bad suspects held back, after few rejections", () => {
    const suspects = fc.uniqueArray(fc.string({ minLength: 1, maxLength: 4 }), { minLength: 2, maxLength: 40 });
    fc.assert(
      fc.property(suspects, fc.infiniteStream(fc.boolean()), (all, coin) => {
        const culprits = new Set(all.filter(() => coin.next().value));
        const { held, rejections } = play(all, culprits);
        assert.deepEqual(new Set(held), culprits);
        assert.ok(rejections <= 2 * culprits.size * (Math.ceil(Math.log2(all.length)) + 1), `${rejections} rejections`);
      }),
    );
  });
});
