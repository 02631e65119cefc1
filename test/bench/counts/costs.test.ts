// What a request and a start cost, against the recorded figures. The costs of changes are in ../growth.test.ts.
import { assertWithin } from "./budget.ts";
import { requestBudgets, startBudgets } from "./budgets.ts";
import { countLoaded } from "./loaded.ts";
import { countRequests } from "./requests.ts";

// Another instruction set has other counts.
const describeOnX64 = process.platform === "linux" && process.arch === "x64" ? describe : describe.skip;

describeOnX64("the instructions of a request, beyond those in a bare Envoy", function () {
  this.timeout(20 * 60_000);
  let counts: Readonly<Record<string, number>>;
  before(async () => {
    counts = await countRequests();
  });

  for (const [kind, budget] of Object.entries(requestBudgets))
    it(`are as recorded for ${kind}`, () =>
      assertWithin(`instructions, ${kind}`, (counts[kind] ?? Number.NaN) - (counts["bare"] ?? Number.NaN), budget));
});

describe("the code that a start loads", function () {
  this.timeout(5 * 60_000);
  for (const [entry, { modules, kilobytes }] of Object.entries(startBudgets))
    it(`is as recorded for ${entry}`, async () => {
      const loaded = await countLoaded(entry);
      assertWithin(`modules of ${entry}`, loaded.modules, modules);
      assertWithin(`kilobytes of ${entry}`, loaded.kilobytes, kilobytes);
    });
});
