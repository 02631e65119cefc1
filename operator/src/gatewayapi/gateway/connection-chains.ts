// Builds the L4 filter chains of TCP and TLS listeners, and the proxy of UDP ones, from the routes that win each host.
import { TLSProtocolType, UDPProtocolType } from "@gatewright/crd-types/gateway/v1";
import { type FilterChain, gatewayOf, parseRouteTableKey, type TcpProxy, type UdpProxy } from "../../core/ir/index.ts";
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import { anyHost, compareSpecificity, type HostBorders, isHttp, widerHostnames } from "../attach/index.ts";
import { parseRouteKey } from "../route-objects.ts";
import { type RequiredGuards, targetWithCertificate } from "../routes/index.ts";
import type { GatewaySide, ListenerView, RulesView } from "../views.ts";
import { downstreamTlsOf } from "./listener-view.ts";

/**
 * Returns the stub routes that replace a route which exceeds its namespace's quota of configuration. Undefined for any
 * other route.
 */
export type StubRouteLookup = (routeKey: string, gateway: string, isCopy: boolean) => readonly unknown[] | undefined;

type ConnectionChainSources = Pick<GatewaySide, "attachments" | "clientCertificates"> & {
  readonly rules: Table<RulesView>;
  readonly guards?: Pick<RequiredGuards, "closedAt">;
  readonly standInsAt?: StubRouteLookup;
  readonly borders?: HostBorders;
};

export type ConnectionChains = {
  readonly chainsOf: (listener: ListenerView) => readonly FilterChain[];
  /** The destination of a UDP listener's datagrams. */
  readonly datagramsOf: (listener: ListenerView) => UdpProxy | undefined;
};

type ConnectionCandidate = {
  readonly stated: string;
  readonly createdAt: string;
  readonly key: string;
  readonly tcp: TcpProxy;
  readonly reencrypted: TcpProxy;
  readonly udp?: UdpProxy;
  readonly isOverBudget?: true;
};

const noBackends: TcpProxy = { backends: [], failingWeight: 0 };

/** A route that lacks a required filter or exceeds its quota keeps its hosts, so no other gets its connections. */
const refusingProxies = { tcp: noBackends, reencrypted: noBackends, udp: {} };

export function createConnectionChains(
  graph: Graph,
  { attachments, clientCertificates, rules, guards, standInsAt, borders }: ConnectionChainSources,
): ConnectionChains {
  const routesOf = graph.index("connectionRoutes", attachments, ({ parents }, key) => {
    const { kind } = parseRouteKey(key);
    if (kind === "HTTPRoute" || kind === "GRPCRoute") return [];
    return parents.flatMap(({ listeners }) => listeners.map(({ routeTable }) => routeTable));
  });

  function refusalFor(route: string, table: string, host: string) {
    if (standInsAt?.(route, gatewayOf(parseRouteTableKey(table).proxy), false))
      return { ...refusingProxies, isOverBudget: true as const };
    return guards?.closedAt(route, table, host).length ? refusingProxies : undefined;
  }

  /** The routes that are attached to each host of a listener. */
  function candidatesOf(routeTable: string): ReadonlyMap<string, readonly ConnectionCandidate[]> {
    const candidates = new Map<string, ConnectionCandidate[]>();
    for (const routeKey of routesOf.get(routeTable) ?? []) {
      const view = rules.get(routeKey);
      if (view?.tcp === undefined && view?.udp === undefined) continue;
      const { createdAt, tcp = noBackends, reencrypted = tcp, udp } = view;
      for (const { listeners } of attachments.get(routeKey)?.parents ?? [])
        for (const listener of listeners) {
          if (listener.routeTable !== routeTable) continue;
          for (const [index, host] of listener.hosts.entries()) {
            const candidate = {
              stated: listener.statedHosts[index] ?? host,
              createdAt,
              key: routeKey,
              tcp,
              reencrypted,
              ...(udp && { udp }),
              ...refusalFor(routeKey, routeTable, host),
            };
            if (candidates.get(host)?.push(candidate) === undefined) candidates.set(host, [candidate]);
          }
        }
    }
    return candidates;
  }

  /** The route that serves each host of a listener: the most specific hostname wins, then the oldest route. */
  function servingRoutesByHost(routeTable: string): ReadonlyMap<string, ConnectionCandidate | undefined> {
    const candidates = candidatesOf(routeTable);
    const byRoute = new Map([...candidates].map(([host, all]) => [host, Map.groupBy(all, ({ key }) => key)]));
    const candidatesFor = (host: string, stated: string) =>
      borders?.routesSharing(routeTable, host, stated)?.flatMap((key) => byRoute.get(stated)?.get(key) ?? []) ??
      candidates.get(stated) ??
      [];
    const servingRouteOf = (host: string) =>
      [host, ...widerHostnames(host)]
        .flatMap((hostname) => candidatesFor(host, hostname))
        .filter(({ key }) => (borders?.shareOf(key, routeTable, host) ?? "all") === "all")
        .toSorted(compareL4Routes)[0];
    return new Map(
      [...candidates.keys(), ...(borders?.hostsIn(routeTable) ?? [])].map((host) => [host, servingRouteOf(host)]),
    );
  }

  function chainsOf(listener: ListenerView): readonly FilterChain[] {
    const { protocol, id, routeTable, hostname = anyHost } = listener;
    if (routeTable === undefined || isHttp(protocol) || protocol === UDPProtocolType) return [];
    const winners = servingRoutesByHost(routeTable);
    // Connections for this listener's host must not fall through to a wider listener, even without a route.
    const hosts = new Set([hostname, ...winners.keys()]);
    return [...hosts].toSorted().map((host): FilterChain => {
      // The hosts of a route that is over its budget must not cost a copy of the listener's address lists.
      const winner = winners.get(host)?.isOverBudget ? undefined : winners.get(host);
      const tcp = winner ? withAddressLists(listener, winner.tcp) : noBackends;
      const certificate = clientCertificates.get(gatewayOf(parseRouteTableKey(routeTable).proxy));
      if (protocol !== TLSProtocolType)
        return { name: id, serverNames: [], tcp: tcpWithClientCertificate(tcp, certificate) };
      const chain = { name: `${id}/${host}`, serverNames: host === anyHost ? [] : [host] };
      const { passthrough = false } = listener;
      if (passthrough) return { ...chain, tcp, passthrough: true };
      return {
        ...chain,
        tcp: tcpWithClientCertificate(
          winner ? withAddressLists(listener, winner.reencrypted) : noBackends,
          certificate,
        ),
        tls: downstreamTlsOf(listener, []),
      };
    });
  }

  return {
    chainsOf,
    datagramsOf: (listener) =>
      listener.protocol === UDPProtocolType && listener.routeTable !== undefined
        ? withAddressLists(listener, servingRoutesByHost(listener.routeTable).get(anyHost)?.udp ?? {})
        : undefined,
  };
}

/** Puts the address lists of a listener before those of its route. */
function withAddressLists<Proxy extends TcpProxy | UdpProxy>({ addressLists }: ListenerView, proxy: Proxy): Proxy {
  if (addressLists === undefined) return proxy;
  return { ...proxy, addressLists: proxy.addressLists ? [...addressLists, ...proxy.addressLists] : addressLists };
}

const tcpWithClientCertificate = ({ backends, ...rest }: TcpProxy, certificate: string | undefined): TcpProxy => ({
  backends: backends.map((backend) => targetWithCertificate(backend, certificate)),
  ...rest,
});

type CandidateRank = Pick<ConnectionCandidate, "stated" | "createdAt" | "key">;

export const compareL4Routes = (left: CandidateRank, right: CandidateRank): number =>
  compareSpecificity(left.stated, right.stated) ||
  compareText(left.createdAt, right.createdAt) ||
  compareText(left.key, right.key);
