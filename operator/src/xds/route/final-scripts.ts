// Adds final scripts to routes: Lua scripts, such as the cache's, that must run after all filters and extensions. They
// are a list in the chain's entry before the router. Envoy takes the list from a request's first route, so on a host
// where filters can move requests, all routes have the script, and those without a cache disable it.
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
import { type FilterConfigs, type FilterLayout, finalScriptsEntryName, packFilterList } from "../filters/index.ts";
import { unresolvedCluster } from "../typed-config.ts";
import { labelHeader } from "../upstream-filters/index.ts";
import type { HeaderOptionInit } from "./headers.ts";
import type { RouteInit } from "./route-init.ts";

// These helpers show a script the response headers as the backend sent them: see `FinalScript.originals`.

type ResponseEdits = Pick<RouteInit, "responseHeadersToAdd" | "responseHeadersToRemove">;

const changesAnyHeader = (change: HeaderChange | undefined, names: readonly string[]): boolean =>
  change !== undefined &&
  [...change.remove, ...[...change.set, ...change.add].map(({ name }) => name)].some((name) =>
    names.includes(name.toLowerCase()),
  );

const overwriteHeader = (key: string, value: string): HeaderOptionInit => ({
  header: { key, value },
  appendAction: HeaderValueOption_HeaderAppendAction.OVERWRITE_IF_EXISTS_OR_ADD,
  keepEmptyValue: true,
});

/** `%RESP()%` would give only the first line of a header. */
const copyOriginalHeader = (name: string) =>
  overwriteHeader(
    `x-gatewright-sent-${name}`,
    `%CEL("${name}" in response.headers ? response.headers["${name}"] : "")%`,
  );

/**
 * Adds the copies to the first edits that a response passes. Envoy computes all values before it writes one, but after it
 * has removed headers. So these headers are emptied instead of removed.
 */
function withOriginalHeaderCopies(
  { responseHeadersToAdd = [], responseHeadersToRemove = [] }: ResponseEdits,
  names: readonly string[],
): ResponseEdits {
  const emptied = responseHeadersToRemove.filter((name) => names.includes(name.toLowerCase()));
  return {
    responseHeadersToAdd: [
      ...emptied.map((name) => overwriteHeader(name, "")),
      ...responseHeadersToAdd,
      ...names.map(copyOriginalHeader),
    ],
    responseHeadersToRemove: responseHeadersToRemove.filter((name) => !emptied.includes(name)),
  };
}

type Scripts = ReturnType<typeof finalScriptsOf>;

function scriptListConfigs({ routeTable }: VirtualHost, scripts: Scripts): FilterConfigs {
  if (scripts.length === 0) return {};
  const { port, httpsListener } = parseRouteTableKey(routeTable);
  const entry = finalScriptsEntryName(listenerName(httpsListener === undefined ? "http" : "tls", port));
  const filters = scripts.map(({ filter, source }) => ({
    ...buildScript(filter, source),
    name: finalScriptName(filter),
  }));
  return { [entry]: packFilterList(filters) };
}

const perRouteScriptConfig = (filter: string, setting: Init<typeof LuaPerRouteSchema>) =>
  [finalScriptName(filter), packAny(LuaPerRouteSchema, setting)] as const;

/**
 * Puts the scripts, disabled, on a host whose requests can change their route. Envoy takes the list of filters from a
 * request's first route, so a script must already be there for a later route to enable it.
 */
export function finalScriptsOfHost(host: VirtualHost, layout: FilterLayout): FilterConfigs {
  const scripts = layout.reroutes ? finalScriptsOf(host) : [];
  const disabled = scripts.map(({ filter }) =>
    perRouteScriptConfig(filter, { override: { case: "disabled", value: true } }),
  );
  return { ...scriptListConfigs(host, scripts), ...Object.fromEntries(disabled) };
}

const addLabelHeader = {
  header: labelHeader,
  appendAction: HeaderValueOption_HeaderAppendAction.OVERWRITE_IF_EXISTS_OR_ADD,
};

type RouteDestination = Pick<RouteInit, "typedPerFilterConfig"> & ResponseEdits;

const headersToPreserve = (
  { originals = [] }: FinalScript,
  route: Route,
  backend: WeightedBackend,
): readonly string[] =>
  [route, backend].some(({ responseHeaders }) => changesAnyHeader(responseHeaders, originals)) ? originals : [];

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
      const [context, originals] = [script.contextOf(route, backend), [...headersToPreserve(script, route, backend)]];
      const filterContext = context && { ...context, ...(originals.length > 0 && { originals }) };
      return filterContext ? { ...script, setting: perRouteScriptConfig(script.filter, { filterContext }) } : [];
    });
    return {
      ...(!layout.reroutes && scriptListConfigs(host, used)),
      ...Object.fromEntries(used.map(({ setting }) => setting)),
    };
  });
  // Adds the scripts only where the cluster is the backend's own. That leaves out the routes for upgrades and
  // preflights.
  const addScriptsTo = <T extends RouteDestination>(to: T, cluster: unknown, index: number): T => {
    const [backend, backendConfigs = {}] = [action.backends[index], configs[index]];
    if (backend === undefined || backend.cluster !== cluster || Object.keys(backendConfigs).length === 0) return to;
    const edits = withOriginalHeaderCopies(
      to,
      scripts.flatMap((script) => headersToPreserve(script, route, backend)),
    );
    return {
      ...to,
      ...edits,
      typedPerFilterConfig: { ...to.typedPerFilterConfig, ...backendConfigs },
      ...(backend.primaryLabel && { responseHeadersToAdd: [...(edits.responseHeadersToAdd ?? []), addLabelHeader] }),
    };
  };
  return built.map((each) => {
    if (each.action?.case !== "route") return each;
    const { $typeName: _, ...forward } = each.action.value;
    const to = forward.clusterSpecifier;
    if (to?.case !== "weightedClusters") return addScriptsTo(each, to?.value, 0);
    const weightedClusters = to.value.clusters ?? [];
    const resolvedClusters = weightedClusters.filter(({ name }) => name !== unresolvedCluster);
    const clusters = weightedClusters.map((share) => addScriptsTo(share, share.name, resolvedClusters.indexOf(share)));
    const { $typeName: _weighted, ...weighted } = to.value;
    const clusterSpecifier = { case: to.case, value: { ...weighted, clusters } };
    return { ...each, action: { case: "route", value: { ...forward, clusterSpecifier } } };
  });
}
