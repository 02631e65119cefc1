export { labelViolations, labelValueViolations, qualifiedNameViolations, subdomainViolations } from "../names.ts";
export { completeObject, type ObjectOptions, type ObjectProblem, objectProblems } from "./object.ts";
export { type RuleProblem, ruleProblems, type UncheckedRule, uncheckedRules } from "./rules.ts";
// The names that earlier releases had.
export {
  labelValueViolations as labelValueFaults,
  labelViolations as labelFaults,
  qualifiedNameViolations as qualifiedNameFaults,
  subdomainViolations as subdomainFaults,
} from "../names.ts";
