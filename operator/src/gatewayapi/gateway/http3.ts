// Decides which listeners serve HTTP/3.
//
// The QUIC listener has copies of the port's chains, which name the same tables, stages and secrets, so an edit reaches
// both protocols at once. QUIC has no PROXY header, and network filters do not see its data, so listeners that need
// either get no HTTP/3. A UDP listener keeps its port, since a setting of the class must not take it from a Gateway.
// `alt-svc` is in the route table, whose changes drain nothing. UDP joins the Gateway's load balancer where it can,
// because a second one costs money and has another address.
//
// Envoy's QUIC rejects an Ed25519 certificate, and the rejection also affects TCP. A draining QUIC chain still names
// its Secret, so such certificates are sent under a name of their own.
import { ListenerReasonPortUnavailable, ListenerReasonProtocolConflict } from "@gatewright/crd-types/gateway/v1";
import {
  ed25519NameSuffix,
  type FilterChain,
  gatewayOf,
  hasNetworkExtensions,
  type Listener,
  listenerKey,
  parseRouteTableKey,
  type Proxy,
  type RouteTable,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import type { Problem } from "../problem.ts";

/** HTTP/3 for an HTTPS listener. */
export type Http3View =
  /** HTTP/3 is served. `authority` is where clients find it: a port such as `:443`, with or without a host. */
  | { readonly kind: "served"; readonly authority: string }
  | { readonly kind: "pending"; readonly message: string }
  | { readonly kind: "refused"; readonly problem: Problem };

export type Http3 = {
  /** The QUIC listeners, by `listenerKey`. */
  readonly listeners: Table<Listener>;
  /** Keyed by the key of the route table of each HTTPS listener whose Gateway has enabled HTTP/3. */
  readonly views: Table<Http3View>;
};

const refused = (reason: string, message: string): Http3View => ({
  kind: "refused",
  problem: { reason, message: `HTTP/3 is not served: ${message}` },
});

const isHttps = ({ http, tls }: FilterChain): boolean => http !== undefined && tls !== undefined;

/**
 * Adds a QUIC listener beside each listener of `tcpListeners` that has HTTPS chains, unless QUIC would bypass something
 * that guards them.
 */
export function createHttp3(
  graph: Graph,
  { placements, refusedListeners }: TranslationInputs,
  tcpListeners: Table<Listener>,
  proxies: Table<Proxy>,
): Http3 {
  function portRefusal(listener: Listener): Http3View | undefined {
    const { proxy, port, clients } = listener;
    if (clients?.proxyProtocol === "required")
      return refused("Unsupported", "clients.proxyProtocol is Required, and QUIC has no PROXY header");
    if (hasNetworkExtensions(listener.extensions))
      return refused("Unsupported", `port ${port} has a TrafficExtension for connections, which QUIC would bypass`);
    return proxies.get(gatewayOf(proxy))?.ports.some((each) => each.port === port && each.isForHttp3)
      ? undefined
      : refused(ListenerReasonProtocolConflict, `a UDP listener has port ${port}`);
  }

  function chainRefusal({ tls }: FilterChain, { clients }: Listener): Http3View | undefined {
    if (tls?.certificates.some((name) => name.endsWith(ed25519NameSuffix)))
      return refused("Unsupported", "a certificate has an Ed25519 key, and Envoy's QUIC needs RSA or ECDSA");
    const { minVersion, maxVersion = minVersion === "1.3" ? "1.3" : clients?.tls?.maxVersion } = tls?.parameters ?? {};
    return maxVersion === undefined || maxVersion === "1.3"
      ? undefined
      : refused("Unsupported", `HTTP/3 needs TLS 1.3, and the newest version allowed is ${maxVersion}`);
  }

  function viewOfPort({ proxy, port, bind, clients }: Listener): Http3View {
    const rejection = refusedListeners.get(listenerKey(proxy, port, "quic"));
    if (rejection !== undefined)
      return refused(ListenerReasonPortUnavailable, `Envoy rejected the QUIC listener: ${rejection.message}`);
    const publicPorts = placements.get(gatewayOf(proxy))?.publicUdp ?? { [port]: { kind: "open", port: bind.port } };
    const publicPort = publicPorts[port];
    if (publicPort === undefined || publicPort.kind === "pending")
      return { kind: "pending", message: `no Service has an address for UDP port ${port} yet` };
    if (publicPort.kind === "closed") return refused(ListenerReasonPortUnavailable, publicPort.message);
    const { host = "" } = publicPort;
    const authority = `${host.includes(":") ? `[${host}]` : host}:${clients?.http3?.advertisedPort ?? publicPort.port}`;
    return { kind: "served", authority };
  }

  const desiredQuicPorts = graph.index("http3Ports", tcpListeners, ({ proxy, port, clients, filterChains }) =>
    clients?.http3 && filterChains.some(isHttps) ? [listenerKey(proxy, port, "quic")] : [],
  );
  const tcpListenerOf = (key: string) => tcpListeners.get([...(desiredQuicPorts.get(key) ?? [])][0] ?? "");

  const listeners = graph.join<Listener>("quicListeners", {
    keysOf: [desiredQuicPorts],
    compute: (key) => {
      const tcpListener = tcpListenerOf(key);
      if (tcpListener === undefined || portRefusal(tcpListener) !== undefined) return undefined;
      const { extensions: _extensions, awaits: _awaits, ...shared } = tcpListener;
      const filterChains = tcpListener.filterChains.filter(
        (chain) => isHttps(chain) && !chainRefusal(chain, tcpListener),
      );
      return filterChains.length === 0
        ? undefined
        : { ...shared, name: `quic-${tcpListener.port}`, filterChains, quic: { beside: tcpListener.name } };
    },
  });

  const viewsByPort = graph.join<ReadonlyMap<string, Http3View>>("http3ViewsByPort", {
    keysOf: [desiredQuicPorts],
    compute: (key) => {
      const tcpListener = tcpListenerOf(key);
      if (tcpListener === undefined) return undefined;
      const portView = portRefusal(tcpListener) ?? viewOfPort(tcpListener);
      const chains = tcpListener.filterChains.filter(isHttps);
      return new Map(
        chains.map((chain) => [chain.http?.routeTable ?? "", chainRefusal(chain, tcpListener) ?? portView]),
      );
    },
    equal: Object.is,
  });

  const views = graph.join<Http3View>("http3Views", {
    keysOf: [graph.index("http3Tables", viewsByPort, (each) => each.keys())],
    compute: (table) => {
      const { proxy, port } = parseRouteTableKey(table);
      return viewsByPort.get(listenerKey(proxy, port, "quic"))?.get(table);
    },
  });
  return { listeners, views };
}

/** Adds to each route table the address of HTTP/3, which it announces to clients, while HTTP/3 is served. */
export const withHttp3 = (graph: Graph, tables: Table<RouteTable>, { views }: Http3): Table<RouteTable> =>
  graph.map("routeTablesWithHttp3", {
    from: tables,
    compute: (table, key): RouteTable => {
      const view = views.get(key);
      return view?.kind === "served" ? { ...table, http3Authority: view.authority } : table;
    },
  });
