import { limitFilters } from "./extension-filter.ts";
import type { RouteExtension } from "./route.ts";

/** Gives a limit one counter for all requests of `owner`: a rule, a backendRef, a Service or a listener. Other filters are unchanged. */
export function countedFor(owner: string, extension: RouteExtension): RouteExtension {
  const { filter, origin } = extension;
  return limitFilters.includes(filter)
    ? { ...extension, counter: `${origin.namespace}/${origin.name} for ${owner}` }
    : extension;
}
