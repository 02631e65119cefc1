import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import fc from "fast-check";
import { stringify, type ToStringOptions } from "yaml";
import { decode } from "@gatewright/crd-types/text";
import { parseDocument } from "../../../operator/src/cluster/source/files/parse.ts";
import { splitDocuments } from "../../../operator/src/cluster/source/files/split.ts";
import { testProgram } from "../../support/test-programs.ts";

let binary: string;

/** What kubectl's own code reads from a file. */
type Reading = { readonly objects: readonly unknown[]; readonly isRefused: boolean };

describe("reading of files, compared with kubectl's", function () {
  this.timeout(300_000);

  before(async () => (binary = await testProgram("manifestFiles")));

  it("agrees on objects, however they are written", () => {
    const { count, refused, differences } = compare(fc.sample(file, { seed: 11, numRuns: 1_500 }));
    assert.ok(refused < count / 10, `${refused} are refused`);
    assert.deepEqual(differences, []);
  });

  it("agrees on slips of people who write them by hand", () => {
    const slips = fc.sample(fc.tuple(file, slip, fc.nat()), { seed: 12, numRuns: 1_500 });
    const { count, refused, differences } = compare(
      slips.map(([text, change, at]) => {
        const lines = text.split("\n");
        return lines.map((line, index) => (index === at % lines.length ? change(line) : line)).join("\n");
      }),
    );
    assert.ok(refused > count / 10 && refused < count * 0.9, `${refused} are refused`);
    // kubectl ignores the tail of some texts that we reject.
    assert.ok(differences.length < count / 25, differences.join("\n"));
  });
});

/** Both must read the same objects. `differences` lists the files that only one accepts. */
function compare(all: readonly string[]) {
  const files = all.filter((text) => text !== "");
  const readings = askKubectl(files);
  const differences = files.filter((text, index) => {
    const [ours, theirs] = [read(text), readings[index]];
    if (ours.isRefused || theirs?.isRefused !== false) return ours.isRefused !== theirs?.isRefused;
    assert.deepEqual(ours.objects, theirs.objects, JSON.stringify(text));
    return false;
  });
  return { count: files.length, refused: readings.filter(({ isRefused }) => isRefused).length, differences };
}

function read(text: string): Reading {
  const decoded = decode(Buffer.from(text));
  assert.ok(typeof decoded === "string");
  const parsed = splitDocuments(decoded).map((part) => parseDocument(part));
  const objects = parsed.flatMap((each) => (each.kind === "value" && each.value !== null ? [each.value] : []));
  return { objects, isRefused: parsed.some(({ kind }) => kind === "problem") };
}

function askKubectl(files: readonly string[]): readonly Reading[] {
  const input = files.map((text) => `${Buffer.from(text).toString("base64")}\n`).join("");
  const answers = execFileSync(binary, { input, maxBuffer: 2 ** 30, encoding: "utf8" });
  return answers
    .trimEnd()
    .split("\n")
    .map((line) => {
      const { objects, problem } = JSON.parse(line) as { objects: unknown[]; problem?: string };
      return { objects, isRefused: problem !== undefined };
    });
}

const word = fc.oneof(
  fc.constantFrom(
    "name",
    "yes",
    "on",
    "null",
    "~",
    "0x1F",
    "012",
    "1_000",
    "1e3",
    ".5",
    "12:30:45",
    "2001-01-01",
    "*.example.com",
    "a: b",
    "a #b",
    "- a",
    "it's",
    '"',
    "/a\\d+",
    "",
    " a ",
    "x\ny\n\nz",
    "é😀",
    "<<",
    "=",
    "%a",
    "@a",
    "true",
  ),
  // kubectl reads an unquoted string that starts with ? differently inside brackets.
  fc.string({ unit: "grapheme-ascii", maxLength: 12 }).filter((text) => !text.startsWith("?")),
);
const key = word.filter((text) => text !== "" && text !== "<<");
const value = fc.letrec<{ value: unknown }>((tie) => ({
  value: fc.oneof(
    { depthSize: "small" },
    word,
    fc.constantFrom(0, 1, 80, -5, 1.5, true, false, null),
    fc.array(tie("value"), { maxLength: 4 }),
    fc.dictionary(key, tie("value"), { maxKeys: 4, noNullPrototype: true }),
  ),
})).value;
const object = fc.dictionary(key, value, { minKeys: 1, maxKeys: 5, noNullPrototype: true });

const style: fc.Arbitrary<ToStringOptions> = fc.record({
  collectionStyle: fc.constantFrom("any", "block", "flow"),
  defaultStringType: fc.constantFrom("PLAIN", "QUOTE_DOUBLE", "QUOTE_SINGLE", "BLOCK_LITERAL", "BLOCK_FOLDED"),
  defaultKeyType: fc.constantFrom("PLAIN", "QUOTE_DOUBLE"),
  indent: fc.constantFrom(2, 4),
  indentSeq: fc.boolean(),
  lineWidth: fc.constantFrom(0, 20, 80),
});
const yaml = fc.tuple(object, style).map(([each, options]) => stringify(each, { version: "1.1", ...options }));
const json = fc
  .tuple(object, fc.constantFrom(undefined, 2, "\t"))
  .map(([each, indent]) => JSON.stringify(each, undefined, indent));

const file = fc.oneof(
  fc.array(yaml, { minLength: 1, maxLength: 3 }).map((documents) => documents.join("---\n")),
  fc.array(json, { minLength: 1, maxLength: 3 }).map((documents) => documents.join("\n")),
);

/** Ways to damage a line. */
const slip = fc.constantFrom<((line: string) => string)[]>(
  (line) => `${line},`,
  (line) => `${line}\n\t`,
  (line) => `\t${line}`,
  (line) => ` ${line}`,
  (line) => line.trimStart(),
  (line) => `${line} # comment`,
  (line) => `${line}\n`,
  (line) => line.replace(": ", ":"),
  (line) => line.replace(/["']/, ""),
  (line) => `${line}\n${line}`,
  (line) => `${line}\n---`,
  (line) => `${line}\n...`,
  (line) => `${line}\r`,
  () => "",
);
