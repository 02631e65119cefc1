// Envoy rebuilds a route table with each change of a route, which refills the buckets of its limits. So the filter chain, which stays, counts
// the same requests again, and refuses those that only a refill has let through. docs/adr/0019-limits-stand-in-the-route-table.md
import { create } from "@bufbuild/protobuf";
import { AnySchema, anyUnpack, durationFromMs, durationMs } from "@bufbuild/protobuf/wkt";
import type { RuntimeFractionalPercent } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type { RateLimit_Action } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import {
  type LocalRateLimit,
  LocalRateLimitSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/local_ratelimit/v3/local_rate_limit_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { ConfigSchema as SetMetadataSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/set_metadata/v3/set_metadata_pb";
import type { TokenBucket } from "@gatewright/crd-types/proto/envoy/type/v3/token_bucket_pb";
import type { NamedFilter } from "../../filters/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { contentVersion } from "../version.ts";
import type { Step } from "./steps.ts";

/** The name of the filters that a route runs for a backstop. That of the backstop itself starts with it. */
export const backstopFilter = "gatewright.backstop";

export const backstopName = `${backstopFilter}.buckets`;

/** The seconds in which the buckets of a backstop fill. A request costs the share of a bucket that its limit allows. */
const fillTimes = [1, 5, 10, 30, 60, 300, 900, 3600, 21_600, 86_400];

/** Envoy takes no cost above this. */
const capacity = 1_000_000_000;

/** The number of buckets of each kind in which one request can count. */
const maxCharges = 4;

/** For each fill time. Envoy forgets the bucket that was used least recently. */
const maxBuckets = 100_000;

/** The backstop only marks a request, because each limit has a response of its own. */
const mark = { key: "x-gatewright-limited", value: "true" };

const always = { defaultValue: { numerator: 100 } };

const bucketOf = (tokens: number, seconds: number) => ({
  maxTokens: tokens,
  tokensPerFill: tokens || 1,
  fillInterval: durationFromMs(seconds * 1000),
});

/** Only requests with a descriptor count. */
const byDescriptors = { statPrefix: "backstop", filterEnabled: always, alwaysConsumeDefaultTokenBucket: false };

/** Envoy evicts buckets within one descriptor. Those of clients have their own, so that no number of clients displaces another limit's. */
const kinds = ["all", "client"] as const;

type Kind = (typeof kinds)[number];

/** What a request costs in which bucket. A route writes it into metadata, whose namespace HTTPFilters cannot use. */
type Charge = { readonly limit: string; readonly time: string; readonly cost: number };

/** The same for all limits. `namespace` is that of the charges. */
export function buildBackstop(namespace: string): NamedFilter {
  const rateLimits = kinds.flatMap((kind) =>
    Array.from({ length: maxCharges }, (_, index) => {
      const charge = kind + index;
      const exempt = fromMetadata(
        "exempt",
        "envoy.filters.http.rbac",
        [`${namespace}.${charge}shadow_effective_policy_id`],
        "no",
      );
      const actions = [
        ...["limit", "time"].map((key) => fromMetadata(key, namespace, [charge, key])),
        ...(kind === "client" ? [{ case: "remoteAddress", value: {} } as const, exempt] : []),
      ];
      return {
        actions: actions.map((actionSpecifier) => ({ actionSpecifier })),
        hitsAddend: { format: `%DYNAMIC_METADATA(${namespace}:${charge}:cost)%` },
      };
    }),
  );
  const ofClient = [{ key: "remote_address" }, { key: "exempt", value: "no" }];
  const descriptors = kinds.flatMap((kind) =>
    fillTimes.map((seconds) => ({
      entries: [{ key: "limit" }, { key: "time", value: String(seconds) }, ...(kind === "client" ? ofClient : [])],
      tokenBucket: bucketOf(capacity, seconds),
    })),
  );
  const marking = { maxDynamicDescriptors: maxBuckets, requestHeadersToAddWhenNotEnforced: [{ header: mark }] };
  return { ...limiter({ rateLimits, descriptors, ...marking }), name: backstopName };
}

/** Without the value and a default, the request does not count. */
function fromMetadata(descriptorKey: string, key: string, keys: readonly string[], defaultValue = "") {
  const path = keys.map((value) => ({ segment: { case: "key", value } }) as const);
  return { case: "metadata", value: { descriptorKey, metadataKey: { key, path }, defaultValue } } as const;
}

const limiter = (config: Init<typeof LocalRateLimitSchema>): NamedFilter => ({
  name: backstopFilter,
  typedConfig: packAny(LocalRateLimitSchema, { ...byDescriptors, ...config }),
});

/** Divides the steps after their last limit. Undefined if the backstop can count none of them. */
export function splitAtBackstop(
  namespace: string,
  steps: readonly Step[],
): { readonly before: readonly Step[]; readonly after: readonly Step[] } | undefined {
  const all = steps.map(countedLimitOf);
  const end = all.findLastIndex((limit) => limit !== undefined) + 1;
  const last = all[end - 1];
  if (last === undefined) return undefined;
  // A listener can have one limit twice.
  const limits = [...new Map(all.flatMap((limit) => (limit ? [[limit.id, limit]] : []))).values()];
  return {
    before: [...steps.slice(0, end), { filters: announce(namespace, limits) }],
    after: [{ filters: [refuseMarked(last)] }, ...steps.slice(end)],
  };
}

function announce(namespace: string, limits: readonly CountedLimit[]): readonly NamedFilter[] {
  const charges = kinds.flatMap((kind) =>
    limits
      .filter((limit) => kindOf(limit) === kind)
      .flatMap((limit) => chargesOf(limit).map((charge) => ({ charge, limit })))
      .slice(0, maxCharges)
      .map((each, index) => ({ ...each, key: kind + index })),
  );
  const value = Object.fromEntries(charges.map(({ key, charge }) => [key, charge]));
  const metadata = [{ metadataNamespace: namespace, value, allowOverwrite: true }];
  return [
    ...charges.flatMap(({ key, limit }) => findExempt(`${namespace}.${key}`, limit)),
    { name: backstopFilter, typedConfig: packAny(SetMetadataSchema, { metadata }) },
  ];
}

const kindOf = ({ client }: CountedLimit): Kind => (client ? "client" : "all");

type CountedLimit = {
  /** Changes with the limit, which then starts with full buckets. */
  readonly id: string;
  readonly config: LocalRateLimit;
  readonly burst: number;
  readonly perSecond: number;
  /** Set if it counts for each client. */
  readonly client?: RateLimit_Action["actionSpecifier"];
};

/** Enforced limits with one bucket, or with one for each client address. */
function countedLimitOf({ limit, filters: [filter] }: Step): CountedLimit | undefined {
  const packed = limit && create(AnySchema, filter?.typedConfig);
  const config = packed && anyUnpack(packed, LocalRateLimitSchema);
  if (!limit || !packed || !config || config.localRateLimitPerDownstreamConnection) return undefined;
  if (!isAlways(config.filterEnabled) || !isAlways(config.filterEnforced)) return undefined;
  const client = clientOf(config);
  const rate = rateOf(client ? config.descriptors[0]?.tokenBucket : config.tokenBucket);
  if (rate === undefined || (client === undefined && config.descriptors.length > 0)) return undefined;
  const id = contentVersion(Buffer.concat([Buffer.from(limit.counter), packed.value]));
  return { id, config, ...rate, ...(client && { client }) };
}

const isAlways = (share: RuntimeFractionalPercent | undefined): boolean =>
  share?.defaultValue !== undefined && share.defaultValue.numerator >= 100 ** (share.defaultValue.denominator + 1);

function rateOf(bucket: TokenBucket | undefined) {
  if (bucket?.fillInterval === undefined || bucket.maxTokens === 0) return undefined;
  return { burst: bucket.maxTokens, perSecond: ((bucket.tokensPerFill ?? 1) * 1000) / durationMs(bucket.fillInterval) };
}

const clientAddress = "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%";

function clientOf({ descriptors, rateLimits }: LocalRateLimit): CountedLimit["client"] {
  const [entries, actions] = [descriptors.flatMap((each) => each.entries), rateLimits.flatMap((each) => each.actions)];
  const isSimple = entries.length === 1 && actions.length === 1 && rateLimits[0]?.hitsAddend === undefined;
  if (!isSimple || entries[0]?.key !== "remote_address" || entries[0].value !== "") return undefined;
  const action = actions[0]?.actionSpecifier;
  if (action?.case !== "remoteAddressMatch") return action?.case === "remoteAddress" ? action : undefined;
  const { descriptorKey, descriptorValue, addressMatcher } = action.value;
  const exempts =
    descriptorKey === "remote_address" && descriptorValue === clientAddress && addressMatcher?.invertMatch;
  return exempts ? action : undefined;
}

/**
 * A limit whose bucket fills in none of the `fillTimes` counts in both neighbours: the faster one has its burst, and the slower one its rate.
 * Neither refuses a request that the limit allows.
 */
function chargesOf({ id, burst, perSecond }: CountedLimit): readonly Charge[] {
  const own = Number((burst / perSecond).toPrecision(12));
  const neighbours = new Set([fillTimes.findLast((time) => time <= own), fillTimes.find((time) => time >= own)]);
  return [...neighbours].flatMap((seconds) => {
    if (seconds === undefined) return [];
    // A little less than the share, so that the backstop is never ahead of a limit that was not refilled.
    const cost = Math.floor((0.9999 * capacity) / Math.max(burst, perSecond * seconds));
    return cost > 0 ? { limit: id, time: String(seconds), cost } : [];
  });
}

/** Writes metadata under a key with this prefix if the client is exempt. */
function findExempt(prefix: string, { client }: CountedLimit): readonly NamedFilter[] {
  if (client?.case !== "remoteAddressMatch") return [];
  const exempt = {
    permissions: [{ rule: { case: "any", value: true } } as const],
    principals: (client.value.addressMatcher?.ranges ?? []).map(
      ({ addressPrefix, prefixLen }) =>
        ({ identifier: { case: "remoteIp", value: { addressPrefix, prefixLen: prefixLen ?? 0 } } }) as const,
    ),
  };
  const typedConfig = packAny(RBACSchema, { shadowRules: { policies: { exempt } }, shadowRulesStatPrefix: prefix });
  return [{ name: backstopFilter, typedConfig }];
}

/** Answers as the limit does. `Retry-After` is the time in which a bucket gains a request. */
function refuseMarked({ config, perSecond }: CountedLimit): NamedFilter {
  const { status, responseHeadersToAdd, rateLimitedAsResourceExhausted, enableRetryAfterHeader } = config;
  const retryAfter = { header: { key: "retry-after", value: String(Math.ceil(1 / perSecond - 1e-6)) } };
  const value = { headerName: mark.key, descriptorKey: mark.key };
  return limiter({
    filterEnforced: always,
    rateLimits: [{ actions: [{ actionSpecifier: { case: "requestHeaders", value } }] }],
    descriptors: [{ entries: [mark], tokenBucket: bucketOf(0, 1) }],
    ...(status && { status }),
    responseHeadersToAdd: [
      ...responseHeadersToAdd,
      ...(enableRetryAfterHeader && (status?.code ?? 429) === 429 ? [retryAfter] : []),
    ],
    rateLimitedAsResourceExhausted,
  });
}
