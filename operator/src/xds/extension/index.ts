export { checkExtension } from "./check-extension.ts";
export { withoutCredentials } from "./credentials.ts";
export { deprecatedFields } from "./deprecated-fields.ts";
export { defaultExtensionFilters as defaultFilters } from "../../core/ir/index.ts";
export { type KnownFilter, knownFilters } from "../../filters/index.ts";
export { removeSpellings, spellingsOf } from "../../filters/index.ts";
export type { AuthScheme, IdentityHeaders, Placement, Prepared } from "../../filters/index.ts";
export { unavailableFilters } from "./unavailable-filters.ts";
