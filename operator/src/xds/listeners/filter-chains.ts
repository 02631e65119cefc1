import type { Listener } from "../../core/ir/index.ts";
import { deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import { expandFilterChains, type ListenerChain } from "./listener-chains.ts";
import { buildFilterChain, type ChainBuild, type ChainContext, type ChainWithListener } from "./filter-chain.ts";
import { networkUsesOf } from "../traffic-extension/index.ts";

/**
 * Builds each filter chain separately, by `chainKey`. A port may have a thousand, and editing one must not rebuild and
 * revalidate the others.
 */
export function createFilterChains(graph: Graph, listeners: Table<Listener>, context: ChainContext): Table<ChainBuild> {
  const byName = graph.map("xds chains by name", {
    from: listeners,
    compute: (listener): ReadonlyMap<string, ListenerChain> =>
      new Map(expandFilterChains(listener).map((chain) => [chain.name, chain])),
    equal: Object.is,
  });
  const keys = graph.index("xds chain keys", byName, (chains, listener) =>
    [...chains.keys()].map((name) => chainKey(listener, name)),
  );
  const chainsWithListener = graph.join<ChainWithListener>("xds chains", {
    keysOf: [keys],
    compute: (key) => {
      const { listener, name } = parseChainKey(key);
      const chain = byName.get(listener)?.get(name);
      const owner = listeners.get(listener);
      if (chain === undefined || owner === undefined) return undefined;
      const { accessLog, clients, quic } = owner;
      return {
        chain,
        listener: {
          name: owner.name,
          port: owner.port,
          ...(accessLog && { accessLog }),
          ...(clients && { clients }),
          ...(quic && { quic }),
        },
        networkExtensions: networkUsesOf(owner),
      };
    },
  });
  return graph.map("xds chain builds", {
    from: chainsWithListener,
    compute: (chain): ChainBuild => buildFilterChain(chain, context),
    equal: (left, right) =>
      left.encoded?.version === right.encoded?.version &&
      left.split?.version === right.split?.version &&
      deepEqual(left.violations, right.violations),
  });
}

/** The key of a filter chain. A space separates its parts, since listener keys contain none. */
export const chainKey = (listener: string, name: string): string => `${listener} ${name}`;

function parseChainKey(key: string): { readonly listener: string; readonly name: string } {
  const blank = key.indexOf(" ");
  return { listener: key.slice(0, blank), name: key.slice(blank + 1) };
}
