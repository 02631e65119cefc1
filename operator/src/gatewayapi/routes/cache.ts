import {
  configurationTraits,
  filtersOfRoute,
  gatewayOf,
  type RequestFilter,
  type VirtualHost,
} from "../../core/ir/index.ts";
import type { Table } from "../../core/lib/index.ts";
import { traitsOf } from "../../filters/index.ts";
import { translateCacheLimits } from "../cache-limits.ts";
import type { ClassFilters } from "../views.ts";

const isCache = (filter: RequestFilter): boolean => traitsOf(filter).storesResponses === true;

/** Without limits, a `cache` stores nothing. */
export function withCacheLimits(host: VirtualHost, classFilters: Table<ClassFilters>): VirtualHost {
  const hasCache = host.filters?.some(isCache) || host.routes.some((route) => filtersOfRoute(route).some(isCache));
  if (!hasCache || !configurationTraits(host.proxy).hasCache) return host;
  const cacheLimits = classFilters.get(gatewayOf(host.proxy))?.cacheLimits ?? translateCacheLimits(undefined).limits;
  return { ...host, cacheLimits };
}
