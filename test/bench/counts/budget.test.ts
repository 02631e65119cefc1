import assert from "node:assert/strict";
import { assertWithin } from "./budget.ts";

describe("a budget", () => {
  const check = (counted: number) => () => assertWithin("bytes", counted, { figure: 100, margin: 5, why: "one host" });

  it("holds within its margin", () => {
    for (const counted of [95, 100, 105]) assert.doesNotThrow(check(counted));
  });

  it("fails beyond it, and says what to do", () => {
    assert.throws(check(106), /bytes: 106, but the recorded figure is 100 ± 5 \(one host\)\. Avoid the cost, or raise/);
    assert.throws(check(94), /Record the gain/);
  });

  it("fails if nothing was counted", () => assert.throws(check(Number.NaN)));
});
