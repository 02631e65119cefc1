// Validates the RE2 regexes in the Envoy configuration of an HTTPFilter, and limits their total size.
import { isMessage } from "@bufbuild/protobuf";
import { type Any, AnySchema } from "@bufbuild/protobuf/wkt";
import {
  RegexMatchAndSubstituteSchema,
  RegexMatcherSchema,
} from "@gatewright/crd-types/proto/envoy/type/matcher/v3/regex_pb";
import { RegexMatcherSchema as XdsRegexMatcherSchema } from "@gatewright/crd-types/proto/xds/type/matcher/v3/regex_pb";
import { maxRegexProgramSize } from "../../core/ir/index.ts";
import { maxStepsOfObject, parseRegex, type Regex, regexSteps } from "../../core/regex/index.ts";
import { checkEach, type MessageCheck, type ReportField } from "../../filters/index.ts";
import { visitMessages } from "./visit.ts";

/** Parses each regular expression of a configuration once. Undefined if their total size exceeds the limit. */
export type ReadRegex = (pattern: string) => Regex | undefined;

/**
 * Compiles the regular expressions of one configuration, within a budget. Compile time grows with program size, so the
 * limit for all together is not much higher than the limit for one.
 */
export function createRegexReader(): ReadRegex {
  const parsedRegexes = new Map<string, Regex>();
  let programSizeLeft = 2 * maxRegexProgramSize;
  let stepsLeft = maxStepsOfObject;
  return (pattern) => {
    const found = parsedRegexes.get(pattern);
    if (found !== undefined || programSizeLeft < 0 || stepsLeft < 0) return found;
    const regex = parseRegex(pattern);
    parsedRegexes.set(pattern, regex);
    programSizeLeft -= regex.kind === "regex" ? regex.programSize : 0;
    stepsLeft -= regexSteps(pattern);
    return regex;
  };
}

/**
 * Checks the substitution of a regular expression, since Envoy accepts an invalid one and then leaves the value
 * unchanged. https://github.com/google/re2/blob/main/re2/re2.h (`CheckRewriteString`)
 */
function substitutionProblem(text: string, groups: number): string | undefined {
  for (const [escape, after = ""] of text.matchAll(/\\(.?)/gs)) {
    if (after === "\\") continue;
    if (!/[0-9]/.test(after))
      return `has ${escape}; a backslash must be followed by the number of a group, or by another backslash`;
    if (Number(after) > groups) return `names group ${after}, but the regex has ${groups}`;
  }
  return undefined;
}

/** `onProgramSize` gets the size of each program that Envoy compiles, also of a repeated one. */
export function regexChecks(read: ReadRegex, onProgramSize: (programSize: number) => void): readonly MessageCheck[] {
  function check(pattern: string, maxProgramSize: number, report: ReportField): void {
    const regex = read(pattern);
    if (regex === undefined) report(["regex"], "is one of too many large regular expressions", "TooLarge");
    else if (regex.kind === "invalid") report(["regex"], regex.message);
    else if (regex.programSize > maxProgramSize)
      report(["regex"], `needs a program of about ${regex.programSize} instructions, ${maxProgramSize} are allowed`);
    else onProgramSize(regex.programSize);
  }
  return [
    checkEach(RegexMatcherSchema, ({ regex, engineType }, report) => {
      const configuredLimit = engineType.case === "googleRe2" ? engineType.value.maxProgramSize : undefined;
      check(regex, Math.min(configuredLimit ?? maxRegexProgramSize, maxRegexProgramSize), report);
    }),
    // The variant that matcher trees use.
    checkEach(XdsRegexMatcherSchema, ({ regex }, report) => check(regex, maxRegexProgramSize, report)),
    checkEach(RegexMatchAndSubstituteSchema, ({ pattern, substitution }, report) => {
      const regex = pattern && read(pattern.regex);
      if (regex?.kind !== "regex") return;
      const problem = substitutionProblem(substitution, regex.groups);
      if (problem !== undefined) report(["substitution"], problem, "InvalidValue");
    }),
  ];
}

/** The size of the regexes that Envoy gets, including those that we derive from the paths of a policy. */
export function regexStepsIn(config: Any): number {
  let steps = 0;
  visitMessages(AnySchema, config, (message) => {
    if (isMessage(message, RegexMatcherSchema)) steps += regexSteps(message.regex);
  });
  return steps;
}
