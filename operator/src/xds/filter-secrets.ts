import { filtersOfRoute, type Ir, useKey, type VirtualHost } from "../core/ir/index.ts";
import type { Graph, Sensitive, Table } from "../core/lib/index.ts";
import { secretsOf } from "../filters/index.ts";

export type FilterSecrets = {
  /** By name. */
  readonly values: Table<Sensitive>;
  /** By `useKey(proxy, name)`. */
  readonly uses: Table<unknown>;
};

const secretsIn = ({ filters = [], routes }: VirtualHost) =>
  [...filters, ...routes.flatMap(filtersOfRoute)].flatMap(secretsOf);

/** The secrets that filters name. A proxy gets only those of its own hosts. */
export function createFilterSecrets(graph: Graph, { virtualHosts }: Ir): FilterSecrets {
  const uses = graph.index("xds filter secret uses", virtualHosts, (host) =>
    secretsIn(host).map(({ name }) => useKey(host.proxy, name)),
  );
  const hosts = graph.index("xds filter secret hosts", virtualHosts, (host) => secretsIn(host).map(({ name }) => name));
  const values = graph.derive<Sensitive>("xds filter secrets", {
    keysOf: [hosts],
    compute: (name) => {
      const [first = ""] = hosts.get(name) ?? [];
      const host = virtualHosts.get(first);
      return host && secretsIn(host).find((secret) => secret.name === name)?.value;
    },
    equal: (left, right) => left.equals(right),
  });
  return { values, uses };
}
