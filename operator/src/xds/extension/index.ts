export { checkExtension } from "./check-extension.ts";
export { withoutCredentials } from "./credentials.ts";
export { deprecatedFields } from "./deprecated-fields.ts";
export { defaultFilters, type KnownFilter, knownFilters } from "./filters.ts";
export { removeSpellings, spellingsOf } from "./spellings.ts";
export type { AuthScheme, IdentityHeaders, Placement, Prepared } from "./traits.ts";
export { unavailableFilters } from "./unavailable-filters.ts";
