import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { accessGuards } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import { backendKeyOf, type BackendReader, createResolver } from "../backends/index.ts";
import type { Problem } from "../problem.ts";
import type { Grants } from "../refs/index.ts";
import { isMeantToGuard } from "./guard.ts";
import { targetsOf } from "./targets.ts";

const serverOf = ({ spec }: HTTPFilter) => (spec.errorPages ?? spec.forwardAuth)?.backendRef;

/** The key of the server that an HTTPFilter calls, permitted or not. */
export function serverKeyOf(filter: HTTPFilter): string | undefined {
  const server = serverOf(filter);
  return server && backendKeyOf(server, filter.metadata.namespace ?? "");
}

/** `serverKeyOf` by HTTPFilter key. Filters without a server cost nothing. */
export const createFilterServers = (graph: Graph, filters: Table<HTTPFilter>): Table<string> =>
  graph.derive<string>("filterServers", {
    keysOf: [graph.index("callingFilters", filters, (filter, key) => (serverOf(filter) ? [key] : []))],
    compute: (key) => {
      const filter = filters.get(key);
      return filter && serverKeyOf(filter);
    },
  });

/** Returns why an HTTPFilter cannot call its server; undefined: it can, or has none. */
export function createServerCheck(
  graph: Graph,
  { objects }: Store,
  grants: Grants,
  read: BackendReader,
): (filter: HTTPFilter) => Problem | undefined {
  const guarded = graph.index("guardedServices", objects.HTTPFilter, (filter) =>
    isMeantToGuard(filter.spec, accessGuards) ? targetsOf(filter).map(({ service }) => service) : [],
  );
  return (filter) => {
    const server = serverOf(filter);
    if (server === undefined) return undefined;
    const isPages = filter.spec.errorPages !== undefined;
    const field = `spec.${isPages ? "errorPages" : "forwardAuth"}.backendRef`;
    const from = { group: "config.aether.io", kind: "HTTPFilter", namespace: filter.metadata.namespace ?? "" };
    const target = createResolver(from, grants, read)(server);
    if (target.kind === "unresolved") {
      const { kind: _, reason, ...problem } = target;
      return { ...problem, field, reason: reason === "BackendNotFound" ? "RefNotFound" : reason };
    }
    const { key } = target.backend;
    const message = `an HTTPFilter guards Service ${key}, and requests for pages would bypass it`;
    return isPages && guarded.get(key) !== undefined ? { reason: "RefNotPermitted", field, message } : undefined;
  };
}
