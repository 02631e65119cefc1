export { identityOfMatch } from "./hidden-rules.ts";
export { createWarnings, type Warnings } from "./warnings.ts";
