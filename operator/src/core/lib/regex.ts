import { RE2JS } from "re2js";
import { messageOf } from "./message-of.ts";

/** A regular expression in RE2's syntax, which Envoy uses. https://github.com/google/re2/wiki/Syntax */
export type Regex =
  | {
      readonly kind: "regex";
      /** The number of RE2 instructions, approximately as Envoy counts them. */
      readonly programSize: number;
      /** The number of groups that a substitution can refer to. */
      readonly groups: number;
      /** Whether the expression matches the whole text, as Envoy's matchers require. */
      readonly matches: (text: string) => boolean;
    }
  | { readonly kind: "invalid"; readonly message: string };

export function parseRegex(pattern: string): Regex {
  // Envoy requires at least one character.
  if (pattern === "") return { kind: "invalid", message: "the regular expression is empty" };
  if (beyondLatin1.test(pattern)) return unreadable("Envoy supports characters up to \\x{ff}");
  try {
    const compiled = RE2JS.compile(pattern);
    return {
      kind: "regex",
      programSize: estimateProgramSize(compiled),
      groups: compiled.groupCount(),
      matches: (text) => compiled.matches(text),
    };
  } catch (error) {
    return unreadable(messageOf(error));
  }
}

const unreadable = (why: string): Regex => ({ kind: "invalid", message: `RE2 rejects it: ${why}` });

/** The problem of a regular expression that is invalid or larger than `maxProgramSize`; undefined if there is none. */
export function regexProblem(pattern: string, maxProgramSize: number): string | undefined {
  const regex = parseRegex(pattern);
  if (regex.kind === "invalid") return regex.message;
  if (regex.programSize <= maxProgramSize) return undefined;
  return `the regular expression is too complex: it has about ${regex.programSize} RE2 instructions, and the limit is ${maxProgramSize}`;
}

/** Envoy treats pattern and text as Latin-1. */
const lastByte = 0xff;
const beyondLatin1 = /(?<!\\)(\\\\)*\\x\{0*[1-9a-f][0-9a-f]{2,}\}/i;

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
  const stated = isRecord(step) ? step["runes"] : undefined;
  const runes: readonly unknown[] = stated instanceof Int32Array || Array.isArray(stated) ? [...stated] : [];
  // Pairs of first and last character; a single character has no pair.
  const starts = runes.filter((rune, index) => index % 2 === 0 && Number(rune) <= lastByte);
  return Math.max(0, starts.length - 1);
}

const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null;
