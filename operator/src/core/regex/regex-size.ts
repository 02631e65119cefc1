// A short regex can compile to a huge program, since RE2 expands each counted repetition. These functions read only the
// text, in linear time and even if it is invalid, so they can estimate the size before compiling.
import { sumOf } from "../lib/index.ts";

/** A quotation, an escape, a character class, the start of a group, a counted repetition, or a single character. */
const token =
  /\\Q[^]*?(?:\\E|$)|\\[xpP]\{\^?\w{0,32}\}|\\[pP]\w|\\[^]|\[\^?\]?(?:\[:\^?[a-z]{1,8}:\]|\\[^]|[^\]\\])*\]?|\((?:\?[imsU-]*[:)])?|\{(0|[1-9]\d{0,3})(?:,([1-9]\d{0,3})?)?\}|[^]/g;

/** Reading a Unicode class takes as long as compiling this many steps. */
const stepsOfUnicodeClass = 100;

/**
 * The approximate number of steps in a regex after its repetitions are expanded. Compile time grows with this number.
 */
export function regexSteps(expression: string): number {
  const groupStartSteps: number[] = [];
  let [steps, stepsOfLastAtom] = [0, 0];
  for (const [text, minCount, maxCount = minCount] of expression.matchAll(token)) {
    // A count after flags or an empty quotation repeats what precedes them.
    if (text === "\\Q\\E" || (text.startsWith("(?") && text.endsWith(")"))) continue;
    if (text.startsWith("(")) groupStartSteps.push(steps++);
    else if (text === ")") stepsOfLastAtom = steps - (groupStartSteps.pop() ?? steps);
    else if (minCount === undefined && !"*+?".includes(text))
      [steps, stepsOfLastAtom] = [steps + (text.startsWith("\\Q") ? text.length : 1), 1];
    else {
      const copies = Math.max(1, Number(maxCount ?? 1));
      const added = Math.min(stepsOfLastAtom * (copies - 1) + Math.max(0, copies - Number(minCount ?? 0)), 2 ** 32);
      [steps, stepsOfLastAtom] = [steps + added, stepsOfLastAtom + added];
    }
  }
  return Math.max(expression.length, steps) + stepsOfUnicodeClass * (expression.match(/\\[pP]/g)?.length ?? 0);
}

/** A regex without counted repetitions that matches a superset of what this one matches. */
export const withoutCountedRepeats = (expression: string): string =>
  expression.replaceAll(token, (text, minCount?: string) =>
    minCount === undefined ? text : minCount === "0" ? "*" : "+",
  );

/** A larger regex is never compiled. This is far above what Envoy accepts, since RE2 merges some steps. */
export const maxCompiledSteps = 50_000;

export const maxStepsOfObject = 100_000;

/** Says why the regexes of one object are too large to be compiled, if they are. */
export function expressionsProblem(expressions: Iterable<string>): string | undefined {
  const sizes = [...new Set(expressions)].map(regexSteps);
  // A single oversized regex is reported at its own field, so it counts only up to `maxCompiledSteps`, which leaves
  // room for the others.
  if (sumOf(sizes, (steps) => Math.min(steps, maxCompiledSteps)) <= maxStepsOfObject) return undefined;
  return (
    `the regular expressions have about ${sizes.reduce((sum, steps) => sum + steps)} steps together, and one object ` +
    `may have ${maxStepsOfObject}; write + or * in place of large counts such as {1,1000}, or use fewer expressions`
  );
}
