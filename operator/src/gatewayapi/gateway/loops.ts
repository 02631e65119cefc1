// Finds the backends that may lead back to their own Gateway. Only their requests get the loop counter, which has a
// cost. Such a backend is not a mistake in itself: a rule may rewrite the host, and pass the Gateway a second time.
import { type Cluster, failoverMemberClusters, type Ir, keyOfOrigin, type Proxy } from "../../core/ir/index.ts";
import type { Table } from "../../core/lib/index.ts";
import type { TranslationInputs } from "../inputs.ts";

export type LoopSources = Pick<Ir, "clusters" | "endpoints" | "listeners"> & {
  readonly proxies: Table<Pick<Proxy, "ports">>;
};

export function createLoopFinder(
  { store, placements }: TranslationInputs,
  { proxies, clusters, endpoints, listeners }: LoopSources,
) {
  /** Where a cluster leads, unless that is to the pods of an application. */
  function destinationsOf(
    cluster: Cluster | undefined,
  ): readonly { readonly address: string; readonly port: number; readonly isEnvoy?: true }[] {
    if (cluster === undefined) return [];
    const { name, origin, endpoints: source } = cluster;
    if (source.kind === "dns") return [{ address: source.hostname, port: source.port }];
    if (source.kind !== "eds")
      return (source.kind === "attempts" ? source.clusters : failoverMemberClusters(cluster)).flatMap((each) =>
        destinationsOf(clusters.get(each)),
      );
    const service = origin.kind === "Service" ? store.objects.Service.get(keyOfOrigin(origin)) : undefined;
    const labels = Object.keys(service?.spec?.selector ?? {});
    const isEnvoy = labels.includes("gateway.networking.k8s.io/gateway-name");
    const addresses = isEnvoy || labels.length === 0 ? (endpoints.get(name)?.addresses ?? []) : [];
    return isEnvoy ? addresses.map((each) => ({ ...each, isEnvoy })) : addresses;
  }

  /** `users` are the keys of the hosts or listeners that use the cluster. */
  return function mayLoop(gateway: string, cluster: Cluster, users: ReadonlySet<string>): boolean {
    const destinations = destinationsOf(cluster);
    const placement = destinations.length > 0 ? placements.get(gateway) : undefined;
    if (placement === undefined) return false;
    const destinationsAtPorts = (ports: readonly { readonly port: number }[] = []) =>
      destinations.filter((each) =>
        ports.some(({ port }) => each.port === port || each.port === placement.bind(port).port),
      );
    // A name or an address may belong to a load balancer in front of the Gateway, so the port decides.
    if (cluster.protocol !== "tcp") return destinationsAtPorts(proxies.get(gateway)?.ports).length > 0;
    // A TCP connection cannot carry a loop counter, so we can only limit the number of connections. We do that only if
    // they lead back to the same listener.
    return destinationsAtPorts([...users].flatMap((key) => listeners.get(key) ?? [])).some(
      ({ address, isEnvoy }) => isEnvoy ?? placement.addresses.some(({ value }) => value === address),
    );
  };
}
