// Builds the per-node xDS of the mesh's mTLS. Three resources differ from node to node: the cluster that prefetches
// keys, the filter that identifies callers, and the listener that terminates mTLS (the receiver). All nodes share a
// base version of each, and each node gets an amendment, which Envoy merges with it.
import type { DescMessage } from "@bufbuild/protobuf";
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { ClusterSchema } from "@gatewright/crd-types/proto/envoy/config/cluster/v3/cluster_pb";
import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import {
  DestinationIPInputSchema,
  ServerNameInputSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/matching/common_inputs/network/v3/network_inputs_pb";
import type { MatcherSchema } from "@gatewright/crd-types/proto/xds/type/matcher/v3/matcher_pb";
import {
  callerIdentityFilterName,
  type Listener,
  type MeshNode,
  type NodePod,
  receiverListenerKey,
  receiverListenerName,
  receiverRouteTableKey,
  rejectingChainName,
  resourceUseKey,
  spiffeIdsAllowedOnNode,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { ResourceSuffix } from "../../core/envoy-facts/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { exactOrPrefixMatcher, nestedMatcher, type OnMatch } from "../filters/index.ts";
import { type EncodedResource, encodeResource } from "../resource.ts";
import { buildCallerIdentity } from "./caller-identity.ts";
import { selectChainAction } from "./captured-connections.ts";
import { prefetchingSocket } from "./mtls-sockets.ts";

const prefetchClusterName = "gatewright-keys";

/** The base cluster and filter, by `resourceUseKey`. They exist while the receiver's listener does. */
export function createMeshBaseResources(graph: Graph, listeners: Table<Listener>) {
  function createBaseTable(name: string, build: (trustDomain: string) => EncodedResource): Table<EncodedResource> {
    const uses = graph.index(`xds uses of ${name}`, listeners, ({ proxy, receives }) =>
      receives ? [resourceUseKey(proxy, name)] : [],
    );
    return graph.join(`xds ${name}`, {
      keysOf: [uses],
      compute: () => build(listeners.get(receiverListenerKey)?.receives?.trustDomain ?? ""),
      equal: Object.is,
    });
  }
  return {
    cluster: createBaseTable(prefetchClusterName, (trustDomain) =>
      encodeResource(ClusterSchema, {
        name: prefetchClusterName,
        connectTimeout: durationFromMs(1_000),
        transportSocket: prefetchingSocket(trustDomain, []),
      }),
    ),
    extension: createBaseTable(callerIdentityFilterName, () =>
      encodeResource(TypedExtensionConfigSchema, {
        name: callerIdentityFilterName,
        typedConfig: buildCallerIdentity([]),
      }),
    ),
  };
}

export const buildAmendments = (node: MeshNode): readonly ResourceSuffix[] => [
  {
    type: "cluster",
    name: prefetchClusterName,
    ...encodeResource(ClusterSchema, {
      transportSocket: prefetchingSocket(node.trustDomain, spiffeIdsAllowedOnNode(node)),
    }),
  },
  {
    type: "extension",
    name: callerIdentityFilterName,
    ...encodeResource(TypedExtensionConfigSchema, { typedConfig: buildCallerIdentity(node.pods) }),
  },
  {
    type: "listener",
    name: receiverListenerName,
    ...encodeResource(ListenerSchema, { filterChainMatcher: receiverMatcher(node) }),
  },
];

const matcherTreeOn = (input: DescMessage, entries: readonly (readonly [string, OnMatch])[]) =>
  exactOrPrefixMatcher(input.name, packAny(input, {}), entries);

/**
 * Selects a filter chain by the pod's address, and then by the server name. By the server name alone, the chain of one
 * Service could reach the pod of another.
 */
function receiverMatcher(node: MeshNode): Init<typeof MatcherSchema> {
  const podMatchers = node.pods.flatMap((pod) => {
    const chains = chainsByServerName(pod);
    return chains.length === 0
      ? []
      : [[pod.address, nestedMatcher(matcherTreeOn(ServerNameInputSchema, chains))] as const];
  });
  return {
    ...(podMatchers.length > 0 && matcherTreeOn(DestinationIPInputSchema, podMatchers)),
    // The action's name carries the node's data, which `gatewright node` reads. Metadata would not do: Envoy updates a
    // matcher in place, but drains a listener whose metadata change.
    onNoMatch: selectChainAction(rejectingChainName, JSON.stringify(node)),
  };
}

const chainsByServerName = ({ ports = [] }: NodePod): readonly (readonly [string, OnMatch])[] =>
  ports.flatMap(({ serverName, ...port }) =>
    serverName === undefined ? [] : [[serverName, selectChainAction(receiverRouteTableKey(port), serverName)] as const],
  );
