import assert from "node:assert/strict";
import { indexByPathPrefix } from "./paths.ts";

describe("the index of rules by their paths", () => {
  it("finds in their order those whose start is a prefix of one's own or has it as a prefix, in any case", () => {
    const all = ["/a/b/", "/b/", "/A/", "", "/a/", "/ab/", "/a/b/c/", "/"].map((start, index) => ({ start, index }));
    const near = indexByPathPrefix(all);
    const isPrefix = (left: (typeof all)[number], right: typeof left) =>
      right.start.toLowerCase().startsWith(left.start.toLowerCase());
    for (const own of all)
      assert.deepEqual(
        near(own),
        all.filter((other) => isPrefix(own, other) || isPrefix(other, own)),
      );
  });
});
