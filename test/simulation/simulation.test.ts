// The simulation replaces the timers of its process, so it runs in one of its own: test/simulation/README.md.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import path from "node:path";

const simulate = (...options: readonly string[]) =>
  new Promise<string>((resolve, reject) => {
    const command = [
      "--max-semi-space-size=32",
      "--conditions=source",
      path.join(import.meta.dirname, "main.ts"),
      ...options,
    ];
    execFile(process.execPath, command, (error, out, err) => (error ? reject(new Error(out + err)) : resolve(out)));
  });

describe("two replicas of the operator, with random edits and faults in simulated time", () => {
  it("open no guarded route, catch up within a minute, and report an Envoy that cannot", async () => {
    assert.match(await simulate("--runs=120"), /^120 runs, 0 failed; in [1-9]\d*, an Envoy was behind/);
  }).timeout(30 * 60_000);

  it("have only valid certificates a minute after a sleep, a wrong clock or the restore of a backup", async () => {
    assert.match(await simulate("--years", "--runs=10"), /^10 runs, 0 failed/);
  }).timeout(30 * 60_000);
});
