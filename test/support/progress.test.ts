import assert from "node:assert/strict";
import { withProgress } from "./progress.ts";

describe("withProgress()", () => {
  it("prints nothing for work that ends at once", async () => {
    const lines: string[] = [];
    assert.equal(await withProgress("building", async () => 7, { report: (line) => lines.push(line) }), 7);
    assert.deepEqual(lines, []);
  });

  it("names long work, and repeats that until the work ends", async () => {
    const lines: string[] = [];
    const { promise, resolve } = Promise.withResolvers<void>();
    const report = (line: string) => lines.push(line) === 3 && resolve();
    await withProgress("building", () => promise, { report, quietMs: 1, pulseMs: 5 });
    assert.match(lines.join("\n"), /^- building\n- building: \d+ s\n- building: \d+ s$/);
  });
});
