export { checkExtension } from "./check-extension.ts";
export { withoutCredentials } from "./credentials.ts";
export { deprecatedFields } from "./deprecated-fields.ts";
export {
  type AuthScheme,
  defaultExtensionFilters as defaultFilters,
  type IdentityHeaders,
  type KnownFilter,
  knownFilters,
  type PreparedFilter,
  removeSpellings,
  spellingsOf,
} from "../../filters/index.ts";
export { unavailableFilters } from "./unavailable-filters.ts";
