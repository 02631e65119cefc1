// The assumptions on which a guard relies and which Envoy cannot verify, such as that no client can forge its address.
// See docs/reference/commands/exposure.md#conditions
import { parseIpRange } from "@gatewright/crd-types/internal";
import {
  type AddressRange,
  balancerTrafficPolicyOf,
  type ClientSettings,
  type Proxy,
  type WarningRule,
} from "../../core/ir/index.ts";
import { isPublicIssuer } from "../../filters/index.ts";

/** Its texts name no object and no value, since the owner of a guard may not be allowed to read them. */
export type Assumption = {
  /** Completes the sentence "Unauthenticated clients are refused if …". */
  readonly text: string;
  /** Set if the settings show that the assumption does not hold. */
  readonly isFalse?: true;
  /** Set if the guard's author is probably unaware of the assumption, and can eliminate it. */
  readonly warning?: { readonly rule: WarningRule; readonly message: string };
};

/** How requests get to a Gateway's Envoys. */
export type ClientNetwork = Pick<ClientSettings, "trustedProxies" | "proxyProtocol"> & {
  /** Whether nodes replace the source of connections with their own address. */
  readonly hasSourceNat?: boolean;
  /** Whether the Gateway's Service has the type ClusterIP, or accepts only narrow source ranges. */
  readonly isFenced?: boolean;
  /** Whether the guard admits a proxy by any range. Otherwise it must list the proxy's address by itself. */
  readonly admitsProxies?: boolean;
};

/** Even without `proxy`, the result has everything needed to decide whether an assumption is false. */
export function clientNetworkOf({ trustedProxies, proxyProtocol }: ClientSettings = {}, proxy?: Proxy): ClientNetwork {
  const proxySettings = { ...(trustedProxies && { trustedProxies }), ...(proxyProtocol && { proxyProtocol }) };
  if (proxy === undefined || (proxy.deployment.network ?? "Pod") !== "Pod") return proxySettings;
  const {
    type = "LoadBalancer",
    externalTrafficPolicy,
    loadBalancerSourceRanges: sources = [],
  } = proxy.deployment.service ?? {};
  return {
    ...proxySettings,
    hasSourceNat:
      type === "NodePort"
        ? externalTrafficPolicy !== "Local"
        : type !== "ClusterIP" && balancerTrafficPolicyOf(proxy) === "Cluster",
    isFenced: type === "ClusterIP" || (sources.length > 0 && !sources.some(isWideRange)),
  };
}

export const formatRange = ({ address, prefixLength }: AddressRange): string => `${address}/${prefixLength}`;

/** Whether a range is so large that it may well include arbitrary clients, as with `0.0.0.0/0` or `2000::/3`. */
export const isWideRange = (range: string): boolean => /\/[0-6]$|^::ffff:.*\/(9[6-9]|10[0-2])$/.test(range);

function rangesOverlap(left: readonly string[], right: readonly string[]): boolean {
  const others = right.map(parseIpRange);
  return left
    .map(parseIpRange)
    .some((one) =>
      others.some((other) => one.bits === other.bits && one.first <= other.last && other.first <= one.last),
    );
}

function isSingleAddress(range: string): boolean {
  const { first, last } = parseIpRange(range);
  return first === last;
}

const privateRanges = ["10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"];

const onlyProxiesReachPort: Assumption = { text: "only your proxies can reach the port" };

const forgedAddressWarning = (cause: string, remedy: string) =>
  ({ rule: "forged-address", message: `${cause}, and pass the guard; ${remedy}` }) as const;

const optionalProxyHeader: Assumption = {
  ...onlyProxiesReachPort,
  warning: forgedAddressWarning(
    "with clients.proxyProtocol Optional, a client that bypasses your proxies can forge an allowed address",
    "set it to Required or Disabled",
  ),
};

const everyClientTrusted: Assumption = {
  ...onlyProxiesReachPort,
  isFalse: true,
  warning: forgedAddressWarning(
    "clients.trustedProxies lets any client forge an allowed address",
    "list only the addresses of your proxies there",
  ),
};

const countedHops: Assumption = {
  ...onlyProxiesReachPort,
  warning: forgedAddressWarning(
    "with clients.trustedProxies.hops, a client that bypasses your proxies can forge an allowed address",
    "list the proxies in trustedProxies.addresses, or in proxy.service.loadBalancerSourceRanges",
  ),
};

const proxiesNameClients: Assumption = { text: "your proxies name the client in every request" };

const nodesNotAllowed: Assumption = { text: "no node's address is admitted or trusted" };

const nodesLikelyAllowed: Assumption = {
  ...nodesNotAllowed,
  warning: {
    rule: "proxy-address",
    message:
      "this filter allows a whole private network, and in a cluster every client can arrive with the private address of a node; " +
      "set proxy.service.externalTrafficPolicy: Local in the MeshConfig, or remove the nodes from the filter's ranges",
  },
};

/** UDP has no handshake that proves an address. */
export const noSpoofedDatagrams: Assumption = { text: "your network drops datagrams with a forged sender" };

/**
 * Where a guard gets the client's address: from the socket only, also from a PROXY header, or also from request
 * headers.
 */
export type AddressSource = "socket" | "connection" | "request";

/**
 * What a guard relies on if it admits the clients in these ranges. `ranges` is empty for a guard that admits by
 * country.
 */
export function assumptionsOfAddresses(
  source: AddressSource,
  ranges: readonly string[],
  network: ClientNetwork,
): readonly Assumption[] {
  const proxyProtocolMode = source === "socket" ? undefined : network.proxyProtocol;
  const proxies = source === "request" ? network.trustedProxies : undefined;
  const listed = proxies?.kind === "addresses" ? proxies : undefined;
  const trusted = listed?.ranges.map(formatRange) ?? [];
  if (trusted.some(isWideRange)) return [everyClientTrusted];
  if (proxyProtocolMode === "optional") return [optionalProxyHeader];
  if (proxies?.kind === "hops") return [network.isFenced ? onlyProxiesReachPort : countedHops];
  const forProxies = network.admitsProxies ? ranges : ranges.filter(isSingleAddress);
  return [
    ...(proxyProtocolMode ? [onlyProxiesReachPort] : assumptionsOfNat(ranges, trusted, network)),
    ...(rangesOverlap(forProxies, trusted) && !listed?.header?.isRequired ? [proxiesNameClients] : []),
  ];
}

function assumptionsOfNat(
  ranges: readonly string[],
  trusted: readonly string[],
  network: ClientNetwork,
): readonly Assumption[] {
  if (!network.hasSourceNat || !rangesOverlap([...ranges, ...trusted], privateRanges)) return [];
  const allowsWholePrivateRange = ranges.some((range) => privateRanges.includes(range) || range === "fd00::/8");
  return [allowsWholePrivateRange && !network.isFenced ? nodesLikelyAllowed : nodesNotAllowed];
}

export const publicIssuerRemedy =
  "add an rbac that admits only your users by a claim, or give the filter the annotation gatewright.dev/acknowledge: public-issuer";

export const issuerLimitsAccounts: Assumption = {
  text: "the issuer, where anybody can register, gives tokens for this application only to your users",
  isFalse: true,
  warning: {
    rule: "public-issuer",
    message: `anybody can register at this filter's issuer, so it guards nothing by itself; ${publicIssuerRemedy}`,
  },
};

const noForeignAudienceTokens: Assumption = {
  text: "no outsider has a token that the issuer made for another application",
};

/** What a guard relies on if it admits the tokens of an issuer. */
export const assumptionsOfTokens = (issuer: string, acceptsAnyAudience: boolean): readonly Assumption[] => [
  ...(isPublicIssuer(issuer) ? [issuerLimitsAccounts] : []),
  ...(acceptsAnyAudience ? [noForeignAudienceTokens] : []),
];

/**
 * The label by which the author of a script, a module or a processor declares that it refuses unauthenticated clients.
 */
export const guardLabel = "gatewright.dev/guard";

export const codeRefusesAnonymous: Assumption = {
  text: `the code with the label ${guardLabel} refuses unauthenticated clients`,
};

export const checksPreRewritePaths: Assumption = {
  text: "the guard's server or code checks the paths as clients send them, before the rule rewrites them",
};
