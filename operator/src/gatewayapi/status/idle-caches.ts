import {
  configurationTraits,
  isGuardedLater,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { cachingOf, shortNameOf } from "../../filters/index.ts";

/**
 * Why a `cache` stores nothing for the requests to one backend of a route, which pass `filters`: the kind of the
 * reason, and the reason in words. A cache of the listener is not meant for each kind of route.
 */
export function whyIdle(
  cache: RequestFilter,
  filters: readonly RequestFilter[],
  { proxy, filters: ofListener = [] }: VirtualHost,
  { origin, action }: Route,
): readonly [kind: string, reason: string] | undefined {
  if (!configurationTraits(proxy).hasCache) return ["mesh", "only Gateways have a cache, and the mesh has none"];
  if (origin.kind === "GRPCRoute" || action.kind !== "forward")
    return ofListener.includes(cache)
      ? undefined
      : ["route", "only the backends of HTTPRoutes have responses to store"];
  if (action.backends.some(isGuardedLater))
    return ["mtls", "a stored response would skip the guards that the node of a backend with mtls runs"];
  const { filter, bypass } = cachingOf(filters) ?? {};
  if (filter !== cache || bypass === undefined) return undefined;
  return bypass.reason === "login"
    ? [
        "login",
        `its requests pass ${shortNameOf(bypass.cause.filter)}; with afterLogin: SharePublic, users share public responses`,
      ]
    : ["transform", "transform would not change a stored response"];
}
