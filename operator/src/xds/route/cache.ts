// The list of a route runs after what an entry contains. So a list for the entry of the last stage puts the cache after
// every guard, without a change of the chain. docs/adr/0099-the-cache-is-a-script-before-the-router.md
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

/** The chains of earlier releases may lack the stage. Their connections go to the backend until they are drained. */
const limitsOf = (host: VirtualHost, layout: Layout): CacheLimits | undefined =>
  layout.isEarlier ? undefined : host.cacheLimits;

/** Envoy takes a list from the first route of a request. If that may not be its last, the host has the script, disabled. */
export const cacheOfHost = (host: VirtualHost, layout: Layout): FilterConfigs =>
  limitsOf(host, layout) && layout.reroutes
    ? {
        ...scriptOf(host),
        [cacheScriptName]: packAny(LuaPerRouteSchema, { override: { case: "disabled", value: true } }),
      }
    : {};

/** Adds the cache to those of Envoy's routes for `route` that lead to a backend with one. */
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
