// Builds one filter chain of an Envoy listener: its match, its TLS, and its network filters.
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { FilterChainSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_components_pb";
import { ConnectionLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/connection_limit/v3/connection_limit_pb";
import { HttpConnectionManagerSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import type { AddressRange, FilterChain, Listener } from "../../core/ir/index.ts";
import { cidrOf } from "../../filters/index.ts";
import { downstreamQuicSocket, downstreamTlsSocket } from "./downstream-tls.ts";
import { buildHttpConnectionManager } from "./http-connection-manager.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { type ListenerChain, refusedChainSuffix, trustedRanges } from "./listener-chains.ts";
import { callerEntry, receiverSocket } from "../mesh/index.ts";
import { type EncodedResource, encodeResource, type ProblemDetail } from "../resource.ts";
import { type ScopedRoutes, withScopedRoutes } from "../split/index.ts";
import { buildTcpProxy } from "./tcp-proxy.ts";
import { buildNetworkEntries, type NetworkUse } from "../traffic-extension/index.ts";
import { typedFilter } from "../typed-config.ts";

type ChainInit = Init<typeof FilterChainSchema>;

/** A chain with the settings that it inherits from its listener. */
export type ChainWithListener = {
  readonly chain: ListenerChain;
  readonly listener: Pick<Listener, "name" | "accessLog" | "clients" | "quic"> & { readonly port?: number };
  readonly networkExtensions: readonly NetworkUse[];
};

/** Tells which referenced resources exist. A listener that refers to a missing one would never finish warming. */
export type ChainContext = {
  /** The name in Envoy of a route table, by its key. */
  readonly routeTableName: (key: string) => string | undefined;
  /** By the key of a route table. Undefined unless it is split. */
  readonly scopedRoutes: (key: string) => ScopedRoutes | undefined;
  readonly hasSecret: (name: string) => boolean;
};

/** A filter chain, built apart from its listener. */
export type ChainBuild = {
  /** The encoded filter chain. Undefined if Envoy would reject it. */
  readonly encoded: EncodedResource | undefined;
  /** The chain with the parts of its route table, if that is split. */
  readonly split?: EncodedResource & Pick<ScopedRoutes, "firstPart">;
  readonly violations: readonly ProblemDetail[];
};

export function buildFilterChain(withListener: ChainWithListener, context: ChainContext): ChainBuild {
  const violations = chainViolations(withListener.chain, context);
  if (violations.length > 0) return { encoded: undefined, violations };
  const build = (scoped?: ScopedRoutes) =>
    encodeResource(FilterChainSchema, filterChainFields(withListener, context, scoped));
  const scoped = withListener.chain.http && context.scopedRoutes(withListener.chain.http.routeTable);
  return { encoded: build(), ...(scoped && { split: { ...build(scoped), firstPart: scoped.firstPart } }), violations };
}

/** Finds what Envoy rejects beyond its field rules, and references that would never resolve. */
function chainViolations(chain: ListenerChain, { hasSecret }: ChainContext): readonly ProblemDetail[] {
  const details: ProblemDetail[] = [];
  const badName = chain.serverNames.find((name) => !/^(\*\.)?[^*]+$/.test(name));
  if (badName !== undefined) {
    details.push({ path: "filter_chain_match", message: `${JSON.stringify(badName)} is not a valid server name` });
  }
  if (chain.tls !== undefined && !chain.tls.certificates.some(hasSecret)) {
    details.push({ path: "transport_socket", message: "there is no usable certificate" });
  }
  return details;
}

/** A chain's server names, in lower case and each once, because Envoy compares them so and rejects duplicates. */
const serverNamesOf = ({ serverNames }: FilterChain): readonly string[] => [
  ...new Set(serverNames.map((name) => name.toLowerCase())),
];

/**
 * Describes the connections that a chain matches, with a text for each server name. No two chains of a listener may
 * have the same text.
 */
export const chainMatchesOf = (chain: ListenerChain): readonly string[] => {
  const transport = `${isEncrypted(chain) ? "TLS" : "plain text"}${chain.isFromTrusted ? " of trusted proxies" : ""}${chain.refuses ? refusedChainSuffix : ""}`;
  const serverNames = serverNamesOf(chain);
  return serverNames.length === 0 ? [`any ${transport}`] : serverNames.map((name) => `${transport} for ${name}`);
};

/**
 * Splits the range `/0` into two halves. Envoy treats a chain without source ranges like one with the range `/0`, and
 * would select either of the two.
 */
function splitZeroPrefixRange(range: AddressRange): readonly AddressRange[] {
  if (range.prefixLength > 0) return [range];
  const halves = range.address.includes(":") ? ["::", "8000::"] : ["0.0.0.0", "128.0.0.0"];
  return halves.map((address) => ({ address, prefixLength: 1 }));
}

function filterChainFields(
  { chain, listener, networkExtensions }: ChainWithListener,
  context: ChainContext,
  scoped: ScopedRoutes | undefined,
): ChainInit {
  const { hasSecret } = context;
  const buildTlsSocket = listener.quic ? downstreamQuicSocket : downstreamTlsSocket;
  const extensionEntries = buildNetworkEntries(networkExtensions);
  return {
    ...extensionEntries,
    ...(chain.listsVersion && {
      metadata: {
        filterMetadata: {
          ...extensionEntries.metadata?.filterMetadata,
          "gatewright.addresses": { version: chain.listsVersion },
        },
      },
    }),
    name: chain.name,
    filterChainMatch: {
      serverNames: [...serverNamesOf(chain)],
      transportProtocol: isEncrypted(chain) && !listener.quic ? "tls" : "",
      ...(chain.isFromTrusted && {
        sourcePrefixRanges: trustedRanges(listener.clients).flatMap(splitZeroPrefixRange).map(cidrOf),
      }),
      ...(chain.sources && { sourcePrefixRanges: chain.sources.map(cidrOf) }),
    },
    filters: [
      ...connectionLimitFilters(listener),
      ...(chain.identifiesPods ? [callerEntry] : []),
      ...extensionEntries.filters,
      buildNetworkFilter(chain, listener, context, scoped),
    ],
    ...(chain.mtls && { transportSocket: receiverSocket(chain.mtls) }),
    ...(chain.tls === undefined
      ? {}
      : { transportSocket: buildTlsSocket(chain.tls, hasSecret, listener.clients?.tls) }),
    // Disconnects a client that connects and sends nothing.
    transportSocketConnectTimeout: durationFromMs(10_000),
  };
}

function connectionLimitFilters({ name, clients: { maxConnections } = {} }: ChainWithListener["listener"]) {
  if (maxConnections === undefined) return [];
  const limit = packAny(ConnectionLimitSchema, { statPrefix: name, maxConnections: BigInt(maxConnections) });
  return [typedFilter("envoy.filters.network.connection_limit", limit)];
}

export const isEncrypted = ({ tls, passthrough }: FilterChain): boolean => tls !== undefined || passthrough === true;

function buildNetworkFilter(
  { http, tcp, tls, mtls, isFromTrusted, serverNames }: ListenerChain,
  { name, port, accessLog, clients, quic }: ChainWithListener["listener"],
  { routeTableName }: ChainContext,
  scoped: ScopedRoutes | undefined,
): NonNullable<ChainInit["filters"]>[number] {
  const statPrefix = quic?.beside ?? name;
  const receiverFlag = mtls && ({ isReceiver: true } as const);
  if (http === undefined)
    return typedFilter(
      "envoy.filters.network.tcp_proxy",
      buildTcpProxy(tcp, { statPrefix, accessLog, clients, ...receiverFlag }),
    );
  const routeTable = routeTableName(http.routeTable);
  const chainSettings = { ...http, hasExactName: serverNames.length === 1 && !serverNames[0]?.startsWith("*") };
  const manager = buildHttpConnectionManager(chainSettings, {
    statPrefix,
    routeTable,
    accessLog,
    clients,
    isFromTrusted: isFromTrusted === true,
    plainPort: tls ? undefined : port,
    ...(tls?.clients && { validation: tls.clients }),
    ...(quic && { isHttp3: true }),
    ...receiverFlag,
  });
  return typedFilter(
    "envoy.filters.network.http_connection_manager",
    packAny(HttpConnectionManagerSchema, scoped ? withScopedRoutes(manager, scoped) : manager),
  );
}
