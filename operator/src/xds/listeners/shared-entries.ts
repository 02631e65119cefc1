import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import { type ConfigurationKey, type Ir, parseResourceUseKey, resourceUseKey } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import {
  entriesNeedingBackstops,
  type FastPath,
  limitedRouteEntryName,
  listenerEntryName,
  sharedEntries,
} from "../filters/index.ts";
import { type EncodedResource, encodeResource } from "../resource.ts";

/**
 * The ECDS resources of the HTTP filters that all chains have, by `resourceUseKey`. Envoy creates them for each chain,
 * and backstops (second rate limiters that survive route updates) take memory. So they come only with a rate limit.
 * Those of routes then stay until Envoy restarts.
 */
export function createSharedEntries(graph: Graph, ir: Ir, limitedHosts: Table<unknown>, fastPaths: Table<FastPath>) {
  const uses = graph.index("xds entry uses", ir.listeners, ({ proxy, filterChains }) =>
    filterChains.some(({ http }) => http) ? [...sharedEntries.keys()].map((name) => resourceUseKey(proxy, name)) : [],
  );
  const entriesByHost = graph.join("xds entries with limits", {
    keysOf: [limitedHosts],
    compute: (key) => {
      const host = ir.virtualHosts.get(key);
      return (
        host &&
        entriesNeedingBackstops(host, fastPaths.get(host.routeTable)).map((name) => resourceUseKey(host.proxy, name))
      );
    },
  });
  const limited = graph.index("xds limited entries", entriesByHost, (keys) => keys);
  // Hosts read this table, which changes only with the first limit and the last.
  const withBackstops = graph.join("xds entries with backstops", { keysOf: [limited], compute: () => true });
  const entries: Table<EncodedResource> = graph.join("xds shared entries", {
    keysOf: [uses],
    compute: (key) => buildEntry(parseResourceUseKey(key).name, withBackstops.get(key) ?? false),
    equal: Object.is,
  });
  return {
    entries,
    hasListenerBackstops: (proxy: ConfigurationKey) =>
      withBackstops.get(resourceUseKey(proxy, listenerEntryName)) ?? false,
  };
}

/** Caches the encoded entries, which all proxies share. */
const encodedEntryCache = new Map<string, EncodedResource>();

const buildEntry = (name: string, hasBackstops: boolean): EncodedResource =>
  encodedEntryCache.getOrInsertComputed(`${name} ${hasBackstops}`, () => ({
    ...encodeResource(TypedExtensionConfigSchema, { name, typedConfig: sharedEntries.get(name)?.(hasBackstops) }),
    ...(name === limitedRouteEntryName && !hasBackstops && { yieldsTo: buildEntry(name, true).version }),
  }));
