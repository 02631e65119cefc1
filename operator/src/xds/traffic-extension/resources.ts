// Builds the ECDS resources of TrafficExtensions. A stage is one of their three positions in the HTTP filter chain.
import type { Any } from "@bufbuild/protobuf/wkt";
import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import {
  extensionName,
  type HttpStage,
  httpStages,
  type Listener,
  parseResourceUseKey,
  resourceUseKey,
  type TrafficExtension,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { authnExceptContainer, filterChainConfigOf, stageName } from "../filters/index.ts";
import { type EncodedResource, encodeResource } from "../resource.ts";
import { buildHttpExtension, buildNetworkExtension } from "./filters.ts";
import { moduleFilterName } from "./native.ts";
import { networkUsesOf } from "./network.ts";
import {
  checkLockedRequestParts,
  checkRerouting,
  checkServiceExtensions,
  recordHost,
  recordRule,
} from "./rerouting.ts";

/** What one ECDS resource has: a stage of a listener, or a network extension. */
export type ExtensionGroup =
  | { readonly stage: "network"; readonly extensions: readonly [TrafficExtension] }
  | {
      readonly stage: HttpStage;
      readonly extensions: readonly TrafficExtension[];
      /** Whether some stage of the listener has extensions, which may select another route. */
      readonly mayReroute: boolean;
    };

/** The groups of extensions, by `resourceUseKey(proxy, resource name)`. */
export function createExtensionGroups(graph: Graph, listeners: Table<Listener>): Table<ExtensionGroup> {
  const listenersByResource = graph.index("xds extension uses", listeners, (listener) => {
    const stages = !listener.quic && listener.filterChains.some(({ http }) => http) ? httpStages : [];
    const names = [
      ...stages.map((stage) => stageName(stage, listener.name)),
      ...networkUsesOf(listener).map(({ name }) => name),
    ];
    return names.map((name) => resourceUseKey(listener.proxy, name));
  });
  return graph.map("xds extension groups", {
    from: listenersByResource,
    compute: (listenerKeys, key): ExtensionGroup | undefined => {
      const [first = ""] = listenerKeys;
      const listener = listeners.get(first);
      return listener && extensionGroupOf(listener, parseResourceUseKey(key).name);
    },
  });
}

function extensionGroupOf({ name: listener, extensions = [] }: Listener, name: string): ExtensionGroup | undefined {
  const stage = httpStages.find((each) => stageName(each, listener) === name);
  if (stage === undefined) {
    // During an edit of its type, the listener also has the extension's old version in an HTTP stage.
    const extension = extensions.find((each) => each.stage === "network" && extensionName(each.origin) === name);
    return extension && { stage: "network", extensions: [extension] };
  }
  return {
    stage,
    extensions: extensions.filter((extension) => extension.stage === stage),
    mayReroute: extensions.some((extension) => extension.stage !== "network"),
  };
}

/** Undefined while a module is pending, so that its new listener waits. */
export function buildExtensionGroup(name: string, group: ExtensionGroup): EncodedResource | undefined {
  if (group.extensions.some(({ code }) => code.kind === "pending")) return undefined;
  const modules = group.extensions.flatMap(({ origin, code }) =>
    code.kind === "native" ? [moduleFilterName(extensionName(origin), code)] : [],
  );
  return {
    ...encodeResource(TypedExtensionConfigSchema, { name, typedConfig: groupTypedConfig(group) }),
    ...(group.extensions.some(({ code }) => code.kind === "lua" || "file" in code) && { isSentAlone: true }),
    ...(modules.length > 0 && { facts: { modules } }),
  };
}

function groupTypedConfig(group: ExtensionGroup): Any {
  if (group.stage === "network") return buildNetworkExtension(group.extensions[0]);
  const { stage, extensions, mayReroute } = group;
  const serviceExtensions = extensions.filter(({ ofService }) => ofService !== undefined);
  const filters = [
    ...(stage === "authn" && mayReroute ? [recordHost()] : []),
    ...(stage === "authn" && extensions.some(({ skipKey }) => skipKey) ? [authnExceptContainer] : []),
    ...(stage === "last" && extensions.length > 0 ? [recordRule()] : []),
    ...serviceExtensions.map(buildHttpExtension),
    ...(serviceExtensions.length > 0 ? [checkServiceExtensions()] : []),
    ...extensions.filter(({ ofService }) => ofService === undefined).map(buildHttpExtension),
    ...(stage === "last" && mayReroute ? [...checkLockedRequestParts(), ...checkRerouting()] : []),
  ];
  return filterChainConfigOf(filters);
}
