// Defines Envoy's `local_ratelimit` as an HTTPFilter. A route edit refills its buckets, so most limits also get a
// backstop: a second counter that survives edits.
import { create } from "@bufbuild/protobuf";
import { AnySchema, anyUnpack } from "@bufbuild/protobuf/wkt";
import type { RateLimit_Action } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { XRateLimitHeadersRFCVersion } from "@gatewright/crd-types/proto/envoy/extensions/common/ratelimit/v3/ratelimit_pb";
import {
  type LocalRateLimit,
  LocalRateLimitSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/local_ratelimit/v3/local_rate_limit_pb";
import type { ExtensionConfig, RequestFilter } from "../../core/ir/index.ts";
import { possibleResponseEffect, unpack } from "../../core/replay/index.ts";
import { memoize } from "../../core/lib/index.ts";
import {
  buildKeyDigestScript,
  envoyFilter,
  type FilterTraits,
  identityTraits,
  isFilterOf,
  keyPartOf,
  mergeLimitHeaders,
  rateLimitKeyTraits,
} from "../kit/index.ts";
import { rateLimitChecks } from "./checks.ts";
import { digestNameReadBy, type LocalLimitParameters, parseLocalLimit } from "./counting.ts";
import { form } from "./form.ts";

export { backstopBuckets, backstopMismatchReason, fillTimeOf, nearestBackstopFillTimes } from "./backstop-buckets.ts";
export { type LocalLimitParameters, parseLocalLimit } from "./counting.ts";

const traits = { keepsPath: true, limit: "local", isGuard: true } as const;

/** The names of the digests by which a limit counts. */
const digestNamesOf = ({ rateLimits }: LocalRateLimit): readonly string[] =>
  rateLimits
    .flatMap(({ actions }) => actions)
    .flatMap(({ actionSpecifier }) => digestNameReadBy(actionSpecifier) ?? []);

const traitsFor = memoize((typedConfig: ExtensionConfig): FilterTraits => {
  const config = anyUnpack(create(AnySchema, typedConfig), LocalRateLimitSchema);
  if (config === undefined) return traits;
  const parts = config.rateLimits.flatMap(({ actions }) => actions).flatMap(keyPartOf);
  return {
    ...traits,
    ...(config.requestHeadersToAddWhenNotEnforced.length === 0 && { keepsHeaders: true }),
    ...identityTraits(digestNamesOf(config)),
    ...rateLimitKeyTraits(parts),
  };
});

const buildHelperFilters = (config: LocalRateLimit) => [
  ...(config.enableXRatelimitHeaders === XRateLimitHeadersRFCVersion.OFF ? [] : [mergeLimitHeaders()]),
  ...digestNamesOf(config).map(buildKeyDigestScript),
];

export const localRatelimit = envoyFilter({
  name: "envoy.filters.http.local_ratelimit",
  refusals: /^local_rate_limited$/,
  does: "returns 429 for requests that exceed a rate limit",
  reason: "can only refuse requests",
  byDefault: true,
  traits,
  traitsFor,
  rateOf: (typedConfig) => {
    const limitParameters = parseLocalLimit({ name: "", typedConfig });
    if (limitParameters?.mode !== "enforce" || limitParameters.exempt.length > 0) return undefined;
    return { perSecond: limitParameters.perSecond, burst: limitParameters.burst, keys: limitParameters.format };
  },
  perRoute: LocalRateLimitSchema,
  prepare: (config) => (buildHelperFilters(config).length > 0 ? { before: buildHelperFilters(config) } : {}),
  checks: rateLimitChecks,
  form,
  replay: (config) =>
    possibleResponseEffect(unpack(LocalRateLimitSchema, config).status?.code ?? 429, "the limit is reached"),
});

/** How the filter counts, if it is a local limit that has a backstop. */
export const localLimitParametersOf = (filter: RequestFilter): LocalLimitParameters | undefined =>
  isFilterOf(localRatelimit, filter) ? parseLocalLimit({ name: "", typedConfig: filter.config }) : undefined;

/**
 * How many clients the filter remembers, if it is a local limit. Envoy has a table for each descriptor in which an
 * entry has no value. `rawClients` are those among them whose key is a part of the request, of any length.
 */
export const trackedClientCountsOf = (
  filter: RequestFilter,
): { readonly clients: number; readonly rawClients: number } =>
  isFilterOf(localRatelimit, filter) ? countTrackedClients(filter.config) : { clients: 0, rawClients: 0 };

const countTrackedClients = memoize((typedConfig: ExtensionConfig) => {
  const config = anyUnpack(create(AnySchema, typedConfig), LocalRateLimitSchema);
  // 20 is Envoy's default.
  const { descriptors = [], rateLimits = [], maxDynamicDescriptors = 20 } = config ?? {};
  const rawKeys = new Set(rateLimits.flatMap(({ actions }) => actions).flatMap(unboundedDescriptorKeyOf));
  const tables = descriptors.map(({ entries }) => entries.filter(({ value }) => value === "")).filter(([key]) => key);
  const raw = tables.filter((entries) => entries.some(({ key }) => rawKeys.has(key)));
  return { clients: tables.length * maxDynamicDescriptors, rawClients: raw.length * maxDynamicDescriptors };
});

/** The key of the action's entry, if a client can make its value as long as a request's headers. */
function unboundedDescriptorKeyOf({ actionSpecifier: action }: RateLimit_Action): string | [] {
  if (action.case === "requestHeaders" || action.case === "queryParameters") return action.value.descriptorKey;
  if (action.case === "extension") return action.value.name;
  if (action.value === undefined || !("descriptorValue" in action.value)) return [];
  const { descriptorKey, descriptorValue } = action.value;
  return /%(REQ|PATH|QUERY|CEL)/.test(descriptorValue) ? descriptorKey || (defaultKeys[action.case] ?? "") : [];
}

const defaultKeys: Readonly<Record<string, string>> = {
  genericKey: "generic_key",
  headerValueMatch: "header_match",
  queryParameterValueMatch: "query_match",
  remoteAddressMatch: "remote_address_match",
};

/** Whether the filter is a local limit that no backstop can reproduce, so that each route edit refills it. */
export function isRefilledByEdits(filter: RequestFilter): boolean {
  if (!isFilterOf(localRatelimit, filter)) return false;
  const config = anyUnpack(create(AnySchema, filter.config), LocalRateLimitSchema);
  // An edit does not refill a limit per connection: its bucket lasts as long as the connection.
  return config?.localRateLimitPerDownstreamConnection === false && !localLimitParametersOf(filter);
}
