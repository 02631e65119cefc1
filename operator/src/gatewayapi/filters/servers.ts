import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { accessGuards } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { objectKey, type Store } from "../../core/store/index.ts";
import { backendKey } from "../backends/index.ts";
import type { Problem, Subject } from "../problem.ts";
import type { Grants } from "../refs/index.ts";
import { isMeantToGuard } from "./guard.ts";
import { targetsOf } from "./targets.ts";

function serverOf({ metadata: { namespace = "" }, spec }: HTTPFilter) {
  const ref = (spec.errorPages ?? spec.forwardAuth)?.backendRef;
  return ref && { namespace, ...ref };
}

/** The `backendKey` of the server that an HTTPFilter calls, permitted or not. */
export function serverKeyOf(filter: HTTPFilter): string | undefined {
  const server = serverOf(filter);
  return server && backendKey(server.namespace, server.name, server.port);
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
): (filter: HTTPFilter) => Problem | undefined {
  const guarded = graph.index("guardedServices", objects.HTTPFilter, (filter) =>
    isMeantToGuard(filter.spec, accessGuards) ? targetsOf(filter).map(({ service }) => service) : [],
  );
  return (filter) => {
    const server = serverOf(filter);
    if (server === undefined) return undefined;
    const { namespace, name, port } = server;
    const key = objectKey(namespace, name);
    const isPages = filter.spec.errorPages !== undefined;
    const problem = (reason: string, message: string, trouble?: Subject["trouble"]): Problem => ({
      reason,
      field: `spec.${isPages ? "errorPages" : "forwardAuth"}.backendRef`,
      ...(trouble && { subject: { kind: "Service", key, trouble } }),
      message,
    });
    const from = { group: "config.aether.io", kind: "HTTPFilter", namespace: filter.metadata.namespace ?? "" };
    if (!grants.permits(from, { group: "", kind: "Service", namespace, name })) {
      const message = `no ReferenceGrant in namespace ${namespace} permits HTTPFilters in ${from.namespace} to refer to Service ${name}`;
      return problem("RefNotPermitted", message, "not-granted");
    }
    const service = objects.Service.get(key);
    if (service === undefined) return problem("RefNotFound", `Service ${key} does not exist`, "missing");
    const { type, ports = [] } = service.spec ?? {};
    if (type !== "ExternalName" && !ports.some((each) => each.port === port))
      return problem("RefNotFound", `Service ${key} has no port ${port}`);
    return isPages && guarded.get(key) !== undefined
      ? problem("RefNotPermitted", `an HTTPFilter guards Service ${key}, and requests for pages would bypass it`)
      : undefined;
  };
}
