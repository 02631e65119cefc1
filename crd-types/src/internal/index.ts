// What the commands and the constructs share about late values. It is no API: any release may change it.
export { entriesIn, isWithin } from "./entries.ts";
export * from "./placeholders.ts";
export * from "./samples.ts";
