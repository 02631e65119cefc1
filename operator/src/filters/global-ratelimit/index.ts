// The `globalRateLimit` filter calls the service envoyproxy/ratelimit. Each call carries the limit as an override.
//
// Configuring the service by files or xDS would add a second configuration to keep in sync, and the service allows
// requests that match none of its limits. The price is that the service keeps statistics for each descriptor until it
// restarts. A script replaces a request's values with one digest: the service joins parts with `_`, so `a_b`, `c` would
// count as `a`, `b_c`; it fails on text that is not UTF-8; and credentials stay out of its store.
//
// The service can add headers, so only the administrator chooses it. There is one for the installation, since a filter
// is built once for all classes. All tenants share it, so requests pass by default while it is down. A missing Service
// is a misconfiguration and not an outage, so requests get 500.
import { fromJson } from "@bufbuild/protobuf";
import { durationFromMs } from "@bufbuild/protobuf/wkt";
import type { GlobalRateLimit } from "@gatewright/crd-types/config/v1";
import { ApiVersion } from "@gatewright/crd-types/proto/envoy/config/core/v3/config_source_pb";
import { RateLimit_ActionSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import {
  RateLimit_XRateLimitHeadersRFCVersion as HeadersVersion,
  RateLimitSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/ratelimit/v3/rate_limit_pb";
import { StatusCode } from "@gatewright/crd-types/proto/envoy/type/v3/http_status_pb";
import { RateLimitUnit } from "@gatewright/crd-types/proto/envoy/type/v3/ratelimit_unit_pb";
import type { RequestFilter } from "../../core/ir/index.ts";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { type FilterReplay, unpack } from "../../core/replay/index.ts";
import {
  buildKeyDigestScript,
  descriptorEntriesFor,
  digestNameOf,
  type FilterDefinition,
  firstServerOf,
  grpcServiceForServer,
  identityTraits,
  keysProblem,
  mergeLimitHeaders,
  type NamedFilter,
  rateLimitKeyTraits,
  typedForm,
} from "../kit/index.ts";
import { counterSecretOf, filterNameDescriptorAction, globalLimitTraits } from "./shared.ts";

export { ratelimit } from "./opaque.ts";

/** The domain of our calls. One of the service's files must declare it, or the service allows all requests. */
const domain = "gatewright";

const units: Readonly<Record<string, RateLimitUnit>> = {
  "1s": RateLimitUnit.SECOND,
  "1m": RateLimitUnit.MINUTE,
  "1h": RateLimitUnit.HOUR,
  "24h": RateLimitUnit.DAY,
};

const timeoutMsOf = ({ timeout = "250ms" }: GlobalRateLimit): number => parseDurationMs(timeout) ?? 0;

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/rate_limit_filter */
function buildRateLimit(filter: RequestFilter<GlobalRateLimit>): NamedFilter {
  const { config } = filter;
  const { requests, per = "1s", keys, failureMode, mode, rateLimitHeaders } = config;
  const actions = [
    filterNameDescriptorAction(filter, counterSecretOf(filter)),
    ...descriptorEntriesFor(keys).map(({ action }) => action),
  ];
  const limit = { requestsPerUnit: requests, unit: units[per] ?? RateLimitUnit.SECOND };
  const typedConfig = packAny(RateLimitSchema, {
    domain,
    rateLimitService: {
      grpcService: grpcServiceForServer(firstServerOf(filter)),
      transportApiVersion: ApiVersion.V3,
    },
    rateLimits: [
      {
        actions: actions.map((action) => fromJson(RateLimit_ActionSchema, action)),
        limit: { overrideSpecifier: { case: "rateLimit", value: limit } },
      },
    ],
    timeout: durationFromMs(timeoutMsOf(config)),
    ...(mode === "AUDIT" ? { filterEnforced: { defaultValue: {} } } : { failureModeDeny: failureMode === "Closed" }),
    statusOnError: { code: StatusCode.ServiceUnavailable },
    ...(rateLimitHeaders === true && { enableXRatelimitHeaders: HeadersVersion.DRAFT_VERSION_03 }),
    disableXEnvoyRatelimitedHeader: true,
    enableRetryAfterHeader: true,
    // gRPC clients would otherwise get UNAVAILABLE, and try again at once.
    rateLimitedAsResourceExhausted: true,
  });
  return { name: "envoy.filters.http.ratelimit", typedConfig };
}

const replay: FilterReplay = (config) => {
  const { filterEnforced, failureModeDeny, statusOnError, rateLimitedStatus } = unpack(RateLimitSchema, config);
  if (filterEnforced !== undefined && !filterEnforced.defaultValue?.numerator)
    return { text: "counts the request, and never refuses it" };
  const [failed, limited] = [statusOnError?.code ?? 500, rateLimitedStatus?.code ?? 429];
  const failure = { on: "server", status: failed, text: `${failed}, if the service does not respond` } as const;
  return {
    text: `if the limit is not reached${failureModeDeny ? "" : " or the service does not respond"}, the request continues`,
    branches: [
      { on: "server", status: limited, text: `${limited}, if the limit is reached and the request is for a backend` },
      ...(failureModeDeny ? [failure] : []),
    ],
  };
};

export const globalRateLimit: FilterDefinition<GlobalRateLimit> = {
  name: "globalRateLimit",
  refusals: /^(request_rate_limited|rate_limiter_error)$/,
  traits: globalLimitTraits,
  traitsFor: ({ keys }) => ({
    ...globalLimitTraits,
    ...identityTraits([digestNameOf(keys)]),
    ...rateLimitKeyTraits([{ digest: digestNameOf(keys) }, ...(keys?.clientAddress ? (["address"] as const) : [])]),
  }),
  rateOf: ({ requests, per = "1s", keys, mode }) => {
    const perSecond = (requests * 1000) / (parseDurationMs(per) ?? 1000);
    const keyNames = `${keys?.clientAddress ? "address " : ""}${digestNameOf(keys)}`;
    return mode === "AUDIT" ? undefined : { perSecond, burst: requests, keys: keyNames };
  },
  form: typedForm({
    field: "globalRateLimit",
    problem: (spec) => {
      const timeoutMs = timeoutMsOf(spec);
      return timeoutMs > 0 && timeoutMs <= 60_000
        ? keysProblem(spec.keys)
        : { field: "timeout", message: "must be from 1ms to 1m" };
    },
    servers: () => [{ field: "", ref: "rateLimitService", transport: "grpc" }],
    config: (spec) => spec,
  }),
  build: (filter) => {
    const digest = digestNameOf(filter.config.keys);
    const headerMergeFilters = filter.config.rateLimitHeaders === true ? [mergeLimitHeaders()] : [];
    return {
      filters: [
        ...headerMergeFilters,
        ...(digest === "" ? [] : [buildKeyDigestScript(digest)]),
        buildRateLimit(filter),
      ],
    };
  },
  headersOf: ({ keys }) => ({
    writes: [],
    reads: (header) => (keys?.headers ?? []).some((name) => name.toLowerCase() === header),
  }),
  replays: { ratelimit: replay },
};
