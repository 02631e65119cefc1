// The work of a synthesis and of the assertions after it: none is repeated, and none grows faster than the app.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import path from "node:path";
import { promisify } from "node:util";
import type { AppCalls, Calls } from "./app-calls.ts";
import { assertWithin } from "./budget.ts";
import { synthesisBudgets } from "./budgets.ts";

const callsOf = (calls: Calls, name: string): number =>
  Object.values(calls).reduce((sum, each) => sum + (each.name === name ? each.count : 0), 0);

/** The growth of translation is counted in ../growth.test.ts. */
const counted = /\/(constructs|check)\/src\/|node_modules\/(cdk8s|constructs)\/|\/(allowed|losing-routes)\.ts/;

const [teams, factor] = [3, 4];

describe("the work for an app", () => {
  let small: AppCalls;
  let large: AppCalls;
  before(async () => {
    const args = [
      "--conditions=source",
      `--import=${import.meta.resolve("../../support/resolve-once.ts")}`,
      path.join(import.meta.dirname, "app-calls.ts"),
      `${teams}`,
      `${factor * teams}`,
    ];
    const { stdout } = await promisify(execFile)(process.execPath, args, { maxBuffer: Infinity });
    [small, large] = JSON.parse(stdout);
  });

  for (const phase of ["synthesis", "assertions"] as const) {
    it(`is as recorded in ${phase}`, () => {
      for (const [name, budget] of Object.entries(synthesisBudgets[phase]))
        assertWithin(`calls of ${name} in ${phase}`, callsOf(small[phase], name), budget);
    });

    it(`grows no faster than the app in ${phase}`, () => {
      // A function that runs for each pair would be called 16 times as often.
      const tooOften = Object.entries(large[phase])
        .map(([place, calls]) => ({ place, ...calls, earlier: small[phase][place]?.count ?? 0 }))
        .filter(({ place, count, earlier }) => counted.test(place) && count > 1.5 * factor * Math.max(earlier, teams))
        .map(({ place, name, earlier, count }) => `${name} (${place}): ${earlier}, then ${count}`);
      assert.deepEqual(tooOften, []);
    });
  }
});
