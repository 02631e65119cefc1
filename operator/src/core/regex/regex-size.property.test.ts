import assert from "node:assert/strict";
import { fuzz, patternTokens, repeated, textOf } from "../../../../test/support/fuzz.ts";
import { regexSteps, withoutCountedRepeats } from "./regex-size.ts";
import { compileRegex, parseRegex } from "./regex.ts";

const tokens = [
  "a",
  "b",
  "[ab]",
  "(",
  ")",
  "(?i)",
  "(?:ab)",
  "(abab)",
  String.raw`\Q\E`,
  "{2}",
  "{0,3}",
  "{1,}",
  "{300}",
  "|",
];
const short = textOf(...tokens).map((text) => text.slice(0, 24));

describe("The size of a regular expression", () => {
  it("is read from any text in little time", () => fuzz(repeated(textOf(...patternTokens)), regexSteps, 50));

  it("is never far below that of its program", () => {
    const assertBounds = (text: string) => {
      if (parseRegex(text).kind === "regex")
        assert.ok(compileRegex(text).programSize() <= 3 * regexSteps(text) + 4, text);
    };
    for (const between of ["", "(?i)", String.raw`\Q\E`, "*(?i)", "{3}(?i)"])
      assertBounds(`(${"ab".repeat(30)})${between}{100}`);
    fuzz(short, assertBounds, 500);
  });

  it("shrinks without counts, and loses no match", () =>
    fuzz(short, (text) => {
      const [stated, loose] = [parseRegex(text), parseRegex(withoutCountedRepeats(text))];
      for (const sample of ["", "a", "aa", "ab", "abab", "bbb"])
        if (stated.kind === "regex" && stated.matches(sample))
          assert.ok(loose.kind === "regex" && loose.matches(sample));
    }));
});
