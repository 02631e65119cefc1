import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { StreamScheduler } from "./scheduler.ts";

const busy = (ms: number): void => {
  for (const end = performance.now() + ms; performance.now() < end;);
};

describe("StreamScheduler", () => {
  it("work on each item once, at once", () => {
    const done: number[] = [];
    const turns = new StreamScheduler<number>((item) => done.push(item));
    turns.take([1, 2, 1]);
    assert.deepEqual(done, [1, 2]);
  });

  it("yield to the event loop when work takes long", async () => {
    const done: number[] = [];
    const turns = new StreamScheduler<number>((item) => {
      busy(6);
      done.push(item);
    });
    turns.take([1, 2, 3]);
    assert.deepEqual(done, [1]);
    turns.take([3, 4]);
    while (turns.waiting > 0) await setImmediate();
    assert.deepEqual(done, [1, 2, 3, 4]);
  });

  it("share one slice among all items added in the same turn of the event loop", async () => {
    const done: number[] = [];
    const turns = new StreamScheduler<number>((item) => {
      busy(3);
      done.push(item);
    });
    for (const item of [1, 2, 3, 4, 5]) turns.take([item]);
    assert.ok(done.length <= 2, `${done.length} at once`);
    while (turns.waiting > 0) await setImmediate();
    assert.deepEqual(done, [1, 2, 3, 4, 5]);
  });

  it("let an item wait for at most one of many newcomers", async () => {
    const done: string[] = [];
    const turns = new StreamScheduler<string>((item) => done.push(item));
    for (const item of ["a", "b", "c", "gone", "d"]) turns.takeNewcomer(item);
    turns.drop("gone");
    turns.take(["known"]);
    while (turns.waiting > 0) await setImmediate();
    assert.ok(done.indexOf("known") <= 1, done.join());
    assert.deepEqual(done.toSpliced(done.indexOf("known"), 1), ["a", "b", "c", "d"]);
  });

  it("let newcomers in while the others never run out of work", async () => {
    const arrived: string[] = [];
    const turns = new StreamScheduler<string>((item) => {
      if (item !== "known") arrived.push(item);
      else if (arrived.length < 3) turns.take([item]);
    });
    turns.take(["known"]);
    for (const item of ["a", "b", "c"]) turns.takeNewcomer(item);
    while (turns.waiting > 0) await setImmediate();
    assert.deepEqual(arrived, ["a", "b", "c"]);
  });

  it("wait while they may not continue", () => {
    const done: number[] = [];
    let mayGoOn = false;
    const turns = new StreamScheduler<number>(
      (item) => done.push(item),
      () => mayGoOn,
    );
    turns.take([1, 2]);
    turns.drop(2);
    assert.deepEqual(done, []);
    mayGoOn = true;
    turns.resume();
    assert.deepEqual(done, [1]);
  });

  it("continue after an item that failed", async () => {
    const done: number[] = [];
    const turns = new StreamScheduler<number>((item) => {
      if (item === 1) throw new Error("a bug");
      done.push(item);
    });
    assert.throws(() => turns.take([1, 2]), /a bug/);
    while (turns.waiting > 0) await setImmediate();
    assert.deepEqual(done, [2]);
  });

  it("work on items added during work", () => {
    const done: number[] = [];
    const turns = new StreamScheduler<number>((item) => {
      done.push(item);
      if (item === 1) turns.take([2]);
    });
    turns.take([1, 3]);
    assert.deepEqual(new Set(done), new Set([1, 2, 3]));
  });
});
