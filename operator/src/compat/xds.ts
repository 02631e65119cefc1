import type { Ir } from "../core/ir/index.ts";
import type { Graph } from "../core/lib/index.ts";
import { createXdsTables as createTables, type XdsTables } from "../xds/index.ts";
import type { NeutralConfig } from "./xds-filters.ts";

export * from "../xds/index.ts";
export { buildRequestFilter } from "./xds-filters.ts";
export type { NeutralConfig };

/** @deprecated Has no effect: the filter chain has no entry for each filter. */
export type XdsOptions = { readonly neutralConfig?: NeutralConfig };

/** Also accepts `XdsOptions` as its third argument. */
export const createXdsTables = (
  graph: Graph,
  ir: Ir,
  needsHost?: XdsOptions | ((host: string) => boolean),
): XdsTables => createTables(graph, ir, typeof needsHost === "function" ? needsHost : undefined);
