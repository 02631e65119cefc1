import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { ListenerSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_pb";
import type { ListenerFilterSchema } from "@gatewright/crd-types/proto/envoy/config/listener/v3/listener_components_pb";
import { TlsInspectorSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/listener/tls_inspector/v3/tls_inspector_pb";
import {
  computesFingerprints,
  configurationTraits,
  type FilterChain,
  type Listener,
  parseConfigurationKey,
} from "../../core/ir/index.ts";
import { connectionBufferBytes } from "../../filters/index.ts";
import { buildHandshakeLogs } from "../observability/access-log.ts";
import { type ChainBuild, chainMatchesOf, isEncrypted } from "./filter-chain.ts";
import { type Init, packAny, typeUrl } from "../../core/proto/index.ts";
import { captureSettings, receiverListenerSettings } from "../mesh/index.ts";
import { tcpKeepalive } from "./connections.ts";
import { expandFilterChains } from "./listener-chains.ts";
import { proxyProtocol } from "./proxy-protocol.ts";
import {
  type EncodedResource,
  encodeResource,
  type ProblemDetail,
  type ResourceBuild,
  resourceBuildOf,
  resourceFromBytes,
  type XdsProblem,
} from "../resource.ts";
import { keyModuleErrorPattern } from "../split/index.ts";
import { typedFilter } from "../typed-config.ts";
import { buildUdpListener, quicListenerSettings } from "./udp-listener.ts";
import { socketAddress, socketOption } from "../socket.ts";

/**
 * Assembles a listener from its encoded filter chains. Nothing outside a chain depends on its content, so Envoy
 * replaces only the changed chains and drains only their connections.
 */
export function buildListener(listener: Listener, chainOf: (name: string) => ChainBuild | undefined): ResourceBuild {
  if (listener.udp !== undefined) return resourceBuildOf(ListenerSchema, buildUdpListener(listener, listener.udp));
  const { chains, problems } = selectValidChains(listener, chainOf);
  if (chains.length === 0) return { encoded: undefined, problems };
  const hasTls = listener.receives !== undefined || listener.filterChains.some(isEncrypted);
  const baseListener = encodeResource(ListenerSchema, {
    name: listener.name,
    statPrefix: listener.name,
    address: socketAddress(listener.bind),
    listenerFilters: [...proxyProtocol(listener.clients?.proxyProtocol), ...(hasTls ? [tlsInspector(listener)] : [])],
    ...(hasTls && !listener.quic && { accessLog: buildHandshakeLogs(listener.accessLog) }),
    perConnectionBufferLimitBytes: listener.clients?.buffers?.connectionBytes ?? connectionBufferBytes,
    // A listener for captured connections has no socket, and that of QUIC is not TCP.
    ...(!isHandedOver(listener) && !listener.quic && tcpOptions(listener)),
    ...captureSettings(listener),
    ...receiverListenerSettings(listener),
    ...(listener.quic && quicListenerSettings(listener)),
  });
  const tableForms = new Map(chains.map(({ name, split }) => [name, split?.firstPart ?? ""]));
  return { encoded: { ...encodeListenerVariants(baseListener, chains), tableForms }, problems };
}

/** Accepted connections inherit this option from the listener's socket. */
const notSentLowatOption = socketOption("TCP_NOTSENT_LOWAT", 6n, 25n, 131_072);

const tcpOptions = ({ proxy, clients = {} }: Listener): Init<typeof ListenerSchema> => ({
  tcpKeepalive: tcpKeepalive(clients.keepaliveMs),
  // The numbers are those of Linux, and in standalone mode Envoy runs on the same system as we do.
  socketOptions:
    configurationTraits(proxy).parentKind === "Gateway" && process.platform === "linux" ? [notSentLowatOption] : [],
});

type Chain = { readonly name: string; readonly encoded: EncodedResource; readonly split: ChainBuild["split"] };

/**
 * The listener with whole route tables. If some are split, there is a second, preferred variant for Envoys that can
 * load the module which computes the key of a part.
 */
function encodeListenerVariants(baseListener: EncodedResource, chains: readonly Chain[]): EncodedResource {
  const unsplitVariant = withChains(
    baseListener,
    chains.map(({ encoded }) => encoded),
  );
  if (!chains.some(({ split }) => split)) return unsplitVariant;
  const { version, body } = withChains(
    baseListener,
    chains.map(({ encoded, split }) => split ?? encoded),
  );
  return {
    ...unsplitVariant,
    version: `${unsplitVariant.version}-${version}`,
    preferred: { version, body, cannotLoad: keyModuleErrorPattern },
  };
}

const isHandedOver = ({ captures, receives }: Listener): boolean => (captures ?? receives) !== undefined;

/** The protobuf field number of `filter_chains` in Listener. */
const filterChainsField = ListenerSchema.field.filterChains.number;

/**
 * Appends the encoded chains to the encoded listener, copying each once. A single `BinaryWriter` for all would copy
 * megabytes again each time it grows.
 */
function withChains(baseListener: EncodedResource, chains: readonly EncodedResource[]): EncodedResource {
  const writer = new BinaryWriter();
  const fields = chains.flatMap(({ body }) => [
    writer.tag(filterChainsField, WireType.LengthDelimited).uint32(body.length).finish(),
    body,
  ]);
  return resourceFromBytes(typeUrl(ListenerSchema), Buffer.concat([baseListener.body, ...fields]));
}

const tlsInspector = (listener: Listener): Init<typeof ListenerFilterSchema> =>
  typedFilter(
    "envoy.filters.listener.tls_inspector",
    packAny(
      TlsInspectorSchema,
      computesFingerprints(listener) ? { enableJa3Fingerprinting: true, enableJa4Fingerprinting: true } : {},
    ),
  );

/** Omits invalid chains: a single one would make Envoy reject the whole listener. */
function selectValidChains(
  listener: Listener,
  chainOf: (name: string) => ChainBuild | undefined,
): { readonly chains: readonly Chain[]; readonly problems: readonly XdsProblem[] } {
  const chains: Chain[] = [];
  const problems: XdsProblem[] = [];
  const usedMatches = new Set<string>();
  for (const chain of expandFilterChains(listener)) {
    const { encoded, split, violations = [] } = chainOf(chain.name) ?? {};
    // The mesh's listeners select a chain by its name, with a matcher, so only the names must differ.
    const matches = isHandedOver(listener) ? [chain.name] : chainMatchesOf(chain);
    const duplicates = matches.filter((match) => usedMatches.has(match)).slice(0, 1);
    const chainProblems = [...duplicates.map(duplicateMatchDetail), ...violations];
    if (encoded === undefined || chainProblems.length > 0) {
      // The copy for trusted proxies has the same problems, so report them once.
      if (chain.isFromTrusted !== true) problems.push(omittedChainProblem(listener, chain, chainProblems));
      continue;
    }
    for (const match of matches) usedMatches.add(match);
    chains.push({ name: chain.name, encoded, split });
  }
  return { chains, problems };
}

const duplicateMatchDetail = (match: string): ProblemDetail => ({
  path: "filter_chain_match",
  message: `another filter chain takes ${match} already`,
});

function omittedChainProblem(listener: Listener, { name }: FilterChain, details: readonly ProblemDetail[]): XdsProblem {
  const prefixFieldPath = ({ path, message }: ProblemDetail) => ({
    path: `filter_chains[${JSON.stringify(name)}].${path}`,
    message,
  });
  const { proxy, name: resource } = listener;
  const violations = details.map(prefixFieldPath);
  return { type: "listener", resource, proxy, origin: parseConfigurationKey(proxy), effect: "left-out", violations };
}
