import {
  type FilterListMap,
  filtersOfHost,
  gatewayOf,
  mapRouteFilters,
  type VirtualHost,
} from "../../../core/ir/index.ts";
import type { Table } from "../../../core/lib/index.ts";
import { filterSettingsIn, hasClassSettings, withClassSettings } from "../../../filters/index.ts";
import type { ClassFilters } from "../../views.ts";

/**
 * Adds to a host the class's settings for the filters that the host uses. Settings of other filters are left out, so
 * that editing them does not change the host.
 */
export function withFilterSettings(host: VirtualHost, classFilters: Table<ClassFilters>): VirtualHost {
  const filters = filtersOfHost(host).filter(hasClassSettings);
  if (filters.length === 0) return host;
  const settings = classFilters.get(gatewayOf(host.proxy))?.settings ?? filterSettingsIn().settings;
  const used = filters.flatMap(({ filter }) =>
    settings[filter] === undefined ? [] : [[filter, settings[filter]] as const],
  );
  if (used.length === 0) return host;
  const applyClassSettings: FilterListMap = (list) => list.map((filter) => withClassSettings(filter, settings));
  return {
    ...host,
    ...(host.filters && { filters: applyClassSettings(host.filters) }),
    routes: host.routes.map((route) => mapRouteFilters(route, applyClassSettings)),
    filterSettings: Object.fromEntries(used),
  };
}
