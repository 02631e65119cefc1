// Adds final scripts to routes: Lua scripts, such as the cache's, that must run after all filters and extensions. Envoy
// runs the list of filters that a route gives a chain entry after that entry's own filters. So we give the scripts to
// the entry of the last stage of extensions, and the chain need not change.
//
// A new entry would cost every request. Envoy takes the list from a request's first route, so on a host where filters
// can move requests, all routes have the script, and those without a cache disable it.
import { HeaderValueOption_HeaderAppendAction } from "@gatewright/crd-types/proto/envoy/config/core/v3/base_pb";
import { LuaPerRouteSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/lua/v3/lua_pb";
import {
  type HeaderChange,
  listenerName,
  parseRouteTableKey,
  type Route,
  type VirtualHost,
  type WeightedBackend,
} from "../../core/ir/index.ts";
import { type Init, packAny } from "../../core/proto/index.ts";
import { buildScript, type FinalScript, finalScriptName, finalScriptsOf } from "../../filters/index.ts";
import { type FilterConfigs, type FilterLayout, packFilterList, stageName } from "../filters/index.ts";
import { unresolvedCluster } from "../typed-config.ts";
import { labelHeader } from "../upstream-filters/index.ts";
import type { HeaderOptionInit } from "./headers.ts";
import type { RouteInit } from "./route-init.ts";

// These helpers show a script the response headers as the backend sent them: see `FinalScript.originals`.

type ResponseEdits = Pick<RouteInit, "responseHeadersToAdd" | "responseHeadersToRemove">;

const changesAny = (change: HeaderChange | undefined, names: readonly string[]): boolean =>
  change !== undefined &&
  [...change.remove, ...[...change.set, ...change.add].map(({ name }) => name)].some((name) =>
    names.includes(name.toLowerCase()),
  );

const overwrite = (key: string, value: string): HeaderOptionInit => ({
  header: { key, value },
  appendAction: HeaderValueOption_HeaderAppendAction.OVERWRITE_IF_EXISTS_OR_ADD,
  keepEmptyValue: true,
});

/** `%RESP()%` would give only the first line of a header. */
const copy = (name: string) =>
  overwrite(`x-gatewright-sent-${name}`, `%CEL("${name}" in response.headers ? response.headers["${name}"] : "")%`);

/**
 * Adds the copies to the first edits that a response passes. Envoy computes all values before it writes one, but after it
 * has removed headers. So these headers are emptied instead of removed.
 */
function copyingOriginals(
  { responseHeadersToAdd = [], responseHeadersToRemove = [] }: ResponseEdits,
  names: readonly string[],
): ResponseEdits {
  const emptied = responseHeadersToRemove.filter((name) => names.includes(name.toLowerCase()));
  return {
    responseHeadersToAdd: [...emptied.map((name) => overwrite(name, "")), ...responseHeadersToAdd, ...names.map(copy)],
    responseHeadersToRemove: responseHeadersToRemove.filter((name) => !emptied.includes(name)),
  };
}

type Scripts = ReturnType<typeof finalScriptsOf>;

function listOf({ routeTable }: VirtualHost, scripts: Scripts): FilterConfigs {
  if (scripts.length === 0) return {};
  const { port, httpsListener } = parseRouteTableKey(routeTable);
  const entry = stageName("last", listenerName(httpsListener === undefined ? "http" : "tls", port));
  const filters = scripts.map(({ filter, source }) => ({
    ...buildScript(filter, source),
    name: finalScriptName(filter),
  }));
  return { [entry]: packFilterList(filters) };
}

const settingOf = (filter: string, setting: Init<typeof LuaPerRouteSchema>) =>
  [finalScriptName(filter), packAny(LuaPerRouteSchema, setting)] as const;

/**
 * Puts the scripts, disabled, on a host whose requests can change their route. Envoy takes the list of filters from a
 * request's first route, so a script must already be there for a later route to enable it.
 */
export function finalScriptsOfHost(host: VirtualHost, layout: FilterLayout): FilterConfigs {
  const scripts = layout.reroutes ? finalScriptsOf(host) : [];
  const disabled = scripts.map(({ filter }) => settingOf(filter, { override: { case: "disabled", value: true } }));
  return { ...listOf(host, scripts), ...Object.fromEntries(disabled) };
}

const addLabelHeader = {
  header: labelHeader,
  appendAction: HeaderValueOption_HeaderAppendAction.OVERWRITE_IF_EXISTS_OR_ADD,
};

type RouteDestination = Pick<RouteInit, "typedPerFilterConfig"> & ResponseEdits;

const originalsFor = ({ originals = [] }: FinalScript, route: Route, backend: WeightedBackend): readonly string[] =>
  [route, backend].some(({ responseHeaders }) => changesAny(responseHeaders, originals)) ? originals : [];

/** Adds the scripts to those Envoy routes, built for `route`, whose backend gives them a context. */
export function withFinalScripts(
  built: readonly RouteInit[],
  route: Route,
  host: VirtualHost,
  layout: FilterLayout,
): readonly RouteInit[] {
  const scripts = finalScriptsOf(host);
  const { action } = route;
  if (scripts.length === 0 || action.kind !== "forward") return built;
  const configs = action.backends.map((backend): FilterConfigs => {
    const used = scripts.flatMap((script) => {
      const [context, originals] = [script.contextOf(route, backend), [...originalsFor(script, route, backend)]];
      const filterContext = context && { ...context, ...(originals.length > 0 && { originals }) };
      return filterContext ? { ...script, setting: settingOf(script.filter, { filterContext }) } : [];
    });
    return { ...(!layout.reroutes && listOf(host, used)), ...Object.fromEntries(used.map(({ setting }) => setting)) };
  });
  // Adds the scripts only where the cluster is the backend's own. That leaves out the routes for upgrades and
  // preflights.
  const adding = <T extends RouteDestination>(to: T, cluster: unknown, index: number): T => {
    const [backend, own = {}] = [action.backends[index], configs[index]];
    if (backend === undefined || backend.cluster !== cluster || Object.keys(own).length === 0) return to;
    const edits = copyingOriginals(
      to,
      scripts.flatMap((script) => originalsFor(script, route, backend)),
    );
    return {
      ...to,
      ...edits,
      typedPerFilterConfig: { ...to.typedPerFilterConfig, ...own },
      ...(backend.primaryLabel && { responseHeadersToAdd: [...(edits.responseHeadersToAdd ?? []), addLabelHeader] }),
    };
  };
  return built.map((each) => {
    if (each.action?.case !== "route") return each;
    const { $typeName: _, ...forward } = each.action.value;
    const to = forward.clusterSpecifier;
    if (to?.case !== "weightedClusters") return adding(each, to?.value, 0);
    const shares = to.value.clusters ?? [];
    const served = shares.filter(({ name }) => name !== unresolvedCluster);
    const clusters = shares.map((share) => adding(share, share.name, served.indexOf(share)));
    const { $typeName: _weighted, ...weighted } = to.value;
    const clusterSpecifier = { case: to.case, value: { ...weighted, clusters } };
    return { ...each, action: { case: "route", value: { ...forward, clusterSpecifier } } };
  });
}
