import assert from "node:assert/strict";
import { removeHeaderVariantsExcept } from "./spellings.ts";

describe("removeHeaderVariantsExcept()", () => {
  const separators = ["-", "_", "."];
  const all = separators.flatMap((first) => separators.map((second) => `x${first}my${second}user`));

  for (const spared of [[], ["X-My-User"], ["x_my.user", "x_my-user", "x-other"], all])
    it(`leaves exactly [${spared.join(", ")}]`, () => {
      const patterns = removeHeaderVariantsExcept("x-my-user", spared).map(
        ({ action }) => action.value.keyMatcher.matchPattern,
      );
      const isRemoved = (name: string) =>
        patterns.some((pattern) => pattern.case === "safeRegex" && new RegExp(`^${pattern.value.regex}$`).test(name));
      assert.deepEqual(
        all.filter((name) => !isRemoved(name)),
        all.filter((name) => spared.some((each) => each.toLowerCase() === name)),
      );
    });
});
