import assert from "node:assert/strict";
import { createManualTime } from "../../cluster/kubernetes/testing/index.ts";
import { createReviewer } from "./reviewer.ts";
import { filterWith, mutation, reviewOf } from "./testing/reviews.ts";

const surroundings = () => ({ rootNamespace: "gatewright-system", otherRoots: [], chainFilters: [] });
const bytesOf = (value: unknown) => Buffer.from(JSON.stringify(value));
const large = (count: number) => filterWith(mutation(Array.from({ length: count }, (_, i) => `x-${i}`)));

describe("createReviewer()", () => {
  it("answers small ones without a thread, large ones in one that ends when it is idle", async () => {
    const time = createManualTime();
    const reviewer = createReviewer({ surroundings, clock: time });
    assert.equal((await reviewer.review(bytesOf(reviewOf(filterWith(mutation(["x-a"]))))))?.outcome, "allowed");
    assert.equal(reviewer.hasThread(), false);
    const answers = await Promise.all([1_000, 10_000].map((count) => reviewer.review(bytesOf(reviewOf(large(count))))));
    assert.deepEqual(
      answers.map((answer) => answer?.outcome),
      ["allowed", "refused"],
    );
    assert.equal(reviewer.hasThread(), true);
    await time.advance(60_000);
    assert.equal(reviewer.hasThread(), false);
    await reviewer.close();
  });

  it("times out running and queued reviews, and continues in a new thread", async () => {
    const timers = new Set<() => void>();
    const after = (_: number, action: () => void) => (timers.add(action), () => void timers.delete(action));
    const reviewer = createReviewer({ surroundings, clock: { ...createManualTime(), after } });
    const ask = () => reviewer.review(bytesOf(reviewOf(large(1_000))));
    await ask();
    const failures = [ask(), ask()].map((slow) => assert.rejects(slow, /took too long/));
    const due = [...timers];
    const next = ask();
    // Without a pause, in which the thread could answer.
    for (const expire of due) expire();
    await Promise.all(failures);
    assert.equal((await next)?.outcome, "allowed");
    await reviewer.close();
  });

  it("keeps a thread that is still starting at a timeout, for the retry", async () => {
    const time = createManualTime();
    const reviewer = createReviewer({ surroundings, clock: time });
    const ask = () => reviewer.review(bytesOf(reviewOf(large(1_000))));
    const failure = assert.rejects(ask(), /took too long/);
    await time.advance(10_000);
    await failure;
    assert.equal(reviewer.hasThread(), true);
    assert.equal((await ask())?.outcome, "allowed");
    await reviewer.close();
  });

  it("settles pending reviews when it closes", async () => {
    const reviewer = createReviewer({ surroundings, clock: createManualTime() });
    const answers = [1, 2].map(() => assert.rejects(reviewer.review(bytesOf(reviewOf(large(1_000)))), /ends/));
    await reviewer.close();
    await Promise.all(answers);
  });
});
