export { keyModuleError, withParts } from "./connection-manager.ts";
export { keyModuleFiles } from "./key-module.ts";
export { asInPart, createTableParts, type TableParts } from "./parts.ts";
export { scopeCollections } from "./scopes.ts";
export { withSharedLimits } from "./shared-limits.ts";
