// A route without `sectionName` also attaches to the Gateway's listener for plain HTTP. If only HTTPS guards its rule,
// the rule is not served there: docs/reference/protections.md
import { isForAcmeChallenges, matchesAllRequests } from "../../../access/index.ts";
import {
  destinationsOf,
  type FilterException,
  filtersOfRule,
  gatewayOf,
  keyOfOrigin,
  type RedirectAction,
  type RequestFilter,
  type Route,
  routeWithOnlyAction,
  type VirtualHost,
  withRuleFilters,
} from "../../../core/ir/index.ts";
import { namespaceOf } from "../../../core/kubernetes-facts/index.ts";
import { refuseAll } from "../../../filters/index.ts";
import { coversHostname } from "../../attach/index.ts";
import { publicLabel, routeKey } from "../../route-objects.ts";
import { type RedirectListener, resolveRedirectPort } from "../rule-filters/redirect.ts";
import type { AcknowledgementTest } from "./acknowledgement-test.ts";
import { createHttpsGuardFinder, type HttpsGuard, type HttpsGuardSources, isHttps } from "./https-guards.ts";
import { onlyRedirectsToHttps } from "./https-redirects.ts";
import type { RuleAccess } from "./route-access.ts";

export type PlainHttpSources = HttpsGuardSources & {
  readonly acknowledges: AcknowledgementTest;
  readonly accessOf: (route: Route) => RuleAccess | undefined;
  /** The routes of the host and of wider hosts, also those that an earlier route keeps from this host. */
  readonly widerRoutes: () => readonly Route[];
  readonly listener: RedirectListener;
};

export function withoutHttpBypasses(host: VirtualHost, sources: PlainHttpSources): VirtualHost {
  if (isHttps(host)) return host;
  const end = host.routes.findIndex(({ match }) => matchesAllRequests(match));
  const found = host.routes.map((route, index) => (end >= 0 && index > end ? [] : httpsGuardsOf(route, host, sources)));
  if (found.every(({ length }) => length === 0)) return host;
  const served = new Set(host.routes.flatMap((route, index) => (found[index]?.length ? [] : backendsOf(route))));
  const routes = host.routes.flatMap((route, index): readonly Route[] => {
    const guards = found[index] ?? [];
    const [first] = guards;
    if (first === undefined) return [route];
    const marker = { httpsOnly: first.listener };
    const action = redirectFor(route, host, sources);
    if (action === undefined) {
      const refusals = guards.map((guard) => refusalFor(route, guard));
      return [{ ...withRuleFilters(route, [...refusals, ...filtersOfRule(route)]), ...marker }];
    }
    const redirect = { ...resolveRedirectPort(routeWithOnlyAction(route, action), sources.listener), ...marker };
    const standsFor = backendsOf(route);
    // The second route gets only the other spellings of the path, which an open rule would take to the same backend.
    return standsFor.some((each) => served.has(each))
      ? [redirect, { ...routeWithOnlyAction(route, { kind: "respond", status: 403, standsFor }), ...marker }]
      : [redirect];
  });
  return { ...host, routes };
}

const backendsOf = (route: Route): readonly string[] =>
  route.action.kind === "forward" ? (destinationsOf(route) ?? []) : [];

function httpsGuardsOf(route: Route, host: VirtualHost, sources: PlainHttpSources): readonly HttpsGuard[] {
  const { origin, action } = route;
  if (action.kind !== "forward" || isForAcmeChallenges(route)) return [];
  const key = routeKey(origin.kind === "GRPCRoute" ? origin.kind : "HTTPRoute", keyOfOrigin(origin));
  const rule = Number(/\d+/.exec(origin.field ?? "")?.[0]);
  const isWaived = ({ filter }: HttpsGuard) =>
    filter?.except?.some((entry) => exceptsHost(entry, host)) === true ||
    ((filter?.origin?.namespace ?? namespaceOf(gatewayOf(host.proxy))) === origin.namespace &&
      sources.acknowledges(origin, "open-over-http"));
  const guardsOn = createHttpsGuardFinder({ key, rule, routeTable: host.routeTable }, sources);
  const guards = guardsOn(host.host).filter((guard) => !isWaived(guard));
  return guards.length > 0 && sources.accessOf(route)?.kind === "unguarded" ? guards : [];
}

const exceptsHost = ({ hostnames = [], ...rest }: FilterException, { host }: VirtualHost): boolean =>
  Object.keys(rest).length === 0 && hostnames.some((name) => coversHostname(name, host));

/** The redirect to HTTPS that would get the rule's requests if the rule were not attached to this listener. */
function redirectFor(route: Route, host: VirtualHost, { widerRoutes }: PlainHttpSources): RedirectAction | undefined {
  const owners = [route.origin.namespace, namespaceOf(gatewayOf(host.proxy))];
  for (const other of [...host.routes, ...widerRoutes()]) {
    const { action, match, origin } = other;
    if (action.kind !== "redirect" || action.scheme !== "https" || !matchesAllRequests(match, route.match.path))
      continue;
    if (owners.includes(origin.namespace) ? action.path === undefined : onlyRedirectsToHttps(other, host))
      return action;
  }
  return undefined;
}

function refusalFor({ origin }: Route, { listener, filter }: HttpsGuard): RequestFilter {
  const message =
    `the rule has a guard at listener ${listener} and none over plain HTTP, so it is not served there; ` +
    `attach the route only to ${listener}, with sectionName in spec.parentRefs, or guard both listeners, ` +
    `or give the route the label ${publicLabel}: "true"`;
  const causes = [{ reason: "InvalidFilter", field: origin.field ?? "spec.rules", message }];
  return { ...refuseAll, ...(filter?.except && { except: filter.except }), causes };
}
