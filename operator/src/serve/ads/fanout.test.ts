import assert from "node:assert/strict";
import { SharedResponseEncoder } from "./fanout.ts";
import { makeResource } from "./testing/content.ts";
import { createManualClock } from "./testing/manual-clock.ts";
import type { ResponseContent } from "./type-session.ts";

describe("SharedResponseEncoder", () => {
  const one = makeResource("cluster", "a");
  const content = (): ResponseContent => ({ type: "cluster", resources: [one], removed: ["b"] });

  function create() {
    let serial = 0;
    const clock = createManualClock();
    return { clock, fanout: new SharedResponseEncoder(() => ++serial, clock) };
  }

  it("encodes a response once for all clients", () => {
    const { fanout } = create();
    assert.equal(fanout.encode(content(), 0).framed, fanout.encode(content(), 0).framed);
  });

  it("encodes responses separately if they differ", () => {
    const { fanout } = create();
    const others: ResponseContent[] = [
      { ...content(), removed: [] },
      { ...content(), removed: ["c"] },
      { ...content(), resources: [makeResource("cluster", "a")] },
      { ...content(), type: "listener" },
    ];
    const bytes = [content(), ...others].map((each) => fanout.encode(each, 0).framed);
    assert.equal(new Set(bytes).size, bytes.length);
  });

  it("never uses a nonce twice on a stream", () => {
    const { fanout } = create();
    const first = fanout.encode(content(), 0);
    const second = fanout.encode(content(), first.serial);
    assert.notEqual(second.nonce, first.nonce);
    assert.ok(second.serial > first.serial);
  });

  it("keeps an encoded response while clients reuse it, and a moment longer", () => {
    const { fanout, clock } = create();
    const { framed } = fanout.encode(content(), 0);
    for (let seconds = 0; seconds < 5; seconds++) {
      assert.equal(fanout.encode(content(), 0).framed, framed);
      clock.advance(1_000);
    }
    clock.advance(1_000);
    assert.equal(clock.waiting(), 0);
    assert.notEqual(fanout.encode(content(), 0).framed, framed);
  });
});
