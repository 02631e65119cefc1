// Builds the per-route context of the response cache's Lua script: which entries it may use, and their limits. A mark
// is a flag in filter state which says that a request has skipped a filter by its `except`.
import { hash } from "node:crypto";
import type { JsonObject } from "@bufbuild/protobuf";
import {
  filtersToBackend,
  isAlwaysSkipped,
  isGuardedLater,
  type RequestFilter,
  type Route,
  type VirtualHost,
  type WeightedBackend,
} from "../../core/ir/index.ts";
import { type OtherFilters, routeBufferBytes, skipMarkOfFilter } from "../kit/index.ts";
import { cachingOf, restrictsCacheUnlessSkipped } from "./caching.ts";
import type { CacheLimits } from "./limits.ts";

type CacheContext = JsonObject & {
  /** The key of the HTTPFilter, for `explain`. */
  readonly filter: string;
  /** The namespace whose share of the memory the entries take. */
  readonly namespace: string;
  /** A request with an unsafe method, such as POST, removes the entries of its URL that have this scope. */
  readonly scope: string;
  /** An entry is served only to requests with the same owner. See `ownerOf`. */
  readonly owner: string;
  /** The mark of the requests that skip the cache. */
  readonly skippedBy?: string;
  /** The marks of the other filters. Requests share entries only if they have skipped the same filters. */
  readonly marks?: string[];
  /** Why no request may use the cache. */
  readonly bypass?: string;
  /** Set for a backend with standbys. Only responses from the endpoints with this label are stored. */
  readonly primary?: string;
  /** Whether a filter or extension may have replaced the credentials of a request by other headers. */
  readonly mayHaveLogin: boolean;
  /**
   * Overrides of `bypass` and `mayHaveLogin` for requests that skip filters. An entry matches if the request has all
   * its `marks`. The first match wins.
   */
  readonly whenSkipped?: { marks: string[]; bypass?: string; mayHaveLogin: boolean }[];
  /** In seconds. */
  readonly defaultTtl?: number;
  readonly maxBytes: number;
  readonly maxBodyBytes: number;
  readonly bufferBytes: number;
};

const digestOf = (content: string | Uint8Array): string => hash("sha256", content, "base64url").slice(0, 11);

/** The script's context for one backend of a route. Undefined if the requests to this backend pass no cache. */
export function cacheContextOf(
  others: OtherFilters,
  host: VirtualHost,
  route: Route,
  backend: WeightedBackend,
  limits: CacheLimits,
): CacheContext | undefined {
  if (route.origin.kind === "GRPCRoute") return undefined;
  const filters = filtersToBackend(host, route, backend);
  const caching = cachingOf(others, filters);
  // A backend whose node may run guards (with mTLS) gets no cache, since a stored response would skip those guards.
  if (caching === undefined || isGuardedLater(backend)) return undefined;
  const { namespace } = route.origin;
  const {
    config: { defaultTtlMs },
    origin = route.origin,
  } = caching.filter;
  const effectsOf = (own = caching) => {
    const bypass = own.bypass?.reason ?? (backend.isMerged && "sessions");
    return { ...(bypass && { bypass }), mayHaveLogin: own.mayHaveLogin || host.rerouting !== undefined };
  };
  const skippable = filters.filter((each) => restrictsCacheUnlessSkipped(each, others) && !isAlwaysSkipped(each));
  const logins = skippable.filter((each) => others.traitsOf(each).authenticates);
  const whenSkipped = [skippable, logins.length < skippable.length ? logins : []].flatMap((skipped) => {
    const rest = filters.filter((each) => !skipped.includes(each));
    return skipped.length === 0 ? [] : { marks: skipped.map(skipMarkOfFilter), ...effectsOf(cachingOf(others, rest)) };
  });
  const marks = filters
    .filter((each) => (each.except ?? each.exceptOnHost) && each !== caching.filter)
    .map(skipMarkOfFilter);
  return {
    filter: `${origin.namespace}/${origin.name}`,
    namespace,
    scope: `${host.routeTable} ${namespace}`,
    owner: ownerOf(others, route, backend, filters),
    ...effectsOf(),
    ...(whenSkipped.length > 0 && { whenSkipped }),
    ...(backend.primaryLabel && { primary: backend.primaryLabel }),
    ...(caching.filter.except && { skippedBy: skipMarkOfFilter(caching.filter) }),
    ...(marks.length > 0 && { marks }),
    ...(defaultTtlMs !== undefined && { defaultTtl: defaultTtlMs / 1000 }),
    ...limits,
    bufferBytes: routeBufferBytes,
  };
}

/**
 * The owner of cache entries: a value that identifies the rule and the backend. It changes with everything that shapes
 * their requests and stored responses, but not with weights, timeouts or the keys of authentication filters.
 */
function ownerOf(
  others: OtherFilters,
  route: Route,
  backend: WeightedBackend,
  filters: readonly RequestFilter[],
): string {
  const { name, match, action, requestHeaders, responseHeaders, cors } = route;
  const { weight: _, filters: __, ...backendFields } = backend;
  const shape = [
    // A rule without a name is identified by its index, which passes to another rule if the two are swapped.
    [match.path, match.headers, match.queryParams],
    [requestHeaders, responseHeaders, cors !== undefined, action.kind === "forward" && action.rewrite, backendFields],
    filters.flatMap((filter) => shapeOf(others, filter)),
  ];
  return `${name.slice(0, name.lastIndexOf("/"))} ${digestOf(JSON.stringify(shape))}`;
}

function shapeOf({ traitsOf, buildFilter }: OtherFilters, filter: RequestFilter): readonly unknown[] {
  const { storesResponses, authenticates, changesMessages } = traitsOf(filter);
  if (storesResponses) return [filter.config];
  if (authenticates) return [filter.filter];
  if (!changesMessages) return [];
  const { filters, after = [], last } = buildFilter(filter);
  return [...filters, ...after, last].map((each) => digestOf(each?.typedConfig?.value ?? ""));
}
