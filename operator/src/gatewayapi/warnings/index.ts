export { isShadowWarning } from "./lost-matches.ts";
export { guardedTargetsOf, isProtectedFromPruning, prunedGuardWarning } from "./pruned-guards.ts";
export { createWarnings, type WarningFinder } from "./warnings.ts";
