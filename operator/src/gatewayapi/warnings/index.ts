export { isLoss } from "./lost-matches.ts";
export { guardedTargetsOf, isKept, prunedGuardWarning } from "./pruned-guards.ts";
export { createWarnings, type Warnings } from "./warnings.ts";
