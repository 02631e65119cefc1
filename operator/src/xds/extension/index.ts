export { checkExtension } from "./check-extension.ts";
export { withoutCredentials } from "./credentials.ts";
export { deprecatedFields } from "./deprecated-fields.ts";
export {
  type AuthScheme,
  defaultExtensionFilters as defaultFilters,
  headerVariantsPattern,
  type IdentityHeaders,
  type KnownFilter,
  knownFilters,
  type PreparedFilter,
  removeHeaderVariants,
} from "../../filters/index.ts";
export { unavailableFilters } from "./unavailable-filters.ts";
