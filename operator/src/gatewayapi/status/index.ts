export { type BehindReason, envoyFaultsIn, type StuckReason } from "./envoy-faults.ts";
export { rewordMissingAsInvalid } from "./invalid-objects.ts";
export { createStatuses, statusKey } from "./statuses.ts";
export { filtersAllowedAnywhere, notAllowedMessage } from "./http-filter.ts";
export { describeMtlsDisabling } from "./mtls.ts";
export { createServedRules, type RulesAtParent, type ServedRules } from "./rules-at.ts";
export { type Bug, createBugContainment, describeBug, locateBug } from "./bugs.ts";
