// Keeps the released import path `source/rules` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ ruleProblems,
} from "../cluster/source/rules/index.ts";
export {
  /** @deprecated Use `ruleProblems`. */
  ruleProblems as ruleFaults,
} from "../cluster/source/rules/index.ts";
