export { keyModuleErrorPattern, withScopedRoutes } from "./connection-manager.ts";
export { keyModuleFiles } from "./key-module.ts";
export { createTableParts, prepareHostForPart, type TableParts } from "./parts.ts";
export { scopeCollections } from "./scopes.ts";
export { withSharedLimits } from "./shared-limits.ts";
