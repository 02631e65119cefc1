import assert from "node:assert/strict";
import fc from "fast-check";
import { createLineSplitter } from "./split-lines.ts";

const linesOf = (chunks: readonly Buffer[]): string[] => {
  const split = createLineSplitter();
  return chunks.flatMap((chunk) => [...split(chunk)]);
};

describe("createLineSplitter()", () => {
  it("returns the same lines however the bytes are split", () => {
    const text = fc.array(fc.string({ unit: "grapheme", minLength: 1 }).map((line) => line.replaceAll("\n", "x")));
    fc.assert(
      fc.property(text, fc.array(fc.nat()), (lines, cuts) => {
        const bytes = Buffer.from(lines.map((line) => `${line}\n`).join(""));
        const at = [0, ...cuts.map((cut) => cut % (bytes.length + 1)).toSorted((left, right) => left - right)];
        const chunks = at.map((from, index) => bytes.subarray(from, at[index + 1] ?? bytes.length));
        assert.deepEqual(linesOf(chunks), lines);
      }),
    );
  });

  it("keeps incomplete lines and skips empty ones", () => {
    assert.deepEqual(linesOf([Buffer.from("a\n\nb")]), ["a"]);
  });

  it("throws if a line never ends", () => {
    const split = createLineSplitter();
    const piece = Buffer.alloc(2 ** 20, "x");
    for (let count = 0; count < 64; count++) assert.deepEqual([...split(piece)], []);
    assert.throws(() => [...split(piece)], /a line of the response is longer than 64 MiB/);
  });
});
