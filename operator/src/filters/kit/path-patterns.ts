import type { PathMatch } from "../../core/ir/index.ts";
import { escapeRegex, parseRegex, regexTokens } from "../../core/regex/index.ts";

/**
 * Whether a path has encoded characters whose hex digits a client may write in either case. Envoy compares them
 * literally.
 */
export const hasHexLetterInEscape = (path: string): boolean => /%(?:[A-F]|[0-9][A-F])/.test(path);

/** Turns a normalized path into a pattern that accepts the hex digits of its `%XX` escapes in either case. */
export const pathPattern = (path: string): string =>
  path
    .split(/(%[0-9A-F]{2})/)
    .map((part) => (hasHexLetterInEscape(part) ? `%(?i:${part.slice(1)})` : escapeRegex(part)))
    .join("");

/** A pattern of the paths that a match covers. Not for the prefix `/`. */
export const wholePathPattern = ({ kind, value }: PathMatch): string =>
  kind === "regex" ? value : pathPattern(value) + (kind === "prefix" ? "(?:/.*)?" : "");

/**
 * Makes a pattern case-insensitive. A character class gains the uppercase forms of its lowercase letters, but not the
 * reverse.
 */
export function caseInsensitivePattern(pattern: string): string {
  if (/^\^?\(\?i\)/.test(pattern) || !/[a-z]/i.test(pattern)) return pattern;
  const widened = regexTokens(pattern).map(addUppercaseToClass).join("");
  return widened !== pattern && pattern.includes("(?i") ? `${pattern}|(?i)${widened}` : `(?i)${widened}`;
}

const letters = "abcdefghijklmnopqrstuvwxyz".split("");

function addUppercaseToClass(token: string): string {
  const regex = /^(?:\[|\\[pP])/.test(token) ? parseRegex(token) : undefined;
  if (regex === undefined || regex.kind === "invalid") return token;
  const lettersMatchedOnlyAs = (matchedCase: (letter: string) => string, unmatchedCase: typeof matchedCase) =>
    letters.filter((letter) => regex.matches(matchedCase(letter)) && !regex.matches(unmatchedCase(letter)));
  const [toLower, toUpper] = [(letter: string) => letter, (letter: string) => letter.toUpperCase()];
  const added = lettersMatchedOnlyAs(toLower, toUpper).map(toUpper).join("");
  // The flag does what we want for a class without uppercase letters, unless it is negated.
  if (lettersMatchedOnlyAs(toUpper, toLower).length === 0 && (added === "" || !token.startsWith("[^"))) return token;
  return `(?-i:${token}${added && `|[${added}]`})`;
}

/** A case-insensitive match for the same paths. */
export const caseInsensitivePathMatch = (path: PathMatch): PathMatch =>
  /[a-z]/i.test(path.value) ? { kind: "regex", value: caseInsensitivePattern(wholePathPattern(path)) } : path;
