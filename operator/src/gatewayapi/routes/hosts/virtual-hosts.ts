// Builds each virtual host from the rules of all routes that attach to it. Envoy selects one virtual host and never
// tries another, so a host also gets the rules of wider hostnames, up to its first rule that matches everything. Most
// hosts have such a rule, so an edit of a wildcard seldom touches them. With one virtual host for all hostnames, Envoy
// would try every rule in turn. With a filter that selects another host, it would route each request twice.
import { guardContextOf, matchesAllRequests } from "../../../access/index.ts";
import {
  type ConfigurationKey,
  configurationTraits,
  gatewayOf,
  isReceiverRouteTable,
  keyOfOrigin,
  parseConfigurationKey,
  parseRouteTableKey,
  parseVirtualHostKey,
  type RequestFilter,
  type Route,
  type RouteDefaults,
  routeBackendsOf,
  routeWithOnlyAction,
  type VirtualHost,
  virtualHostKey,
} from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import type { Store } from "../../../core/store/index.ts";
import { restrictsAccess, traitsOf } from "../../../filters/index.ts";
import {
  anyHost,
  compareSpecificity,
  coversHostname,
  type HostBorders,
  includesPath,
  isEmptyShare,
  routesWithinShare,
  widerHostnames,
} from "../../attach/index.ts";
import type { SecretGrantCheck, ServiceFilters } from "../../filters/index.ts";
import { createdAt as createdAtOf } from "../../created-at.ts";
import { parseRouteKey, routeKey as keyOfRoute } from "../../route-objects.ts";
import type { AttachmentView, FilterView, GatewaySide, RankedRoute, RulesView, RuleView } from "../../views.ts";
import { dependsOnClass, routeForClass } from "./allowance.ts";
import { createTenantCaLookup, createXfccGateways } from "../guards/certificate-header.ts";
import { withoutUngrantedSecrets } from "./granted-secrets.ts";
import type { AcknowledgementTest } from "../guards/acknowledgement-test.ts";
import { createSilentProxies } from "../guards/proxy-addresses.ts";
import { createTrustedHeaderLookups } from "../guards/trusted-headers.ts";
import { indexUnverifiedTables } from "../guards/unverified-certificates.ts";
import { createHostFilters } from "./host-filters.ts";
import { catchAllMatch } from "../matches/match.ts";
import { withFilterPaths } from "./own-paths.ts";
import { parentFiltersOf, withParentFilters } from "../rule-filters/parent-filters.ts";
import { type CandidateRoute, type PrecedenceKey, sortByPrecedence } from "../matches/precedence.ts";
import type { ReceivedRule } from "./received-rule.ts";
import { httpListenerAsSeen } from "../rule-filters/redirect.ts";
import { failClosedRoutesOfRule, type RequiredGuards } from "../guards/required-guards.ts";
import type { RuleAccess } from "../guards/route-access.ts";
import { applyHostPasses } from "./host-passes.ts";
import type { HttpRouteKind } from "../close.ts";

/**
 * The routes of each host in each route table, from all objects and in order of precedence, by `virtualHostKey`.
 * `servedTables` has the keys of the route tables that are served.
 */
export function createVirtualHosts(
  graph: Graph,
  gatewaySide: Pick<
    GatewaySide,
    | "classFilters"
    | "attachments"
    | "clientCertificates"
    | "clientSettings"
    | "listenerGroups"
    | "misdirectedHosts"
    | "reservedHosts"
  > & {
    readonly filters: Table<FilterView>;
    readonly serviceFilters: Table<ServiceFilters>;
    /** Keyed by Gateway key. */
    readonly routeDefaults: Table<RouteDefaults>;
    /** Keyed by the key of a route table. */
    readonly receivedRules: Table<ReceivedRule>;
    readonly guards: Pick<RequiredGuards, "accessAt" | "closedAt" | "causesAt" | "listeners" | "extensions">;
    readonly checkSecretGrants: SecretGrantCheck;
    readonly routesOfHost: Table<ReadonlySet<string>>;
    readonly hostsWithOwnGuards: Table<unknown>;
    readonly acknowledges: AcknowledgementTest;
    readonly borders?: HostBorders | undefined;
    /** The routes that replace a route that does not fit into its namespace's budget. */
    readonly standInsAt: (routeKey: string, gateway: string, isCopy: boolean) => readonly RankedRoute[] | undefined;
  },
  servedTables: Table<unknown>,
  rules: Table<RulesView>,
  extend: (host: VirtualHost) => VirtualHost,
  store: Store,
): Table<VirtualHost> {
  const { classFilters, attachments, clientCertificates, reservedHosts, misdirectedHosts } = gatewaySide;
  const xfccGateways = createXfccGateways(graph, gatewaySide.clientSettings);
  const tenantAt = createTenantCaLookup(graph, gatewaySide.listenerGroups);
  const unverifiedTables = indexUnverifiedTables(graph, gatewaySide.listenerGroups);
  const headerLookups = createTrustedHeaderLookups(graph, gatewaySide, rules, gatewaySide.acknowledges, store);
  const silentProxies = createSilentProxies(graph, gatewaySide.clientSettings);
  const filterCreatedAt = (key: string) => createdAtOf(store.objects.HTTPFilter.get(key) ?? { metadata: {} });
  const isDeclared = ({ origin }: RequestFilter) =>
    guardContextOf(store.objects.HTTPFilter.get(keyOfOrigin(origin)), {}).isDeclared;
  const filtersOf = createHostFilters(graph, gatewaySide, xfccGateways);
  const { receivedRules, borders, routesOfHost: routesOf } = gatewaySide;
  const inboundHosts = graph.index("receivingHosts", receivedRules, (_, table) => [virtualHostKey(table, anyHost)]);
  // A table of this one setting, so that edits of other client settings do not recompute all hosts.
  const sessionCookies = graph.map("sessionCookies", {
    from: gatewaySide.clientSettings,
    compute: (clients) => clients.sessionCookies,
  });
  const behindBalancers = graph.map("clientsBehindBalancers", {
    from: gatewaySide.clientSettings,
    compute: (clients) => clients.httpsPorts && clients,
  });
  const ignoringCase = graph.map("ignoringCase", {
    from: gatewaySide.clientSettings,
    compute: (clients) => clients.ignoresPathCase,
  });

  function candidatesOfRoute(
    routeKey: string,
    routeTable: string,
    host: string,
    isCopy: boolean,
  ): readonly CandidateRoute[] {
    const view = rules.get(routeKey);
    const attachment = attachments.get(routeKey);
    if (view === undefined || attachment === undefined) return [];
    const statedHost = mostSpecificHostname(attachment, routeTable, host);
    const { createdAt } = view;
    const { kind, key } = parseRouteKey(routeKey);
    const stubRoutes = gatewaySide.standInsAt(routeKey, gatewayOf(parseRouteTableKey(routeTable).proxy), isCopy);
    if (stubRoutes) return stubRoutes.map((ranked) => ({ ...ranked, statedHost, createdAt, key }));
    const httpKind = kind === "GRPCRoute" ? kind : "HTTPRoute";
    const parentFilters = parentFiltersOf(routeTable, gatewaySide.serviceFilters);
    const closed = gatewaySide.guards.closedAt(routeKey, routeTable, host);
    return view.rules.flatMap((stated, index) => {
      const rule = withParentFilters(withInvalidMatchRoutes(stated, routeTable, host), parentFilters);
      const location = { statedHost, createdAt, key };
      if (closed.includes(index)) {
        const causes = gatewaySide.guards.causesAt(routeKey, routeTable, index);
        return failClosedRoutesOfRule(stated, causes).map((ranked) => ({ ...ranked, ...location }));
      }
      return candidatesOfRule(withGrantedSecrets(rule, routeTable), routeTable, httpKind, location);
    });
  }

  /** This precedes the routes for a login's own paths, which carry its Secrets too. */
  function withGrantedSecrets(rule: RuleView, routeTable: string): RuleView {
    if (!rule.routes.some(({ route }) => routeBackendsOf(route).some((each) => each.filters ?? each.serviceExtensions)))
      return rule;
    const { proxy } = parseRouteTableKey(routeTable);
    if (configurationTraits(proxy).parentKind !== "Gateway") return rule;
    const routes = rule.routes.map(({ route, rank }) => ({
      route: withoutUngrantedSecrets(route, gatewayOf(proxy), gatewaySide.checkSecretGrants),
      rank,
    }));
    return { ...rule, routes };
  }

  function accessOf({ origin }: Route, routeTable: string, host: string): RuleAccess | undefined {
    const key = keyOfRoute(origin.kind === "GRPCRoute" ? origin.kind : "HTTPRoute", keyOfOrigin(origin));
    return (attachments.get(key)?.parents ?? [])
      .flatMap((parent) => {
        const listeners = parent.listeners.filter(
          (each) => each.routeTable === routeTable && each.hosts.some((own) => coversHostname(own, host)),
        );
        return gatewaySide.guards.accessAt(key, { ...parent, listeners });
      })
      .find(({ rule }) => origin.field === `spec.rules[${rule}]`);
  }

  /** The requests of an invalid match must not fall through to a route that is exempt from the listener's guard. */
  const withInvalidMatchRoutes = (rule: RuleView, routeTable: string, host: string): RuleView =>
    rule.reserves && filtersOf(routeTable, host)?.some(exceptsRoutes)
      ? { ...rule, routes: [...rule.routes, ...rule.reserves] }
      : rule;

  function candidatesOfRule(
    rule: RuleView,
    routeTable: string,
    kind: HttpRouteKind,
    location: Omit<PrecedenceKey, "rank">,
  ): readonly CandidateRoute[] {
    // The class is read only if the rule needs it, so that an edit of the class does not recompute all hosts.
    const filters = dependsOnClass(rule)
      ? classFilters.get(gatewayOf(parseRouteTableKey(routeTable).proxy))
      : undefined;
    return rule.routes.map(({ route, rank }) => ({
      route: routeForClass(filters, rule, route, kind),
      rank,
      ...location,
    }));
  }

  /** Unmatched requests fall back to the routes of wider hosts, up to the listener's hostname. */
  function candidatesOfHost(routeTable: string, host: string): readonly CandidateRoute[] {
    const candidates = new Map<string, readonly CandidateRoute[]>();
    for (const stated of [host, ...widerHostnames(host)]) {
      const key = virtualHostKey(routeTable, stated);
      for (const routeKey of borders?.routesSharing(routeTable, host, stated) ?? routesOf.get(key) ?? []) {
        if (candidates.has(routeKey)) continue;
        const share = borders?.shareOf(routeKey, routeTable, host) ?? "all";
        if (!isEmptyShare(share))
          candidates.set(
            routeKey,
            routesWithinShare(share, candidatesOfRoute(routeKey, routeTable, stated, stated !== host)),
          );
      }
      // Stop at the listener's hostname, or at a route that matches every request. The host then does not depend on
      // wider hosts, so most edits of a wildcard route recompute only the wildcard host.
      if (
        reservedHosts.get(key) !== undefined ||
        [...candidates.values()].some((routes) =>
          routes.some(({ route, statedHost }) => matchesAllRequests(route.match) && coversHostname(stated, statedHost)),
        )
      )
        break;
    }
    return [...candidates.values()].flat();
  }

  return graph.join<VirtualHost>("virtualHosts", {
    keysOf: [
      routesOf,
      reservedHosts,
      misdirectedHosts,
      inboundHosts,
      gatewaySide.hostsWithOwnGuards,
      ...[borders?.hosts ?? []].flat(),
    ],
    compute: (key) => {
      const { routeTable, host } = parseVirtualHostKey(key);
      if (servedTables.get(routeTable) === undefined) return undefined;
      const { proxy, port, httpsListener } = parseRouteTableKey(routeTable);
      const location = { proxy, routeTable, host };
      if (misdirectedHosts.get(key) !== undefined) return { ...location, routes: [misdirectedRoute(proxy)] };
      const gateway = gatewayOf(proxy);
      const filters = filtersOf(routeTable, host);
      const inboundRule = isReceiverRouteTable(routeTable) ? receivedRules.get(routeTable) : undefined;
      const candidates = inboundRule
        ? candidatesOfRule(inboundRule, proxy, "HTTPRoute", { statedHost: anyHost, createdAt: "", key: "" })
        : candidatesOfHost(routeTable, host);
      const mayClaim = ({ origin: { namespace, name } }: Route, path: string) =>
        includesPath(
          borders?.shareOf(keyOfRoute("HTTPRoute", `${namespace}/${name}`), routeTable, host) ?? "all",
          path,
        );
      const routes = sortByPrecedence(withFilterPaths(candidates, filterCreatedAt, mayClaim));
      const baseHost = {
        ...location,
        routes,
        ...(filters && { filters }),
        ...(inboundRule && { callers: inboundRule.callers }),
      };
      return applyHostPasses(ignoringCase.get(gateway) ? { ...baseHost, ignoresCase: true } : baseHost, {
        listener: configurationTraits(proxy).hasForwardingClients
          ? { port, scheme: "http", hasForwardingClients: true }
          : httpsListener === undefined
            ? httpListenerAsSeen(port, behindBalancers.get(gateway))
            : { port, scheme: "https" },
        certificate: clientCertificates.get(gateway),
        cookies: sessionCookies.get(gateway),
        defaults: gatewaySide.routeDefaults.get(gateway),
        forwardsCertificates: xfccGateways.get(gateway) === true,
        tenantWithAuthority: () => tenantAt(routeTable),
        unverifiedTables,
        acknowledges: gatewaySide.acknowledges,
        isDeclared,
        ...headerLookups,
        silentProxies: () => silentProxies.get(gateway),
        idleMs: () => gatewaySide.clientSettings.get(gateway)?.streamIdleTimeoutMs,
        settings: () => classFilters.get(gateway),
        classFilters,
        filterViews: gatewaySide.filters,
        accessOf: (route) => accessOf(route, routeTable, host),
        attachments,
        rules,
        routesOfHost: routesOf,
        guards: gatewaySide.guards,
        widerRoutes: () =>
          widerHostnames(host).flatMap((wider) => sortByPrecedence(candidatesOfHost(routeTable, wider))),
        extend,
      });
    },
  });
}

const exceptsRoutes = (filter: RequestFilter): boolean =>
  restrictsAccess(traitsOf(filter)) && filter.except?.some(({ routes }) => routes) === true;

/** The keys of the routes that are attached to each virtual host. */
export const indexRoutesOfHost = (graph: Graph, attachments: Table<AttachmentView>): Table<ReadonlySet<string>> =>
  graph.index("routesOfHost", attachments, hostKeysOf);

export function* hostKeysOf({ parents }: AttachmentView): Generator<string> {
  for (const { listeners } of parents)
    for (const { routeTable, hosts } of listeners) for (const host of hosts) yield virtualHostKey(routeTable, host);
}

/** The most specific hostname that attaches a route to a virtual host. Runs for every route, so it allocates no lists. */
function mostSpecificHostname({ parents }: AttachmentView, routeTable: string, host: string): string {
  let found: string | undefined;
  for (const { listeners } of parents)
    for (const listener of listeners) {
      if (listener.routeTable !== routeTable) continue;
      const stated = listener.statedHosts[listener.hosts.indexOf(host)];
      if (stated !== undefined && (found === undefined || compareSpecificity(stated, found) < 0)) found = stated;
    }
  return found ?? host;
}

/** The route that returns 421 for a request that came on a connection for another listener of the port. */
export function misdirectedRoute(proxy: ConfigurationKey): Route {
  const location = { name: `${proxy}/misdirected`, origin: parseConfigurationKey(proxy), match: catchAllMatch };
  return routeWithOnlyAction(location, { kind: "respond", status: 421 });
}
