// Warns an HTTPFilter that a Gateway's `clients` settings keep it from working as usual.
import {
  type ClientSettings,
  filtersOfHost,
  gatewayOf,
  keyOfOrigin,
  parseRouteTableKey,
  parseVirtualHostKey,
  type RequestFilter,
} from "../../core/ir/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import { shortNameOf, traitsOf } from "../../filters/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { WarningSources } from "./sources.ts";

/** How a setting of a Gateway hinders some filters. */
type SettingConflict = {
  readonly concerns: (filter: RequestFilter) => boolean;
  readonly isAt: (clients: ClientSettings, port?: number) => boolean;
  readonly text: string;
};

const conflicts: readonly SettingConflict[] = [
  {
    concerns: ({ filter }) => ["oidc", "csrf"].includes(shortNameOf(filter)),
    isAt: ({ stripsHostPort }, port) => stripsHostPort === true && port !== 80 && port !== 443,
    text: "clients.stripHostPort, so the filter gets the site's origin wrong unless browsers use port 80 or 443",
  },
  {
    concerns: (filter) => traitsOf(filter).readsBody === true || traitsOf(filter).needs?.includes("wholeBody") === true,
    isAt: ({ forwardsExpect }) => forwardsExpect === true,
    text: "clients.expectContinue: Backend, so a client that waits for 100 Continue gets none while the filter waits for its body",
  },
];

export function createClientSettingWarnings(graph: Graph, { virtualHosts, clientSettings }: WarningSources) {
  const hosts = graph.index("hostsWithSensitiveFilters", virtualHosts, (host) =>
    filtersOfHost(host).flatMap((each) =>
      conflicts.flatMap(({ concerns }, index) => (concerns(each) ? `${index} ${keyOfOrigin(each.origin)}` : [])),
    ),
  );
  // Without such a Gateway, a filter's status does not depend on its hosts, of which there may be thousands.
  const gateways = graph.index("hinderingGateways", clientSettings, (clients) =>
    conflicts.flatMap(({ isAt: appliesTo }, index) => (appliesTo(clients) ? `${index}` : [])),
  );
  return (filter: string): readonly Problem[] =>
    conflicts.flatMap(({ isAt: appliesTo, text }, index) => {
      if (gateways.get(`${index}`) === undefined) return [];
      const [gateway] = [...(hosts.get(`${index} ${filter}`) ?? [])]
        .map((host) => parseRouteTableKey(parseVirtualHostKey(host).routeTable))
        .filter(({ proxy, port }) => appliesTo(clientSettings.get(gatewayOf(proxy)) ?? {}, port))
        .map(({ proxy }) => gatewayOf(proxy))
        .toSorted();
      return gateway === undefined ? [] : warningOf("hindered-filter", `Gateway ${gateway} has ${text}`);
    });
}
