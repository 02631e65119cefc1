export { buildNetworkEntries, type NetworkUse, networkUsesOf } from "./network.ts";
export { buildOverrides } from "./native.ts";
export { checkAuthority, reroutingMetadata } from "./rerouting.ts";
export { buildExtensionGroup, createExtensionGroups, type ExtensionGroup } from "./resources.ts";
export { createTableModules } from "./table-modules.ts";
