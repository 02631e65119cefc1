// Translates a MeshConfig's settings for downstream connections, such as timeouts, trusted proxies and HTTP/3.
import {
  type ClientPolicy,
  type MeshConfig,
  type PathPolicy,
  ProxyProtocolDisabled,
  ProxyProtocolRequired,
  type RouteDefaults,
  type TrustedProxies,
} from "@gatewright/crd-types/config/v1";
import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import { type ClientSettings, type KeptSlashes, parseRanges } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import { createHostShares, type HostShares } from "../attach/index.ts";
import { translateBuffers } from "../buffers.ts";
import { translateRouteDefaults } from "../routes/index.ts";
import type { ClassView } from "../views.ts";
import type { GatewayParameters } from "./parameters.ts";

export type ClientSources = {
  readonly own: Table<Gateway>;
  readonly classes: Table<ClassView>;
  readonly parameters: Table<GatewayParameters>;
};

/** By Gateway key. The settings of its own MeshConfig, with those of its class as defaults. */
export const createClientSettings = (
  graph: Graph,
  { own: ownGateways, classes, parameters }: ClientSources,
): Table<ClientSettings> =>
  graph.map("clientSettings", {
    from: ownGateways,
    compute: (gateway, key): ClientSettings | undefined => {
      const ofClass = classes.get(gateway.spec.gatewayClassName)?.mesh?.spec;
      const gatewayParameters = parameters.get(key);
      return gatewayParameters?.kind === "invalid"
        ? undefined
        : clientSettings(
            { ...ofClass?.clients, ...gatewayParameters?.clients },
            { ...ofClass?.paths, ...gatewayParameters?.paths },
            { ...ofClass?.routeDefaults, ...gatewayParameters?.routeDefaults },
          );
    },
  });

function clientSettings(policy: ClientPolicy, pathPolicy: PathPolicy, defaults: RouteDefaults): ClientSettings {
  const { trustedProxies, proxyProtocol = ProxyProtocolDisabled } = policy;
  const { enabled: isHttp3Enabled = false, ...http3 } = policy.http3 ?? {};
  const idleTimeoutMs = milliseconds(policy.idleTimeout);
  const streamIdleTimeoutMs = milliseconds(policy.streamIdleTimeout);
  const tcpIdleTimeoutMs = milliseconds(policy.tcpIdleTimeout);
  const paths = slashHandlingOf(pathPolicy);
  return {
    ...(trustedProxies && { trustedProxies: translateProxyTrust(trustedProxies) }),
    ...(proxyProtocol !== ProxyProtocolDisabled && {
      proxyProtocol: proxyProtocol === ProxyProtocolRequired ? "required" : "optional",
    }),
    ...(isHttp3Enabled && { http3 }),
    ...(idleTimeoutMs !== undefined && { idleTimeoutMs }),
    ...(streamIdleTimeoutMs !== undefined && { streamIdleTimeoutMs }),
    ...(tcpIdleTimeoutMs !== undefined && { tcpIdleTimeoutMs }),
    ...maxAgeSettings(policy),
    ...acceptanceSettings(policy),
    ...translateBuffers(policy),
    ...headerSettings(policy),
    ...protocolSettings(policy),
    ...diagnosticSettings(policy),
    ...(Object.keys(paths).length > 0 && { paths }),
    ...(pathPolicy.case === "Insensitive" && { ignoresPathCase: true }),
    ...(policy.tls && { tls: policy.tls }),
    ...(Object.keys(defaults).length > 0 && { routeDefaults: translateRouteDefaults(defaults) }),
  };
}

const acceptanceSettings = ({
  httpsPorts = [],
  maxConnections,
  stripHostPort,
  expectContinue,
}: ClientPolicy): ClientSettings => ({
  ...(httpsPorts.length > 0 && { httpsPorts: httpsPorts.toSorted((left, right) => left - right) }),
  ...(maxConnections !== undefined && { maxConnections }),
  ...(stripHostPort && { stripsHostPort: true }),
  ...(expectContinue === "Backend" && { forwardsExpect: true }),
});

function maxAgeSettings({ maxConnectionAge, tcpMaxConnectionAge, maxStreamAge }: ClientPolicy): ClientSettings {
  const [maxAgeMs = 0, tcpMaxAgeMs = 0, maxStreamAgeMs = 0] = [maxConnectionAge, tcpMaxConnectionAge, maxStreamAge].map(
    milliseconds,
  );
  return {
    ...(maxAgeMs > 0 && { maxAgeMs }),
    ...(tcpMaxAgeMs > 0 && { tcpMaxAgeMs }),
    ...(maxStreamAgeMs > 0 && { maxStreamAgeMs }),
  };
}

const headerSettings = ({
  headersWithUnderscores = "Allow",
  requestID,
  maxRequestHeadersKiB,
  headerCase,
  sessionCookies,
  forwardClientCertificate: certificate,
}: ClientPolicy): ClientSettings => ({
  ...(headersWithUnderscores !== "Allow" && { underscores: headersWithUnderscores === "Drop" ? "drop" : "reject" }),
  ...(requestID === "Preserve" && { keepsRequestId: true }),
  ...(maxRequestHeadersKiB !== undefined && { maxHeadersKibibytes: maxRequestHeadersKiB }),
  ...(headerCase === "Preserve" && { keepsHeaderCase: true }),
  ...(sessionCookies && { sessionCookies }),
  ...(certificate?.enabled && { certificateDetails: certificate.details ?? ["Subject", "URI", "DNS"] }),
});

const diagnosticSettings = ({ errorPage, tlsFingerprints }: ClientPolicy): ClientSettings => ({
  ...(errorPage && { errorPage }),
  ...(tlsFingerprints !== undefined && { tlsFingerprints }),
});

function protocolSettings({ tcpKeepalive, upgrades = [], customMethods, defaultHost }: ClientPolicy): ClientSettings {
  const keepaliveMs = milliseconds(tcpKeepalive);
  return {
    ...(keepaliveMs !== undefined && { keepaliveMs }),
    ...(upgrades.length > 0 && { upgrades: upgrades.map((name) => name.toLowerCase()).toSorted() }),
    ...(customMethods === "Allow" && { allowsCustomMethods: true }),
    ...(defaultHost !== undefined && { defaultHost }),
  };
}

export const slashHandlingOf = ({ escapedSlashes, repeatedSlashes }: PathPolicy = {}): KeptSlashes => ({
  ...(escapedSlashes === "KeepUnchanged" && { keepsEscapedSlashes: true }),
  ...(escapedSlashes === "Reject" && { rejectsEscapedSlashes: true }),
  ...(repeatedSlashes === "KeepUnchanged" && { keepsRepeatedSlashes: true }),
});

const milliseconds = (text: string | undefined): number | undefined =>
  text === undefined ? undefined : parseDurationMs(text);

const translateProxyTrust = ({
  addresses = [],
  hops,
  header,
  requireHeader = false,
}: TrustedProxies): NonNullable<ClientSettings["trustedProxies"]> =>
  hops === undefined
    ? {
        kind: "addresses",
        ranges: parseRanges(addresses),
        ...(header !== undefined && { header: { name: header.toLowerCase(), isRequired: requireHeader } }),
      }
    : { kind: "hops", count: hops };

const hostOwnersOf = (config: MeshConfig | undefined) =>
  config?.spec?.hostOwners?.length ? config.spec.hostOwners : undefined;

/** A Gateway has the `hostOwners` of its class and those of its own MeshConfig. Both must allow the use of a host. */
export const createGatewayHostShares = (
  graph: Graph,
  { own: ownGateways, classes, parameters }: ClientSources,
): HostShares =>
  createHostShares(graph, {
    // The key of a Gateway has a slash, so it is never the name of a class.
    uses: graph.index("ownerListUses", ownGateways, ({ spec }, key) => [
      `${key} ${spec.gatewayClassName}`,
      `${key} ${key}`,
    ]),
    lists: [
      graph.map("ownersOfClass", { from: classes, compute: ({ mesh }) => hostOwnersOf(mesh) }),
      graph.map("ownersOfGateway", {
        from: parameters,
        compute: (gatewayParameters) =>
          gatewayParameters.kind === "valid" ? hostOwnersOf(gatewayParameters.config) : undefined,
      }),
    ],
  });
