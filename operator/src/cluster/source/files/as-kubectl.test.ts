// How kubectl reads a file. test/oracle/manifest-files compares many more files with kubectl's own code.
import assert from "node:assert/strict";
import { decode } from "@gatewright/crd-types/text";
import { parseDocument } from "./parse.ts";
import { splitDocuments } from "./split.ts";

/** The objects of a file, with the reported problems. */
function read(file: string | Uint8Array) {
  const text = decode(Buffer.from(file));
  if (typeof text !== "string") return { objects: [], errors: [text.message], warnings: [] };
  const parsed = splitDocuments(text).map((part) => ({ part, result: parseDocument(part) }));
  return {
    objects: parsed.flatMap(({ result }) => (result.kind === "value" ? [result.value] : [])),
    errors: parsed.flatMap(({ result }) => (result.kind === "problem" ? [result.message] : [])),
    warnings: parsed.flatMap(({ part, result }) =>
      result.kind === "value"
        ? result.warnings.map(({ line, message }) => `${part.linesBefore + line} ${message}`)
        : [],
    ),
  };
}

const taken: Readonly<Record<string, readonly [file: string | Uint8Array, ...objects: unknown[]]>> = {
  "several JSON objects": ['{"a": 1}\n{"b": "\\/\\ud83d\\ude00"} {"c": []}', { a: 1 }, { b: "/😀" }, { c: [] }],
  "JSON with tabs": ['{\n\t"a":\t[\n\t\n\t1]\n}', { a: [1] }],
  "JSON with a trailing comma": ['{"a": [1,],}', { a: [1] }],
  "JSON followed by YAML": ['{"a": 1}\n---\nb: 2\n', { a: 1 }, { b: 2 }],
  "a separator within text of the second document": [
    "a: 1\n---\nb: |\n x\n---\nc: 3\n",
    { a: 1 },
    { b: "x\n" },
    { c: 3 },
  ],
  "a separator with a comment": ["a: 1\n---\t# b\nb: 2", { a: 1 }, { b: 2 }],
  "byte order marks of concatenated files": ["\uFEFFa: 1\n---\n\uFEFFb: 2\n\uFEFFc: 3\n", { a: 1 }, { b: 2, c: 3 }],
  "a replacement character": ["a: \uFFFD\n", { a: "\uFFFD" }],
  "UTF-16, little endian": [Buffer.from("\uFEFFa: é\r\n", "utf16le"), { a: "é" }],
  "UTF-16, big endian": [Buffer.from("\uFEFFa: é\n", "utf16le").swap16(), { a: "é" }],
  "brackets closed in the first column": ["a: {\nb: [\n1\n]\n}\nc: 2\n", { a: { b: [1] }, c: 2 }],
  "quoted text that continues in the first column": ['a:\n  b: "x\ny"\n  c: it\'s\n', { a: { b: "x y", c: "it's" } }],
  "an escaped apostrophe": [String.raw`a: "it\'s"`, { a: "it's" }],
  "a merge key after other keys": [
    "a: &a {x: 1, z: 1}\nb:\n  x: 2\n  <<: *a\nc:\n  <<: *a\n  x: 3\n",
    { a: { x: 1, z: 1 }, b: { x: 1, z: 1 }, c: { x: 3, z: 1 } },
  ],
  "a duplicate key": ["a: 1\na: 2\n", { a: 2 }],
  "a second object in a document, which is ignored": ['---\n{"a": 1}\n{"b": 2}\n', { a: 1 }],
  "a List whose items have their own lines": [
    "apiVersion: v1\nitems:\n- a: 1\n# x\n- {b: 2}\nkind: List\n",
    { apiVersion: "v1", items: [], kind: "List" },
    { a: 1 },
    { b: 2 },
  ],
};

const refused: Readonly<Record<string, readonly [file: string | Uint8Array, message: RegExp]>> = {
  "a directive": ["%YAML 1.1\n---\na: 1\n", /directive/],
  "a separator with a value": ["a: 1\n--- b\n", /`---` must be on a line of its own/],
  "a byte order mark before a separator": ["a: 1\n\uFEFF---\nb: 2\n", /byte order mark/],
  "YAML after several JSON objects": ['{"a": 1}\n{"b": 2}\nc: 3\n', /only JSON may follow/],
  "a comment in JSON": ['{\n  "a": 1,\n  // b\n  "c": 2\n}\n', /a key must be on one line/],
  "a comment before JSON": ['// b\n{"a": 1}\n', /document separator is expected/],
  "a comment in place of JSON": ["// b\n", /not a comment/],
  "a Markdown code fence": ["```yaml\na: 1\n```\n", /document separator is expected/],
  "a tab on a blank line": ["a:\n\t\n  b: 1\n", /tab characters/],
  "a JSON escape in YAML": [String.raw`a: "\/"`, /unknown escape sequence/],
  "UTF-16 without a byte order mark": [Buffer.from("a: 1\n", "utf16le"), /UTF-16 with a byte order mark/],
  "truncated UTF-16": [Buffer.from("\uFEFFa: 1\n", "utf16le").subarray(0, -1), /UTF-16/],
};

describe("a file, read as kubectl reads it", () => {
  for (const [what, [file, ...objects]] of Object.entries(taken))
    it(`may contain ${what}`, () => {
      const { errors, objects: found } = read(file);
      assert.deepEqual({ errors, found }, { errors: [], found: objects });
    });

  for (const [what, [file, message]] of Object.entries(refused))
    it(`may not contain ${what}`, () => assert.match(read(file).errors.join("\n"), message));

  it("causes a warning if it probably means something else", () => {
    assert.deepEqual(read("a: 1\na: 2\n").warnings, ["2 duplicate key a: the last one is used"]);
    assert.match(read("a: &a {x: 1}\nb:\n  x: 2\n  <<: *a\n").warnings.join("\n"), /^4 this `<<` replaces x above it/);
    assert.match(read("a: 1\n...\nb: 2\n").warnings.join("\n"), /^2 kubectl ignores everything from here on/);
  });
});
