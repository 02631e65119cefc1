// Expands a listener's filter chains by source IP: for trusted proxies, and for L4 allow and deny lists.
import {
  type AddressRange,
  type ClientSettings,
  type FilterChain,
  type Listener,
  withMappedRanges,
} from "../../core/ir/index.ts";
import { rangeVerdictsOf } from "./address-lists.ts";

export type ListenerChain = FilterChain & {
  /** Set if the chain is for trusted proxies only. A copy of it serves all other clients. */
  readonly isFromTrusted?: true;
  /**
   * Set if the chain has the same server names as another chain, and closes the connections that the other chain does
   * not admit.
   */
  readonly refuses?: true;
  /** Set if address lists divide the clients between two chains: the ranges of this one. */
  readonly sources?: readonly AddressRange[];
  /** The version of the address lists. A new one makes Envoy drain the connections that the old lists have admitted. */
  readonly listsVersion?: string;
};

/** HTTP chains appear twice if some proxies are trusted by address, and so do chains with address lists. */
export function expandFilterChains({ filterChains, clients }: Listener): readonly ListenerChain[] {
  const hasTrusted = trustedRanges(clients).length > 0;
  return filterChains.flatMap((chain): readonly ListenerChain[] =>
    chain.http && hasTrusted
      ? [chain, { ...chain, name: `${chain.name} of trusted proxies`, isFromTrusted: true }]
      : splitByAddress(chain),
  );
}

/** Ends the name of a chain for refused clients. */
export const refusedChainSuffix = " for refused clients";

function splitByAddress(chain: FilterChain): readonly ListenerChain[] {
  const { name, serverNames, tcp, tls, passthrough } = chain;
  if (tcp?.addressLists === undefined) return [chain];
  const { admitted, refused, version: listsVersion } = rangeVerdictsOf(tcp.addressLists);
  if (refused.length === 0) return [chain];
  // It closes a TLS connection before the handshake.
  const refusingChain = {
    name: name + refusedChainSuffix,
    serverNames,
    ...((tls ?? passthrough) && { passthrough: true as const }),
  };
  if (admitted.length === 0) return [refusingChain];
  return [
    { ...chain, sources: admitted, listsVersion },
    { ...refusingChain, sources: refused, refuses: true },
  ];
}

export const trustedRanges = (clients: ClientSettings | undefined): readonly AddressRange[] =>
  clients?.trustedProxies?.kind === "addresses" ? withMappedRanges(clients.trustedProxies.ranges) : [];
