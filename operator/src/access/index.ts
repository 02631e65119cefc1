export * from "./conditions/condition.ts";
export { conditionOfMatch, conditionOfPath, conditionOfRule, everyPath, preflight } from "./conditions/matchers.ts";
export { holds, type Sample, testsIn } from "./conditions/sample.ts";
export { findRequest, plainSpace, type Space, tryFindRequest } from "./conditions/search.ts";
export * from "./effects.ts";
export { createExceptionLimits, ownsGuarded, provisosOf, routesReachedBy, withDetours } from "./exceptions.ts";
export {
  codeRefuses,
  formatRange,
  guardLabel,
  type Network,
  networkOf,
  knowsSentPaths,
  type Premise,
} from "./premises.ts";
export { pathsAtBackend, pathsLeadingTo } from "./rewritten-paths.ts";
export { asksServer, reasonOfRemoval } from "./overrides.ts";
export { coversPaths, overlap, startOf, takesAll, takesPath } from "./paths.ts";
export { warnOfRewrite } from "./policy-rewrites.ts";
export { createDetours, routesServedOn } from "./rewrites.ts";
export { lostGuards, mayHaveGuards, onlyChanges } from "./route-guards.ts";
export { isClosedBy, type Rule, type Rules, rulesOf, sharesBackend } from "./rules.ts";
export { refusals, type Step } from "./step.ts";
export { stepsOf } from "./steps.ts";
export { checksAs, mayDecideByPath, unseenRewritesOf, withAskedRewrites } from "./unseen-rewrites.ts";
export * from "./verdict.ts";
