// Finds ownership borders: hosts that `hostOwners` gives to other namespaces than the wildcard that covers them. If one
// team has a route for `*.example.com` and another owns `shop.example.com`, Envoy needs a virtual host for
// `shop.example.com` even while it has no routes, or else the wildcard's route would get its requests.
import { gatewayOf, parseRouteTableKey, parseVirtualHostKey, virtualHostKey } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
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
  /**
   * Of the routes that are attached to `wider`, at least those with a share in `host`. Undefined if that may be any.
   * With this, each team's host need not look at the wildcard routes of all other teams.
   */
  readonly routesSharing: (routeTable: string, host: string, wider: string) => readonly string[] | undefined;
};

const namespaceOfRoute = (route: string) => namespaceOf(parseRouteKey(route).key);

const isBounded = (attachment: AttachmentView | undefined) => attachment?.parents.some((parent) => parent.isBounded);

/** Stands in the place of the namespace for the routes that no list restricts. */
const unbounded = "";

export function createHostBorders(
  graph: Graph,
  attachments: Table<AttachmentView>,
  shares: HostShares,
  served: ServedHosts,
): HostBorders {
  const wildcardRoutes = graph.index("wildcardRoutesOfNamespace", attachments, (attachment, route) => {
    const namespace = isBounded(attachment) ? namespaceOfRoute(route) : unbounded;
    return attachment.parents
      .flatMap(({ listeners }) => listeners)
      .flatMap(({ routeTable, hosts }) =>
        hosts.filter(isWildcard).map((host) => `${namespace} ${virtualHostKey(routeTable, host)}`),
      );
  });
  const boundedWildcards = graph.index("boundedWildcards", wildcardRoutes, (_, key) => {
    const [namespace, hostKey = ""] = key.split(" ");
    return namespace === unbounded ? [] : [hostKey];
  });
  const borders = graph.map("bordersOfWildcard", {
    from: boundedWildcards,
    compute: (uses, hostKey): readonly string[] => {
      const namespaces = new Set([...uses].flatMap((use) => use.split(" ", 1)));
      const { routeTable, host: wildcard } = parseVirtualHostKey(hostKey);
      const { proxy, port } = parseRouteTableKey(routeTable);
      const gateway = gatewayOf(proxy);
      const hasCloserListener = (host: string) =>
        [host, ...widerHostnames(host)].some(
          (each) => !coversHostname(each, wildcard) && served.at(gateway, port, each).size,
        );
      return shares
        .bordersWithin(gateway, namespaces, wildcard)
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
      isBounded(attachments.get(route))
        ? shares.shareOf(gatewayOf(parseRouteTableKey(routeTable).proxy), namespaceOfRoute(route), host)
        : "all",
    routesSharing: (routeTable, host, wider) => {
      const sharers = isWildcard(wider)
        ? shares.sharersOf(gatewayOf(parseRouteTableKey(routeTable).proxy), host)
        : undefined;
      const hostKey = virtualHostKey(routeTable, wider);
      return (
        sharers && [unbounded, ...sharers].flatMap((each) => [...(wildcardRoutes.get(`${each} ${hostKey}`) ?? [])])
      );
    },
  };
}
