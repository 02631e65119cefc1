// A backstop is a second `local_ratelimit` filter behind the local rate limits of routes. Envoy rebuilds a route table
// with each change of a route, which refills the buckets of its limits. The backstop is in the filter chain, which
// stays. It counts the same requests again, and catches those that only a refill has let through. Its buckets all have
// the same capacity, so a route expresses its limit as a cost per request (a charge) in filter state. A step is a group
// of HTTP filters. docs/adr/0019-limits-stand-in-the-route-table.md
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import { HeaderValueOption_HeaderAppendAction } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { LocalRateLimitSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/local_ratelimit/v3/local_rate_limit_pb";
import { RBACSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/rbac/v3/rbac_pb";
import { FilterStateInputSchema } from "@gatewright/crd-types/proto/envoy/extensions/matching/common_inputs/network/v3/network_inputs_pb";
import {
  backstopBuckets,
  buildRequestHeaderMutation,
  buildSetFilterState,
  fillTimeOf,
  type LocalLimitParameters,
  type NamedFilter,
  nearestBackstopFillTimes,
  parseLocalLimit,
  removeHeader,
} from "../../filters/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { contentVersion } from "../version.ts";
import type { FilterStep } from "./step.ts";

/** The name of the filters that a route runs for a backstop. The names of the backstops themselves start with it. */
export const backstopFilterName = "gatewright.backstop";

const { fillTimes, capacity, perPool } = backstopBuckets;

/** The number of buckets of one backstop in which a request can count. Each takes memory in every filter chain. */
export const maxCharges = { enforce: 24, audit: 4 } as const;

/**
 * The header with which a backstop marks a request that is over a limit. The backstop does not refuse the request
 * itself, because each limit has a response of its own.
 */
const overLimitHeaderOf = (mode: LocalLimitParameters["mode"]) => ({ key: `x-gatewright-${mode}`, value: "true" });

/**
 * Before and after authentication. Each side has its own backstops: a limit before authentication counts failed
 * attempts, and a limit after it does not.
 */
const authPhases = ["anonymous", "authenticated"] as const;

type AuthPhase = (typeof authPhases)[number];

const modes = ["enforce", "audit"] as const;

const backstopName = (authPhase: AuthPhase, mode: LocalLimitParameters["mode"]): string =>
  `${backstopFilterName}.${authPhase}.${mode}`;

export const backstopNames = authPhases.flatMap((authPhase) => modes.map((mode) => backstopName(authPhase, mode)));

/**
 * The name of the descriptor, or pool of buckets, in which a limit counts. Envoy evicts buckets only within one
 * descriptor, so each kind of key has its own. A client that invents header values then cannot evict the buckets of
 * addresses, and no limit with keys can evict the bucket of a limit without keys.
 */
const bucketPoolName = (
  mode: LocalLimitParameters["mode"],
  keys: LocalLimitParameters["keys"],
  seconds: number,
): string => (mode === "audit" ? String(seconds) : `${keys}/${seconds}`);

const tokenBucketOf = (tokens: number, seconds: number) => ({
  maxTokens: tokens,
  tokensPerFill: tokens || 1,
  fillInterval: durationFromMs(seconds * 1000),
});

/** Builds the rate limit filter of a backstop. It counts only requests that have a descriptor. */
const buildLimiterFilter = (config: Init<typeof LocalRateLimitSchema>, name = backstopFilterName): NamedFilter => ({
  name,
  typedConfig: packAny(LocalRateLimitSchema, {
    statPrefix: "backstop",
    filterEnabled: { defaultValue: { numerator: 100 } },
    alwaysConsumeDefaultTokenBucket: false,
    ...config,
  }),
});

/** The key of the filter state in which a route tells a backstop what a request costs. HTTPFilters cannot write it. */
const chargeStateKey = (section: string, backstop: string, index: number): string =>
  `${section}${backstop.slice(backstopFilterName.length)}.${index}`;

/** The backstops of one section of the chain. They are the same whatever limits the routes have. */
export const buildBackstops = (section: string, authPhase: AuthPhase): readonly NamedFilter[] =>
  modes.map((mode) => {
    const name = backstopName(authPhase, mode);
    const rateLimits = Array.from({ length: maxCharges[mode] }, (_, index) => {
      const key = chargeStateKey(section, name, index);
      const actions = ["pool", "bucket"].map((field) => {
        const value = { name: field, typedConfig: packAny(FilterStateInputSchema, { key: `${key}.${field}` }) };
        return { actionSpecifier: { case: "extension", value } as const };
      });
      return { actions, hitsAddend: { format: `%FILTER_STATE(${key}.cost:PLAIN)%` } };
    });
    const pools = (["none", "given", "chosen"] as const).flatMap((keys) =>
      fillTimes.map((seconds) => [bucketPoolName(mode, keys, seconds), seconds] as const),
    );
    const descriptors = [...new Map(pools)].map(([value, seconds]) => ({
      entries: [{ key: "pool", value }, { key: "bucket" }],
      tokenBucket: tokenBucketOf(capacity, seconds),
    }));
    return buildLimiterFilter(
      { rateLimits, descriptors, maxDynamicDescriptors: perPool, ...overLimitHeaderConfig(mode) },
      name,
    );
  });

const overLimitHeaderConfig = (mode: LocalLimitParameters["mode"]) => ({
  requestHeadersToAddWhenNotEnforced: [
    { header: overLimitHeaderOf(mode), appendAction: HeaderValueOption_HeaderAppendAction.OVERWRITE_IF_EXISTS_OR_ADD },
  ],
});

/** A limit that a backstop counts. Its `id` changes with the limit, which then starts with full buckets. */
type CountedLimit = LocalLimitParameters & {
  readonly id: string;
  readonly exception: FilterStep["exception"];
  readonly spansParts: boolean;
};

function countedLimitOf({ limit, exception, spansParts, filters: [filter] }: FilterStep): CountedLimit | undefined {
  const counting = limit && filter && parseLocalLimit(filter);
  const bytes = filter?.typedConfig?.value ?? Buffer.of();
  if (limit === undefined || counting === undefined) return undefined;
  const id = contentVersion(Buffer.concat([Buffer.from(limit.counter), bytes]));
  return { ...counting, id, exception, spansParts: spansParts === true };
}

type BackstopSplit = {
  /** The steps, split where backstops run: before and after authentication, if there are limits on that side. */
  readonly parts: readonly (readonly FilterStep[])[];
  /** The names of the backstops that count. */
  readonly used: readonly string[];
  /** Whether the backstops have room to count all limits that are enforced. */
  readonly fits: boolean;
};

/**
 * Splits the steps where backstops must run: after the last limit before authentication, and after the last limit that
 * follows it. With `endsLast`, the second backstop runs only after all steps.
 */
export function splitAtBackstops(section: string, steps: readonly FilterStep[], endsLast = false): BackstopSplit {
  const counted = steps.map(countedLimitOf);
  const adaptedSteps = steps.map((step, index) => flagOnlyIfAudit(step, counted[index]));
  const firstAuthIndex = steps.findIndex(({ authenticates }) => authenticates);
  const authPhaseAt = (index: number): AuthPhase =>
    firstAuthIndex === -1 || index < firstAuthIndex ? "anonymous" : "authenticated";
  const [parts, used]: [FilterStep[][], string[]] = [[], []];
  let [start, responders, fits] = [0, [] as FilterStep[], true];
  for (const authPhase of authPhases) {
    const phaseLimits = counted.map((limit, index) => (authPhaseAt(index) === authPhase ? limit : undefined));
    const afterLimits = phaseLimits.findLastIndex((limit) => limit !== undefined) + 1;
    if (afterLimits === 0) continue;
    const end = endsLast && authPhase === "authenticated" ? steps.length : afterLimits;
    const part = [...responders, ...adaptedSteps.slice(start, end)];
    [start, responders] = [end, []];
    for (const mode of modes) {
      // Removes duplicates, since a listener can have the same limit twice.
      const limits = [
        ...new Map(phaseLimits.flatMap((each) => (each?.mode === mode ? [[each.id, each]] : []))).values(),
      ];
      const last = limits.at(-1);
      if (last === undefined) continue;
      const [name, charges] = [backstopName(authPhase, mode), limits.flatMap(chargesOf)];
      // A request that has skipped a limit is not charged for it.
      for (const [index, charge] of charges.entries()) {
        const { exception } = charge.limit;
        part.push({
          filters: chargeFilters(chargeStateKey(section, name, index), charge),
          ...(exception && { exception }),
        });
      }
      responders.unshift({ filters: overLimitResponders(last) });
      used.push(name);
      fits &&= mode === "audit" || charges.length <= maxCharges.enforce;
    }
    parts.push(part);
  }
  return { parts: [...parts, [...responders, ...adaptedSteps.slice(start)]], used, fits };
}

/** Makes a limit in mode `AUDIT` only flag requests, like its backstop, so `overLimitResponders` counts each once. */
const flagOnlyIfAudit = (step: FilterStep, limit: CountedLimit | undefined): FilterStep =>
  limit?.mode === "audit"
    ? {
        ...step,
        filters: step.filters.map(({ name }) => {
          const { $typeName: _, ...config } = limit.config;
          return buildLimiterFilter({ ...config, statPrefix: "backstop", ...overLimitHeaderConfig("audit") }, name);
        }),
      }
    : step;

/** What a request costs in one bucket. */
type Charge = { readonly limit: CountedLimit; readonly seconds: number; readonly cost: number };

/**
 * The buckets in which a limit counts, and what a request costs in each. A limit whose bucket fills in none of the
 * `fillTimes` counts in the buckets of the two neighbouring times: the faster bucket enforces its burst, and the slower
 * one its rate. Neither refuses a request that the limit allows.
 */
function chargesOf(limit: CountedLimit): readonly Charge[] {
  const { burst, perSecond } = limit;
  if (limit.spansParts) return [{ limit, seconds: fillTimeOf(limit), cost: Math.floor(capacity / burst) }];
  return nearestBackstopFillTimes(limit).flatMap((seconds) => {
    // The cost is a little less than the exact share, so that the backstop never runs empty before a limit that was not
    // refilled.
    const cost = Math.floor((0.9999 * capacity) / Math.max(burst, perSecond * seconds));
    return cost > 0 ? { limit, seconds, cost } : [];
  });
}

/**
 * Builds the filters that tell a backstop which bucket a request uses, and what it costs. For a client that is exempt
 * from the limit, an `rbac` filter alters the bucket's descriptor, so that it matches none and the request is not
 * counted.
 */
function chargeFilters(key: string, { limit, seconds, cost }: Charge): readonly NamedFilter[] {
  const { id, mode, keys, format, exempt } = limit;
  const policy = {
    permissions: [{ rule: { case: "any", value: true } } as const],
    principals: exempt.map(
      ({ addressPrefix, prefixLen }) =>
        ({ identifier: { case: "remoteIp", value: { addressPrefix, prefixLen: prefixLen ?? 0 } } }) as const,
    ),
  };
  const buildExemptionRbac = () =>
    packAny(RBACSchema, { shadowRules: { policies: { policy } }, shadowRulesStatPrefix: key });
  const exemptSuffixFormat = `%DYNAMIC_METADATA(envoy.filters.http.rbac:${key}shadow_effective_policy_id)%`;
  const formats = {
    [`${key}.pool`]: bucketPoolName(mode, keys, seconds) + (exempt.length > 0 ? exemptSuffixFormat : ""),
    [`${key}.bucket`]: `${id} ${format}`,
    [`${key}.cost`]: String(cost),
  };
  return [
    ...(exempt.length > 0 ? [{ name: backstopFilterName, typedConfig: buildExemptionRbac() }] : []),
    { ...buildSetFilterState(formats, { omitEmptyValues: true }), name: backstopFilterName },
  ];
}

/**
 * Refuses or audits a request that a backstop has marked as over the limit, just as the limit itself would.
 * `Retry-After` is the time in which a bucket gains one request. Where the backstop counts alone, or for the clients
 * that a small table has forgotten, its refusals appear in the limit's metrics.
 */
function overLimitResponders({
  config,
  mode,
  perSecond,
  spansParts,
  hasUsualTable,
}: CountedLimit): readonly NamedFilter[] {
  const { statPrefix, filterEnforced, status, rateLimitedAsResourceExhausted, enableRetryAfterHeader } = config;
  const retryAfter = { header: { key: "retry-after", value: String(Math.ceil(1 / perSecond - 1e-6)) } };
  const overLimitHeader = overLimitHeaderOf(mode);
  const value = { headerName: overLimitHeader.key, descriptorKey: overLimitHeader.key };
  const overLimitDescriptors = {
    rateLimits: [{ actions: [{ actionSpecifier: { case: "requestHeaders", value } } as const] }],
    descriptors: [{ entries: [overLimitHeader], tokenBucket: tokenBucketOf(0, 1) }],
  };
  if (mode === "audit")
    return [
      buildLimiterFilter({ ...overLimitDescriptors, statPrefix }),
      buildRequestHeaderMutation([removeHeader(overLimitHeader.key)], backstopFilterName),
    ];
  const responseHeadersToAdd = [
    ...config.responseHeadersToAdd,
    ...(enableRetryAfterHeader && (status?.code ?? 429) === 429 ? [retryAfter] : []),
  ];
  const response = { ...(status && { status }), responseHeadersToAdd, rateLimitedAsResourceExhausted };
  const metrics = (spansParts || hasUsualTable) && { statPrefix };
  return [
    buildLimiterFilter({ ...overLimitDescriptors, ...(filterEnforced && { filterEnforced }), ...metrics, ...response }),
  ];
}
