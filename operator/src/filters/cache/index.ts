// The `cache` filter. Envoy's own cache sends a miss to the cluster without the route's rewrites, timeouts and flow
// control. So a script stores the responses instead: docs/adr/0099-the-cache-is-a-script-before-the-router.md
import type { Cache } from "@gatewright/crd-types/config/v1";
import { parseDurationMs } from "../../core/lib/index.ts";
import { type Filter, luaFiles, typedForm } from "../kit/index.ts";
import { type CacheSettings, mayCache, whyIdle } from "./caching.ts";
import { cacheContextOf } from "./context.ts";
import { type CacheLimits, limitsIn } from "./limits.ts";
import { replay } from "./replay.ts";

const settingsOf = ({ defaultTTL, afterLogin, version = "" }: Cache): CacheSettings => ({
  sharesAfterLogin: afterLogin === "SharePublic",
  version,
  ...(defaultTTL !== undefined && { defaultTtlMs: parseDurationMs(defaultTTL) ?? 0 }),
});

const source = luaFiles("cache/fields.lua", "cache/rules.lua", "cache/store.lua", "cache/exchange.lua");

export const cache: Filter<CacheSettings, CacheLimits> = {
  name: "cache",
  traits: { isInstant: true, storesResponses: true },
  form: typedForm({ field: "cache", config: settingsOf }),
  settingsIn: limitsIn,
  // The cache adds nothing to the list of filters that it is in: its script runs after all of them.
  build: () => ({ filters: [] }),
  finalScriptOf: (host, limits, others) =>
    mayCache(host)
      ? { source, contextOf: (route, backend) => cacheContextOf(others, host, route, backend, limits) }
      : undefined,
  remarkOn: whyIdle,
  replays: { cache: replay },
};
