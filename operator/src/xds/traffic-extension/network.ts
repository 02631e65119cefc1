// Adds L4 TrafficExtensions to a filter chain, as network filters that Envoy gets by ECDS.
import { hash } from "node:crypto";
import type { FilterSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_components_pb";
import { DynamicModuleNetworkFilterSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/dynamic_modules/v3/dynamic_modules_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/rbac/v3/rbac_pb";
import { WasmSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/wasm/v3/wasm_pb";
import { type ExtensionCode, extensionName, type Listener, networkGuardMetadataKey } from "../../core/ir/index.ts";
import { adsConfigSource, type Init, packAny, typeUrl } from "../../core/proto/index.ts";

/** `guardVersion` is set for a guard, an extension that authenticates or refuses connections. */
export type NetworkUse = {
  readonly name: string;
  readonly failsOpen: boolean;
  readonly guardVersion: string | undefined;
};

export const networkUsesOf = ({ extensions = [] }: Listener): readonly NetworkUse[] =>
  extensions
    .filter(({ stage }) => stage === "network")
    .map(({ origin, code, network }) => ({
      name: extensionName(origin),
      failsOpen: network?.failsOpen === true,
      guardVersion: network?.isGuard ? guardVersionOf(code) : undefined,
    }));

const guardVersionOf = (code: ExtensionCode): string =>
  hash("sha256", JSON.stringify("file" in code ? { ...code, file: code.file.sha256 } : code)).slice(0, 16);

type NetworkEntries = {
  readonly filters: readonly Init<typeof FilterSchema>[];
  readonly metadata?: { readonly filterMetadata: Record<string, Record<string, string>> };
};

/**
 * Builds the network filters of a chain. An open connection keeps its filters, and would miss a changed guard. So the
 * chain's metadata has each guard's version, and a change makes Envoy drain the old chain.
 */
export function buildNetworkEntries(uses: readonly NetworkUse[]): NetworkEntries {
  const guards = uses.flatMap(({ name, guardVersion }) =>
    guardVersion === undefined ? [] : [[networkGuardMetadataKey(name), guardVersion] as const],
  );
  return {
    filters: uses.map(buildEntry),
    ...(guards.length > 0 && { metadata: { filterMetadata: { gatewright: Object.fromEntries(guards) } } }),
  };
}

const buildEntry = ({ name, failsOpen }: NetworkUse): Init<typeof FilterSchema> => ({
  name,
  configType: {
    case: "configDiscovery",
    value: {
      configSource: adsConfigSource(),
      typeUrls: [DynamicModuleNetworkFilterSchema, WasmSchema, RBACSchema].map(typeUrl),
      // Without this default, Envoy closes new connections while it downloads the first version.
      ...(failsOpen && { defaultConfig: packAny(RBACSchema, { statPrefix: "module-default-allow" }) }),
    },
  },
});
