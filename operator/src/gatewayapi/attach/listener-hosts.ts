// Finds the virtual hosts that exist even without routes: reserved ones keep a listener's hostname from wider
// listeners, and misdirected ones return 421 for the hosts of other HTTPS listeners.
import { HTTPSProtocolType } from "@gatewright/crd-types/gateway/v1";
import { virtualHostKey } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { ListenerGroup, ListenerView } from "../views.ts";
import { isHttp } from "./kinds.ts";
import { anyHost } from "./hostnames.ts";
import type { ServedHosts } from "./served-hosts.ts";

export type ListenerHosts = {
  readonly reservedHosts: Table<ReadonlySet<string>>;
  readonly misdirectedHosts: Table<ReadonlySet<string>>;
};

/**
 * Up to this many hostnames on a port, each HTTPS listener lists the hosts of the other listeners as misdirected (421).
 * These lists take quadratic space. So beyond this number, which only ListenerSets reach, a listener treats every host
 * but its own as misdirected, even a host that no listener has.
 */
const maxListedHostnames = 64;

export function createListenerHosts(graph: Graph, groups: Table<ListenerGroup>, served: ServedHosts): ListenerHosts {
  const onPort = graph.index("httpsGroupsOfPort", groups, ({ gateway, listeners }) =>
    listeners.filter(isServedHttps).map(({ port }) => portKey(gateway, port)),
  );
  const misdirected = graph.map("misdirectedHostsOfPort", {
    from: onPort,
    compute: (parents, key): readonly string[] => {
      const { gateway, port } = parsePortKey(key);
      const portListeners = [...parents].flatMap(
        (parent) =>
          groups.get(parent)?.listeners.filter((listener) => isServedHttps(listener) && listener.port === port) ?? [],
      );
      const isListed = served.countWithin(gateway, port, anyHost) < maxListedHostnames;
      const portHostnames = isListed ? [...served.within(gateway, port, anyHost)] : [];
      if (!isListed || served.at(gateway, port, anyHost).size > 0) portHostnames.push(anyHost);
      // A copy of a listener has its route table.
      const ownHostKeys = new Set(
        portListeners.map(({ routeTable = "", hostname = anyHost }) => virtualHostKey(routeTable, hostname)),
      );
      return portListeners
        .filter(({ isCopy }) => !isCopy)
        .flatMap(({ routeTable = "", hostname = anyHost }) => {
          const others = isListed ? portHostnames : [...served.within(gateway, port, hostname), ...portHostnames];
          return others.map((other) => virtualHostKey(routeTable, other)).filter((each) => !ownHostKeys.has(each));
        })
        .toSorted();
    },
  });
  return {
    reservedHosts: graph.index("reservedHosts", groups, ({ listeners }) => listeners.flatMap(reservedHostKeysOf)),
    misdirectedHosts: graph.index("misdirectedHosts", misdirected, (keys) => keys),
  };
}

const isServedHttps = ({ programmable, protocol, routeTable }: ListenerView): boolean =>
  programmable && protocol === HTTPSProtocolType && routeTable !== undefined;

const portKey = (gateway: string, port: number): string => `${gateway} ${port}`;

function parsePortKey(key: string): { readonly gateway: string; readonly port: number } {
  const [gateway = "", port = ""] = key.split(" ");
  return { gateway, port: Number(port) };
}

function reservedHostKeysOf({
  programmable,
  closesHost,
  protocol,
  hostname = anyHost,
  routeTable,
  filters = [],
}: ListenerView): readonly string[] {
  // A request passes the filters of its listener only if it matches a virtual host, so unknown hosts need one too.
  const needsHost = hostname !== anyHost || filters.length > 0;
  return (programmable || closesHost) && isHttp(protocol) && needsHost && routeTable !== undefined
    ? [virtualHostKey(routeTable, hostname)]
    : [];
}
