export {
  /** @deprecated */ buildExtensionGroup,
  /** @deprecated */ buildNetworkEntries,
  /** @deprecated */ buildOverrides,
  /** @deprecated */ createExtensionGroups,
  /** @deprecated */ createTableModules,
  /** @deprecated */ type ExtensionGroup,
  /** @deprecated */ type NetworkUse,
  /** @deprecated */ networkUsesOf,
  /** @deprecated */ reroutingMetadata,
} from "../xds/traffic-extension/index.ts";
