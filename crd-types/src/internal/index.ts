// Code that our packages share, as for placeholders and installations. It is no API: any release may change it.
export * from "./defaults.ts";
export { acknowledgeAnnotation, acknowledgedBy } from "./acknowledged.ts";
export { entriesIn, isWithin } from "./entries.ts";
export * from "./gitops.ts";
export * from "./placeholders.ts";
export * from "./samples.ts";
export { matchesSelector } from "./selectors.ts";
export { imageIn } from "./installation.ts";
export { type IpRange, parseIpRange } from "./ip-range.ts";
export * from "./middleware.ts";
export { processorLog } from "./processor-log.ts";
export * from "./construct-paths.ts";
