// Envoy compares the value of a query parameter as it was sent, and clients differ in what they percent-encode.
import { escapeRegex, regexProblem } from "../regex/index.ts";
import { maxRegexProgramSize } from "./limits.ts";
import type { ValueMatch } from "./route-match.ts";

/** The characters that browsers and libraries may encode. */
const encodable = /[^\w.-]/u;

function patternOf(character: string): string {
  if (!encodable.test(character)) return escapeRegex(character);
  const escapes = Buffer.from(character).toString("hex").toUpperCase().replaceAll(/../g, "%$&");
  const inAnyCase = escapes.replaceAll(/[A-F]/g, (digit) => `[${digit}${digit.toLowerCase()}]`);
  return `(?:${inAnyCase}|${character === " " ? "[+ ]" : escapeRegex(character)})`;
}

/** Widens an exact match to the encoded forms of its value, unless Envoy would reject so large a pattern. */
export function withEncodedForms(match: ValueMatch): ValueMatch {
  if (match.kind !== "exact" || !encodable.test(match.value)) return match;
  const value = Array.from(match.value.toWellFormed(), patternOf).join("");
  return regexProblem(value, maxRegexProgramSize) === undefined ? { ...match, kind: "regex", value } : match;
}
