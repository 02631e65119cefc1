// The `cache` filter caches HTTP responses. Envoy's own cache sends a miss to the cluster without the route's rewrites,
// timeouts and flow control. So a script stores the responses instead.
//
// Envoy's key also lacks the rule, and with the cache behind an internal listener, a miss would pass Envoy three times,
// still without flow control. So we implement RFC 9111 ourselves, with a store in each worker, whose one Lua VM
// outlasts edits of routes. A key starts with the rule and a hash of what changes its messages, so responses are never
// shared between rules, or across a change of settings.
//
// Sessions among several backends bypass the cache, since the route does not know the endpoint's backend. A hit is a
// local reply, which `transform` skips, so requests with `transform` bypass the cache too. The mesh has no cache, since
// a hit would bypass a NetworkPolicy.
import type { Cache } from "@gatewright/crd-types/config/v1";
import { parseDurationMs } from "../../core/kubernetes-facts/index.ts";
import { type FilterDefinition, luaFiles, typedForm } from "../kit/index.ts";
import { type CacheSettings, hostMayHaveCache, ineffectiveCacheWarning } from "./caching.ts";
import { cacheContextOf } from "./context.ts";
import { type CacheLimits, cacheLimitsIn } from "./limits.ts";
import { replayCache } from "./replay.ts";

const cacheSettingsOf = ({ defaultTTL, afterLogin, version = "" }: Cache): CacheSettings => ({
  sharesAfterLogin: afterLogin === "SharePublic",
  version,
  ...(defaultTTL !== undefined && { defaultTtlMs: parseDurationMs(defaultTTL) ?? 0 }),
});

const cacheScript = luaFiles("cache/fields.lua", "cache/rules.lua", "cache/store.lua", "cache/exchange.lua");

/** The headers by which a backend marks a response as not to be shared with other clients. */
const cacheControlHeaders = ["cache-control", "cdn-cache-control", "vary"];

export const cache: FilterDefinition<CacheSettings, CacheLimits> = {
  name: "cache",
  traits: { isInstant: true, storesResponses: true },
  form: typedForm({ field: "cache", config: cacheSettingsOf }),
  settingsIn: cacheLimitsIn,
  storedBytesIn: (spec) => cacheLimitsIn(spec).settings.maxBytes,
  // The cache adds nothing to the list of filters that it is in: its script runs after all of them.
  build: () => ({ filters: [] }),
  finalScriptOf: (host, limits, filterRegistry) =>
    hostMayHaveCache(host)
      ? {
          source: cacheScript,
          originals: cacheControlHeaders,
          contextOf: (route, backend) => cacheContextOf(filterRegistry, host, route, backend, limits),
        }
      : undefined,
  remarkOn: ineffectiveCacheWarning,
  replays: { cache: replayCache },
};
