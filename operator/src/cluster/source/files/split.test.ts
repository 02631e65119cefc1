import assert from "node:assert/strict";
import { mock } from "node:test";
import { splitDocuments } from "./split.ts";

describe("splitDocuments()", () => {
  const parts = (text: string) => splitDocuments(text).map(({ text: part, linesBefore }) => [linesBefore, part]);

  it("returns the line of each document", () => {
    assert.deepEqual(parts("a: 1\nb: 2\n---\nc: 3\n--- # comment\nd: 4"), [
      [0, "a: 1\nb: 2\n"],
      [3, "c: 3\n"],
      [5, "d: 4"],
    ]);
  });

  it("splits only at separators on a line of their own", () => {
    assert.equal(parts("a: ---\nb: x---\n----\n ---\n").length, 1);
  });

  it("omits documents without content", () => {
    assert.deepEqual(parts("---\n---\n# nothing\n---\na: 1\n---\n"), [[4, "a: 1\n"]]);
    assert.deepEqual(parts(""), []);
  });

  it("takes time in proportion to the text", () => {
    assert.equal(parts(`${"\n".repeat(3_000_000)}a: 1`).length, 1);
    assert.equal(parts("\n \n".repeat(1_000_000)).length, 0);
    assert.equal(parts(`${" ".repeat(3_000_000)}a`).length, 1);
  });

  it("accepts Windows line endings", () => {
    assert.deepEqual(parts("a: 1\r\n---\r\nb: 2\r\n"), [
      [0, "a: 1\r\n"],
      [2, "b: 2\r\n"],
    ]);
  });
});

describe("a List on one line", () => {
  /** How many characters the searches for line breaks pass. */
  function searchedFor(count: number): number {
    const items = Array.from({ length: count }, (_, at) => ({ kind: "Namespace", metadata: { name: `n${at}` } }));
    const text = JSON.stringify({ apiVersion: "v1", kind: "List", items });
    const [forward, backward] = [
      mock.method(String.prototype, "indexOf"),
      mock.method(String.prototype, "lastIndexOf"),
    ];
    splitDocuments(text);
    mock.restoreAll();
    const searches = [...forward.mock.calls, ...backward.mock.calls].filter((call) => call.arguments[0] === "\n");
    return searches.reduce((sum, call) => sum + String(call.this).length, 0);
  }

  it("costs work in proportion to its items", () => assert.ok(searchedFor(400) < 2.5 * searchedFor(200)));
});
