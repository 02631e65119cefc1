import assert from "node:assert/strict";
import { silentLogger } from "../../core/lib/index.ts";
import { createLoop, type Lane } from "./loop.ts";

describe("createLoop()", () => {
  it("runs no round before it is started, then the one that is due", async () => {
    let rounds = 0;
    const loop = createLoop(50, silentLogger, async () => {
      rounds++;
    });
    loop.wake();
    await new Promise((resolve) => setImmediate(resolve));
    assert.equal(rounds, 0);
    loop.start();
    await loop.settled();
    assert.equal(rounds, 1);
    await loop.stop();
  });

  it("handles changes that arrive together in one round, and later ones in another", async () => {
    let rounds = 0;
    const loop = createLoop(50, silentLogger, async () => {
      if (++rounds === 1) loop.wake();
    });
    loop.start();
    for (let i = 0; i < 10; i++) loop.wake();
    await loop.settled();
    assert.equal(rounds, 2);
    await loop.stop();
  });

  it("continues after a round that throws", async () => {
    let rounds = 0;
    const loop = createLoop(50, silentLogger, async () => {
      if (++rounds === 1) throw new Error("bug");
    });
    loop.start();
    loop.wake();
    await loop.settled();
    loop.wake();
    await loop.settled();
    assert.equal(rounds, 2);
    await loop.stop();
  });

  it("runs actions between rounds", async () => {
    const order: string[] = [];
    const loop = createLoop(50, silentLogger, async () => {
      loop.between(() => order.push("between"));
      await new Promise((resolve) => setImmediate(resolve));
      order.push("round");
    });
    loop.between(() => order.push("at once"));
    loop.start();
    loop.wake();
    await loop.settled();
    assert.deepEqual(order, ["at once", "round", "between"]);
    await loop.stop();
  });

  it("runs no more rounds after it is stopped", async () => {
    let rounds = 0;
    const loop = createLoop(50, silentLogger, async () => {
      rounds++;
    });
    loop.start();
    await loop.stop();
    loop.wake();
    await loop.settled();
    assert.equal(rounds, 0);
  });

  describe("with a fast lane", () => {
    /** Rounds of the whole lane take long, so the loop pauses between them. */
    function busyLoop() {
      const lanes: Lane[] = [];
      const loop = createLoop(1_000, silentLogger, async (lane) => {
        lanes.push(lane);
        const end = performance.now() + (lane === "whole" ? 20 : 0);
        while (performance.now() < end);
      });
      loop.start();
      return { loop, lanes };
    }

    it("does not wait for more changes or for other work", async () => {
      const { loop, lanes } = busyLoop();
      loop.wake();
      await loop.settled();
      loop.wake();
      loop.wake("fast");
      await loop.settled();
      assert.deepEqual(lanes, ["whole", "fast", "whole"]);
      await loop.stop();
    });

    it("does not starve the other lane", async () => {
      const { loop, lanes } = busyLoop();
      loop.wake();
      await loop.settled();
      loop.wake();
      while (lanes.filter((lane) => lane === "whole").length < 2) {
        loop.wake("fast");
        await new Promise((resolve) => setImmediate(resolve));
      }
      assert.equal(lanes[1], "fast");
      await loop.stop();
    });
  });
});
