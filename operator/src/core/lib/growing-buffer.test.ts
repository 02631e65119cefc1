import assert from "node:assert/strict";
import { GrowingBuffer } from "./growing-buffer.ts";

describe("GrowingBuffer", () => {
  it("needs memory in proportion to its bytes, however small the chunks", () => {
    const gathered = new GrowingBuffer();
    const piece = Buffer.from("x");
    for (let count = 0; count < 100_000; count++) gathered.append(piece);
    assert.equal(gathered.bytes().toString(), "x".repeat(100_000));
    assert.ok(gathered.bytes().buffer.byteLength <= 200_000);
  });

  it("does not change what was read", () => {
    const gathered = new GrowingBuffer();
    gathered.append(Buffer.from("abc"));
    const read = gathered.bytes();
    gathered.append(Buffer.from("d"));
    gathered.clear();
    gathered.append(Buffer.from("xyz"));
    assert.deepEqual([read, gathered.bytes()].map(String), ["abc", "xyz"]);
  });
});
