// Every line of a watch is either an event or a reason to restart the watch.
import assert from "node:assert/strict";
import fc from "fast-check";
import { damaged, fuzz } from "../../../../test/support/fuzz.ts";
import { createLineSplitter } from "./split-lines.ts";
import { parseWatchEvent } from "./watch-event.ts";

const object = fc.oneof(
  { weight: 4, arbitrary: fc.record({ metadata: fc.record({ name: fc.string(), resourceVersion: fc.string() }) }) },
  { weight: 1, arbitrary: fc.jsonValue() },
  { weight: 1, arbitrary: fc.record({ code: fc.jsonValue(), details: fc.jsonValue(), metadata: fc.jsonValue() }) },
);
const type = fc.oneof(
  { weight: 6, arbitrary: fc.constantFrom("ADDED", "MODIFIED", "DELETED", "BOOKMARK", "ERROR") },
  { weight: 1, arbitrary: fc.jsonValue() },
);
const lines = fc
  .array(fc.record({ type, object }, { requiredKeys: [] }), { maxLength: 6 })
  .map((events) => Buffer.from(events.map((event) => `${JSON.stringify(event)}\n`).join("")));

describe("random lines of a watch", () => {
  it("are parsed the same however they are split", () =>
    fuzz(
      fc.tuple(fc.oneof(lines, damaged(lines)), fc.array(fc.nat({ max: 80 }), { maxLength: 20 })),
      ([bytes, cuts]) => {
        const split = createLineSplitter();
        const read: string[] = [];
        let at = 0;
        for (const size of [...cuts, bytes.length]) {
          read.push(...split(bytes.subarray(at, at + size)));
          at += size;
        }
        assert.deepEqual(read, [...createLineSplitter()(bytes)]);
        for (const line of read) {
          const event = parseWatchEvent(line);
          if (event.kind === "present" || event.kind === "gone") assert.ok(event.object.metadata.name.length >= 0);
          if (event.kind === "error") assert.equal(typeof event.response.status, "number");
        }
      },
    ));

  it("may be nested to any depth", () =>
    assert.equal(parseWatchEvent(`{"type":"ADDED","object":${"[".repeat(5_000_000)}`).kind, "unreadable"));
});
