import { HTTPSProtocolType, UDPProtocolType } from "@gatewright/crd-types/gateway/v1";
import {
  type ClientSettings,
  type ConfigurationKey,
  type FilterChain,
  gatewayOf,
  type KeptSlashes,
  type Listener,
  listenerKey,
  listenerName,
  type Telemetry,
  withTelemetry,
} from "../../core/ir/index.ts";
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { type HostBorders, isHttp } from "../attach/index.ts";
import { chainQuarantineKey } from "../rejections.ts";
import type { RequiredGuards } from "../routes/index.ts";
import type { AttachmentView, GatewayView, ListenerGroup, ListenerView, RulesView } from "../views.ts";
import { initialProtocolOf } from "./conflicts.ts";
import { createConnectionChains, type StubRouteLookup } from "./connection-chains.ts";
import { downstreamTlsOf } from "./listener-view.ts";

export type ListenerSources = {
  readonly gateways: Table<GatewayView>;
  /** Keyed by `parentKey`. */
  readonly listenerGroups: Table<ListenerGroup>;
  /** Keyed by Gateway key. */
  readonly clientSettings: Table<ClientSettings>;
  /** Keyed by Gateway key. */
  readonly clientCertificates: Table<string>;
  readonly attachments: Table<AttachmentView>;
  readonly rules: Table<RulesView>;
  readonly guards?: Pick<RequiredGuards, "closedAt">;
  readonly standInsAt?: StubRouteLookup;
  readonly borders?: HostBorders;
  /** Keyed by Gateway key. */
  readonly telemetry: Table<Telemetry>;
};

/** The key of the IR listener that contains this listener. */
export const listenerKeyOf = (proxy: ConfigurationKey, { port, protocol }: ListenerView): string =>
  listenerKey(proxy, port, protocol === UDPProtocolType ? "udp" : "tcp");

const alpnProtocols = ["h2", "http/1.1"];

/**
 * Builds an Envoy listener for each port that a Gateway serves, once the Gateway has a placement. Keyed by
 * `listenerKey`.
 */
export function createListeners(graph: Graph, inputs: TranslationInputs, sources: ListenerSources): Table<Listener> {
  const { gateways, listenerGroups, clientSettings } = sources;
  const connections = createConnectionChains(graph, sources);
  const byPort = graph.index("listenerPorts", listenerGroups, ({ proxy, listeners }) =>
    listeners
      .filter(({ programmable, closesHost }) => programmable || closesHost)
      .map((listener) => listenerKeyOf(proxy, listener)),
  );

  function chainsOf(listeners: readonly ListenerView[], paths: KeptSlashes | undefined): readonly FilterChain[] {
    const chains = new Map<string, FilterChain>();
    for (const listener of listeners) {
      const { id, protocol, hostname, routeTable } = listener;
      for (const chain of connections.chainsOf(listener)) chains.set(chain.name, chain);
      if (routeTable === undefined || !isHttp(protocol)) continue;
      const http = { routeTable, ...paths };
      if (protocol === HTTPSProtocolType) {
        const serverNames = hostname === undefined ? [] : [hostname];
        const tls = downstreamTlsOf(listener, alpnProtocols);
        chains.set(id, { name: id, serverNames, tls, http });
      } else chains.set("http", { name: "http", serverNames: [], http });
    }
    // Envoy selects a chain by server name, so sorting only makes the output stable.
    return [...chains.values()].toSorted((left, right) => compareText(left.name, right.name));
  }

  return graph.map("listeners", {
    from: byPort,
    compute: (parents, key): Listener | undefined => {
      // Sorted, so that the output does not depend on insertion order.
      const groups = [...parents].toSorted().flatMap((parent) => listenerGroups.get(parent) ?? []);
      const onPort = groups.flatMap(({ proxy, listeners }) =>
        listeners.filter((listener) => listenerKeyOf(proxy, listener) === key),
      );
      const sharing = onPort.filter(({ programmable }) => programmable);
      const view = groups[0] && gateways.get(groups[0].gateway);
      const placement = view && inputs.placements.get(gatewayOf(view.proxy));
      const [first] = sharing;
      if (view === undefined || placement === undefined || first === undefined) return undefined;
      const { port, protocol } = first;
      const udp = connections.datagramsOf(first);
      const clients = clientSettings.get(view.key);
      return withTelemetry(sources.telemetry.get(view.key), {
        proxy: view.proxy,
        // The name is the same for HTTPS and TLS, because Envoy closes all connections of a listener that changes its
        // name.
        name: listenerName(initialProtocolOf(protocol).toLowerCase(), port),
        port,
        bind: placement.bind(port),
        filterChains: [
          ...chainsOf(sharing, clients?.paths).filter(
            ({ name, tcp }) => tcp === undefined || !inputs.quarantine.get(chainQuarantineKey(view.proxy, name)),
          ),
          ...(initialProtocolOf(protocol) === "TLS" ? closingChains(onPort) : []),
        ],
        ...(udp && { udp }),
        ...(clients && { clients }),
      });
    },
  });
}

/**
 * Filter chains that close the connections for the hosts of listeners with `closesHost`. Without these chains, such
 * connections would go to a listener with a wider hostname.
 */
function closingChains(listeners: readonly ListenerView[]): readonly FilterChain[] {
  const closed = new Map(listeners.filter(({ closesHost }) => closesHost).map(({ hostname, id }) => [hostname, id]));
  for (const { programmable, hostname } of listeners) if (programmable) closed.delete(hostname);
  return [...closed].map(([hostname = "", name]) => ({
    name,
    serverNames: [hostname],
    passthrough: true,
    tcp: { backends: [], failingWeight: 0 },
  }));
}
