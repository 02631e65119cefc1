// On the fast path, a listener's first local rate limit runs in the HTTP filter chain and not in each host.
import { isIPv4 } from "node:net";
import { TypedExtensionConfigSchema } from "@gatewright/crd-types/proto/envoy/config/core/v3/extension_pb";
import { type Ir, isFastPathTableName, listenerKey, parseRouteTableKey, resourceUseKey } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { listenerLevelLimitConfig } from "../../filters/index.ts";
import { chainLimitName, disabledLimitConfig, type FastPath } from "../filters/index.ts";
import { type EncodedResource, encodeResource } from "../resource.ts";

/**
 * Returns what the hosts of each fast route table may leave to its chain, by the table's key, and the ECDS resources
 * with the limits of those chains, by `resourceUseKey`.
 */
export function createFastPaths(graph: Graph, ir: Ir) {
  const fastPaths: Table<FastPath> = graph.map("xds fast paths", {
    from: ir.routeTables,
    compute: ({ name }, key): FastPath | undefined => {
      if (!isFastPathTableName(name)) return undefined;
      const limit = ir.chainLimits?.get(key);
      return { limitEntry: chainLimitName(key), counter: limit?.isUsed ? limit.filter.counter : undefined };
    },
  });
  const uses = graph.index("xds chain limit uses", ir.routeTables, ({ proxy, name }, key) =>
    isFastPathTableName(name) ? [resourceUseKey(proxy, chainLimitName(key))] : [],
  );
  // A proxy in front of a listener can name a client with any address.
  const ipv4Listeners = graph.map("xds listeners with only IPv4 clients", {
    from: ir.listeners,
    compute: ({ bind, clients }) => isIPv4(bind.address) && !clients?.trustedProxies && !clients?.proxyProtocol,
  });
  const chainLimits: Table<EncodedResource> = graph.map("xds chain limits", {
    from: uses,
    compute: ([table = ""]) => {
      const filter = ir.chainLimits?.get(table)?.filter;
      const { proxy, port } = parseRouteTableKey(table);
      const isIpv4 = ipv4Listeners.get(listenerKey(proxy, port));
      const typedConfig = (filter && listenerLevelLimitConfig(filter, isIpv4)) ?? disabledLimitConfig;
      return encodeResource(TypedExtensionConfigSchema, { name: chainLimitName(table), typedConfig });
    },
    equal: (left, right) => left.version === right.version,
  });
  return { fastPaths, chainLimits };
}
