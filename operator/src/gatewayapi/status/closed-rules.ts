// Collects, for each route's status, why its rules fail closed (return 500) on virtual hosts: `routes/close.ts`
import {
  type Cause,
  causeKey,
  failClosedCausesOf,
  filtersOfRoute,
  gatewayOf,
  isSubstituteResponse,
  keyOfOrigin,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { routeKey } from "../route-objects.ts";

/** One cause for which a rule fails closed in a route table. */
export type ClosedRule = {
  readonly gateway: string;
  readonly routeTable: string;
  /** The field of the rule, such as `spec.rules[2]`. */
  readonly rule: string;
  readonly cause: Cause;
  /** The status code of the response. */
  readonly status: number;
  /** Set if a filter refuses the requests, and not the route. */
  readonly isOfFilter?: true;
  /** Set if the rule is closed even without that filter, whose own status then says nothing of it. */
  readonly isClosedAnyway?: true;
};

const distinctClosedRules = (all: readonly ClosedRule[]): readonly ClosedRule[] => [
  ...new Map(all.map((each) => [`${each.routeTable} ${each.rule} ${causeKey(each.cause)}`, each])).values(),
];

const routeKeyOf = ({ origin }: Route): string =>
  routeKey(origin.kind === "GRPCRoute" ? origin.kind : "HTTPRoute", keyOfOrigin(origin));

const hasFailClosedCause = (route: Route): boolean =>
  route.origin.kind.endsWith("Route") &&
  (failClosedCausesOf(route.action).length > 0 || filtersOfRoute(route).some(({ causes }) => causes));

function closedRulesOf({ proxy, routeTable }: VirtualHost, route: Route): readonly ClosedRule[] {
  const at = { gateway: gatewayOf(proxy), routeTable, rule: route.origin.field ?? "spec.rules" };
  const { action } = route;
  const status = (action.kind === "forward" ? action.failing?.status : action.status) ?? 500;
  const filterCauses = filtersOfRoute(route).flatMap(({ causes = [] }) => causes);
  return [
    ...failClosedCausesOf(action).map((cause) => ({ ...at, cause, status })),
    ...filterCauses.map((cause) => ({
      ...at,
      cause: { ...cause, field: at.rule },
      status: 500,
      isOfFilter: true as const,
      ...(isSubstituteResponse(action) && { isClosedAnyway: true as const }),
    })),
  ];
}

/** The closed rules of each route, by `routeKey`. An edit that changes no cause changes no entry. */
export function createClosedRules(graph: Graph, hosts: Table<VirtualHost>): Table<readonly ClosedRule[]> {
  const byHost = graph.join("closedRulesOfHosts", {
    keysOf: [
      graph.index("hostsWithClosedRules", hosts, ({ routes }, key) => (routes.some(hasFailClosedCause) ? [key] : [])),
    ],
    compute: (key) => {
      const host = hosts.get(key);
      if (host === undefined) return undefined;
      const byOwner = [...Map.groupBy(host.routes.filter(hasFailClosedCause), routeKeyOf)];
      return new Map(byOwner.map(([owner, own]) => [owner, own.flatMap((route) => closedRulesOf(host, route))]));
    },
  });
  return graph.map("closedRules", {
    from: graph.index("hostsClosingRoute", byHost, (byOwner) => byOwner.keys()),
    compute: (keys, route) =>
      distinctClosedRules([...keys].toSorted().flatMap((key) => byHost.get(key)?.get(route) ?? [])),
  });
}
