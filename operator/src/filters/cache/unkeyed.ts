// Warns if a filter adds a header with client details, such as the country, that the response cache's key lacks.
import { describeRoute, keyOfOrigin, type RequestFilter } from "../../core/ir/index.ts";
import type { FilterRegistry, FilterWarning, RouteFilterContext } from "../kit/index.ts";
import { decideCaching } from "./caching.ts";

export function unkeyedHeadersWarning(
  cache: RequestFilter,
  { route, lists }: RouteFilterContext,
  filterRegistry: FilterRegistry,
): FilterWarning | undefined {
  const { origin, action, responseHeaders: { set = [], add = [] } = {} } = route;
  const { filter, mayHaveLogin } = decideCaching(filterRegistry, lists.flat()) ?? {};
  // For authenticated requests, the cache shares only what is marked as public.
  if (filter !== cache || mayHaveLogin || action.kind !== "forward" || origin.kind === "GRPCRoute") return undefined;
  const varyHeaders = [...set, ...add].flatMap(({ name, value }) =>
    name.toLowerCase() === "vary" ? value.toLowerCase().split(/[\s,]+/) : [],
  );
  const clientDetailHeaders = lists.flat().flatMap((each) => filterRegistry.headersOf(each)?.describesClient ?? []);
  const name = clientDetailHeaders.find((each) => !varyHeaders.includes(each));
  if (name === undefined) return undefined;
  const message =
    `clients of ${describeRoute(origin.kind, keyOfOrigin(origin))} share cached responses regardless of what a filter puts into ${name}, ` +
    `unless the backend sends Vary: ${name}; to be safe, add that header with the rule's ResponseHeaderModifier`;
  return ["cache-key", message];
}
