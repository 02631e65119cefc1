import type { HTTPFilter, HTTPFilterSpec } from "@gatewright/crd-types/config/v1";
import type { Graph, Table } from "../core/lib/index.ts";
import { namesMeantBy } from "../gatewayapi/filters/guard.ts";
import { isMeantToGuard as isAnyGuard, serverKeysOf } from "../gatewayapi/filters/index.ts";

export * from "../gatewayapi/filters/index.ts";

/** @deprecated A filter may have several servers: use `serverKeysOf`. */
export const serverKeyOf = (filter: HTTPFilter): string | undefined => serverKeysOf(filter)[0];

/** @deprecated `serverKeyOf` by HTTPFilter key. */
export const createFilterServers = (graph: Graph, filters: Table<HTTPFilter>): Table<string> =>
  graph.derive<string>("first server of filters", {
    keysOf: [filters],
    compute: (key) => {
      const filter = filters.get(key);
      return filter && serverKeyOf(filter);
    },
  });

/**
 * Whether an HTTPFilter is meant as a guard. `guards` is the argument of earlier releases: if it is given, only
 * `forwardAuth` and the Envoy filters that it names count.
 */
export const isMeantToGuard = (spec: HTTPFilterSpec, guards?: readonly string[]): boolean =>
  guards
    ? spec.forwardAuth !== undefined || namesMeantBy(spec).some((name) => guards.includes(name))
    : isAnyGuard(spec);
export {
  /** @deprecated Use `validateFilter`. */
  validateFilter as judgeFilter,
} from "../gatewayapi/filters/index.ts";
