// Keeps the released import path `xds/traffic-extension` working for existing programs. The operator does not use it.
export {
  /** @deprecated */ buildExtensionGroup,
  /** @deprecated */ buildNetworkEntries,
  /** @deprecated */ buildOverrides,
  /** @deprecated */ createExtensionGroups,
  /** @deprecated */ createTableModules,
  /** @deprecated */ type ExtensionGroup,
  /** @deprecated */ type NetworkUse,
  /** @deprecated */ networkUsesOf,
} from "../xds/traffic-extension/index.ts";
export { /** @deprecated */ metadataForChain as reroutingMetadata } from "./earlier-layout.ts";
