export { bytesOf, compileRegex, parseRegex, type Regex, regexProblem } from "./regex.ts";
export { expressionsProblem, maxStepsOfObject, regexSteps, withoutCountedRepeats } from "./regex-size.ts";
export { embedRegex, escapeRegex, literalPrefix, mapPercentEscapes, regexTokens } from "./regex-text.ts";
