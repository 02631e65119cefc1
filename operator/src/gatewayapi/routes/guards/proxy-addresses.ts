// Keeps guards from admitting a request by the address of a trusted proxy that has named no client, since such a
// proxy forwards anybody's requests.
import {
  type AddressRange,
  type ClientSettings,
  distrusting,
  type FilterList,
  filtersOfHost,
  mapRouteFilters,
  proxiesIncludedIn,
  type RequestFilter,
  type VirtualHost,
} from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import { formatRange, isWideRange } from "../../../access/index.ts";
import {
  decidesWhoMayPass,
  isDirectResponseGate,
  isEnvoyFilter,
  traitsOf,
  withoutProxyAddresses,
} from "../../../filters/index.ts";
import type { AcknowledgementTest } from "./acknowledgement-test.ts";

/** By Gateway, the trusted proxies that may name no client. Where everybody is trusted, anybody can name one. */
export const createSilentProxies = (graph: Graph, settings: Table<ClientSettings>): Table<readonly AddressRange[]> =>
  graph.map("silentProxies", {
    from: settings,
    compute: ({ trustedProxies: trusted }) =>
      trusted?.kind === "addresses" && !trusted.header?.isRequired && !trusted.ranges.map(formatRange).some(isWideRange)
        ? trusted.ranges
        : undefined,
  });

const choosesClients = (filter: RequestFilter): boolean =>
  decidesWhoMayPass(traitsOf(filter)) || isDirectResponseGate(filter);

function withoutProxies(filter: RequestFilter, trusted: readonly AddressRange[]): RequestFilter {
  const config = isEnvoyFilter(filter) ? withoutProxyAddresses(filter.config, trusted) : filter.config;
  const except = filter.except?.map((entry) => {
    const proxies = proxiesIncludedIn(entry.clients ?? [], trusted);
    return proxies.length === 0 ? entry : { ...entry, proxies };
  });
  if (config === filter.config && !except?.some(({ proxies }) => proxies)) return filter;
  return distrusting({ ...filter, config, ...(except && { except }) }, { kind: "proxy-address" });
}

/** `proxiesOf` is called only for a host with guards, so that an edit of the proxies recomputes no other. */
export function withNamedClients(
  host: VirtualHost,
  proxiesOf: () => readonly AddressRange[] | undefined,
  acknowledges: AcknowledgementTest,
): VirtualHost {
  const proxies = filtersOfHost(host).some(choosesClients) ? proxiesOf() : undefined;
  if (proxies === undefined) return host;
  const inList = (filters: FilterList) =>
    filters.map((filter) => {
      const changed = choosesClients(filter) ? withoutProxies(filter, proxies) : filter;
      return changed === filter || acknowledges(filter.origin, "proxy-address") ? filter : changed;
    });
  return {
    ...host,
    routes: host.routes.map((route) => ({
      ...mapRouteFilters(route, inList),
      ...(route.skips && { skips: inList(route.skips) }),
    })),
    ...(host.filters && { filters: inList(host.filters) }),
  };
}
