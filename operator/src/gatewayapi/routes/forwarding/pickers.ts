// Passes a rule's URL rewrite to the endpoint picker of an InferencePool, which must see a request as the model server
// will. Envoy's router rewrites only after all filters. `guards/owned-headers.ts` handles header modifiers.
import {
  filtersOfBackend,
  listsOfBackend,
  mapBackends,
  type PathChange,
  type PathMatch,
  type Route,
  type WeightedBackend,
  withLists,
} from "../../../core/ir/index.ts";
import { endpointPicker, isFilterOf } from "../../../filters/index.ts";

export const hasPicker = ({ filters }: WeightedBackend): boolean =>
  filtersOfBackend(filters).some((filter) => isFilterOf(endpointPicker, filter));

export function withRewritesAtPickers(route: Route): Route {
  const { action, match } = route;
  if (action.kind !== "forward" || !action.backends.some(hasPicker)) return route;
  const path = action.rewrite?.path && asSubstitution(action.rewrite.path, match.path);
  return mapBackends(route, (backend) => {
    const { filters, hostRewrite: host = action.rewrite?.host } = backend;
    if (filters === undefined || (path ?? host) === undefined) return backend;
    const rewritten = { ...(path && { path }), ...(host !== undefined && { host }) };
    const serviceChanges = listsOfBackend(filters).serviceChanges.map((filter) =>
      isFilterOf(endpointPicker, filter) ? { ...filter, config: { ...filter.config, rewritten } } : filter,
    );
    return withLists(backend, { serviceChanges });
  });
}

/** A change of the path as a pattern for the whole path. The route has matched its prefix, so only the length matters. */
function asSubstitution(change: PathChange, match: PathMatch): { pattern: string; substitution: string } {
  if (change.kind === "regex") return { pattern: change.pattern, substitution: change.substitution };
  const text = change.value.replaceAll("\\", String.raw`\\`);
  if (change.kind === "fullPath" || match.kind !== "prefix") return { pattern: ".*", substitution: text };
  const prefix = "^" + ".".repeat(match.value === "/" ? 0 : match.value.length);
  return { pattern: `${prefix}${text === "/" ? "/*" : ""}(.*)`, substitution: String.raw`${text}\1` };
}
