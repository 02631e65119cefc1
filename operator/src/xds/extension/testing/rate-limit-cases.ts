import { type FilterCases, goodCasesOf, refusedCasesOf } from "./case.ts";

const always = { defaultValue: { numerator: 100 } };
const tokenBucket = { maxTokens: 10, tokensPerFill: 10, fillInterval: "60s" };
const limit = { statPrefix: "x", tokenBucket, filterEnabled: always, filterEnforced: always };
const byHeader = [{ actions: [{ requestHeaders: { headerName: "x-user", descriptorKey: "user" } }] }];
const descriptors = [{ entries: [{ key: "user" }], tokenBucket }];
const byAddress = (addressPrefix: string) => [
  {
    actions: [
      { remoteAddressMatch: { descriptorValue: "a", addressMatcher: { ranges: [{ addressPrefix, prefixLen: 24 }] } } },
    ],
  },
];
const quick = { ...tokenBucket, fillInterval: "0.01s" };

export const rateLimitCases: FilterCases = {
  good: goodCasesOf("local_ratelimit", "local_ratelimit.v3.LocalRateLimit", {
    "a number": limit,
    "not enforced": { ...limit, filterEnforced: { defaultValue: { numerator: 0 } } },
    "a number for each user": { ...limit, rateLimits: byHeader, descriptors, maxDynamicDescriptors: 1000 },
    "a number for a network": { ...limit, rateLimits: byAddress("192.0.2.0") },
    "more to say": {
      ...limit,
      status: { code: "ServiceUnavailable" },
      responseHeadersToAdd: [{ header: { key: "x-limited", value: "yes" } }],
      enableXRatelimitHeaders: "DRAFT_VERSION_03",
      enableRetryAfterHeader: true,
    },
  }),
  refused: refusedCasesOf("local_ratelimit", "local_ratelimit.v3.LocalRateLimit", {
    "a time that is too short": [{ ...limit, tokenBucket: quick }, ".tokenBucket.fillInterval"],
    "a time that is too short for a user": [
      { ...limit, rateLimits: byHeader, descriptors: [{ entries: [{ key: "user" }], tokenBucket: quick }] },
      ".descriptors[0].tokenBucket.fillInterval",
    ],
    "no cost": [{ ...limit, rateLimits: [{ ...byHeader[0], hitsAddend: {} }] }, ".rateLimits[0].hitsAddend"],
    "no address": [
      { ...limit, rateLimits: byAddress("http") },
      ".rateLimits[0].actions[0].remoteAddressMatch.addressMatcher.ranges[0].addressPrefix",
    ],
    "a descriptor twice": [
      { ...limit, rateLimits: byHeader, descriptors: [...descriptors, ...descriptors] },
      ".descriptors[1].entries",
    ],
    "a stage": [{ ...limit, rateLimits: [{ ...byHeader[0], stage: 1 }], descriptors }, ".rateLimits[0].stage"],
    "a key that switches it off": [
      { ...limit, rateLimits: [{ ...byHeader[0], disableKey: "a" }], descriptors },
      ".rateLimits[0].disableKey",
    ],
  }),
};
