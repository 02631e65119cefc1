// Resolves the servers that an HTTPFilter calls, such as an authorization server or the rate limit service.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { type Cluster, type FilterServer, hostOf } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { knownFilters, type ServerRef, typedForms, unwrapTypedStruct } from "../../filters/index.ts";
import { backendKeyOf, type BackendReader, backendResolverFor, formatBackendKey } from "../backends/index.ts";
import type { Problem } from "../problem.ts";
import type { GrantFrom, Grants } from "../refs/index.ts";
import type { FilterView } from "../views.ts";
import type { RateLimitService } from "./rate-limit-service.ts";

function serverRefsOf({ spec }: HTTPFilter): readonly ServerRef[] {
  const { filter = "", typedConfig = {}, backendRef: ref } = spec;
  const transport = knownFilters.get(filter)?.server?.transportOf(unwrapTypedStruct(typedConfig));
  if (ref && transport) return [{ field: "spec.backendRef", ref, transport }];
  return typedForms(spec).flatMap(({ field, servers }) =>
    servers.map((server) => ({ ...server, field: `spec.${field}${server.field && "."}${server.field}` })),
  );
}

/** The keys of the backends of an HTTPFilter's servers, whether or not it may refer to them. */
const serverKeysOf = (filter: HTTPFilter, rateLimitService?: RateLimitService): readonly string[] =>
  serverRefsOf(filter).flatMap(({ ref, transport }) => {
    const target = ref === "rateLimitService" ? rateLimitService?.() : ref;
    return (target && backendKeyOf(target, filter.metadata.namespace ?? "", transport)) ?? [];
  });

type ResolvedServers = NonNullable<(FilterView & { kind: "valid" })["servers"]>;

/** Returns the servers of an HTTPFilter, or why it cannot call one. */
export function createServerResolver(
  grants: Grants,
  read: BackendReader,
  rateLimitService: RateLimitService,
): (filter: HTTPFilter) => ResolvedServers | Problem {
  /** Resolves the rate limit service. It needs no ReferenceGrant, because the administrator names it. */
  function resolveRateLimitService(from: GrantFrom, transport: ServerRef["transport"]) {
    const ref = rateLimitService();
    const target = backendResolverFor({ ...from, namespace: ref.namespace }, grants, read)(
      ref,
      "filterServer",
      transport,
    );
    const remedy = "an administrator must set the chart's value rateLimit, or rateLimitService in the MeshConfig";
    return target.kind === "unresolved" ? { ...target, message: `${target.message}; ${remedy}` } : target;
  }
  return (filter) => {
    const from = { group: "config.aether.io", kind: "HTTPFilter", namespace: filter.metadata.namespace ?? "" };
    const resolve = backendResolverFor(from, grants, read);
    const servers: ResolvedServers[number][] = [];
    for (const { field, ref, transport, purpose = "filterServer" } of serverRefsOf(filter)) {
      const target =
        ref === "rateLimitService" ? resolveRateLimitService(from, transport) : resolve(ref, purpose, transport);
      if (target.kind === "unresolved") {
        const { kind: _, skipsGuard: __, reason, ...problem } = target;
        return { ...problem, field, reason: reason === "BackendNotFound" ? "RefNotFound" : reason };
      }
      const { backend, cluster } = target;
      servers.push({ ...serverAt(cluster), backend: formatBackendKey(backend, transport) });
    }
    return servers;
  };
}

export const serverAt = (cluster: Cluster): FilterServer => ({ cluster: cluster.name, authority: hostOf(cluster) });

/** The backends that each HTTPFilter calls, by its key. Filters without a server cost nothing. */
export const createFilterServers = (
  graph: Graph,
  filters: Table<HTTPFilter>,
  rateLimitService?: RateLimitService,
): Table<readonly string[]> =>
  graph.join<readonly string[]>("filterServers", {
    keysOf: [graph.index("callingFilters", filters, (filter, key) => (serverRefsOf(filter).length > 0 ? [key] : []))],
    compute: (key) => {
      const filter = filters.get(key);
      return filter && serverKeysOf(filter, rateLimitService);
    },
  });
