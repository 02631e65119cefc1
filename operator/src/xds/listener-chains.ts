import {
  type AddressRange,
  type ClientSettings,
  type FilterChain,
  type Listener,
  withMappedRanges,
} from "../core/ir/index.ts";

/** One of Envoy's filter chains. */
export type ListenerChain = FilterChain & {
  /** Set if the chain is for trusted proxies only. A copy of it serves all other clients. */
  readonly isFromTrusted?: true;
};

/** The filter chains of a listener. HTTP chains appear twice if some proxies are trusted by address. */
export const chainsOf = ({ filterChains, clients }: Listener): readonly ListenerChain[] =>
  trustedRanges(clients).length === 0
    ? filterChains
    : filterChains.flatMap((chain): readonly ListenerChain[] =>
        chain.http === undefined
          ? [chain]
          : [chain, { ...chain, name: `${chain.name} of trusted proxies`, isFromTrusted: true }],
      );

export const trustedRanges = (clients: ClientSettings | undefined): readonly AddressRange[] =>
  clients?.trustedProxies?.kind === "addresses" ? withMappedRanges(clients.trustedProxies.ranges) : [];
