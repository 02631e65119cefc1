// Builds a local rate limit as a single Envoy filter without helper scripts, so that it can run in the listener's
// filter chain and not in a route: docs/adr/0019-limits-stand-in-the-route-table.md
import type { Any } from "@bufbuild/protobuf/wkt";
import {
  type LocalRateLimit,
  LocalRateLimitSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/local_ratelimit/v3/local_rate_limit_pb";
import type { RequestFilter } from "../../core/ir/index.ts";
import { memoize } from "../../core/lib/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { backstopBuckets } from "./backstop-buckets.ts";
import { digestNameReadBy, type LocalLimitParameters } from "./counting.ts";
import { nonExemptClientValue, unlimitedTokenBucket } from "./form.ts";
import { localLimitParametersOf } from "./index.ts";

type LimitDescriptors = Pick<Init<typeof LocalRateLimitSchema>, "rateLimits" | "descriptors">;

/** With these prefix lengths, the mapped IPv4 addresses and those behind NAT64 each fill a reserved network. */
const prefixLengths = { least: 32, most: 80 };

/**
 * Counts by the client's network, without the script. Envoy's mask would make one client of all IPv4 addresses that are
 * mapped to IPv6 or behind NAT64. So their two networks have no limit, and each address in them has its own. Matching
 * address ranges would be simpler, but Envoy warns that its API for them is work in progress.
 */
function descriptorsByIpv6Prefix({
  rateLimits: [only, ...more],
  descriptors: [descriptor],
}: LocalRateLimit): LimitDescriptors | undefined {
  const [last, earlierActions] = [only?.actions.at(-1)?.actionSpecifier, only?.actions.slice(0, -1) ?? []];
  const bits = Number(/^network=(\d+)$/.exec((last && digestNameReadBy(last)) ?? "")?.[1]);
  const onlyExempt = earlierActions.every(
    ({ actionSpecifier: each }) =>
      each.case === "remoteAddressMatch" && each.value.descriptorValue === nonExemptClientValue,
  );
  const { tokenBucket, entries = [] } = descriptor ?? {};
  if (!(bits >= prefixLengths.least && bits <= prefixLengths.most && onlyExempt && tokenBucket) || more.length > 0)
    return undefined;
  const value = { v4PrefixMaskLen: 32, v6PrefixMaskLen: bits };
  const actions = [...earlierActions, { actionSpecifier: { case: "maskedRemoteAddress", value } } as const];
  const networkEntries = (network = "") => [
    ...entries.slice(0, -1).map(({ key }) => ({ key, value: nonExemptClientValue })),
    { key: "masked_remote_address", value: network },
  ];
  return {
    rateLimits: [{ actions }, { actions: [...actions, { actionSpecifier: { case: "remoteAddress", value: {} } }] }],
    descriptors: [
      { entries: networkEntries(), tokenBucket },
      ...[`::/${bits}`, `64:ff9b::/${bits}`].flatMap((network) => [
        { entries: networkEntries(network), tokenBucket: { ...unlimitedTokenBucket, fillInterval: { seconds: 1n } } },
        { entries: [...networkEntries(network), { key: "remote_address" }], tokenBucket },
      ]),
    ],
  };
}

/** Without IPv6, a request need not be looked up in the two reserved networks, which costs 2 % of it. */
const withoutReservedNetworks = ({ rateLimits, descriptors }: LimitDescriptors): LimitDescriptors =>
  rateLimits && descriptors ? { rateLimits: rateLimits.slice(0, 1), descriptors: descriptors.slice(0, 1) } : {};

/** The configuration for any client, and the one for clients with IPv4. */
const listenerConfigsOf = memoize(({ config, mode, keys }: LocalLimitParameters): readonly Any[] => {
  const needsScript = config.rateLimits.some(({ actions }) =>
    actions.some((each) => digestNameReadBy(each.actionSpecifier)),
  );
  const descriptorOverrides = needsScript ? descriptorsByIpv6Prefix(config) : {};
  if (descriptorOverrides === undefined || mode !== "enforce" || config.enableXRatelimitHeaders) return [];
  const { $typeName: _, ...fields } = config;
  // A limit in the listener has no backstop (a second counter that survives route edits), so it must track at least as
  // many clients as the backstop would.
  const maxDynamicDescriptors = Math.max(config.maxDynamicDescriptors ?? 0, backstopBuckets.perPool);
  return [descriptorOverrides, withoutReservedNetworks(descriptorOverrides)].map((overrides) =>
    packAny(LocalRateLimitSchema, { ...fields, ...overrides, ...(keys !== "none" && { maxDynamicDescriptors }) }),
  );
});

/**
 * Returns the limit's config for the listener's filter chain. Undefined unless the filter is an enforced limit that
 * counts all requests together, or by their client's address.
 */
export function listenerLevelLimitConfig(filter: RequestFilter, hasOnlyIpv4Clients = false): Any | undefined {
  const limitParameters = localLimitParametersOf(filter);
  return limitParameters && listenerConfigsOf(limitParameters)[hasOnlyIpv4Clients ? 1 : 0];
}
