import type { Ir } from "../core/ir/index.ts";
import type { Graph } from "../core/lib/index.ts";
import { buildVirtualHost as buildHost, createXdsTables as createTables, type XdsTables } from "../xds/index.ts";
import { currentHostOf } from "./ir-filters.ts";
import type { NeutralConfig } from "./xds-filters.ts";

export * from "../xds/index.ts";
export { buildRequestFilter } from "./xds-filters.ts";
export type { NeutralConfig };

/** @deprecated Has no effect: the filter chain has no entry for each filter. */
export type XdsOptions = { readonly neutralConfig?: NeutralConfig };

/** Also accepts `XdsOptions` as its third argument, and filters in the shape of earlier releases. */
export function createXdsTables(graph: Graph, ir: Ir, needsHost?: XdsOptions | ((host: string) => boolean)): XdsTables {
  const virtualHosts = graph.derive("virtual hosts with current filters", {
    keysOf: [ir.virtualHosts],
    compute: (key) => {
      const host = ir.virtualHosts.get(key);
      return host && currentHostOf(host);
    },
  });
  return createTables(graph, { ...ir, virtualHosts }, typeof needsHost === "function" ? needsHost : undefined);
}

/** Also accepts filters in the shape of earlier releases. */
export const buildVirtualHost: typeof buildHost = (host, ...rest) => buildHost(currentHostOf(host), ...rest);
