import assert from "node:assert/strict";
import fc from "fast-check";
import { createCulpritSearch, nextCulpritSearchStep, recordSearchAttempt } from "./culprit-search.ts";

/** Plays an Envoy whose error for a set of suspects is `errorOf`. */
function play(suspects: readonly string[], errorOf: (kept: readonly string[]) => string | undefined) {
  let search = createCulpritSearch(suspects, errorOf(suspects) ?? "");
  for (let attempts = 0; ; attempts++) {
    const step = nextCulpritSearchStep(search);
    if (step.kind !== "attempt") return { step, attempts };
    search = recordSearchAttempt(search, errorOf(step.kept));
  }
}

describe("a search", () => {
  it("finds the first bad suspect with its own error, in few attempts", () => {
    const flags = fc.array(fc.boolean(), { minLength: 1, maxLength: 60 }).filter((each) => each.includes(true));
    fc.assert(
      fc.property(flags, (areBad) => {
        const suspects = areBad.map((isBad, at) => `${isBad ? "bad" : "good"} ${at}`);
        const { step, attempts } = play(suspects, (kept) => kept.findLast((each) => each.startsWith("bad")));
        const culprit = suspects[areBad.indexOf(true)];
        assert.deepEqual(step, { kind: "found", culprit, error: culprit });
        assert.ok(attempts <= Math.ceil(Math.log2(suspects.length + 1)), `${attempts} attempts`);
      }),
    );
  });

  it("blames nobody if the resource fails without any suspect", () => {
    for (const suspects of [[], ["a"], ["a", "b", "c"]])
      assert.deepEqual(play(suspects, () => "no").step, { kind: "none", error: "no" });
  });

  it("finds the later of two suspects that fail only together", () => {
    const { step } = play(["a", "b", "c", "d"], (kept) =>
      kept.includes("a") && kept.includes("c") ? "no" : undefined,
    );
    assert.deepEqual(step, { kind: "found", culprit: "c", error: "no" });
  });
});
