import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import { type ConfigurationKey, type Ir, parseUseKey, useKey } from "../core/ir/index.ts";
import type { Graph, Table } from "../core/lib/index.ts";
import { entriesWithLimits, type FastPath, listenerEntryName, sharedEntries } from "./filters/index.ts";
import { type EncodedResource, encodeResource } from "./resource.ts";

/**
 * The ECDS resources of the HTTP filters that all chains have, by `useKey`. Envoy creates them for each chain, and
 * backstops (second rate limiters that survive route updates) take memory. So they come only with a rate limit.
 */
export function createSharedEntries(graph: Graph, ir: Ir, limitedHosts: Table<unknown>, fastPaths: Table<FastPath>) {
  const uses = graph.index("xds entry uses", ir.listeners, ({ proxy, filterChains }) =>
    filterChains.some(({ http }) => http) ? [...sharedEntries.keys()].map((name) => useKey(proxy, name)) : [],
  );
  const needs = graph.join("xds entries with limits", {
    keysOf: [limitedHosts],
    compute: (key) => {
      const host = ir.virtualHosts.get(key);
      return host && entriesWithLimits(host, fastPaths.get(host.routeTable)).map((name) => useKey(host.proxy, name));
    },
  });
  const limited = graph.index("xds limited entries", needs, (keys) => keys);
  // Hosts read this table, which changes only with the first limit and the last.
  const withBackstops = graph.join("xds entries with backstops", { keysOf: [limited], compute: () => true });
  const entries: Table<EncodedResource> = graph.join("xds shared entries", {
    keysOf: [uses],
    compute: (key) => buildEntry(parseUseKey(key).name, withBackstops.get(key) ?? false),
    equal: Object.is,
  });
  return {
    entries,
    hasListenerBackstops: (proxy: ConfigurationKey) => withBackstops.get(useKey(proxy, listenerEntryName)) ?? false,
  };
}

/** Caches the encoded entries, which all proxies share. */
const built = new Map<string, EncodedResource>();

function buildEntry(name: string, hasBackstops: boolean): EncodedResource {
  const key = `${name} ${hasBackstops}`;
  const encoded =
    built.get(key) ??
    encodeResource(TypedExtensionConfigSchema, { name, typedConfig: sharedEntries.get(name)?.(hasBackstops) });
  built.set(key, encoded);
  return encoded;
}
