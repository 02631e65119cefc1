export { isMissingClaimsStub, providesClaimsFor } from "./claims.ts";
export { forgeableHeader, isRepeatable, withRepeatedChecks } from "./identity.ts";
export { flagEarlyFilters } from "./early.ts";
export { type FilterLists, moveGlobalLimitsLast, orderFilters, withLimitsAfterRouting } from "./order.ts";
export { swapEffectOf } from "./swaps.ts";
export { filterSwapWarnings, orderProblemsIn, toWrittenFilter } from "./written.ts";
export { metadataCopiedFrom, missingMetadata } from "./metadata.ts";
