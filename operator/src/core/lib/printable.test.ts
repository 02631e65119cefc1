import assert from "node:assert/strict";
import { printable, printableLines } from "./printable.ts";

const half = "👩".charAt(0);

describe("printable()", () => {
  it("keeps text in any language", () => {
    const text = "Grüße an 東京 und عمان: “1 + 1” <a&b> \\n 👩‍💻 ::error:: [x] #1";
    assert.equal(printable(text), text);
  });

  for (const [what, text, shown] of [
    ["control characters", "a\u0000\t\r\n\u001B[31m\u007F", "a\\u0000\\t\\r\\n\\u001b[31m\\u007f"],
    ["C1 control characters, which some terminals interpret", "\u009B2J\u0085", "\\u009b2J\\u0085"],
    ["line and paragraph separators", "a\u2028b\u2029", "a\\u2028b\\u2029"],
    ["bidirectional controls", "\u202Egpj\u2066\u200F", "\\u202egpj\\u2066\\u200f"],
    ["invisible characters", "a\u200Bb\uFEFF\u{E0041}", "a\\u200bb\\ufeff\\udb40\\udc41"],
    ["unpaired surrogates", `a${half}b`, "a\\ud83db"],
    ["a GitHub command", " \t::error file=x::boo", " \\t\\u003a:error file=x::boo"],
    ["an old GitHub command", "a ##[error]b", "a \\u0023#[error]b"],
    ["an Azure Pipelines command", "a ##vso[task.complete]", "a \\u0023#vso[task.complete]"],
  ] as const)
    it(`escapes ${what}`, () => assert.equal(printable(text), shown));
});

describe("printableLines()", () => {
  it("keeps line breaks and tabs, and escapes commands on each line", () =>
    assert.equal(printableLines("a\n\t::error::b\u0007\n"), "a\n\t\\u003a:error::b\\u0007\n"));

  it("does not change the meaning of JSON", () => {
    const value = { text: `\u001B\u009B\u2028\u202E${half}\u{E0041}\n::error::\n##[error]\\` };
    assert.deepEqual(JSON.parse(printableLines(JSON.stringify(value, undefined, 2))), value);
  });
});
