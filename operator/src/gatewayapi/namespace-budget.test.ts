import assert from "node:assert/strict";
import { budgetBytesOf, budgetProblems } from "./namespace-budget.ts";

describe("a namespace's budget", () => {
  for (const [size, initial] of [
    ["configuration", 128],
    ["bufferedBytes", 512],
  ] as const)
    it(`has ${initial} MiB in place of a mistyped ${size}, and says so`, () => {
      const spec = { namespaceBudget: { [size]: "64m" } };
      assert.equal(budgetBytesOf(spec, size), initial * 2 ** 20);
      assert.partialDeepStrictEqual(budgetProblems(spec), [{ field: `spec.namespaceBudget.${size}` }]);
      assert.equal(budgetBytesOf({ namespaceBudget: { [size]: "64Mi" } }, size), 64 * 2 ** 20);
      assert.equal(budgetBytesOf({}, size), undefined);
    });
});
