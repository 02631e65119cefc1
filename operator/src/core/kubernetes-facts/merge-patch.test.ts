import assert from "node:assert/strict";
import { mergePatch } from "./merge-patch.ts";

const byIp = () => ["ip"];

describe("mergePatch()", () => {
  it("merges an item with the target's of the same key, and not with another of the patch", () => {
    const added = [
      { ip: "b", name: "one" },
      { ip: "b", name: "two" },
    ];
    const patch = { aliases: [...added, { ip: "a", name: "new" }] };
    assert.deepEqual(mergePatch({ aliases: [{ ip: "a", name: "old", more: 1 }] }, patch, byIp), {
      aliases: [{ ip: "a", name: "new", more: 1 }, ...added],
    });
  });
});
