import assert from "node:assert/strict";
import { createManualTime } from "../../../kubernetes/testing/index.ts";
import { createApplyQueue } from "./queue.ts";

describe("createApplyQueue()", () => {
  it("keeps no key of a deleted object while it may not run", async () => {
    const existing = new Set(["kept", "deleted"]);
    const worked: string[] = [];
    let leads = false;
    const queue = createApplyQueue({
      clock: createManualTime(),
      maxInFlight: 1,
      mayRun: () => leads,
      exists: (key) => existing.has(key),
      work: async (key) => void worked.push(key),
      onError: () => assert.fail(),
    });
    for (const key of existing) queue.wake(key);
    existing.delete("deleted");
    queue.wake("deleted");
    leads = true;
    queue.resume();
    await queue.settled();
    assert.deepEqual(worked, ["kept"]);
  });
});
