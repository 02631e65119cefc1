/**
 * The condition types that the Gateway API and we define. Those that we no longer set are removed; all other types
 * belong to other controllers.
 */
export const ownConditions: ReadonlySet<string> = new Set([
  "Accepted",
  "AddressesAssigned",
  "Conflicted",
  "DatabasesFresh",
  "DefaultGateway",
  "Detached",
  "HTTP3",
  "InsecureFrontendValidationMode",
  "KeysFresh",
  "ModuleCompatible",
  "OverlappingTLSConfig",
  "PartiallyInvalid",
  "Programmed",
  "Ready",
  "ResolvedRefs",
  "Scheduled",
  "SupportedVersion",
]);

/** Conditions that report a problem when True; all others do so when False. */
export const faultConditions: ReadonlySet<string> = new Set([
  "Conflicted",
  "Detached",
  "InsecureFrontendValidationMode",
  "OverlappingTLSConfig",
  "PartiallyInvalid",
]);
