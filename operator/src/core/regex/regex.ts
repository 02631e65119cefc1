import { RE2JS } from "re2js";
import { messageOf } from "../lib/index.ts";
import { maxCompiledSteps, regexSteps } from "./regex-size.ts";
import { regexTokens } from "./regex-text.ts";

/** A regular expression in RE2's syntax, which Envoy uses. https://github.com/google/re2/wiki/Syntax */
export type Regex =
  | {
      readonly kind: "regex";
      /** The number of RE2 instructions, approximately as Envoy counts them. */
      readonly programSize: number;
      /** The number of groups that a substitution can refer to. */
      readonly groups: number;
      /** Whether the regex matches the whole text, as Envoy's matchers require. */
      readonly matches: (text: string) => boolean;
    }
  | { readonly kind: "invalid"; readonly message: string };

/** A text with one character for each byte, because Envoy matches bytes, not characters. */
export const bytesOf = (text: string): string => Buffer.from(text).toString("latin1");

/** Compiles a pattern for texts that `bytesOf` has converted. */
export const compileRegex = (pattern: string): RE2JS =>
  RE2JS.compile(bytesOf(/\\C|\(\?P?</.test(pattern) ? toRe2jsSyntax(regexTokens(pattern)) : pattern));

/** Unlike RE2, the library lacks `\C`, which matches any byte, and refuses groups that share a name. */
const toRe2jsSyntax = (tokens: readonly string[]): string =>
  tokens.map((token, at) => (token === "\\C" ? "(?s:.)" : token.replace(/^\(\?P?<\w+>$/, `(?P<n${at}>`))).join("");

type CompileResult = Omit<Extract<Regex, { kind: "regex" }>, "matches"> | Extract<Regex, { kind: "invalid" }>;

/**
 * Caches the compile results of recent regexes, since each host of a route asks again. The programs themselves are too
 * large to keep.
 */
const compileCache = { facts: new Map<string, CompileResult>(), characters: 0 };
const maxKnownCharacters = 1_000_000;

export function parseRegex(pattern: string): Regex {
  const facts = compileCache.facts.get(pattern) ?? cacheCompileResult(pattern, analyzeRegex(pattern));
  if (facts.kind === "invalid") return facts;
  let compiled: RE2JS | undefined;
  return { ...facts, matches: (text) => (compiled ??= compileRegex(pattern)).matches(bytesOf(text)) };
}

function cacheCompileResult(pattern: string, facts: CompileResult): CompileResult {
  if (compileCache.characters > maxKnownCharacters) Object.assign(compileCache, { facts: new Map(), characters: 0 });
  compileCache.characters += pattern.length;
  compileCache.facts.set(pattern, facts);
  return facts;
}

function analyzeRegex(pattern: string): CompileResult {
  // Envoy requires at least one character.
  if (pattern === "") return { kind: "invalid", message: "the regular expression is empty" };
  const steps = regexSteps(pattern);
  if (steps > maxCompiledSteps) {
    const remedy = "shorten it, or write + or * in place of large counts";
    return {
      kind: "invalid",
      message: `the regular expression is too complex: it has about ${steps} steps; ${remedy}`,
    };
  }
  const problem = escapeProblem(pattern);
  if (problem !== undefined) return syntaxErrorResult(problem);
  try {
    const compiled = compileRegex(pattern);
    return { kind: "regex", programSize: estimateProgramSize(compiled), groups: compiled.groupCount() };
  } catch (error) {
    return syntaxErrorResult(messageOf(error));
  }
}

const syntaxErrorResult = (why: string): CompileResult => ({ kind: "invalid", message: `RE2 rejects it: ${why}` });

/** The problem of a regular expression that is invalid or larger than `maxProgramSize`; undefined if there is none. */
export function regexProblem(pattern: string, maxProgramSize: number): string | undefined {
  const regex = parseRegex(pattern);
  if (regex.kind === "invalid") return regex.message;
  if (regex.programSize <= maxProgramSize) return undefined;
  return `the regular expression is too complex: it has about ${regex.programSize} RE2 instructions, and the limit is ${maxProgramSize}`;
}

/** Envoy treats pattern and text as Latin-1. */
const lastByte = 0xff;

/** Matches a quotation or an escape, and captures the code of a character or the name of a Unicode class. */
const escapePattern = /\\(?:Q[^]*?(?:\\E|$)|x\{([0-9a-fA-F]+)\}|([0-7]{3})|[pP]\{\^?(\w+)\}|[^])/g;

/** Finds the escapes that the library accepts and Envoy's RE2 does not. */
function escapeProblem(pattern: string): string | undefined {
  for (const [text, hex = "0", octal = "0", name] of pattern.matchAll(escapePattern)) {
    if (Math.max(Number.parseInt(hex, 16), Number.parseInt(octal, 8)) > lastByte)
      return "Envoy supports characters up to \\x{ff}";
    if (name !== undefined && !unicodeClasses.has(name))
      return `${text} is not a character class that Envoy supports; use categories such as \\p{L}, and scripts such as \\p{Latin}`;
  }
  return undefined;
}

/**
 * Estimates the size of Envoy's RE2 program: one instruction for each byte range of a character class, one for every
 * other step, and two that RE2 adds.
 */
function estimateProgramSize(compiled: RE2JS): number {
  const program: unknown = compiled.re2().prog;
  const steps = isRecord(program) && Array.isArray(program["inst"]) ? program["inst"] : undefined;
  if (steps === undefined) return compiled.programSize() + 2;
  return steps.reduce<number>((sum, step) => sum + 1 + rangesBeyondFirst(step), 2);
}

function rangesBeyondFirst(step: unknown): number {
  const rawRunes = isRecord(step) ? step["runes"] : undefined;
  const runes: ArrayLike<unknown> = rawRunes instanceof Int32Array || Array.isArray(rawRunes) ? rawRunes : [];
  // Sorted pairs of first and last character; a single character has no pair.
  let extraRanges = 0;
  while (Number(runes[2 * (extraRanges + 1)]) <= lastByte) extraRanges++;
  return extraRanges;
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;

/**
 * The names that Envoy's RE2 accepts in `\p{…}`: the general categories and scripts of Unicode 15. The JavaScript port
 * of RE2 knows more, such as `Alphabetic` and newer scripts.
 */
export const unicodeClasses: ReadonlySet<string> = new Set(
  `Any C Cc Cf Co Cs L Ll Lm Lo Lt Lu M Mc Me Mn N Nd Nl No P Pc Pd Pe Pf Pi Po Ps S Sc Sk Sm So Z Zl Zp Zs Adlam
  Ahom Anatolian_Hieroglyphs Arabic Armenian Avestan Balinese Bamum Bassa_Vah Batak Bengali Bhaiksuki Bopomofo
  Brahmi Braille Buginese Buhid Canadian_Aboriginal Carian Caucasian_Albanian Chakma Cham Cherokee Chorasmian Common
  Coptic Cuneiform Cypriot Cypro_Minoan Cyrillic Deseret Devanagari Dives_Akuru Dogra Duployan Egyptian_Hieroglyphs
  Elbasan Elymaic Ethiopic Georgian Glagolitic Gothic Grantha Greek Gujarati Gunjala_Gondi Gurmukhi Han Hangul
  Hanifi_Rohingya Hanunoo Hatran Hebrew Hiragana Imperial_Aramaic Inherited Inscriptional_Pahlavi
  Inscriptional_Parthian Javanese Kaithi Kannada Katakana Kawi Kayah_Li Kharoshthi Khitan_Small_Script Khmer Khojki
  Khudawadi Lao Latin Lepcha Limbu Linear_A Linear_B Lisu Lycian Lydian Mahajani Makasar Malayalam Mandaic
  Manichaean Marchen Masaram_Gondi Medefaidrin Meetei_Mayek Mende_Kikakui Meroitic_Cursive Meroitic_Hieroglyphs Miao
  Modi Mongolian Mro Multani Myanmar Nabataean Nag_Mundari Nandinagari New_Tai_Lue Newa Nko Nushu
  Nyiakeng_Puachue_Hmong Ogham Ol_Chiki Old_Hungarian Old_Italic Old_North_Arabian Old_Permic Old_Persian
  Old_Sogdian Old_South_Arabian Old_Turkic Old_Uyghur Oriya Osage Osmanya Pahawh_Hmong Palmyrene Pau_Cin_Hau
  Phags_Pa Phoenician Psalter_Pahlavi Rejang Runic Samaritan Saurashtra Sharada Shavian Siddham SignWriting Sinhala
  Sogdian Sora_Sompeng Soyombo Sundanese Syloti_Nagri Syriac Tagalog Tagbanwa Tai_Le Tai_Tham Tai_Viet Takri Tamil
  Tangsa Tangut Telugu Thaana Thai Tibetan Tifinagh Tirhuta Toto Ugaritic Vai Vithkuqi Wancho Warang_Citi Yezidi Yi
  Zanabazar_Square`.split(/\s+/),
);
