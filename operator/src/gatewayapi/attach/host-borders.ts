// Finds ownership borders: hosts that `hostOwners` gives to other namespaces than the wildcard that covers them. If one
// team has a route for `*.example.com` and another owns `shop.example.com`, Envoy needs a virtual host for
// `shop.example.com` even while it has no routes, or else the wildcard's route would get its requests.
import { gatewayOf, parseRouteTableKey, parseVirtualHostKey, virtualHostKey } from "../../core/ir/index.ts";
import { type Graph, namespaceOf, type Table } from "../../core/lib/index.ts";
import { parseRouteKey } from "../route-objects.ts";
import type { AttachmentView } from "../views.ts";
import type { HostShares } from "./share-tables.ts";
import { coversHostname, isWildcard, widerHostnames } from "./hostnames.ts";
import type { HostShare } from "./host-share.ts";
import type { ServedHosts } from "./served-hosts.ts";

export type HostBorders = {
  /** The borders, by `virtualHostKey`. */
  readonly hosts: Table<unknown>;
  /** The same hosts for one route table. */
  readonly hostsIn: (routeTable: string) => readonly string[];
  /** The paths of a host that an attached route may use: all, or some prefixes. `route` is a `routeKey`. */
  readonly shareOf: (route: string, routeTable: string, host: string) => HostShare;
};

const namespaceOfRoute = (route: string) => namespaceOf(parseRouteKey(route).key);

export function createHostBorders(
  graph: Graph,
  attachments: Table<AttachmentView>,
  shares: HostShares,
  served: ServedHosts,
): HostBorders {
  const wildcards = graph.index("boundedWildcards", attachments, ({ parents }, route) =>
    parents
      .flatMap(({ isBounded, listeners }) => (isBounded ? listeners : []))
      .flatMap(({ routeTable, hosts }) =>
        hosts.filter(isWildcard).map((host) => `${namespaceOfRoute(route)} ${virtualHostKey(routeTable, host)}`),
      ),
  );
  const borders = graph.join("bordersOfWildcard", {
    keysOf: [wildcards],
    compute: (key): readonly string[] => {
      const [namespace = "", hostKey = ""] = key.split(" ");
      const { routeTable, host: wildcard } = parseVirtualHostKey(hostKey);
      const { proxy, port } = parseRouteTableKey(routeTable);
      const gateway = gatewayOf(proxy);
      const hasCloserListener = (host: string) =>
        [host, ...widerHostnames(host)].some(
          (each) => !coversHostname(each, wildcard) && served.at(gateway, port, each).size,
        );
      return shares
        .bordersWithin(gateway, namespace, wildcard)
        .filter((host) => !hasCloserListener(host))
        .map((host) => virtualHostKey(routeTable, host));
    },
  });
  const hosts = graph.index("borderHosts", borders, (keys) => keys);
  const byRouteTable = graph.index("borderHostsOfTable", hosts, (_, key) => [parseVirtualHostKey(key).routeTable]);
  return {
    hosts,
    hostsIn: (routeTable) => [...(byRouteTable.get(routeTable) ?? [])].map((key) => parseVirtualHostKey(key).host),
    shareOf: (route, routeTable, host) =>
      attachments.get(route)?.parents.some(({ isBounded }) => isBounded)
        ? shares.shareOf(gatewayOf(parseRouteTableKey(routeTable).proxy), namespaceOfRoute(route), host)
        : "all",
  };
}
