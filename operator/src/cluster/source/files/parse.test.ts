import assert from "node:assert/strict";
import { createLocator } from "./locate.ts";
import { parseText } from "./parse.ts";

describe("parseText()", () => {
  it("returns the value, or the first problem with its position", () => {
    assert.deepEqual(parseText("a: 1\nb: [x, z]\n"), { kind: "value", value: { a: 1, b: ["x", "z"] }, warnings: [] });
    assert.deepEqual(parseText("a: 1\nb: [x\nc: 2\n"), {
      kind: "problem",
      message: "deficient indentation",
      line: 3,
      column: 1,
    });
  });

  it("reads unquoted words as kubectl does", () => {
    assert.deepEqual(parseText("a: &a {x: 010}\nb: {<<: *a, z: yes}\n"), {
      kind: "value",
      value: { a: { x: 8 }, b: { x: 8, z: true } },
      warnings: [],
    });
  });

  it("reports the position of a number that JSON does not have", () => {
    assert.deepEqual(parseText("a: 1\non:\n- 2\n- .nan\n"), {
      kind: "problem",
      message: "JSON does not allow this number",
      line: 4,
      column: 3,
    });
  });

  it("rejects an anchor that contains itself", () => {
    assert.equal(parseText("a: &a [*a]\n").kind, "problem");
  });
});

describe("createLocator()", () => {
  const text =
    "# a comment\n---\nspec:\n  rules:\n  - name: one\n  - name: two\n    matches:\n    - path: {value: x}\n";

  it("finds the line of a path, or of its nearest existing parent", () => {
    const locate = createLocator(text);
    const lineOf = (path: readonly (string | number)[]) => locate(path).line;
    assert.equal(lineOf(["spec", "rules", 1, "matches", 0, "path", "value"]), 8);
    assert.equal(lineOf(["spec", "rules", 1, "name"]), 6);
    assert.equal(lineOf(["spec", "rules", 1, "filters"]), 6);
    assert.equal(lineOf(["metadata"]), 3);
    assert.equal(lineOf([]), 3);
  });
});
