import assert from "node:assert/strict";
import type { RolloutObstacle } from "../../cluster/writer/kubernetes/index.ts";
import { createRolloutWatch } from "./stuck-rollouts.ts";

const since = new Date(0).toISOString();
const pull: RolloutObstacle = { reason: "ImagePullFailed", message: "pod b cannot pull", since, usualMs: 20_000 };
const slow: RolloutObstacle = { reason: "NotReady", message: "pod a does not start", since, usualMs: 180_000 };

describe("createRolloutWatch()", () => {
  it("reports obstacles that last longer than is usual, a known cause first", () => {
    const stateAt = (nowMs: number) => createRolloutWatch()([slow, pull], nowMs);
    assert.deepEqual(stateAt(19_000), { kind: "well" });
    assert.deepEqual(stateAt(20_000), { kind: "stuck", fault: { reason: pull.reason, message: pull.message } });
    assert.partialDeepStrictEqual(stateAt(180_000), { fault: { message: "pod b cannot pull (and 1 more problem)" } });
  });

  it("measures an obstacle without a time from when it first saw it", () => {
    const watch = createRolloutWatch();
    const untimed = [{ ...pull, since: undefined }];
    const kinds = [watch(untimed, 100_000), watch(untimed, 120_000), watch([], 125_000), watch(untimed, 130_000)];
    assert.deepEqual(
      kinds.map(({ kind }) => kind),
      ["undecided", "stuck", "well", "undecided"],
    );
  });
});
