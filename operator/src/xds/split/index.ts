export { keyModuleErrorPattern, type ScopedRoutes, scopedRoutesOf, withScopedRoutes } from "./connection-manager.ts";
export { assemblePart } from "./assemble.ts";
export { keyModuleFiles } from "./key-module.ts";
export { createTableParts, type TableParts } from "./parts.ts";
export { scopeCollections } from "./scopes.ts";
export { sharedCountersOf, withSharedLimits } from "./shared-limits.ts";
