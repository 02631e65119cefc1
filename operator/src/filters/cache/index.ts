// Envoy's own cache sends a miss to the cluster without the route's rewrites, timeouts and flow control. So a script
// stores what the router brings: docs/adr/0099-the-cache-is-a-script-before-the-router.md
import type { Cache } from "@gatewright/crd-types/config/v1";
import { parseDurationMs } from "../../core/lib/index.ts";
import { buildScript, type Filter, luaFiles, type NamedFilter, typedForm } from "../kit/index.ts";
import { replay } from "./replay.ts";

export type CacheSettings = {
  readonly sharesAfterLogin: boolean;
  readonly version: string;
  readonly defaultTtlMs?: number;
};

const settingsOf = ({ defaultTTL, afterLogin, version = "" }: Cache): CacheSettings => ({
  sharesAfterLogin: afterLogin === "SharePublic",
  version,
  ...(defaultTTL !== undefined && { defaultTtlMs: parseDurationMs(defaultTTL) ?? 0 }),
});

const source = luaFiles("cache/fields.lua", "cache/rules.lua", "cache/store.lua", "cache/exchange.lua");

/** The name has a slash, so that no virtual host takes it for an entry of the chain. */
export const cacheScriptName = "gatewright.cache/script";

/** The script does nothing unless the request's current route gives it a context. */
export const buildCacheScript = (): NamedFilter => ({ ...buildScript("cache", source), name: cacheScriptName });

export const cache: Filter<CacheSettings> = {
  name: "cache",
  traits: { isInstant: true, storesResponses: true },
  form: typedForm({ field: "cache", config: settingsOf }),
  // It has no place in the list of its owner. `xds/route/cache.ts` puts the script after the last stage.
  build: () => ({ filters: [] }),
  replays: { cache: replay },
};
