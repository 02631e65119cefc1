import assert from "node:assert/strict";
import { envoyHeapBytes } from "./start-node.ts";

describe("the heap of a node's Envoy", () => {
  it("fits into the container's limit beside the node's process", () => {
    const mebibytes = [0, 128, 512, 2 ** 44].map((limit) => envoyHeapBytes(limit * 2 ** 20) / 2 ** 20);
    assert.deepEqual(mebibytes, [2048, 32, 352, 2048]);
  });
});
