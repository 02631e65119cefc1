// Passes a rule's URL rewrite to the endpoint picker of a backend, which must see a request as the model server
// will. Envoy's router rewrites only after all filters. `guards/owned-headers.ts` handles header modifiers.
import {
  filtersOfBackend,
  mapBackends,
  type PathChange,
  type PathMatch,
  type Route,
  type WeightedBackend,
  withBackendFilterLists,
} from "../../../core/ir/index.ts";
import { endpointPicker, isFilterOf } from "../../../filters/index.ts";

export const hasEndpointPicker = ({ filters }: WeightedBackend): boolean =>
  filtersOfBackend(filters).some((filter) => isFilterOf(endpointPicker, filter));

export function withRewritesAtPickers(route: Route): Route {
  const { action, match } = route;
  if (action.kind !== "forward" || !action.backends.some(hasEndpointPicker)) return route;
  const path = action.rewrite?.path && toRegexRewrite(action.rewrite.path, match.path);
  return mapBackends(route, (backend) => {
    const { filters, hostRewrite: host = action.rewrite?.host } = backend;
    if (filters === undefined || (path ?? host) === undefined) return backend;
    const rewritten = { ...(path && { path }), ...(host !== undefined && { host }) };
    const serviceChanges = filters.serviceChanges.map((filter) =>
      isFilterOf(endpointPicker, filter) ? { ...filter, config: { ...filter.config, rewritten } } : filter,
    );
    return withBackendFilterLists(backend, { serviceChanges });
  });
}

/** A change of the path as a pattern for the whole path. The route has matched its prefix, so only the length matters. */
function toRegexRewrite(change: PathChange, match: PathMatch): { pattern: string; substitution: string } {
  if (change.kind === "regex") return { pattern: change.pattern, substitution: change.substitution };
  const text = change.value.replaceAll("\\", String.raw`\\`);
  if (change.kind === "fullPath" || match.kind !== "prefix") return { pattern: ".*", substitution: text };
  const prefix = "^" + ".".repeat(match.value === "/" ? 0 : match.value.length);
  return { pattern: `${prefix}${text === "/" ? "/*" : ""}(.*)`, substitution: String.raw`${text}\1` };
}
