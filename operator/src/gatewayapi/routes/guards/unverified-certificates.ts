// Keeps the names in an unverified client certificate out of requests. With `AllowInsecureFallback`, any client can
// show a certificate that it has signed itself.
import {
  distrusting,
  type FilterList,
  filtersOfHost,
  keyOfOrigin,
  mapRouteFilters,
  type RequestFilter,
  type VirtualHost,
} from "../../../core/ir/index.ts";
import { type Graph, memoize, type Table } from "../../../core/lib/index.ts";
import {
  copiesCertificateNames,
  hasDecodableConfig,
  headerMutation,
  isEnvoyFilter,
  refuseAll,
  traitsOf,
  withOnlyVerifiedNames,
} from "../../../filters/index.ts";
import { unusableFilterProblem } from "../../problem.ts";
import type { ListenerGroup } from "../../views.ts";
import type { AcknowledgementTest } from "./acknowledgement-test.ts";

/** The route tables of the listeners that accept any certificate. */
export const indexUnverifiedTables = (graph: Graph, groups: Table<ListenerGroup>): Table<unknown> =>
  graph.index("tablesWithUnverifiedClients", groups, ({ listeners }) =>
    listeners.flatMap(({ clients, routeTable }) => (clients?.accept === "any" ? (routeTable ?? []) : [])),
  );

const searchForNames = memoize((config: Uint8Array) => ({
  isFound: copiesCertificateNames(Buffer.from(config).toString("latin1")),
}));

const mayCopyNames = (filter: RequestFilter): boolean =>
  traitsOf(filter).changesMessages === true &&
  !traitsOf(filter).runsCode &&
  isEnvoyFilter(filter) &&
  searchForNames(filter.config.value).isFound;

function withoutUnverifiedNames(filter: RequestFilter): RequestFilter {
  if (filter.filter === headerMutation.name && isEnvoyFilter(filter) && hasDecodableConfig(filter)) {
    const config = withOnlyVerifiedNames(filter.config);
    return config === filter.config ? filter : distrusting({ ...filter, config }, { kind: "unverified-header" });
  }
  const key = keyOfOrigin(filter.origin);
  const message = `HTTPFilter ${key} copies names from client certificates, which AllowInsecureFallback does not verify; use a headerMutation, or annotate the filter with gatewright.dev/acknowledge: unverified-header`;
  const causes = [unusableFilterProblem(key, message)];
  return distrusting({ ...filter, ...refuseAll, causes }, { kind: "unverified-header" });
}

export function withVerifiedCertificateNames(
  host: VirtualHost,
  unverifiedTables: Table<unknown>,
  acknowledges: AcknowledgementTest,
): VirtualHost {
  if (!filtersOfHost(host).some(mayCopyNames) || unverifiedTables.get(host.routeTable) === undefined) return host;
  const inList = (filters: FilterList) =>
    filters.map((each) =>
      mayCopyNames(each) && !acknowledges(each.origin, "unverified-header") ? withoutUnverifiedNames(each) : each,
    );
  return {
    ...host,
    routes: host.routes.map((route) => mapRouteFilters(route, inList)),
    ...(host.filters && { filters: inList(host.filters) }),
  };
}
