import assert from "node:assert/strict";
import { growingPause } from "./index.ts";

describe("growingPause()", () => {
  it("doubles with each failure up to a maximum", () => {
    const pauses = [0, 1, 2, 3, 10_000].map((failures) => growingPause(failures, { firstMs: 200, maxMs: 1_000 }));
    assert.deepEqual(pauses, [200, 400, 800, 1_000, 1_000]);
  });
});
