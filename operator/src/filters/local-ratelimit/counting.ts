// Reads the rate, burst and keys from a `local_ratelimit` config, so that a second counter can reproduce the limit.
import { create } from "@bufbuild/protobuf";
import { AnySchema, anyUnpack, durationMs } from "@bufbuild/protobuf/wkt";
import type { RuntimeFractionalPercent } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import type { RateLimit_Action } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import {
  type LocalRateLimit,
  LocalRateLimitSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/local_ratelimit/v3/local_rate_limit_pb";
import type { CidrRange } from "@gatewright/crd-types/proto/xds/core/v3/cidr_pb";
import { digestNamespace, type NamedFilter } from "../kit/index.ts";
import { clientAddressFormat, maxTrackedClients, nonExemptClientValue, statPrefix } from "./form.ts";

export type LocalLimitParameters = {
  readonly config: LocalRateLimit;
  readonly mode: "enforce" | "audit";
  readonly burst: number;
  readonly perSecond: number;
  /**
   * What the limit counts by: `none` if it has no keys, `given` for keys that a client cannot choose (its address or a
   * verified identity), and `chosen` if a key is a header, which a client can choose.
   */
  readonly keys: "none" | "given" | "chosen";
  /** Envoy's format string for the values of its keys. */
  readonly format: string;
  readonly exempt: readonly CidrRange[];
  /** Whether it has the table of clients that `localRateLimit` builds, whose size no user has chosen. */
  readonly hasUsualTable: boolean;
};

/** Defined for each `localRateLimit`, and for raw Envoy configs that a `localRateLimit` could express. */
export function parseLocalLimit({ typedConfig }: NamedFilter): LocalLimitParameters | undefined {
  const bytes = typedConfig?.value;
  if (bytes === undefined) return undefined;
  if (!parametersCache.has(bytes)) parametersCache.set(bytes, readLimitParameters(typedConfig));
  return parametersCache.get(bytes);
}

/** All uses of a limit share its bytes, and each host asks several times. */
const parametersCache = new WeakMap<Uint8Array, LocalLimitParameters | undefined>();

function readLimitParameters(typedConfig: NamedFilter["typedConfig"]): LocalLimitParameters | undefined {
  const config = anyUnpack(create(AnySchema, typedConfig), LocalRateLimitSchema);
  const mode = config && modeOf(config);
  if (config === undefined || mode === undefined || config.localRateLimitPerDownstreamConnection) return undefined;
  const keys = limitKeysOf(config);
  const bucket = (config.descriptors[0] ?? config).tokenBucket;
  if (keys === undefined || bucket?.fillInterval === undefined || bucket.maxTokens === 0) return undefined;
  return {
    config,
    mode,
    burst: bucket.maxTokens,
    perSecond: ((bucket.tokensPerFill ?? 1) * 1000) / durationMs(bucket.fillInterval),
    keys: keys.some(({ isChosen }) => isChosen) ? "chosen" : keys.length > 0 ? "given" : "none",
    format: keys.map(({ format }) => format).join(" "),
    exempt: keys.flatMap(({ exempt = [] }) => exempt),
    hasUsualTable:
      keys.length > 0 && config.statPrefix === statPrefix && config.maxDynamicDescriptors === maxTrackedClients,
  };
}

function modeOf(config: LocalRateLimit): LocalLimitParameters["mode"] | undefined {
  if (!isHundredPercent(config.filterEnabled)) return undefined;
  if (isHundredPercent(config.filterEnforced)) return "enforce";
  const onlyCounts = !config.filterEnforced?.defaultValue?.numerator && !config.requestHeadersToAddWhenNotEnforced[0];
  return onlyCounts && config.statPrefix === statPrefix ? "audit" : undefined;
}

const isHundredPercent = (share: RuntimeFractionalPercent | undefined): boolean =>
  share?.defaultValue !== undefined && share.defaultValue.numerator >= 100 ** (share.defaultValue.denominator + 1);

type LimitKey = { name: string; format: string; isChosen?: boolean; exempt?: readonly CidrRange[] };

/**
 * The keys by which a limit counts. Undefined unless every combination of their values gets the same kind of bucket.
 */
function limitKeysOf({
  descriptors: [descriptor, ...otherDescriptors],
  rateLimits,
}: LocalRateLimit): readonly LimitKey[] | undefined {
  if (descriptor === undefined) return [];
  if (otherDescriptors.length > 0 || descriptor.shadowMode || rateLimits.length > 1 || rateLimits[0]?.hitsAddend)
    return undefined;
  const keys = rateLimits.flatMap(({ actions }) => actions.map(limitKeyOf));
  const isMatch = descriptor.entries.every(({ key, value }, index) => key === keys[index]?.name && value === "");
  return isMatch && keys.length === descriptor.entries.length ? keys.flatMap((key) => key ?? []) : undefined;
}

function limitKeyOf({ actionSpecifier: action }: RateLimit_Action): LimitKey | undefined {
  if (action.case === "remoteAddress") return { name: "remote_address", format: clientAddressFormat };
  if (action.case === "remoteAddressMatch") {
    const { descriptorKey: name, descriptorValue: format, addressMatcher: matcher } = action.value;
    const isKnown = format === clientAddressFormat || format === nonExemptClientValue;
    return isKnown && matcher?.invertMatch ? { name, format, exempt: matcher.ranges } : undefined;
  }
  const digest = digestNameReadBy(action);
  if (action.case !== "metadata" || digest === undefined || /[():]/.test(digest)) return undefined;
  const format = `%DYNAMIC_METADATA(${digestNamespace}:${digest})%`;
  return { name: action.value.descriptorKey, format, isChosen: new URLSearchParams(digest).has("header") };
}

/** The name of the digest that the action reads. */
export function digestNameReadBy(action: RateLimit_Action["actionSpecifier"]): string | undefined {
  const { key, path = [] } = (action.case === "metadata" && action.value.metadataKey) || {};
  return key === digestNamespace && path[0] ? String(path[0].segment.value) : undefined;
}
