export { lacksClaims, providesClaimsFor } from "./claims.ts";
export { forgeableHeader, isRepeatable, withRepeatedChecks } from "./identity.ts";
export { markEarly } from "./early.ts";
export { type FilterLists, limitsLast, orderFilters, withLimitsAfterRouting } from "./order.ts";
export { swapEffectOf } from "./swaps.ts";
export { orderProblemsIn, swapsIn, writtenAs } from "./written.ts";
export { copiedFrom, missingMetadata } from "./metadata.ts";
