import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";

const script = `
  import { mock } from "node:test";
  import { setImmediate } from "node:timers/promises";
  import { limitHeapGrowth } from ${JSON.stringify(import.meta.resolve("./heap-growth.ts"))};
  const kept = [];
  async function allocate(phase, rounds) {
    console.log(phase);
    for (let round = 0; round < rounds; round++) {
      kept[round % 200] = Array.from({ length: 5_000 }, (_, index) => ({ index }));
      await setImmediate();
    }
    gc();
    await setImmediate();
    await setImmediate();
  }
  const onStarted = limitHeapGrowth();
  await allocate("phase loading", 0);
  await allocate("phase starting", 1_000);
  mock.timers.enable({ apis: ["setTimeout"] });
  onStarted();
  await allocate("phase serving", 1_000);
  mock.timers.tick(5_000);
  await allocate("phase running", 1_000);
`;

describe("limitHeapGrowth()", () => {
  it("makes V8 collect in one step until 5 s after the start, and incrementally afterwards", () => {
    const flags = [
      "--conditions=source",
      "--trace-gc",
      "--expose-gc",
      "--max-semi-space-size=4",
      "--input-type=module",
    ];
    const trace = execFileSync(process.execPath, [...flags, "--eval", script], { encoding: "utf8" });
    const [, , starting = "", serving = "", running = ""] = trace.split(/^phase \w+$/m);
    for (const phase of [starting, serving]) {
      assert.match(phase, /Mark-Compact/);
      assert.doesNotMatch(phase, /since start of marking/);
    }
    assert.match(running, /since start of marking/);
  });
});
