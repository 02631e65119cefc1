// Selects filter chains in the mesh's listeners, which get the connections that a node redirects (captures) to Envoy.
import { fromBinary } from "@bufbuild/protobuf";
import { StringValueSchema } from "@bufbuild/protobuf/wkt";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import { SourceIPInputSchema } from "@gatewright/crd-types/proto/envoy/extensions/matching/common_inputs/network/v3/network_inputs_pb";
import {
  capturedMetadata,
  consumerChain,
  consumerOf,
  filteredAction,
  type Listener,
  passedOnChain,
  nodesConfiguration,
  type PodAddress,
} from "../../core/ir/index.ts";
import { type Adaptation, memoize, type XdsResource } from "../../core/lib/index.ts";
import { boundAddress } from "../bound-address.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { byValue, matcherAction, type OnMatch } from "../filters/index.ts";
import { withFields } from "../resource.ts";

/**
 * The fields that all nodes share. A matcher selects the filter chain. With a `filter_chain_match` instead, Envoy would
 * drain a chain whenever a pod comes or goes.
 */
export function captureSettings({ captures, bind, extensions }: Listener): Init<typeof ListenerSchema> {
  if (captures === undefined) return {};
  const { furtherAddresses, others = passedOnChain, isFiltered, failureMode } = captures;
  const actionName = others !== passedOnChain && (isFiltered ?? extensions) ? filteredAction : others;
  return {
    bindToPort: false,
    additionalAddresses: furtherAddresses.map((address) => ({
      address: boundAddress({ address, port: bind.port }),
    })),
    metadata: { filterMetadata: { [capturedMetadata]: { failureMode } } },
    filterChainMatcher: { onNoMatch: toChain(others, actionName) },
  };
}

/**
 * Adds a node's pods to the matcher of a listener with consumer routes (routes that apply only to the clients of one
 * namespace), and returns other listeners unchanged. It lists the pods of all namespaces, because the node holds back
 * connections from addresses that are not listed.
 */
export function withPods(listener: XdsResource, pods: readonly PodAddress[]): XdsResource {
  const chains = chainNamesOf(listener);
  if (pods.length === 0 || !chains.some((chain) => consumerOf(chain) !== undefined)) return listener;
  const others = chains.find((chain) => consumerOf(chain) === undefined) ?? passedOnChain;
  const entries = pods.map(({ address, namespace, incarnation }) => {
    const own = consumerChain(namespace);
    return [address, toChain(chains.includes(own) ? own : others, `pod ${incarnation}`)] as const;
  });
  const filterChainMatcher = byValue("source-ip", packAny(SourceIPInputSchema, {}), entries);
  return { name: listener.name, ...withFields(listener, ListenerSchema, { filterChainMatcher }) };
}

export const addingPods = (pods: readonly PodAddress[]): Adaptation => ({
  proxy: nodesConfiguration,
  type: "listener",
  apply: (listener) => withPods(listener, pods),
});

/** Caches the names of a listener's filter chains, so that it is decoded once for all nodes. */
const chainNamesOf = memoize((listener: XdsResource) =>
  fromBinary(ListenerSchema, listener.body).filterChains.map(({ name }) => name),
);

export const toChain = (chain: string, name: string): OnMatch =>
  matcherAction(name, packAny(StringValueSchema, { value: chain }));
