import {
  type Ir,
  isInEveryPart,
  parseUseKey,
  parseVirtualHostKey,
  partKeyOf,
  partKeys,
  partName,
  routeTableKeyOf,
  type RouteTable,
  useKey,
  type VirtualHost,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { FilterConfigs, Limit } from "../filters/index.ts";
import type { Build, Encoded } from "../resource.ts";
import { buildRouteTable } from "../route/index.ts";
import { needsHostCheck, withHostCheck } from "./host-check.ts";
import { keyHeader } from "./key-module.ts";

export type TableParts = {
  /** The parts of all split tables, by `useKey`. */
  readonly encoded: Table<Encoded>;
  /** The keys of the virtual hosts in a part, by the part's name. */
  readonly hostsOf: (name: string) => readonly string[];
};

/** An encoded virtual host as a part has it. */
export const asInPart = (host: VirtualHost, { body }: Pick<Encoded, "body">): Pick<Encoded, "body"> => ({
  body: needsHostCheck(host) ? withHostCheck(body) : body,
});

/** Assembles a part from hosts that `asInPart` has prepared. */
export const buildPart = (
  table: Pick<RouteTable, "name" | "http3Authority">,
  hosts: readonly Pick<Encoded, "body">[],
  limits: readonly Limit[],
  modules: FilterConfigs = {},
): Encoded => buildRouteTable({ ...table, discovery: "inline" }, hosts, limits, modules, [keyHeader]);

/** Builds the parts of split tables. An edit of a host rebuilds one part, and an edit of a wildcard host all of them. */
export function createTableParts(
  graph: Graph,
  ir: Pick<Ir, "routeTables" | "virtualHosts">,
  builds: Table<Build & { readonly table: RouteTable }>,
  limitsOfHost: (key: string) => readonly Limit[],
): TableParts {
  const splitHosts = graph.index("xds split hosts", builds, ({ table }, key) => (table.keyModuleFolder ? [key] : []));
  const hosts = graph.join("xds hosts in parts", {
    keysOf: [splitHosts],
    compute: (key) => {
      const [host, encoded] = [ir.virtualHosts.get(key), builds.get(key)?.encoded];
      return host && encoded && asInPart(host, encoded);
    },
    equal: (left, right) => Buffer.compare(left.body, right.body) === 0,
  });
  const byPart = graph.index("xds hosts by part", hosts, (_, key) => {
    const { routeTable, host } = parseVirtualHostKey(key);
    return [isInEveryPart(host) ? routeTable : partName(routeTable, partKeyOf(host))];
  });
  const hostsOf = (name: string) => [...(byPart.get(name) ?? []), ...(byPart.get(routeTableKeyOf(name)) ?? [])].sort();
  const uses = graph.index("xds part uses", ir.routeTables, ({ proxy, keyModuleFolder }, table) =>
    keyModuleFolder ? partKeys.map((key) => useKey(proxy, partName(table, key))) : [],
  );
  const encoded = graph.join("xds parts", {
    keysOf: [uses],
    compute: (use) => {
      const { name } = parseUseKey(use);
      const table = ir.routeTables.get(routeTableKeyOf(name));
      const keys = hostsOf(name);
      const own = keys.flatMap((key) => hosts.get(key) ?? []);
      return table && buildPart({ ...table, name }, own, keys.flatMap(limitsOfHost));
    },
    equal: (left, right) => left.version === right.version,
  });
  return { encoded, hostsOf };
}
