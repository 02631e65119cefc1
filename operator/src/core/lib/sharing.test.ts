import assert from "node:assert/strict";
import fc from "fast-check";
import { createStructuralSharing } from "./sharing.ts";

describe("createStructuralSharing()", () => {
  it("reuses the equal parts of the previous value", () => {
    const share = createStructuralSharing();
    const route = (name: string) => share({ parents: [{ name: "web" }], rules: [{ match: { path: "/" }, name }] });
    const [first, second] = [route("a"), route("b")];
    assert.equal(second.parents, first.parents);
    assert.equal(second.rules[0]?.match, first.rules[0]?.match);
    assert.equal(route("b"), second);
  });

  it("reuses parts of a value with other fields", () => {
    const share = createStructuralSharing();
    const first = share({ name: "a", parents: [{ name: "web" }] });
    assert.equal(share({ parents: [{ name: "web" }], hosts: [] }).parents, first.parents);
  });

  it("does not look into instances of classes", () => {
    const share = createStructuralSharing();
    share([new Set([1])]);
    assert.deepEqual(share([new Set([2])]), [new Set([2])]);
  });

  it("changes neither the content nor the order of fields of any value", () => {
    const { value } = fc.letrec((tie) => ({
      value: fc.oneof(
        { maxDepth: 3 },
        fc.constantFrom(1, "1", null),
        fc.array(tie("value"), { maxLength: 2 }),
        fc.dictionary(fc.constantFrom("a", "b", "__proto__"), tie("value"), { maxKeys: 2, noNullPrototype: true }),
      ),
    }));
    const values = fc.sample(value, { seed: 1, numRuns: 3_000 });
    values.push({ a: 1, b: 1 }, { b: 1, a: 1 });
    const text = JSON.stringify(values);
    assert.equal(JSON.stringify(values.map(createStructuralSharing())), text);
    assert.equal(JSON.stringify(values), text);
  });
});
