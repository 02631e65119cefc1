import { fromJsonString } from "@bufbuild/protobuf";
import { AnySchema } from "@bufbuild/protobuf/wkt";
import {
  type Cluster,
  type Endpoints,
  type ExtensionConfig,
  type Ir,
  type Listener,
  listenerKey,
  parseResourceUseKey,
  type Proxy,
  type RequestFilter,
  resourceUseKey,
  type RouteTable,
  routeTableKeyOf,
  type TlsCertificate,
  type VirtualHost,
  virtualHostKey,
} from "../../operator/src/core/ir/index.ts";
import { createClusterUses } from "../../operator/src/gatewayapi/gateway/index.ts";
import { clusterNamesOf, clustersCalledBy } from "../../operator/src/gatewayapi/routes/index.ts";
import { deepEqual, type Graph, isFields, Sensitive, type SourceTable } from "../../operator/src/core/lib/index.ts";
import { protoRegistry } from "../../operator/src/core/proto/index.ts";

/** The IR as plain lists, from which keys and uses are derived. */
export type IrFragment = {
  readonly listeners?: readonly Listener[];
  readonly routeTables?: readonly RouteTable[];
  readonly virtualHosts?: readonly VirtualHost[];
  readonly clusters?: readonly Cluster[];
  readonly endpoints?: readonly Endpoints[];
  readonly secrets?: readonly TlsCertificate[];
};

/** An IR whose tables are set as a whole, in place of translation. */
export function createIrSources(graph: Graph): { readonly ir: Ir; readonly apply: (fragment: IrFragment) => void } {
  const source = <V>(name: string) => graph.source<V>(name, deepEqual);
  const listeners = source<Listener>("listeners");
  const routeTables = source<RouteTable>("routeTables");
  const virtualHosts = source<VirtualHost>("virtualHosts");
  const clusters = source<Cluster>("clusters");
  const endpoints = source<Endpoints>("endpoints");
  const secrets = source<TlsCertificate>("secrets");
  const clusterUses = createClusterUses(
    graph,
    graph.index("hostClusterUses", virtualHosts, (host) =>
      clustersOf(host).map((name) => resourceUseKey(host.proxy, name)),
    ),
    listeners,
  );
  const shownCertificates = graph.join<string>("shownCertificates", {
    keysOf: [clusterUses],
    compute: (key) => {
      const { proxy, name } = parseResourceUseKey(key);
      const shown = clusters.get(name)?.tls?.clientCertificate;
      return shown === undefined ? undefined : resourceUseKey(proxy, shown);
    },
  });
  const usesByListeners = graph.index("secretUsesByListeners", listeners, ({ proxy, filterChains }) =>
    filterChains.flatMap(({ tls }) => (tls?.certificates ?? []).map((name) => resourceUseKey(proxy, name))),
  );
  const usesByClusters = graph.index("secretUsesByClusters", shownCertificates, (use) => [use]);
  const ir: Ir = {
    proxies: source<Proxy>("proxies"),
    listeners,
    routeTables,
    virtualHosts,
    virtualHostsOf: graph.index("virtualHostsOf", virtualHosts, ({ routeTable }) => [routeTable]),
    clusters,
    endpoints,
    clusterUses,
    secrets,
    secretUses: graph.join<ReadonlySet<string>>("secretUses", {
      keysOf: [usesByListeners, usesByClusters],
      compute: (key) => usesByListeners.get(key) ?? usesByClusters.get(key),
      equal: Object.is,
    }),
  };
  const apply = (fragment: IrFragment) => {
    replace(listeners, fragment.listeners, ({ proxy, port }) => listenerKey(proxy, port));
    replace(routeTables, fragment.routeTables, ({ name }) => routeTableKeyOf(name));
    replace(virtualHosts, fragment.virtualHosts, ({ routeTable, host }) => virtualHostKey(routeTable, host));
    replace(clusters, fragment.clusters, ({ name }) => name);
    replace(endpoints, fragment.endpoints, ({ cluster }) => cluster);
    replace(secrets, fragment.secrets, ({ name }) => name);
  };
  return { ir, apply };
}

function replace<V>(source: SourceTable<V>, values: readonly V[] | undefined, keyOf: (value: V) => string): void {
  const wanted = new Map(values?.map((value) => [keyOf(value), value]));
  for (const key of Array.from(source.keys())) if (!wanted.has(key)) source.set(key, undefined);
  for (const [key, value] of wanted) source.set(key, value);
}

const clustersOf = ({ routes, filters = [] }: VirtualHost): readonly string[] => [
  ...routes.flatMap(clusterNamesOf),
  ...clustersCalledBy(filters),
];

/** Converts a fragment from YAML, where private keys are plain strings and extension configurations are JSON with `@type`. */
export function parseIrFragment(json: IrFragment): IrFragment {
  const virtualHosts = json.virtualHosts?.map((host) => ({
    ...host,
    routes: host.routes.map((route) => ({
      ...route,
      ...(route.filters && { filters: route.filters.map(parseFilter) }),
    })),
    ...(host.filters && { filters: host.filters.map(parseFilter) }),
  }));
  const secrets = json.secrets?.map((secret) => ({ ...secret, privateKey: new Sensitive(String(secret.privateKey)) }));
  return {
    ...json,
    ...(virtualHosts && { virtualHosts }),
    ...(secrets && { secrets }),
  };
}

const parseFilter = (filter: RequestFilter): RequestFilter =>
  isFields(filter.config) && "@type" in filter.config ? { ...filter, config: extensionConfig(filter.config) } : filter;

function extensionConfig(config: unknown): ExtensionConfig {
  const any = fromJsonString(AnySchema, JSON.stringify(config), { registry: protoRegistry() });
  return { typeUrl: any.typeUrl, value: any.value };
}
