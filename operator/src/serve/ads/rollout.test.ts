import assert from "node:assert/strict";
import { silentLogger } from "../../core/lib/index.ts";
import { Rollouts } from "./rollout.ts";
import { createManualClock } from "./testing/manual-clock.ts";

/** A client that is up to date but for the last rollout's routes, which it accepts when the test calls `answer`. */
function setUp() {
  const clock = createManualClock();
  let nowMs = 0;
  let isBusy = false;
  const sent: string[] = [];
  const rollouts = new Rollouts(
    {
      contentOf: () => undefined,
      reveal: (type, name) => {
        sent.push(`${type} ${name}`);
        isBusy = true;
      },
      isNew: () => false,
      removeClusters: () => undefined,
      sendDue: () => undefined,
      lastDue: () => 1,
      isAcknowledged: () => !isBusy,
      warming: new Set(),
      graceOf: () => undefined,
    },
    { clock: { ...clock, now: () => nowMs }, logger: silentLogger, stepTimeoutMs: 10_000, graceMs: 5_000 },
  );
  rollouts.run();
  const pass = (ms: number) => {
    nowMs += ms;
    clock.advance(ms);
  };
  const change = (name: string) => {
    rollouts.changed("virtualHost", name);
    rollouts.run();
  };
  const answer = () => {
    isBusy = false;
    rollouts.run();
  };
  return { sent, pass, change, answer };
}

describe("Rollouts", () => {
  it("pause as long as the client needed for the last routes, so that it can process endpoints", () => {
    const { sent, pass, change, answer } = setUp();
    change("one");
    pass(40);
    answer();
    change("two");
    pass(39);
    assert.deepEqual(sent, ["virtualHost one"]);
    pass(1);
    assert.deepEqual(sent, ["virtualHost one", "virtualHost two"]);
  });

  it("limit the pause, and do not pause if the client was idle", () => {
    const { sent, pass, change, answer } = setUp();
    change("one");
    pass(9_000);
    answer();
    change("two");
    pass(250);
    assert.equal(sent.length, 2);
    answer();
    pass(1_000);
    change("three");
    assert.equal(sent.length, 3);
  });
});
