// Selects filter chains in the mesh's listeners, which get the connections that a node redirects (captures) to Envoy.
import { fromBinary } from "@bufbuild/protobuf";
import { StringValueSchema } from "@bufbuild/protobuf/wkt";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import { SourceIPInputSchema } from "@gatewright/crd-types/proto/envoy/extensions/matching/common_inputs/network/v3/network_inputs_pb";
import {
  capturedListenerMetadataKey,
  consumerChainName,
  filteredActionName,
  guardedActionName,
  type Listener,
  namespaceOfConsumerChain,
  nodesConfiguration,
  passthroughChainName,
  type PodAddress,
} from "../../core/ir/index.ts";
import type { Adaptation, XdsResource } from "../../core/envoy-facts/index.ts";
import { memoize } from "../../core/lib/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { exactOrPrefixMatcher, matcherAction, type OnMatch } from "../filters/index.ts";
import { appendFields } from "../resource.ts";
import { socketAddress } from "../socket.ts";

/**
 * The fields that all nodes share. A matcher selects the filter chain. With a `filter_chain_match` instead, Envoy would
 * drain a chain whenever a pod comes or goes.
 */
export function captureSettings({ captures, bind, extensions }: Listener): Init<typeof ListenerSchema> {
  if (captures === undefined) return {};
  const {
    furtherAddresses,
    others: defaultChain = passthroughChainName,
    isFiltered,
    isGuarded,
    failureMode,
  } = captures;
  const filteredName = defaultChain !== passthroughChainName && (isFiltered ?? extensions) && filteredActionName;
  const actionName = isGuarded ? guardedActionName : filteredName || defaultChain;
  return {
    bindToPort: false,
    additionalAddresses: furtherAddresses.map((address) => ({
      address: socketAddress({ address, port: bind.port }),
    })),
    metadata: { filterMetadata: { [capturedListenerMetadataKey]: { failureMode } } },
    filterChainMatcher: { onNoMatch: selectChainAction(defaultChain, actionName) },
  };
}

/**
 * Adds a node's pods to the matcher of a listener with consumer routes (routes that apply only to the clients of one
 * namespace), and returns other listeners unchanged. It lists the pods of all namespaces, because the node holds back
 * connections from addresses that are not listed.
 */
function withPodChainMatcher(listener: XdsResource, pods: readonly PodAddress[]): XdsResource {
  const chains = chainNamesOf(listener);
  if (pods.length === 0 || !chains.some((chain) => namespaceOfConsumerChain(chain) !== undefined)) return listener;
  const defaultChain = chains.find((chain) => namespaceOfConsumerChain(chain) === undefined) ?? passthroughChainName;
  const entries = pods.map(({ address, namespace, incarnation }) => {
    const namespaceChain = consumerChainName(namespace);
    return [
      address,
      selectChainAction(chains.includes(namespaceChain) ? namespaceChain : defaultChain, `pod ${incarnation}`),
    ] as const;
  });
  const filterChainMatcher = exactOrPrefixMatcher("source-ip", packAny(SourceIPInputSchema, {}), entries);
  return { name: listener.name, ...appendFields(listener, ListenerSchema, { filterChainMatcher }) };
}

export const podMatcherAdaptation = (pods: readonly PodAddress[]): Adaptation => ({
  proxy: nodesConfiguration,
  type: "listener",
  apply: (listener) => withPodChainMatcher(listener, pods),
});

/** Caches the names of a listener's filter chains, so that it is decoded once for all nodes. */
const chainNamesOf = memoize((listener: XdsResource) =>
  fromBinary(ListenerSchema, listener.body).filterChains.map(({ name }) => name),
);

export const selectChainAction = (chain: string, name: string): OnMatch =>
  matcherAction(name, packAny(StringValueSchema, { value: chain }));
