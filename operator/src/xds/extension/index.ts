export { checkExtension } from "./check-extension.ts";
export { withoutCredentials } from "./credentials.ts";
export { deprecatedFields } from "./deprecated-fields.ts";
export { unavailableFilters } from "./unavailable-filters.ts";
