// Reads from the listeners in Envoy's config dump which Service ports the mesh node must capture, that is, redirect to
// its Envoy with nftables.
import {
  callerIdentityFilterName,
  capturedListenerMetadataKey,
  filteredActionName,
  guardedActionName,
  namespaceOfConsumerChain,
  passthroughChainName,
} from "../../core/ir/index.ts";
import { isFields } from "../../core/lib/index.ts";

/** A filter chain of Envoy. */
export type CaptureChain = {
  readonly name: string;
  readonly isHttp: boolean;
  /** Set if connections of this chain use the client pod's identity when they call mTLS ports. */
  readonly identifiesPods?: true;
};

type KnownPod = {
  readonly address: string;
  /** Distinguishes the pods that have had this address: it changes when another pod gets the address. */
  readonly id: string;
  /** The filter chain for the consumer routes of the pod's namespace, if that has any. */
  readonly chain: CaptureChain | undefined;
};

/**
 * An address and port of a Service whose connections are captured: either those of all pods, or only those of pods
 * whose namespace has consumer routes (routes for a Service of another namespace).
 */
export type Capture = {
  readonly address: string;
  readonly port: number;
  /** The filter chain for pods without consumer routes. Undefined if their connections are not captured. */
  readonly others: CaptureChain | undefined;
  /** The node's pods of this IP family; undefined if the port has no consumer routes. */
  readonly pods: readonly KnownPod[] | undefined;
  /** Whether the port has filters that apply to the requests of all pods. */
  readonly isFiltered: boolean;
  /** Whether connections are refused while Envoy is not running. */
  readonly isClosed: boolean;
};

export const failsOpen = ({ isClosed }: Capture): boolean => !isClosed;

/** Takes `/config_dump?resource=dynamic_listeners`. Warming listeners accept nothing yet, and do not count. */
export function readCaptures(dump: unknown): readonly Capture[] {
  return dumpList(dump, "configs").flatMap((entry) => capturesOfListener(dumpField(entry, "active_state", "listener")));
}

function capturesOfListener(listener: unknown): readonly Capture[] {
  const metadata = dumpField(listener, "metadata", "filter_metadata", capturedListenerMetadataKey);
  if (metadata === undefined) return [];
  const chains = dumpList(listener, "filter_chains").map((chain) => ({
    name: String(dumpField(chain, "name")),
    isHttp: dumpField(dumpList(chain, "filters").at(-1), "name") === "envoy.filters.network.http_connection_manager",
    ...(hasCallerFilter(chain) && { identifiesPods: true as const }),
  }));
  const consumerChains = chains.filter(({ name }) => namespaceOfConsumerChain(name) !== undefined);
  const defaultChain = chains.find((chain) => !consumerChains.includes(chain) && chain.name !== passthroughChainName);
  const matcher = dumpField(listener, "filter_chain_matcher");
  const action = dumpField(matcher, "on_no_match", "action", "name");
  const isFiltered = action === filteredActionName || action === guardedActionName;
  const isClosed = action === guardedActionName || dumpField(metadata, "failureMode") === "closed";
  const listenerPods = consumerChains.length === 0 ? undefined : podsOfMatcher(matcher, consumerChains);
  return listenerSockets(listener).map(({ address, port }) => {
    const pods = listenerPods?.filter((pod) => isIPv6(pod.address) === isIPv6(address));
    return { address, port, others: defaultChain, pods, isFiltered, isClosed };
  });
}

export const hasCallerFilter = (chain: unknown): boolean =>
  dumpList(chain, "filters").some((filter) => dumpField(filter, "name") === callerIdentityFilterName);

export function listenerSockets(listener: unknown): readonly Pick<Capture, "address" | "port">[] {
  return [listener, ...dumpList(listener, "additional_addresses")]
    .map((each) => dumpField(each, "address", "socket_address"))
    .flatMap((socket) => {
      const [address, port] = [dumpField(socket, "address"), dumpField(socket, "port_value")];
      return typeof address === "string" && typeof port === "number" ? { address, port } : [];
    });
}

function podsOfMatcher(matcher: unknown, consumerChains: readonly CaptureChain[]): readonly KnownPod[] {
  const map = dumpField(matcher, "matcher_tree", "exact_match_map", "map");
  // The addresses are sorted, because Envoy prints a map in any order.
  return Object.keys(isFields(map) ? map : {})
    .toSorted()
    .map((address) => {
      const action = dumpField(map, address, "action");
      const chain = consumerChains.find(({ name }) => name === dumpField(action, "typed_config", "value"));
      return { address, id: String(dumpField(action, "name")), chain };
    });
}

export const isIPv6 = (address: string): boolean => address.includes(":");

export function dumpField(value: unknown, ...path: readonly string[]): unknown {
  let found = value;
  for (const name of path) found = isFields(found) ? found[name] : undefined;
  return found;
}

export function dumpList(value: unknown, name: string): readonly unknown[] {
  const found = dumpField(value, name);
  return Array.isArray(found) ? found : [];
}
