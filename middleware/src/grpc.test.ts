import assert from "node:assert/strict";
import { createReader } from "./grpc.ts";

describe("the reader of gRPC messages", () => {
  it("finds the same messages wherever the stream is cut", () => {
    const messages = ["one", "", "a longer message", "x"];
    const bytes = Buffer.concat(messages.flatMap((each) => [Buffer.of(0, 0, 0, 0, each.length), Buffer.from(each)]));
    for (let size = 1; size <= bytes.length; size++) {
      const found: string[] = [];
      const read = createReader((message) => found.push(Buffer.from(message).toString()));
      for (let at = 0; at < bytes.length; at += size) read(bytes.subarray(at, at + size));
      assert.deepEqual(found, messages, `chunks of ${size} bytes`);
    }
  });
});
