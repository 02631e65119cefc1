import type { Graph } from "../core/lib/index.ts";
import { buildVirtualHost as buildHost, createXdsTables as createTables, type XdsTables } from "../xds/index.ts";
import {
  convertHost,
  convertIr,
  currentFilterOf,
  type EitherFilter,
  type HostWith,
  type IrWith,
} from "./filter-shapes.ts";
import type { NeutralConfig } from "./xds-filters.ts";

export * from "../xds/index.ts";
export { buildRequestFilter } from "./xds-filters.ts";
export { upgradeRoute } from "./xds-route.ts";
export type { NeutralConfig };

/** @deprecated Has no effect, because the filter chain no longer has an entry for each filter. */
export type XdsOptions = { readonly neutralConfig?: NeutralConfig };

/**
 * Creates the xDS tables. It also accepts `XdsOptions` as its third argument, and filters in the shape of earlier
 * releases.
 */
export function createXdsTables(
  graph: Graph,
  ir: IrWith<EitherFilter>,
  needsHost?: XdsOptions | ((host: string) => boolean),
): XdsTables {
  return createTables(
    graph,
    convertIr(graph, ir, currentFilterOf),
    typeof needsHost === "function" ? needsHost : undefined,
  );
}

type AfterHost = Parameters<typeof buildHost> extends [unknown, ...infer Rest] ? Rest : never;

/** Builds a virtual host, and also accepts filters in the shape of earlier releases. */
export const buildVirtualHost = (host: HostWith<EitherFilter>, ...rest: AfterHost): ReturnType<typeof buildHost> =>
  buildHost(convertHost(host, currentFilterOf), ...rest);
