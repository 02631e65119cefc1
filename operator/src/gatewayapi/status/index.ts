export { type BehindReason, envoyFaultsIn, type StuckReason } from "./envoy-faults.ts";
export { withInvalidObjects } from "./invalid-objects.ts";
export { createStatuses, statusKey } from "./statuses.ts";
export { allowedAnywhere, notAllowedMessage } from "./http-filter.ts";
export { describeLeaving } from "./mtls.ts";
export { createServedRules, type RulesAtParent, type ServedRules } from "./rules-at.ts";
