// Builds the per-node xDS of the mesh's mTLS. Three resources differ from node to node: the cluster that prefetches
// keys, the filter that identifies callers, and the listener that terminates mTLS (the receiver). All nodes share a
// blank form of each, and each node gets an amendment, which Envoy merges with it.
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
  callerFilter,
  closingChain,
  keysOfNode,
  type Listener,
  type MeshNode,
  type NodePod,
  receivedRouteTable,
  receiverKey,
  receiverName,
  useKey,
} from "../../core/ir/index.ts";
import type { Graph, ResourceSuffix, Table } from "../../core/lib/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { byValue, nestedMatcher, type OnMatch } from "../filters/index.ts";
import { type EncodedResource, encodeResource } from "../resource.ts";
import { buildCallerIdentity } from "./caller-identity.ts";
import { toChain } from "./captured-connections.ts";
import { prefetchingSocket } from "./mtls-sockets.ts";

const keysCluster = "gatewright-keys";

/** The blank cluster and filter, by `useKey`. They exist while the receiver's listener does. */
export function createBlankResources(graph: Graph, listeners: Table<Listener>) {
  function blank(name: string, build: (trustDomain: string) => EncodedResource): Table<EncodedResource> {
    const uses = graph.index(`xds uses of ${name}`, listeners, ({ proxy, receives }) =>
      receives ? [useKey(proxy, name)] : [],
    );
    return graph.join(`xds ${name}`, {
      keysOf: [uses],
      compute: () => build(listeners.get(receiverKey)?.receives?.trustDomain ?? ""),
      equal: Object.is,
    });
  }
  return {
    cluster: blank(keysCluster, (trustDomain) =>
      encodeResource(ClusterSchema, {
        name: keysCluster,
        connectTimeout: durationFromMs(1_000),
        transportSocket: prefetchingSocket(trustDomain, []),
      }),
    ),
    extension: blank(callerFilter, () =>
      encodeResource(TypedExtensionConfigSchema, { name: callerFilter, typedConfig: buildCallerIdentity([]) }),
    ),
  };
}

export const buildAmendments = (node: MeshNode): readonly ResourceSuffix[] => [
  {
    type: "cluster",
    name: keysCluster,
    ...encodeResource(ClusterSchema, { transportSocket: prefetchingSocket(node.trustDomain, keysOfNode(node)) }),
  },
  {
    type: "extension",
    name: callerFilter,
    ...encodeResource(TypedExtensionConfigSchema, { typedConfig: buildCallerIdentity(node.pods) }),
  },
  {
    type: "listener",
    name: receiverName,
    ...encodeResource(ListenerSchema, { filterChainMatcher: receiverMatcher(node) }),
  },
];

const tree = (input: DescMessage, entries: readonly (readonly [string, OnMatch])[]) =>
  byValue(input.name, packAny(input, {}), entries);

/**
 * Selects a filter chain by the pod's address, and then by the server name. By the server name alone, the chain of one
 * Service could reach the pod of another.
 */
function receiverMatcher(node: MeshNode): Init<typeof MatcherSchema> {
  const served = node.pods.flatMap((pod) => {
    const chains = chainsOf(pod);
    return chains.length === 0 ? [] : [[pod.address, nestedMatcher(tree(ServerNameInputSchema, chains))] as const];
  });
  return {
    ...(served.length > 0 && tree(DestinationIPInputSchema, served)),
    // The action's name carries the node's data, which `gatewright node` reads. Metadata would not do: Envoy updates a
    // matcher in place, but drains a listener whose metadata change.
    onNoMatch: toChain(closingChain, JSON.stringify(node)),
  };
}

const chainsOf = ({ ports = [] }: NodePod): readonly (readonly [string, OnMatch])[] =>
  ports.flatMap(({ serverName, ...port }) =>
    serverName === undefined ? [] : [[serverName, toChain(receivedRouteTable(port), serverName)] as const],
  );
