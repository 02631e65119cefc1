import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { Cluster, Server } from "../../core/ir/index.ts";
import { deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import { restrictsAccess, type ServerRef, typedForms } from "../../filters/index.ts";
import { backendKeyOf, type BackendReader, createResolver, formatBackendKey } from "../backends/index.ts";
import type { Problem } from "../problem.ts";
import type { Grants } from "../refs/index.ts";
import type { FilterView } from "../views.ts";
import { isMeantTo } from "./guard.ts";
import { targetsOf } from "./targets.ts";

/** The servers that an HTTPFilter refers to, with the paths of their fields. */
const serverRefsOf = ({ spec }: HTTPFilter): readonly ServerRef[] =>
  typedForms(spec).flatMap(({ field, servers }) =>
    servers.map((server) => ({ ...server, field: `spec.${field}.${server.field}` })),
  );

/** The keys of their backends, permitted or not. */
export const serverKeysOf = (filter: HTTPFilter): readonly string[] =>
  serverRefsOf(filter).flatMap(
    ({ ref, transport }) => backendKeyOf(ref, filter.metadata.namespace ?? "", transport) ?? [],
  );

type Servers = NonNullable<(FilterView & { kind: "valid" })["servers"]>;

/** Returns the servers of an HTTPFilter, or why it cannot call one. */
export function createServerResolver(
  graph: Graph,
  { objects }: Store,
  grants: Grants,
  read: BackendReader,
): (filter: HTTPFilter) => Servers | Problem {
  const guarded = graph.index("guardedServices", objects.HTTPFilter, (filter) =>
    isMeantTo(restrictsAccess, filter.spec) ? targetsOf(filter).map(({ service }) => service) : [],
  );
  return (filter) => {
    const from = { group: "config.aether.io", kind: "HTTPFilter", namespace: filter.metadata.namespace ?? "" };
    const resolve = createResolver(from, grants, read);
    const servers: Servers[number][] = [];
    for (const { field, ref, transport, isForClients } of serverRefsOf(filter)) {
      const target = resolve(ref, transport);
      if (target.kind === "unresolved") {
        const { kind: _, reason, ...problem } = target;
        return { ...problem, field, reason: reason === "BackendNotFound" ? "RefNotFound" : reason };
      }
      const { backend, cluster } = target;
      const message = `an HTTPFilter guards Service ${backend.key}, and requests for pages would bypass it`;
      if (isForClients && guarded.get(backend.key) !== undefined) return { reason: "RefNotPermitted", field, message };
      servers.push({ ...serverAt(cluster), backend: formatBackendKey(backend, transport) });
    }
    return servers;
  };
}

export const serverAt = ({ name, origin }: Cluster): Server => ({
  cluster: name,
  authority: `${origin.name}.${origin.namespace}.svc`,
});

/** `serverKeysOf` by HTTPFilter key. Filters without a server cost nothing. */
export const createFilterServers = (graph: Graph, filters: Table<HTTPFilter>): Table<readonly string[]> =>
  graph.derive<readonly string[]>("filterServers", {
    keysOf: [graph.index("callingFilters", filters, (filter, key) => (serverRefsOf(filter).length > 0 ? [key] : []))],
    compute: (key) => {
      const filter = filters.get(key);
      return filter && serverKeysOf(filter);
    },
    equal: deepEqual,
  });
