// Splits a large route table by host into parts, which Envoy selects by SRDS, so that an edit resends only one part.
import {
  type Ir,
  isInEveryPart,
  keyOfPart,
  keysInPart,
  parseResourceUseKey,
  partKeyOf,
  partKeys,
  resourceUseKey,
  routeTableKeyOf,
  routeTablePartName,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { FastPath, FilterConfigs, LimitInstance } from "../filters/index.ts";
import type { EncodedResource } from "../resource.ts";
import { type HostBuild, tableNeedsOf, withModuleFacts } from "../route/index.ts";
import { assemblePart, type HostInPart } from "./assemble.ts";
import { limitsInPart } from "./shared-limits.ts";

export type TableParts = {
  /** The parts of all split tables, by `resourceUseKey`. */
  readonly encoded: Table<EncodedResource>;
  /** The keys of the virtual hosts in a part, by the part's name. */
  readonly hostsOf: (name: string) => readonly string[];
  /** Builds a part by its name, also one of another form than its table has now. `wildcard` replaces its wildcard hosts. */
  readonly build: (name: string, wildcard?: HostInPart) => EncodedResource | undefined;
};

type PartSources = {
  readonly builds: Table<HostBuild>;
  readonly fastPaths: Table<FastPath>;
  readonly limitsOfHost: (key: string) => readonly LimitInstance[];
  readonly modulesIn: (table: string) => FilterConfigs;
};

/** An edit of a host rebuilds one part, and an edit of a wildcard host all of them. */
export function createTableParts(
  graph: Graph,
  ir: Pick<Ir, "routeTables" | "virtualHosts">,
  { builds, fastPaths, limitsOfHost, modulesIn }: PartSources,
): TableParts {
  const byKey = graph.index("xds hosts by part", ir.virtualHosts, ({ routeTable, host }) => [
    `${routeTable} ${isInEveryPart(host) ? "*" : partKeyOf(host)}`,
  ]);
  const hostsOf = (name: string, hasWildcards = true): readonly string[] =>
    [...(hasWildcards ? ["*"] : []), ...keysInPart(keyOfPart(name) ?? "")]
      .flatMap((key) => [...(byKey.get(`${routeTableKeyOf(name)} ${key}`) ?? [])])
      .sort();

  function build(name: string, wildcard?: HostInPart): EncodedResource | undefined {
    const source = routeTableKeyOf(name);
    const [table, fast, modules] = [ir.routeTables.get(source), fastPaths.get(source), modulesIn(source)];
    if (table === undefined) return undefined;
    const keys = hostsOf(name, wildcard === undefined);
    const hosts = keys.flatMap((key) => {
      const [host, encoded] = [ir.virtualHosts.get(key), builds.get(key)?.encoded];
      return host && encoded ? { host, encoded } : [];
    });
    if (wildcard) hosts.push(wildcard);
    const needs = hosts.flatMap(({ host }) => tableNeedsOf(host, fast !== undefined));
    const limits = limitsInPart(keys.flatMap(limitsOfHost), table, fast);
    return withModuleFacts(assemblePart({ ...table, name, needs }, hosts, limits, modules), modules);
  }

  const uses = graph.index("xds part uses", ir.routeTables, ({ proxy, name, split }) =>
    split ? partKeys[split.parts].map((key) => resourceUseKey(proxy, routeTablePartName(name, key))) : [],
  );
  const encoded = graph.join("xds parts", {
    keysOf: [uses],
    compute: (use) => build(parseResourceUseKey(use).name),
    equal: (left, right) => left.version === right.version,
  });
  return { encoded, hostsOf, build };
}
