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
