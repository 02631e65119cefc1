import type { Any } from "@bufbuild/protobuf/wkt";
import { FilterConfigSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import {
  CompositePerRouteSchema,
  CompositeSchema,
  ExecuteFilterActionSchema,
} from "@gatewright/crd-types/proto/envoy/extensions/filters/http/composite/v3/composite_pb";
import { ExtensionWithMatcherSchema } from "@gatewright/crd-types/proto/envoy/extensions/common/matching/v3/extension_matcher_pb";
import { FilterChainConfigSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/http/filter_chain/v3/filter_chain_pb";
import type { HttpFilter } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import { FilterStateInputSchema } from "@gatewright/crd-types/proto/envoy/extensions/matching/common_inputs/network/v3/network_inputs_pb";
import { HttpRequestHeaderMatchInputSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/http_inputs_pb";
import { dotSegmentsFilter, knownFilters, unreadableAddress } from "../../../xds/index.ts";
import type { LocalResponse } from "../explanation.ts";
import { filterReplays } from "./filters.ts";
import {
  CannotSay,
  type Event,
  headerOf,
  holds,
  type Request,
  selectAction,
  unpack,
} from "../../../core/replay/index.ts";
import { scriptNameOf } from "./scripts.ts";
import { readFilter, type Sent } from "./sent.ts";

/** A weighted cluster, route, virtual host or route table. */
export type Level = { readonly typedPerFilterConfig: Readonly<Record<string, Any>> };

export type ChainRun = {
  readonly sent: Sent;
  /** The most specific first. */
  readonly levels: readonly Level[];
  readonly request: Request;
  readonly events: Event[];
  readonly isSecret: (filter: Any) => boolean;
  /** The CORS filter ignores routes that redirect or respond. */
  readonly isForwarded: boolean;
};

export const filterNameOf = (config: Any): string =>
  scriptNameOf(config) ?? /\.filters\.http\.(\w+)\./.exec(config.typeUrl)?.[1] ?? config.typeUrl;

/** Runs entries of the HTTP filter chain until one answers. */
export function runFilters(entries: readonly HttpFilter[], run: ChainRun): LocalResponse | undefined {
  for (const entry of entries)
    for (const { typedConfig: filter, name: instance } of filtersOf(entry, run)) {
      if (filter === undefined) continue;
      const name = filterNameOf(filter);
      const replay = filterReplays.get(name);
      if (replay === undefined) throw new CannotSay(`the filter ${name}`);
      const {
        text = knownFilters.get(`envoy.filters.http.${name}`)?.does,
        response,
        branches = [],
      } = replay(filter, run.request, run.isSecret(filter));
      if (instance === dotSegmentsFilter) {
        if (response === undefined) continue;
        run.events.push({ label: "path", text: "has a dot segment with parameters, which backends may resolve" });
        return response;
      }
      run.events.push(
        { label: "filter", text: `${name}: ${text}`, filter, name: instance },
        ...branches.map((branch) => ({ label: "or", filter, name: instance, ...branch })),
      );
      if (response !== undefined) return response;
    }
  return undefined;
}

/** The configurations of the filters that an entry runs for this request. */
function filtersOf(entry: HttpFilter, { sent, levels, request, isForwarded }: ChainRun): readonly Filter[] {
  const { name, disabled } = entry;
  // `prepareRequest` has judged the address.
  if (name === unreadableAddress) return [];
  const settings = levels.flatMap(({ typedPerFilterConfig }) => typedPerFilterConfig[name] ?? []).map(unwrap);
  if (settings[0]?.disabled ?? disabled) return [];
  const own = readFilter(sent, entry);
  const perRoute = settings.find(({ config }) => config?.typeUrl)?.config;
  switch (filterNameOf(own)) {
    case "router":
      return [];
    case "cors":
      return isForwarded ? [{ name, typedConfig: perRoute }] : [];
    case "composite": {
      unpack(CompositeSchema, own);
      const matcher = perRoute && unpack(CompositePerRouteSchema, perRoute).matcher;
      const action = selectAction(matcher, (input) =>
        holds(HttpRequestHeaderMatchInputSchema, input)
          ? headerOf(request, unpack(HttpRequestHeaderMatchInputSchema, input).headerName)
          : request.filterState.get(unpack(FilterStateInputSchema, input).key),
      );
      const chain = action && unpack(ExecuteFilterActionSchema, action).filterChain;
      return chain?.typedConfig ?? [];
    }
    default:
      if (perRoute !== undefined) throw new CannotSay(`a per-route configuration of ${filterNameOf(own)}`);
      // This check denies only requests that a program has moved to another route, which is a branch of that program.
      return flatten({ name, typedConfig: own }).filter((filter) => filter.name !== "gatewright.rerouting");
  }
}

type Filter = { readonly name: string; readonly typedConfig?: Any | undefined };

/** The filters of a stage. A route table fills a module's slot only with the same module. */
function flatten(filter: Filter): readonly Filter[] {
  const { typedConfig } = filter;
  if (holds(ExtensionWithMatcherSchema, typedConfig))
    return [unpack(ExtensionWithMatcherSchema, typedConfig).extensionConfig ?? []].flat().flatMap(flatten);
  if (!holds(FilterChainConfigSchema, typedConfig)) return [filter];
  return unpack(FilterChainConfigSchema, typedConfig).defaultFilterChain?.filters.flatMap(flatten) ?? [];
}

const unwrap = (config: Any): { readonly disabled: boolean; readonly config?: Any | undefined } =>
  holds(FilterConfigSchema, config) ? unpack(FilterConfigSchema, config) : { disabled: false, config };
