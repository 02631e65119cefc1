// Simulates an Envoy listener for `explain`: filter chain matching, TLS and network filters.
import { type Any, StringValueSchema } from "@bufbuild/protobuf/wkt";
import type {
  Filter,
  FilterChain,
  ListenerFilter,
} from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_components_pb";
import type { Listener } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import { ProxyProtocolSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/listener/proxy_protocol/v3/proxy_protocol_pb";
import { TlsInspectorSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/listener/tls_inspector/v3/tls_inspector_pb";
import {
  type HttpConnectionManager,
  HttpConnectionManagerSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import { ConnectionLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/connection_limit/v3/connection_limit_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/rbac/v3/rbac_pb";
import { TcpProxySchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/tcp_proxy/v3/tcp_proxy_pb";
import { RouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/udp/udp_proxy/v3/route_pb";
import { UdpProxyConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/udp/udp_proxy/v3/udp_proxy_pb";
import { SourceIPInputSchema } from "@gatewright/crd-types/proto/envoy/extensions/matching/common_inputs/network/v3/network_inputs_pb";
import { DownstreamTlsContextSchema } from "@gatewright/crd-types/proto/envoy/extensions/transport_sockets/tls/v3/tls_pb";
import { callerIdentityFilterName } from "../../../core/ir/index.ts";
import {
  CannotSay,
  hostnameLookupOrder,
  isAnyOfType,
  isInRanges,
  matchesPredicate,
  type ReplayEvent,
  selectAction,
  unpack,
} from "../../../core/replay/index.ts";
import { refusedChainSuffix } from "../../../xds/index.ts";
import { readFilter, type SentResources } from "./sent.ts";

export type ClientConnection = {
  readonly isTls: boolean;
  readonly sni: string;
  readonly peer: string | undefined;
  /** In the mesh, the filter chain for the client's namespace. Only the node's own matcher could select it. */
  readonly chain?: string | undefined;
};

export type WeightedClusterName = { readonly name: string; readonly weight: number };

/** What handles the bytes of a connection. */
export type TerminalFilter =
  | { readonly kind: "http"; readonly manager: HttpConnectionManager }
  | { readonly kind: "proxy"; readonly clusters: readonly WeightedClusterName[] };

export type AcceptedConnection = {
  /** The name of the filter chain. Empty for UDP. */
  readonly chain: string;
  readonly handler: TerminalFilter;
  /** A network filter closes the connection before the handler gets it. */
  readonly isDenied?: boolean;
  /** An address list refuses the client. If the client is not known, this is set only if the list refuses all. */
  readonly isRefused?: boolean;
  /** Names of the secrets with which Envoy terminates TLS. */
  readonly certificates: readonly string[];
  readonly events: readonly ReplayEvent[];
};

const typedConfigOf = (filter: Filter | ListenerFilter | undefined): Any | undefined =>
  filter?.configType.case === "typedConfig" ? filter.configType.value : undefined;

/** Follows a connection into a listener. Returns undefined if no filter chain matches, so that Envoy closes it. */
export function acceptConnection(
  sent: SentResources,
  listener: Listener,
  connection: ClientConnection,
): AcceptedConnection | undefined {
  const filters = listener.listenerFilters.map(typedConfigOf);
  if (listener.udpListenerConfig !== undefined)
    return { chain: "", ...udpProxyHandler(filters[0], connection), certificates: [], events: [] };
  const events: ReplayEvent[] = [];
  for (const filter of filters)
    if (
      !isAnyOfType(TlsInspectorSchema, filter) &&
      !unpack(ProxyProtocolSchema, filter).allowRequestsWithoutProxyProtocol
    )
      events.push({
        label: "or",
        on: "client",
        text: "closed, if the connection does not start with a PROXY protocol header",
      });
  const isInspected = filters.some((filter) => isAnyOfType(TlsInspectorSchema, filter));
  const chain = selectChain(listener, isInspected ? connection : { ...connection, isTls: false, sni: "" }, events);
  if (chain === undefined) return undefined;
  const tls = chain.transportSocket && unpack(DownstreamTlsContextSchema, chain.transportSocket.configType.value);
  if (tls?.requireClientCertificate)
    events.push({ label: "or", on: "client", text: "the handshake fails, if the client has no valid certificate" });
  const certificates = tls?.commonTlsContext?.tlsCertificateSdsSecretConfigs.map(({ name }) => name) ?? [];
  const isDenied = chain.filters
    .slice(0, -1)
    .filter(({ name }) => name !== callerIdentityFilterName)
    .some((filter) => networkFilterDenies(sent, filter, events));
  return {
    chain: chain.name,
    isDenied,
    isRefused: chain.name.endsWith(refusedChainSuffix),
    handler: terminalFilterOf(chain),
    certificates,
    events,
  };
}

/**
 * Runs a network filter, and returns whether it closes the connection. The filter is a connection limit, a
 * TrafficExtension's module, or the RBAC filter that replaces a module that cannot run.
 */
function networkFilterDenies(sent: SentResources, entry: Filter, events: ReplayEvent[]): boolean {
  const filter = readFilter(sent, entry);
  if (isAnyOfType(ConnectionLimitSchema, filter)) {
    const { maxConnections } = unpack(ConnectionLimitSchema, filter);
    events.push({
      label: "or",
      on: "client",
      text: `closed, if the listener has ${maxConnections} connections already`,
    });
    return false;
  }
  const eventSource = { filter, name: entry.name };
  if (/\.network\.(wasm|dynamic_modules)\./.test(filter.typeUrl)) {
    events.push(
      { ...eventSource, label: "filter", text: "runs a program on the connection" },
      {
        ...eventSource,
        label: "or",
        on: "program",
        text: "anything else, if the program changes or closes the connection",
      },
    );
    return false;
  }
  const { rules } = unpack(RBACSchema, filter);
  if (rules?.action || Object.keys(rules?.policies ?? {}).length > 0)
    throw new CannotSay("RBAC policies for connections");
  events.push({ ...eventSource, label: "filter", text: rules ? "denies all connections" : "allows all connections" });
  return rules !== undefined;
}

const sourceIpReader =
  ({ peer }: ClientConnection) =>
  (input: Any | undefined) => {
    unpack(SourceIPInputSchema, input);
    return peer;
  };

/** Selects a filter chain as Envoy does: each criterion keeps the most specific chains, without backtracking. */
function selectChain(
  { filterChains, filterChainMatcher }: Listener,
  connection: ClientConnection,
  events: ReplayEvent[],
): FilterChain | undefined {
  if (filterChainMatcher !== undefined) {
    const { value } = unpack(StringValueSchema, selectAction(filterChainMatcher, sourceIpReader(connection)));
    return filterChains.find(({ name }) => name === (connection.chain ?? value));
  }
  const chainsForSni = keepMostSpecificChains(
    filterChains,
    hostnameLookupOrder(connection.sni),
    (chain) => chain.filterChainMatch?.serverNames ?? [],
  );
  const chains = keepMostSpecificChains(chainsForSni, [connection.isTls ? "tls" : "raw_buffer"], (chain) =>
    [chain.filterChainMatch?.transportProtocol ?? ""].filter(Boolean),
  );
  const rangesOf = (chain: FilterChain) => chain.filterChainMatch?.sourcePrefixRanges ?? [];
  if (connection.peer === undefined && chains.some(({ name }) => name.endsWith(refusedChainSuffix))) return chains[0];
  if (connection.peer === undefined && chains.length > 1)
    events.push({
      label: "or",
      on: "client",
      text: "forwarding headers are kept, if a trusted proxy sends the request (see --from)",
    });
  const [narrowest] = chains
    .flatMap((chain) => rangesOf(chain).map((range) => ({ chain, range })))
    .filter(({ range }) => isInRanges([range], connection.peer))
    .toSorted((left, right) => (right.range.prefixLen ?? 0) - (left.range.prefixLen ?? 0));
  return narrowest?.chain ?? chains.find((chain) => rangesOf(chain).length === 0);
}

function keepMostSpecificChains(
  chains: readonly FilterChain[],
  values: readonly string[],
  criterionOf: (chain: FilterChain) => readonly string[],
) {
  const best = values.find((value) => chains.some((chain) => criterionOf(chain).includes(value)));
  return chains.filter((chain) =>
    best === undefined ? criterionOf(chain).length === 0 : criterionOf(chain).includes(best),
  );
}

export function terminalFilterOf({ filters }: FilterChain): TerminalFilter {
  const config = typedConfigOf(filters.at(-1));
  if (isAnyOfType(HttpConnectionManagerSchema, config))
    return { kind: "http", manager: unpack(HttpConnectionManagerSchema, config) };
  const { clusterSpecifier: specifier } = unpack(TcpProxySchema, config);
  return {
    kind: "proxy",
    clusters:
      specifier.case === "weightedClusters" ? specifier.value.clusters : [{ name: specifier.value ?? "", weight: 1 }],
  };
}

function udpProxyHandler(
  config: Any | undefined,
  connection: ClientConnection,
): Pick<AcceptedConnection, "handler" | "isRefused"> {
  const { routeSpecifier: specifier } = unpack(UdpProxyConfigSchema, config);
  const action = selectAction(
    specifier.case === "matcher" ? specifier.value : undefined,
    sourceIpReader(connection),
    (predicate) => matchesPredicate(predicate, { client: connection.peer }) !== false,
  );
  const clusters = action ? [{ name: unpack(RouteSchema, action).cluster, weight: 1 }] : [];
  return { handler: { kind: "proxy", clusters }, isRefused: action === undefined };
}
