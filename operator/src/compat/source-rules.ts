export {
  /** @deprecated */ ruleProblems,
} from "../cluster/source/rules/index.ts";
export {
  /** @deprecated Use `ruleProblems`. */
  ruleProblems as ruleFaults,
} from "../cluster/source/rules/index.ts";
