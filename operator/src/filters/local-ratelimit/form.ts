// Translates an HTTPFilter's `localRateLimit` to the token buckets and descriptors of Envoy's `local_ratelimit`.
import type { PerClientLimit } from "@gatewright/crd-types/config/v1";
import { StatusCode } from "@gatewright/crd-types/proto/envoy/type/v3/http_status_pb";
import { parseRanges, withMappedRanges } from "../../core/ir/index.ts";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import { cidrOf, countsByIpv6Prefix, descriptorEntriesFor, keysProblem, type TypedForm } from "../kit/index.ts";

export const statPrefix = "http_filter";
export const clientAddressFormat = "%DOWNSTREAM_REMOTE_ADDRESS_WITHOUT_PORT%";

const allRequests = { defaultValue: { numerator: 100 } };
const noRequests = { defaultValue: {} };

/** https://www.envoyproxy.io/docs/envoy/v1.40.2/configuration/http/http_filters/local_rate_limit_filter */
export const form: TypedForm<"localRateLimit"> = {
  field: "localRateLimit",
  problem: ({ keys, perClient, status = 429 }) => {
    if (keys && perClient)
      return { field: "keys", message: "cannot be combined with perClient; use keys.clientAddress" };
    if (Object.values<number>(StatusCode).includes(status)) return keysProblem(keys);
    return {
      field: "status",
      message: `Envoy does not know the code ${status}; use a registered one, such as 429 or 503`,
    };
  },
  config: ({ requests, per = "1s", burst = requests, mode = "ENFORCE", perClient, keys, status }) => {
    // An invalid duration becomes 0, which validation rejects.
    const fillInterval = `${(parseDurationMs(per) ?? 0) / 1000}s`;
    const tokenBucket = { maxTokens: burst, tokensPerFill: requests, fillInterval };
    const entries = perClient === undefined ? descriptorEntriesFor(keys) : clientEntries(perClient);
    return {
      "@type": "type.googleapis.com/envoy.extensions.filters.http.local_ratelimit.v3.LocalRateLimit",
      statPrefix,
      ...(entries.length === 0 ? { tokenBucket } : perClientBucketConfig(tokenBucket, entries)),
      ...(status !== undefined && { status: { code: status } }),
      filterEnabled: allRequests,
      filterEnforced: mode === "ENFORCE" ? allRequests : noRequests,
      enableRetryAfterHeader: true,
      // gRPC clients would otherwise get UNAVAILABLE, and try again at once.
      rateLimitedAsResourceExhausted: (status ?? 429) === 429,
    };
  },
  fieldMap: {
    "tokenBucket.maxTokens": "burst",
    "tokenBucket.tokensPerFill": "requests",
    "tokenBucket.fillInterval": "per",
    "descriptors[].tokenBucket.fillInterval": "per",
    rateLimits: "perClient.exempt",
    status: "status",
  },
};

/** How many clients a limit keeps a bucket for. Beyond that, Envoy evicts the least recently seen. */
export const maxTrackedClients = 10_000;

/** A bucket that never runs out, for exempt clients. They match no descriptor, and so use the default bucket. */
export const unlimitedTokenBucket = { maxTokens: 4_294_967_295, tokensPerFill: 4_294_967_295, fillInterval: "1s" };

type ClientEntry = { readonly key: string; readonly action: object };

/** The constant value of a descriptor entry whose only job is to exclude the exempt clients. */
export const nonExemptClientValue = "any";

function clientEntries({ exempt = [], ...prefix }: PerClientLimit): readonly ClientEntry[] {
  const keys = { clientAddress: true, ...prefix };
  if (!countsByIpv6Prefix(keys)) return [addressEntry(exempt, clientAddressFormat)];
  const ofNetwork = descriptorEntriesFor(keys);
  return exempt.length === 0 ? ofNetwork : [addressEntry(exempt, nonExemptClientValue), ...ofNetwork];
}

function addressEntry(exempt: readonly string[], descriptorValue: string): ClientEntry {
  const key = "remote_address";
  const ranges = withMappedRanges(parseRanges(exempt)).map(cidrOf);
  const remoteAddressMatch = {
    descriptorKey: key,
    descriptorValue,
    addressMatcher: { ranges, invertMatch: true },
  };
  return { key, action: ranges.length === 0 ? { remoteAddress: {} } : { remoteAddressMatch } };
}

function perClientBucketConfig(tokenBucket: object, entries: readonly ClientEntry[]): object {
  return {
    tokenBucket: unlimitedTokenBucket,
    alwaysConsumeDefaultTokenBucket: false,
    rateLimits: [{ actions: entries.map(({ action }) => action) }],
    descriptors: [{ entries: entries.map(({ key }) => ({ key })), tokenBucket }],
    maxDynamicDescriptors: maxTrackedClients,
  };
}
