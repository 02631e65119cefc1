import assert from "node:assert/strict";
import { parseRegex } from "./regex.ts";
import { embedRegex, mapPercentEscapes } from "./regex-text.ts";

describe("embedRegex()", () => {
  const takes = (pattern: string, text: string): boolean => {
    const regex = parseRegex(pattern);
    assert.ok(regex.kind === "regex", `${pattern}: ${JSON.stringify(regex)}`);
    return regex.matches(text);
  };
  const texts = ["", "a", "A", "b", "ab", "a/b", "Say", "SayHello", "^", "$", ")", "a)b", "(?P<n>a)", "\\E", "["];

  for (const expression of [
    "a|b",
    "(?i)a",
    "^Say$",
    "(^|S)ay|^$",
    String.raw`\ASay(?:Hello)?\z`,
    "(?P<n>a)(?P<m>b)?",
    String.raw`\Q(?P<n>a)\E`,
    String.raw`\Qa)b`,
    String.raw`\)|\$|\^|\[`,
    "[$^)]",
    "[]a[]",
    "[[:alpha:]]+",
    "(?:a|b)*",
    "^*a",
  ])
    it(`keeps what ${expression} matches within a larger expression`, () => {
      const embedded = embedRegex(expression);
      for (const text of texts) {
        assert.equal(takes(`/${embedded}/end`, `/${text}/end`), takes(expression, text), text);
        assert.equal(takes(`/${embedded}/end`, "/other"), false);
      }
    });

  it("allows two expressions with groups of the same name", () =>
    assert.equal(parseRegex(embedRegex("(?P<n>a)") + embedRegex("(?P<n>b)")).kind, "regex"));
});

describe("mapPercentEscapes()", () => {
  const mark = (expression: string) => mapPercentEscapes(expression, (encoded) => `<${encoded}>`);
  it("finds literal characters", () => assert.equal(mark("/%7Ea/(%C3%a9|b)"), "/<%7E>a/(<%C3><%a9>|b)"));
  it("ignores those with another meaning", () => {
    for (const expression of ["%7E+", "%7E{2}", "[%7E]", String.raw`\Q%7E\E`, "%7", "%zz", String.raw`\%7E`])
      assert.equal(mark(expression), expression);
  });
});
