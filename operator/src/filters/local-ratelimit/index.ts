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
import { mayRespond, unpack } from "../../core/replay/index.ts";
import { memoize } from "../../core/lib/index.ts";
import {
  buildDigest,
  envoyFilter,
  type FilterTraits,
  identityTraits,
  isFilterOf,
  keyPartOf,
  keyTraits,
  mergeLimitHeaders,
} from "../kit/index.ts";
import { rateLimitChecks } from "./checks.ts";
import { countingOf, digestOf, type LimitCounting } from "./counting.ts";
import { form } from "./form.ts";

export { backstopBuckets, differenceFromBackstop, fillTimeOf, fillTimesNear } from "./backstop-buckets.ts";
export { countingOf, type LimitCounting } from "./counting.ts";

const traits = { keepsPath: true, limit: "local", isGuard: true } as const;

/** The names of the digests by which a limit counts. */
const digestsOf = ({ rateLimits }: LocalRateLimit): readonly string[] =>
  rateLimits.flatMap(({ actions }) => actions).flatMap(({ actionSpecifier }) => digestOf(actionSpecifier) ?? []);

const traitsFor = memoize((typedConfig: ExtensionConfig): FilterTraits => {
  const config = anyUnpack(create(AnySchema, typedConfig), LocalRateLimitSchema);
  if (config === undefined) return traits;
  const parts = config.rateLimits.flatMap(({ actions }) => actions).flatMap(keyPartOf);
  return {
    ...traits,
    ...(config.requestHeadersToAddWhenNotEnforced.length === 0 && { keepsHeaders: true }),
    ...identityTraits(digestsOf(config)),
    ...keyTraits(parts),
  };
});

const helpersOf = (config: LocalRateLimit) => [
  ...(config.enableXRatelimitHeaders === XRateLimitHeadersRFCVersion.OFF ? [] : [mergeLimitHeaders()]),
  ...digestsOf(config).map(buildDigest),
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
    const counting = countingOf({ name: "", typedConfig });
    if (counting?.mode !== "enforce" || counting.exempt.length > 0) return undefined;
    return { perSecond: counting.perSecond, burst: counting.burst, keys: counting.format };
  },
  perRoute: LocalRateLimitSchema,
  prepare: (config) => (helpersOf(config).length > 0 ? { before: helpersOf(config) } : {}),
  checks: rateLimitChecks,
  form,
  replay: (config) => mayRespond(unpack(LocalRateLimitSchema, config).status?.code ?? 429, "the limit is reached"),
});

/** How the filter counts, if it is a local limit that has a backstop. */
export const countingIn = (filter: RequestFilter): LimitCounting | undefined =>
  isFilterOf(localRatelimit, filter) ? countingOf({ name: "", typedConfig: filter.config }) : undefined;

/**
 * How many clients the filter remembers, if it is a local limit. Envoy has a table for each descriptor in which an
 * entry has no value. `rawClients` are those among them whose key is a part of the request, of any length.
 */
export const clientsIn = (filter: RequestFilter): { readonly clients: number; readonly rawClients: number } =>
  isFilterOf(localRatelimit, filter) ? clientsOf(filter.config) : { clients: 0, rawClients: 0 };

const clientsOf = memoize((typedConfig: ExtensionConfig) => {
  const config = anyUnpack(create(AnySchema, typedConfig), LocalRateLimitSchema);
  // 20 is Envoy's default.
  const { descriptors = [], rateLimits = [], maxDynamicDescriptors = 20 } = config ?? {};
  const rawKeys = new Set(rateLimits.flatMap(({ actions }) => actions).flatMap(rawKeyOf));
  const tables = descriptors.map(({ entries }) => entries.filter(({ value }) => value === "")).filter(([key]) => key);
  const raw = tables.filter((entries) => entries.some(({ key }) => rawKeys.has(key)));
  return { clients: tables.length * maxDynamicDescriptors, rawClients: raw.length * maxDynamicDescriptors };
});

/** The key of the action's entry, if a client can make its value as long as a request's headers. */
function rawKeyOf({ actionSpecifier: action }: RateLimit_Action): string | [] {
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
  return config?.localRateLimitPerDownstreamConnection === false && !countingIn(filter);
}
