import assert from "node:assert/strict";
import { AdmissionQueue, firstRequestTimeoutMs, maxReadingCalls } from "./admission-queue.ts";
import { createManualClock } from "./testing/manual-clock.ts";

function fullLobby() {
  const clock = createManualClock();
  const lobby = new AdmissionQueue(clock);
  const paused = new Set<string>();
  function enter(name: string) {
    const call = { pause: () => void paused.add(name), resume: () => void paused.delete(name) };
    lobby.enter(call);
    return call;
  }
  const first = enter("first");
  for (let seat = 1; seat < maxReadingCalls; seat++) lobby.heard(enter("other"));
  return { clock, lobby, first, next: enter("next"), last: enter("last"), paused: () => [...paused] };
}

describe("a full lobby", () => {
  it("reads one more call for each that was served, in the order of their arrival", () => {
    const { clock, lobby, first, paused } = fullLobby();
    lobby.heard(first);
    clock.advance(10 * firstRequestTimeoutMs);
    assert.deepEqual(paused(), ["next", "last"]);
    lobby.leave(first);
    lobby.leave(first);
    assert.deepEqual(paused(), ["last"]);
  });

  it("gives away the seat of a silent client", () => {
    const { clock, paused } = fullLobby();
    clock.advance(firstRequestTimeoutMs);
    assert.deepEqual(paused(), ["last"]);
  });

  it("skips a call that has ended while it waited", () => {
    const { lobby, first, next, paused } = fullLobby();
    lobby.leave(next);
    assert.deepEqual(paused(), ["next", "last"]);
    lobby.leave(first);
    assert.deepEqual(paused(), ["next"]);
  });
});
