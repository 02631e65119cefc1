export { lacksClaims, settlesClaims } from "./claims.ts";
export { forgeableHeader, isRepeatable, withSecondVerdicts } from "./identity.ts";
export { markEarly } from "./early.ts";
export { type FilterLists, limitsLast, orderFilters, withLimitsAfterRouting } from "./order.ts";
export { effectOf } from "./swaps.ts";
export { obstaclesIn, swapsIn, writtenAs } from "./written.ts";
export { copiedFrom, missingMetadata } from "./metadata.ts";
