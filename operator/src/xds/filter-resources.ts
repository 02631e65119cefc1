// Collects the SDS secrets and the OAuth token clusters that HTTP filters and telemetry collectors refer to.
import {
  filtersOfHost,
  type Ir,
  type Listener,
  parseResourceUseKey,
  resourceUseKey,
  type VirtualHost,
} from "../core/ir/index.ts";
import type { Graph, Sensitive, Table } from "../core/lib/index.ts";
import { filterSecretsOf, tokenClusterOf } from "../filters/index.ts";
import { buildTokenCluster } from "./provider-calls.ts";
import type { EncodedResource } from "./resource.ts";

export type FilterSecrets = {
  /** Keyed by name. */
  readonly values: Table<Sensitive>;
  /** Keyed by `resourceUseKey(proxy, name)`. */
  readonly uses: Table<unknown>;
};

const secretsIn = (host: VirtualHost) => filtersOfHost(host).flatMap(filterSecretsOf);

const tokenClustersIn = (host: VirtualHost) => filtersOfHost(host).flatMap((filter) => tokenClusterOf(filter) ?? []);

export const credentialsOfCollectors = ({ accessLog, filterChains }: Listener) =>
  [accessLog, ...filterChains.map(({ http }) => http?.tracing)].flatMap((each) => each?.collector?.credentials ?? []);

const secretsOfCollectors = (listener: Listener) => credentialsOfCollectors(listener).flatMap(filterSecretsOf);

/** The secrets that filters name. A proxy gets only those of its own hosts and collectors. */
export const createFilterSecrets = (graph: Graph, { virtualHosts, listeners }: Ir) => ({
  ofFilters: createSecretTables(graph, "filter", virtualHosts, secretsIn),
  ofCollectors: createSecretTables(graph, "collector", listeners, secretsOfCollectors),
});

function createSecretTables<User extends Pick<Listener, "proxy">>(
  graph: Graph,
  kind: string,
  users: Table<User>,
  secretsUsedBy: (user: User) => ReturnType<typeof filterSecretsOf>,
): FilterSecrets {
  const uses = graph.index(`xds ${kind} secret uses`, users, (user) =>
    secretsUsedBy(user).map(({ name }) => resourceUseKey(user.proxy, name)),
  );
  const values = graph.map(`xds ${kind} secrets`, {
    from: graph.index(`xds ${kind} secret users`, users, (user) => secretsUsedBy(user).map(({ name }) => name)),
    compute: ([first = ""], name): Sensitive | undefined => {
      const user = users.get(first);
      return user && secretsUsedBy(user).find((secret) => secret.name === name)?.value;
    },
    equal: (left, right) => left.equals(right),
  });
  return { values, uses };
}

/** The clusters through which filters get tokens, by `resourceUseKey(proxy, name)`. */
export function createTokenClusters(graph: Graph, { virtualHosts }: Ir): Table<EncodedResource> {
  const uses = graph.index("xds token cluster uses", virtualHosts, (host) =>
    tokenClustersIn(host).map(({ name }) => resourceUseKey(host.proxy, name)),
  );
  return graph.map("xds token clusters", {
    from: uses,
    compute: (hostKeys, key): EncodedResource | undefined => {
      const [first = ""] = hostKeys;
      const host = virtualHosts.get(first);
      const cluster = host && tokenClustersIn(host).find(({ name }) => name === parseResourceUseKey(key).name);
      return cluster && buildTokenCluster(cluster);
    },
    equal: (left, right) => left.version === right.version,
  });
}
