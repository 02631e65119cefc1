// Builds all xDS resources from the IR, incrementally. A `Table` is a cache of one step's results, by key.
import {
  applyClusterBounds,
  configurationTraits,
  type GatewayKey,
  gatewayOf,
  type Ir,
  isFastPathTableName,
  keyOfPart,
  parseResourceUseKey,
  parseVirtualHostKey,
  type Proxy,
  resourceUseKey,
  type RouteTable,
  routeTableKeyOf,
  virtualHostKeyOf,
  virtualHostName,
} from "../core/ir/index.ts";
import type { Graph, Table } from "../core/lib/index.ts";
import { withAddressFence } from "./clusters/address-fence.ts";
import { type BackendSettings, buildCluster, withBackendSettings, withWriteTimeout } from "./clusters/cluster.ts";
import { buildEndpoints } from "./clusters/endpoints.ts";
import { createFastPaths } from "./listeners/fast-paths.ts";
import { chainKey, createFilterChains } from "./listeners/filter-chains.ts";
import { createFilterSecrets, createTokenClusters } from "./filter-resources.ts";
import { hasLocalLimits, type LimitInstance } from "./filters/index.ts";
import { createListCandidates } from "./list-candidates.ts";
import { buildListener } from "./listeners/listener.ts";
import { createMeshBaseResources } from "./mesh/index.ts";
import { createProblems } from "./problems.ts";
import {
  type EncodedResource,
  equalBuilds,
  type ProxyResource,
  type ResourceBuild,
  resourceOf,
  type ResourceType,
  type XdsProblem,
} from "./resource.ts";
import {
  allTableNeeds,
  buildRouteTable,
  buildVirtualHost,
  type HostBuild,
  tableNeedsOf,
  withModuleFacts,
  withSharedListVariant,
} from "./route/index.ts";
import { buildGenericSecret, buildSecret } from "./secret.ts";
import { createSharedEntries } from "./listeners/shared-entries.ts";
import {
  createTableParts,
  scopedRoutesOf,
  sharedCountersOf,
  type TableParts,
  withSharedLimits,
} from "./split/index.ts";
import { createTableLimits, type TableLimits } from "./table-limits.ts";
import {
  buildExtensionGroup,
  createExtensionGroups,
  createTableModules,
  type ExtensionGroup,
  networkUsesOf,
} from "./traffic-extension/index.ts";
import { buildTrustBundle, createTrustBundles } from "./trust-bundle.ts";
import { createTunnels } from "./clusters/tunnels.ts";

/** All that proxies need, by type; keys are `resourceUseKey(proxy, resource name)`. */
export type XdsTables = { readonly [type in ResourceType]: Table<ProxyResource> } & {
  /** What was left out, or returns 500 instead, because Envoy would reject it. */
  readonly problems: Table<XdsProblem>;
  readonly limitsIn: TableLimits;
  readonly limitsOfHost: (key: string) => readonly LimitInstance[];
  readonly hostsOfPart: TableParts["hostsOf"];
  readonly buildPart: TableParts["build"];
  readonly modulesIn: ReturnType<typeof createTableModules>;
  /** The TrafficExtensions in each resource of type `extension`. */
  readonly extensionGroups: Table<ExtensionGroup>;
};

export type HostBuilds = { readonly hostBuilds: Table<HostBuild & { readonly table: RouteTable }> };

type XdsSettings = { readonly caFile?: string; readonly socketFolder?: string; readonly fencesExternalNames?: boolean };

/** Each part is encoded once, however many proxies and resources use it. The tables by proxy only look it up. */
export function createXdsTables(
  graph: Graph,
  ir: Ir,
  needsHost: (host: string) => boolean = () => true,
  { caFile, socketFolder, fencesExternalNames }: XdsSettings = {},
): XdsTables & HostBuilds {
  const createBuildTable = <B extends ResourceBuild>(
    type: ResourceType,
    keysOf: readonly Table<unknown>[],
    compute: (key: string) => B | undefined,
    equal: (left: B, right: B) => boolean = equalBuilds,
  ): Table<B> => graph.join(`xds ${type} builds`, { keysOf, compute, equal });

  const createResourceTable = (
    type: ResourceType,
    uses: readonly Table<unknown>[],
    encodedOf: (name: string, key: string) => EncodedResource | undefined,
  ): Table<ProxyResource> =>
    graph.join<ProxyResource>(`xds ${type}`, {
      keysOf: uses,
      compute: (key) => {
        const { proxy, name } = parseResourceUseKey(key);
        const encoded = encodedOf(name, key);
        return encoded && resourceOf(encoded, { proxy, type, name });
      },
      equal: (left, right) => left.version === right.version,
    });

  const { bundles, uses: bundleUses } = createTrustBundles(graph, ir);
  const { ofFilters, ofCollectors } = createFilterSecrets(graph, ir);
  const secrets = createBuildTable(
    "secret",
    [ir.secrets, bundles, ofFilters.values, ofCollectors.values],
    (name) =>
      mapDefined(ir.secrets.get(name), buildSecret) ??
      mapDefined(bundles.get(name), (pem) => buildTrustBundle(name, pem)) ??
      mapDefined(ofFilters.values.get(name) ?? ofCollectors.values.get(name), (value) =>
        buildGenericSecret(name, value),
      ),
  );
  // Dependents read only whether a secret is usable, so a new certificate does not rebuild them.
  const usableSecrets = graph.map("xds usable secrets", {
    from: secrets,
    compute: (build) => (build.encoded === undefined ? undefined : true),
  });
  const hasSecret = (name: string) => usableSecrets.get(name) ?? false;
  const clusters = createBuildTable("cluster", [ir.clusters], (name) =>
    mapDefined(ir.clusters.get(name), (cluster) => buildCluster(cluster, { hasSecret, caFile })),
  );
  const backendSettings: Table<BackendSettings, GatewayKey> = graph.map("xds backend settings", {
    from: ir.proxies,
    compute: (proxy) => backendSettingsOf(proxy),
  });
  const tunnels = createTunnels(graph, ir, socketFolder);
  function clusterFor(name: string, use: string): EncodedResource | undefined {
    const { proxy } = parseResourceUseKey(use);
    const settings = backendSettings.get(gatewayOf(proxy));
    const [shared, bounds] = [ir.clusters.get(name), ir.clusterBounds?.get(use)];
    const cluster = shared && bounds ? applyClusterBounds(shared, bounds) : shared;
    const encoded = (cluster && bounds ? buildCluster(cluster, { hasSecret, caFile }) : clusters.get(name))?.encoded;
    if (encoded === undefined || cluster === undefined) return encoded;
    const proxyCluster = tunnels.withTunnel(
      settings === undefined ? encoded : withBackendSettings(encoded, cluster, settings),
      use,
    );
    // The mesh has no external names.
    if (configurationTraits(proxy).parentKind === "Service") return proxyCluster;
    return withWriteTimeout(fencesExternalNames ? withAddressFence(proxyCluster, cluster) : proxyCluster, cluster);
  }
  const tokenClusters = createTokenClusters(graph, ir);
  const endpoints = createBuildTable("endpoint", [ir.clusters], (name) =>
    ir.clusters.get(name)?.endpoints.kind === "eds" && clusters.get(name)?.encoded !== undefined
      ? // A cluster without addresses must be told so, or it waits for them for ever.
        buildEndpoints(ir.endpoints.get(name) ?? { cluster: name, addresses: [] }, ir.clusters.get(name))
      : undefined,
  );
  const chains = createFilterChains(graph, ir.listeners, {
    routeTableName: (table) => ir.routeTables.get(table)?.name,
    scopedRoutes: (table) => mapDefined(ir.routeTables.get(table), scopedRoutesOf),
    hasSecret,
  });
  const listeners = createBuildTable(
    "listener",
    [ir.listeners],
    (key) => {
      const listener = ir.listeners.get(key);
      if (listener === undefined) return undefined;
      const build = buildListener(listener, (name) => chains.get(chainKey(key, name)));
      const guards = networkUsesOf(listener).flatMap(({ name, guardVersion }) => (guardVersion ? [name] : []));
      const encoded = build.encoded && guards.length > 0 ? { ...build.encoded, facts: { guards } } : build.encoded;
      return { ...build, encoded, use: resourceUseKey(listener.proxy, listener.name) };
    },
    (left, right) => left.use === right.use && equalBuilds(left, right),
  );
  // Lists the hosts that have limits, so that the tables below need no entry for the other hosts.
  const limitedHosts = graph.index("xds limited hosts", ir.virtualHosts, (host, key) =>
    hasLocalLimits(host) ? [key] : [],
  );
  const { limitsIn, limitsOfHost } = createTableLimits(graph, ir, limitedHosts);
  const { fastPaths, chainLimits } = createFastPaths(graph, ir);
  const { entries, hasListenerBackstops } = createSharedEntries(graph, ir, limitedHosts, fastPaths);
  // Hosts read only this of their table, so that it can be split without building them again.
  const tablesOfHosts = graph.map("xds tables of hosts", {
    from: ir.routeTables,
    compute: (table, key) => {
      const { split: _, hasLargeWildcards: __, ...whole } = table;
      return { table: whole, sharedCounters: sharedCountersOf(table, fastPaths.get(key)) };
    },
  });
  const virtualHosts = createBuildTable(
    "virtualHost",
    [ir.virtualHosts],
    (key) => {
      const host = ir.virtualHosts.get(key);
      const { table, sharedCounters = [] } = (host && tablesOfHosts.get(host.routeTable)) ?? {};
      if (host === undefined || table === undefined || !needsHost(host.host)) return undefined;
      const hasBackstops = host.filters !== undefined && hasListenerBackstops(host.proxy);
      const hostWithSharedLimits = withSharedLimits(host, sharedCounters);
      const fast = fastPaths.get(host.routeTable);
      return {
        ...buildVirtualHost(hostWithSharedLimits, table.name, table.routeAttributes, hasBackstops, fast),
        table,
      };
    },
    (left, right) => left.table.name === right.table.name && equalBuilds(left, right),
  );
  const extensionGroups = createExtensionGroups(graph, ir.listeners);
  const candidatesIn = createListCandidates(graph, virtualHosts);
  const meshBase = createMeshBaseResources(graph, ir.listeners);
  const modulesIn = createTableModules(graph, ir);
  const parts = createTableParts(graph, ir, { builds: virtualHosts, fastPaths, limitsOfHost, modulesIn });
  const hostsByNeed = graph.index("xds hosts by need", ir.virtualHosts, (host) =>
    [false, true].flatMap((isFast) => tableNeedsOf(host, isFast).map((need) => `${host.routeTable} ${isFast} ${need}`)),
  );
  // It changes only with the first host that has a need, and with the last.
  const tableNeeds = graph.join("xds needs of tables", { keysOf: [hostsByNeed], compute: () => true });
  const routeTables = createBuildTable("route", [ir.routeTables], (key) =>
    mapDefined(ir.routeTables.get(key), (table) => routeBuild(key, table)),
  );

  function routeBuild(key: string, table: RouteTable): ResourceBuild {
    const keys = table.discovery === "vhds" ? [] : [...(ir.virtualHostsOf.get(key) ?? [])].sort();
    const hosts = keys.flatMap((host) => virtualHosts.get(host)?.encoded ?? []);
    const modules = modulesIn(key);
    const needs = allTableNeeds.filter((need) => tableNeeds.get(`${key} ${isFastPathTableName(table.name)} ${need}`));
    const encoded = withSharedListVariant(
      buildRouteTable({ ...table, needs }, hosts, limitsIn(key), modules),
      candidatesIn(key),
    );
    return { encoded: withModuleFacts(encoded, modules), problems: [] };
  }

  // Indexes for tables whose keys differ from the resource names.
  const listenerUses = graph.index("xds listener uses", listeners, ({ use }) => [use]);
  const routeUses = graph.index("xds route uses", ir.routeTables, ({ proxy, name }) => [resourceUseKey(proxy, name)]);
  const hostUses = graph.index("xds virtualHost uses", virtualHosts, ({ table }, key) =>
    table.discovery === "vhds"
      ? [resourceUseKey(table.proxy, virtualHostName(table.name, parseVirtualHostKey(key).host))]
      : [],
  );

  return {
    cluster: createResourceTable(
      "cluster",
      [ir.clusterUses, tokenClusters, tunnels.cluster, meshBase.cluster],
      (name, use) =>
        clusterFor(name, use) ?? tokenClusters.get(use) ?? tunnels.cluster.get(use) ?? meshBase.cluster.get(use),
    ),
    endpoint: createResourceTable("endpoint", [ir.clusterUses], (name) => endpoints.get(name)?.encoded),
    secret: createResourceTable(
      "secret",
      [ir.secretUses, ofFilters.uses, ofCollectors.uses, ...bundleUses],
      (name) => secrets.get(name)?.encoded,
    ),
    extension: createResourceTable(
      "extension",
      [extensionGroups, entries, chainLimits, meshBase.extension],
      (name, key) =>
        mapDefined(extensionGroups.get(key), (group) => buildExtensionGroup(name, group)) ??
        entries.get(key) ??
        chainLimits.get(key) ??
        meshBase.extension.get(key),
    ),
    listener: createResourceTable("listener", [listenerUses, tunnels.listener], (_, key) => {
      const [first] = [...(listenerUses.get(key) ?? [])].sort();
      return first === undefined ? tunnels.listener.get(key) : listeners.get(first)?.encoded;
    }),
    route: createResourceTable("route", [routeUses, parts.encoded], (name, use) =>
      keyOfPart(name) ? parts.encoded.get(use) : routeTables.get(routeTableKeyOf(name))?.encoded,
    ),
    virtualHost: createResourceTable(
      "virtualHost",
      [hostUses],
      (name) => virtualHosts.get(virtualHostKeyOf(name))?.encoded,
    ),
    hostBuilds: virtualHosts,
    limitsIn,
    limitsOfHost,
    hostsOfPart: parts.hostsOf,
    buildPart: parts.build,
    modulesIn,
    extensionGroups,
    problems: createProblems(graph, {
      cluster: clusters,
      endpoint: endpoints,
      secret: secrets,
      listener: listeners,
      virtualHost: virtualHosts,
    }),
  };
}

/**
 * A proxy's own settings for its clusters. Undefined if it has none, and so can share its clusters with other proxies.
 */
function backendSettingsOf({ backendIdleTimeoutMs: idleTimeoutMs, clients }: Proxy): BackendSettings | undefined {
  const timeout = idleTimeoutMs === undefined ? undefined : { idleTimeoutMs };
  return clients?.keepsHeaderCase ? { ...timeout, keepsHeaderCase: true } : timeout;
}

const mapDefined = <T, R>(value: T | undefined, change: (value: T) => R): R | undefined =>
  value === undefined ? undefined : change(value);
