// Adds the cache to routes. A route's list of filters runs after what an entry of the chain contains. So a list for the
// entry of the last stage of extensions puts the cache after every guard, without a change of the chain.
// docs/adr/0099-the-cache-is-a-script-before-the-router.md
import { FilterChainConfigPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import { LuaPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/lua/v3/lua_pb";
import {
  type CacheLimits,
  listenerName,
  parseRouteTableKey,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { packAny } from "../../core/proto/index.ts";
import { buildCacheScript, cacheContextOf, cacheScriptName } from "../../filters/index.ts";
import { type FilterConfigs, type Layout, stageName } from "../filters/index.ts";
import type { RouteInit } from "./route-init.ts";

function scriptOf({ routeTable }: VirtualHost): FilterConfigs {
  const { port, httpsListener } = parseRouteTableKey(routeTable);
  const entry = stageName("last", listenerName(httpsListener === undefined ? "http" : "tls", port));
  return { [entry]: packAny(FilterChainConfigPerRouteSchema, { filterChain: { filters: [buildCacheScript()] } }) };
}

/**
 * The limits of the host's cache; undefined if it has none. Filter chains of earlier releases get no cache, since they
 * may lack the entry that it runs in. Their requests go to the backend until their connections are drained.
 */
const limitsOf = (host: VirtualHost, layout: Layout): CacheLimits | undefined =>
  layout.isEarlier ? undefined : host.cacheLimits;

/**
 * Puts the cache's script, disabled, on a host whose requests can change their route. Envoy takes the list of filters
 * from a request's first route, so the script must already be there for a later route to enable it.
 */
export const cacheOfHost = (host: VirtualHost, layout: Layout): FilterConfigs =>
  limitsOf(host, layout) && layout.reroutes
    ? {
        ...scriptOf(host),
        [cacheScriptName]: packAny(LuaPerRouteSchema, { override: { case: "disabled", value: true } }),
      }
    : {};

/** Adds the cache to those Envoy routes, built for `route`, that lead to a backend with a cache. */
export function withCache(
  built: readonly RouteInit[],
  route: Route,
  host: VirtualHost,
  layout: Layout,
): readonly RouteInit[] {
  const limits = limitsOf(host, layout);
  const { action } = route;
  if (limits === undefined || action.kind !== "forward" || route.origin.kind === "GRPCRoute") return built;
  const configs = action.backends.map((backend): FilterConfigs => {
    const filterContext = cacheContextOf(host, route, backend, limits);
    if (filterContext === undefined) return {};
    return {
      ...(!layout.reroutes && scriptOf(host)),
      [cacheScriptName]: packAny(LuaPerRouteSchema, { filterContext }),
    };
  });
  // Routes for upgrades and preflights have other clusters.
  const adding = <T extends Pick<RouteInit, "typedPerFilterConfig">>(to: T, cluster: unknown, index: number): T =>
    action.backends[index]?.cluster === cluster
      ? { ...to, typedPerFilterConfig: { ...to.typedPerFilterConfig, ...configs[index] } }
      : to;
  return built.map((each) => {
    if (each.action?.case !== "route") return each;
    const { $typeName: _, ...forward } = each.action.value;
    const to = forward.clusterSpecifier;
    if (to?.case !== "weightedClusters") return adding(each, to?.value, 0);
    const clusters = (to.value.clusters ?? []).map((share, index) => adding(share, share.name, index));
    const clusterSpecifier = { case: to.case, value: { clusters } };
    return { ...each, action: { case: "route", value: { ...forward, clusterSpecifier } } };
  });
}
