// Splits a large route table by host into parts, which Envoy selects by SRDS, so that an edit resends only one part.
import {
  allHostsPartKey,
  type Ir,
  isInEveryPart,
  parsePartName,
  parseResourceUseKey,
  parseVirtualHostKey,
  partKeyOf,
  partKeys,
  resourceUseKey,
  type RouteTable,
  routeTableKeyOf,
  routeTablePartName,
  type VirtualHost,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { FilterConfigs, LimitInstance } from "../filters/index.ts";
import type { EncodedResource } from "../resource.ts";
import {
  buildRouteTable,
  CompactForm,
  type EncodedHost,
  type HostBuild,
  type TableHead,
  tableNeedsOf,
  withModuleFacts,
} from "../route/index.ts";
import { editCheckExemptions, editCheckOf, encodeEditCheck } from "./edit-check.ts";
import { encodeHostCheck, hostCheckConfig, needsHostCheck } from "./host-check.ts";
import { keyHeader } from "./key-module.ts";
import { limitsInPart } from "./shared-limits.ts";

export type TableParts = {
  /** The parts of all split tables, by `resourceUseKey`. */
  readonly encoded: Table<EncodedResource>;
  /** The keys of the virtual hosts in a part, by the part's name. */
  readonly hostsOf: (name: string) => readonly string[];
  /**
   * Assembles a part from hosts that `prepareHostForPart` has prepared. `source` is the key of the table that they come
   * from.
   */
  readonly assemble: (
    part: Omit<TableHead, "discovery">,
    source: string,
    hosts: readonly HostInPart[],
    limits: readonly LimitInstance[],
  ) => EncodedResource;
};

type HostInPart = EncodedHost & { readonly editCheck?: string | undefined };

/** Adds the checks that keep a rerouted request at its host, and at that version of it, if the host needs them. */
export function prepareHostForPart(host: VirtualHost, encoded: EncodedHost): HostInPart {
  const editCheck = editCheckOf(host, encoded);
  const checks = [
    ...(needsHostCheck(host) ? [encodeHostCheck()] : []),
    ...(editCheck ? [encodeEditCheck(editCheck)] : []),
  ];
  if (checks.length === 0) return encoded;
  // Protobuf merges messages that follow each other.
  const withChecks = (bytes: Uint8Array) => Buffer.concat([bytes, ...checks]);
  const { body, compact, offers = [] } = encoded;
  const inPart = compact && new CompactForm(compact.lists, (ids) => withChecks(compact.bodyWith(ids)));
  return {
    // The host's build and its part both keep these bytes already, so a third copy is not kept.
    get body() {
      return withChecks(body);
    },
    editCheck,
    offers,
    ...(inPart && { compact: inPart }),
  };
}

const isWholeTablePart = (name: string): boolean => parsePartName(name)?.key === allHostsPartKey;

/** An edit of a host rebuilds one part, and an edit of a wildcard host all of them. */
export function createTableParts(
  graph: Graph,
  ir: Pick<Ir, "routeTables" | "virtualHosts" | "virtualHostsOf">,
  builds: Table<HostBuild & { readonly table: RouteTable }>,
  limitsOfHost: (key: string) => readonly LimitInstance[],
  modulesIn: (table: string) => FilterConfigs,
): TableParts {
  const splitHosts = graph.index("xds split hosts", builds, ({ table }, key) => (table.keyModuleFolder ? [key] : []));
  const hosts = graph.join("xds hosts in parts", {
    keysOf: [splitHosts],
    compute: (key) => {
      const [host, encoded] = [ir.virtualHosts.get(key), builds.get(key)?.encoded];
      return host && encoded && prepareHostForPart(host, encoded);
    },
    equal: (left, right) => Buffer.compare(left.body, right.body) === 0,
  });
  const byPart = graph.index("xds hosts by part", hosts, (_, key) => {
    const { routeTable, host } = parseVirtualHostKey(key);
    return [isInEveryPart(host) ? routeTable : routeTablePartName(routeTable, partKeyOf(host))];
  });
  function hostsOf(name: string): readonly string[] {
    const table = routeTableKeyOf(name);
    const groups = isWholeTablePart(name) ? [ir.virtualHostsOf.get(table)] : [byPart.get(name), byPart.get(table)];
    return groups.flatMap((keys) => [...(keys ?? [])]).sort();
  }
  const tablesWithRerouting = graph.index("xds rerouted tables", ir.virtualHosts, ({ routeTable, rerouting }) =>
    rerouting ? [routeTable] : [],
  );
  const assemble: TableParts["assemble"] = (part, source, partHosts, limits) => {
    // Extensions may move a request to any host. That is safe in the part that has all hosts, so that part exempts all
    // of them from the check.
    const exempt = isWholeTablePart(part.name) && tablesWithRerouting.get(source) ? hostCheckConfig() : {};
    const current = editCheckExemptions(partHosts.flatMap(({ editCheck }) => editCheck ?? []));
    const configs = { ...modulesIn(source), ...exempt, ...current };
    return buildRouteTable({ ...part, discovery: "inline" }, partHosts, limits, configs, [keyHeader]);
  };
  const uses = graph.index("xds part uses", ir.routeTables, ({ proxy, keyModuleFolder, staysWhole }, table) =>
    keyModuleFolder
      ? (staysWhole ? [allHostsPartKey] : partKeys).map((key) => resourceUseKey(proxy, routeTablePartName(table, key)))
      : [],
  );
  const encoded = graph.join("xds parts", {
    keysOf: [uses],
    compute: (use) => {
      const { name } = parseResourceUseKey(use);
      const source = routeTableKeyOf(name);
      const table = ir.routeTables.get(source);
      if (table === undefined) return undefined;
      const keys = hostsOf(name);
      const partHosts = keys.flatMap((key) => hosts.get(key) ?? []);
      const needs = keys.flatMap((key) => ir.virtualHosts.get(key) ?? []).flatMap((host) => tableNeedsOf(host));
      return withModuleFacts(
        assemble({ ...table, name, needs }, source, partHosts, limitsInPart(keys.flatMap(limitsOfHost), table)),
        modulesIn(source),
      );
    },
    equal: (left, right) => left.version === right.version,
  });
  return { encoded, hostsOf, assemble };
}
