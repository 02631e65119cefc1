// We judge regular expressions with a port of RE2 to JavaScript, and Envoy with RE2 itself. The verdicts must be equal.
import assert from "node:assert/strict";
import { HttpProtocolOptionsSchema } from "@gatewright/crd-types/proto/envoy/extensions/upstreams/http/v3/http_protocol_options_pb";
import fc from "fast-check";
import { maxRegexProgramSize } from "../../../operator/src/core/ir/index.ts";
import { regexProblem } from "../../../operator/src/core/regex/index.ts";
import { unicodeClasses } from "../../../operator/src/core/regex/regex.ts";
import { packAny } from "../../../operator/src/core/proto/index.ts";
import { fuzzSettings } from "../../support/fuzz.ts";
import { type Judge, startJudge } from "../support/judge.ts";

const words = (text: string) => text.trim().split(/\s+/);
const oneOf = (text: string) => fc.constantFrom(...words(text));
const joined = (...parts: readonly (string | fc.Arbitrary<string>)[]) =>
  fc.tuple(...parts.map((part) => (typeof part === "string" ? fc.constant(part) : part))).map((all) => all.join(""));
const several = (part: fc.Arbitrary<string>, maxLength: number) =>
  fc.array(part, { minLength: 1, maxLength }).map((all) => all.join(""));

/** Unicode's categories, old and new scripts and binary properties, in several spellings. */
const classNames =
  words(`Any Assigned ASCII Ascii L Lu Ll Lt Lm Lo LC Lc M Mn N Nd No P Pd S Sc Z Zs C Cc Cf Cn Co Cs lu
  Letter Uppercase_Letter Latin latin Latn Greek Han Common Inherited Unknown Old_Italic OldItalic Script=Latin IsLatin
  Toto Kawi Nag_Mundari Garay Sunuwar Todhri Sidetic Tai_Yo Alphabetic Alpha Emoji Emoji_Presentation White_Space
  Uppercase Lowercase Math Dash Hex_Digit ASCII_Hex_Digit ID_Start Extended_Pictographic Quotation_Mark Ideographic`);

// The grammar of https://github.com/google/re2/wiki/Syntax, with what that page lists as not supported.
const printable = fc.integer({ min: 0x20, max: 0x7e }).map((code) => String.fromCharCode(code));
const character = fc.oneof(
  { weight: 6, arbitrary: oneOf("a b k s z A 0 9 / _ - é ü ÿ € 😀") },
  joined("\\", fc.oneof(printable, oneOf("é €"))),
  oneOf(
    String.raw`\0 \07 \08 \101 \18 \377 \400 \777 \x41 \xff \x4 \x{} \x{41} \x{ff} \x{0ff} \x{100} \x{10ffff} \x{110000}`,
  ),
);
const unicodeClass = fc.oneof(
  joined(oneOf(String.raw`\p{ \P{ \p{^`), fc.constantFrom(...classNames), "}"),
  joined(oneOf(String.raw`\p \P`), oneOf("L N Z C X l")),
);
const member = fc.oneof(
  { weight: 3, arbitrary: character },
  joined(character, "-", character),
  unicodeClass,
  oneOf(String.raw`\d \W \s [:alpha:] [:^word:] [:blank:] [:other:] [:alpha [=a=] [.a.] [ ] ^ - && \Q\E`),
);
const repetition = oneOf(
  "* + ? *? +? ?? ** ++ ?+ {2} {0} {2,} {,2} {2,5} {5,2} {2}? {2}{3} {02} {30} {1000} {1001} {1,40} {",
);
const opening =
  oneOf(`( ( (?: (?: (?i: (?-i: (?s: (?U: (?im-s: (?-: (?i-: (?x: (?P<a> (?P<b> (?<c> (?P<1> (?P<_> (?P<é> (?P<a-b>
  (?P<> (?'d' (?= (?! (?<= (?<! (?> (?| (?# (?P=a`);
const { pattern } = fc.letrec<{ pattern: string; term: string }>((tie) => ({
  term: fc.oneof(
    { depthSize: "small" },
    { weight: 6, arbitrary: character },
    { weight: 2, arbitrary: oneOf(String.raw`. ^ $ | \b \A \z \C \d \S (?i) (?s) (?) (?R) (*UTF8) ) ] }`) },
    { weight: 3, arbitrary: joined(oneOf("[ [ [^"), several(member, 3), "]") },
    unicodeClass,
    joined("\\Q", several(character, 2), oneOf("\\E \\E a")),
    { weight: 3, arbitrary: joined(opening, tie("pattern"), ")") },
  ),
  pattern: several(joined(tie("term"), fc.oneof({ weight: 3, arbitrary: fc.constant("") }, repetition)), 3),
}));

describe("our verdict on a regular expression", function () {
  const settings = fuzzSettings(600);
  this.timeout(60_000 + settings.numRuns * 100);
  let judge: Judge;
  before(async () => {
    judge = await startJudge();
  });
  after(() => judge?.close());

  function envoysError(regex: string) {
    const value = { matchPattern: { case: "safeRegex", value: { regex } } } as const;
    const options = packAny(HttpProtocolOptionsSchema, {
      upstreamProtocolOptions: { case: "useDownstreamProtocolConfig", value: {} },
      retryPolicy: { retriableHeaders: [{ name: "a", headerMatchSpecifier: { case: "stringMatch", value } }] },
    });
    return judge.errorOf({
      typedExtensionProtocolOptions: { "envoy.extensions.upstreams.http.v3.HttpProtocolOptions": options },
    });
  }

  async function compare(patterns: readonly string[]): Promise<void> {
    const differences: string[] = [];
    let accepted = 0;
    for (const each of new Set(patterns)) {
      const [ours, envoys] = [regexProblem(each, maxRegexProgramSize), await envoysError(each)];
      if (envoys === undefined) accepted++;
      if ((ours === undefined) !== (envoys === undefined)) differences.push(`${each}  we: ${ours}; Envoy: ${envoys}`);
    }
    const shortest = differences.toSorted((left, right) => left.indexOf("  we") - right.indexOf("  we")).slice(0, 50);
    assert.ok(differences.length === 0, `${differences.length} of ${patterns.length}:\n${shortest.join("\n")}`);
    assert.ok(accepted > patterns.length / 10 && accepted < patterns.length, `Envoy has accepted ${accepted}`);
  }

  it("is Envoy's for the names of Unicode classes", () =>
    compare([...classNames, ...unicodeClasses].map((name) => `\\p{${name}}`)));

  it("is Envoy's for patterns from RE2's grammar", () => compare(fc.sample(pattern, settings)));
});
