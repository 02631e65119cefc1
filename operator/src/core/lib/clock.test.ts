import assert from "node:assert/strict";
import { mock } from "node:test";
import { systemClock } from "./clock.ts";

describe("systemClock", () => {
  afterEach(() => mock.timers.reset());

  it("waits for longer than a timer of Node can, and can be cancelled meanwhile", () => {
    mock.timers.enable({ apis: ["setTimeout"] });
    const dayMs = 86_400_000;
    const ran: string[] = [];
    systemClock.after(30 * dayMs, () => ran.push("kept"));
    const cancel = systemClock.after(30 * dayMs, () => ran.push("cancelled"));
    for (let day = 0; day < 29; day++) mock.timers.tick(dayMs);
    cancel();
    assert.deepEqual(ran, []);
    mock.timers.tick(2 * dayMs);
    assert.deepEqual(ran, ["kept"]);
  });
});
