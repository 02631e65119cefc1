import { HTTPSProtocolType, ListenerReasonPortUnavailable, UDPProtocolType } from "@gatewright/crd-types/gateway/v1";
import type { ClientSettings, ProxyPort } from "../../core/ir/index.ts";
import { compareText, deepEqual, type Graph, type Table } from "../../core/lib/index.ts";
import type { Problem } from "../problem.ts";
import type { Placement } from "../inputs.ts";
import type { ListenerGroup } from "../views.ts";
import type { CheckedListener } from "./listener.ts";

/** The ports of the listeners that are valid and not in conflict, whether or not these ports can be bound. */
export function listenerPortsOf(
  listeners: readonly CheckedListener[],
  conflicts: ReadonlyMap<string, Problem>,
): readonly ProxyPort[] {
  const ports = listeners
    .filter(({ serves, name }) => serves && !conflicts.has(name))
    .map(({ port, protocol }): ProxyPort => ({ port, protocol: protocol === UDPProtocolType ? "UDP" : "TCP" }));
  return ports
    .filter((one, index) => ports.findIndex((other) => deepEqual(one, other)) === index)
    .toSorted(comparePorts);
}

const comparePorts = (left: ProxyPort, right: ProxyPort): number =>
  left.port - right.port || compareText(left.protocol, right.protocol);

/** All ports of a Gateway and its ListenerSets, by Gateway key. Changes only when a port gets its first listener or loses its last. */
export function createGatewayPorts(graph: Graph, groups: Table<ListenerGroup>): Table<readonly ProxyPort[]> {
  const claimed = graph.index("claimedPorts", groups, ({ gateway, ports }) =>
    ports.map(({ protocol, port }) => `${gateway} ${protocol} ${port}`),
  );
  const byGateway = graph.index("portsOfGateway", claimed, (_, key) => key.split(" ").slice(0, 1));
  return graph.map("ports", {
    from: byGateway,
    compute: (keys): readonly ProxyPort[] => [...keys].map(parsePort).toSorted(comparePorts),
  });
}

/** The ports of `createGatewayPorts`, together with the UDP ports that HTTP/3 needs. */
export function createPortsWithHttp3(
  graph: Graph,
  ports: Table<readonly ProxyPort[]>,
  groups: Table<ListenerGroup>,
  clientSettings: Table<ClientSettings>,
): Table<readonly ProxyPort[]> {
  const https = graph.index("httpsPorts", groups, (group) =>
    group.listeners.flatMap(({ protocol, port }) => (protocol === HTTPSProtocolType ? `${group.gateway} ${port}` : [])),
  );
  return graph.map("portsWithHttp3", {
    from: ports,
    compute: (listenerPorts, gateway): readonly ProxyPort[] => {
      const { http3, proxyProtocol } = clientSettings.get(gateway) ?? {};
      if (http3 === undefined || proxyProtocol === "required") return listenerPorts;
      const free = listenerPorts.filter(
        ({ port }) => !listenerPorts.some((each) => each.port === port && each.protocol === "UDP"),
      );
      const added = free.filter(({ port }) => https.get(`${gateway} ${port}`));
      return [
        ...listenerPorts,
        ...added.map(({ port }) => ({ port, protocol: "UDP", isForHttp3: true }) as const),
      ].toSorted(comparePorts);
    },
  });
}

function parsePort(key: string): ProxyPort {
  const [, protocol, port] = key.split(" ");
  return { port: Number(port), protocol: protocol === "UDP" ? "UDP" : "TCP" };
}

export function unavailablePortProblem(port: number, placement: Placement | undefined): Problem | undefined {
  const message =
    placement?.unavailablePorts?.get(port) ??
    (placement?.onlyPorts?.includes(port) === false
      ? "Envoys in the host network can use a new port only after all of them have been replaced"
      : undefined);
  return message === undefined
    ? undefined
    : { reason: ListenerReasonPortUnavailable, message: `port ${port} cannot be bound: ${message}` };
}
