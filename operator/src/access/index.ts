export * from "./conditions/condition.ts";
export { conditionOfMatch, conditionOfPath, conditionOfRule, everyPath, preflight } from "./conditions/matchers.ts";
export { holds, type Sample, testsIn } from "./conditions/sample.ts";
export { findRequest, type Space, tryFindRequest } from "./conditions/search.ts";
export * from "./effects.ts";
export { codeRefuses, formatRange, guardLabel, type Network, networkOf, type Premise } from "./premises.ts";
export { pathsAtBackend, pathsLeadingTo } from "./rewritten-paths.ts";
export * from "./route-guards.ts";
export * from "./verdict.ts";
