// Warns if a route is protected at one listener and open at another: it is served over plain HTTP despite a redirect to
// HTTPS, or lacks a guard there.
import { isForAcmeChallenges, matchesAllRequests } from "../../access/index.ts";
import {
  exceptedRouteKey,
  filterPathsOf,
  filtersInOrder,
  filtersOfRoute,
  formatOrigin,
  isSkippedOnRule,
  keyOfOrigin,
  type Origin,
  type RequestFilter,
  type Route,
  type VirtualHost,
  virtualHostKey,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { refuseAll, shortNameOf, traitsOf } from "../../filters/index.ts";
import { widerHostnames } from "../attach/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import { routeKey } from "../route-objects.ts";
import { invalidTlsJudgement, publicLabel, type RuleAccess, type RuleAffectingFilters } from "../routes/index.ts";
import type { AttachedListener, ParentView, RulesView } from "../views.ts";
import { hostWarning, type HostWarning, isPlainHttp, reachableRoutes } from "./host-warning.ts";
import type { WarningSources } from "./sources.ts";

const redirectsToHttps = ({ action }: Route): boolean => action.kind === "redirect" && action.scheme === "https";

const basicAuthFiltersOf = (host: Pick<VirtualHost, "filters">, route: Route): readonly RequestFilter[] =>
  filterPathsOf(host, route)
    .flatMap(filtersInOrder)
    .filter((each) => shortNameOf(each.filter) === "basicAuth" && !isSkippedOnRule(each));

/** Warns if a browser is asked for a password over plain HTTP, and is then redirected to HTTPS. */
export function* plaintextPasswordWarnings(host: VirtualHost): Generator<HostWarning> {
  for (const route of reachableRoutes(host).filter(redirectsToHttps))
    for (const { origin } of isPlainHttp(host) ? basicAuthFiltersOf(host, route) : []) {
      const message = `asks for the password over plain HTTP, before ${exceptedRouteKey(route.origin)} redirects to HTTPS; apply it only to the HTTPS listeners, for example with sectionName in spec.targetRefs`;
      if (origin) yield hostWarning(origin, warningOf("plain-password", message, "spec.basicAuth"));
    }
}

/** The end of a host's routes: the redirect to HTTPS that matches all other requests, and the rules that are not served. */
type CatchAllSummary = { readonly redirect?: Origin; readonly unreached: readonly string[] };

function catchAllSummaryOf(host: VirtualHost): CatchAllSummary | undefined {
  const last = host.routes.find(({ match }) => matchesAllRequests(match));
  const endsPlainly = last === undefined || (last === host.routes.at(-1) && !redirectsToHttps(last));
  if (endsPlainly && !host.routes.some(({ httpsOnly }) => httpsOnly)) return undefined;
  const reached = new Set(
    reachableRoutes(host).flatMap(({ origin, httpsOnly }) => (httpsOnly ? [] : formatOrigin(origin))),
  );
  const unreached = host.routes.map(({ origin }) => formatOrigin(origin)).filter((rule) => !reached.has(rule));
  return { ...(last && !last.httpsOnly && redirectsToHttps(last) && { redirect: last.origin }), unreached };
}

const attachOnlyAdvice = ({ listener }: { readonly listener: string }): string =>
  `attach the route only to ${listener}, with sectionName in spec.parentRefs`;
const labelAdvice = `give the route the label ${publicLabel}: "true"`;

/** Returns the warnings of a route at a parent. Most routes with one listener read no table for them. */
export function createListenerWarnings(
  graph: Graph,
  { virtualHosts, attachments, guards }: WarningSources,
  listenerFilters: Table<RuleAffectingFilters>,
) {
  const catchAlls = graph.join<CatchAllSummary>("endingsOfHosts", {
    keysOf: [graph.index("hostsWithEndings", virtualHosts, (host, key) => (catchAllSummaryOf(host) ? [key] : []))],
    compute: (key) => {
      const host = virtualHosts.get(key);
      return host && catchAllSummaryOf(host);
    },
  });

  const hostsReaching = ({ origin }: Route, { routeTable, hosts }: AttachedListener): readonly string[] =>
    hosts.filter((host) => !catchAlls.get(virtualHostKey(routeTable, host))?.unreached.includes(formatOrigin(origin)));

  /** The redirect to HTTPS that would get the requests of a rule, if the rule were not attached to this listener. */
  const shadowedHttpsRedirect = (route: Route, at: AttachedListener): Origin | undefined =>
    hostsReaching(route, at)
      .flatMap((host) => [host, ...widerHostnames(host)])
      .flatMap((host) => catchAlls.get(virtualHostKey(at.routeTable, host))?.redirect ?? [])
      .find((origin) => {
        const own =
          attachments.get(routeKey("HTTPRoute", keyOfOrigin(origin)))?.parents.flatMap(({ listeners }) => listeners) ??
          [];
        // A redirect that is served over HTTPS too leads to another site.
        return own.every(isPlainHttp) && own.some(({ listener }) => listener === at.listener);
      });

  function* skippedRedirects(routes: readonly Route[], { parent, listeners }: ParentView): Generator<Problem> {
    const secure = listeners.find((each) => !isPlainHttp(each));
    if (secure === undefined) return;
    for (const at of listeners.filter(isPlainHttp))
      for (const route of routes) {
        const redirect = isForAcmeChallenges(route) ? undefined : shadowedHttpsRedirect(route, at);
        if (redirect === undefined) continue;
        const message = `the route is served over plain HTTP at listener ${at.listener}, where it takes precedence over the redirect of ${exceptedRouteKey(redirect)}; ${attachOnlyAdvice(secure)}`;
        yield warningOf("skipped-redirect", message, "spec.parentRefs");
        for (const { origin } of basicAuthFiltersOf({ filters: listenerFiltersAt(parent, at) }, route))
          yield warningOf(
            "plain-password",
            `HTTPFilter ${keyOfOrigin(origin)} asks for the password over plain HTTP at listener ${at.listener}`,
            route.origin.field,
          );
      }
  }

  const listenerFiltersAt = (parent: string, { listener }: AttachedListener): readonly RequestFilter[] =>
    Object.entries(listenerFilters.get(parent) ?? {}).flatMap(([name, own]) => (name === listener ? own : []));

  function* unguardedRules(
    key: string,
    { rules }: RulesView,
    parent: ParentView,
    siblings: readonly ParentView[],
  ): Generator<Problem> {
    // With `requireGuards`, such a rule fails closed, and already has an error.
    if (guards.requirements.get(parent.gateway)) return;
    const own = guards.accessAt(key, parent);
    const unguarded = own.filter(({ kind }) => kind === "unguarded");
    const everywhere =
      unguarded.length === 0 ? [] : siblings.flatMap((each) => (each === parent ? own : guards.accessAt(key, each)));
    for (const open of unguarded) {
      const route = rules[open.rule]?.routes.at(-1)?.route;
      const at = parent.listeners.find(({ listener }) => listener === open.listener);
      if (route === undefined || at === undefined || hostsReaching(route, at).length === 0) continue;
      const { field } = route.origin;
      const isGuarded = (each: RuleAccess) =>
        each.kind === "guarded" && each.rule === open.rule && !hasUnusableFilter(each);
      // An author who names each listener explicitly has chosen them on purpose.
      const isChosen = (parent.parentRef.sectionName ?? parent.parentRef.port) !== undefined;
      const overHttps =
        isPlainHttp(open) && !isChosen ? everywhere.find((each) => isGuarded(each) && !isPlainHttp(each)) : undefined;
      const guarded = overHttps ?? own.find(isGuarded);
      if (guarded) {
        const message = `has a guard at listener ${guarded.listener} of Gateway ${parent.gateway}, but unauthenticated clients reach its backends ${overHttps ? "over plain HTTP " : ""}at listener ${open.listener}; ${attachOnlyAdvice(guarded)}, or guard both listeners, or ${labelAdvice}`;
        yield warningOf(overHttps ? "open-over-http" : "open-at-listener", message, field);
      }
      for (const { origin } of credentialsOf(route))
        yield warningOf(
          "open-credential",
          `has no guard, so unauthenticated clients can use the backend with the credential of HTTPFilter ${keyOfOrigin(origin)}; add a guard, or ${labelAdvice}`,
          field,
        );
    }
  }

  return function* (
    key: string,
    view: RulesView,
    parent: ParentView,
    parents: readonly ParentView[],
  ): Generator<Problem> {
    const routes = view.rules.flatMap((rule) =>
      rule.routes.flatMap(({ route }) => (route.action.kind === "forward" ? route : [])),
    );
    if (parent.listeners.length > 1) yield* skippedRedirects(routes, parent);
    const siblings = parents.filter(({ gateway }) => gateway === parent.gateway);
    const mayDiffer =
      (siblings.length > 1 || parent.listeners.length > 1) &&
      siblings.some((each) => guards.listeners.get(each.parent));
    if (mayDiffer || routes.some((route) => credentialsOf(route).length > 0))
      yield* unguardedRules(key, view, parent, siblings);
  };
}

const credentialsOf = (route: Route): readonly RequestFilter[] =>
  filtersOfRoute(route).filter((each) => traitsOf(each).runsInCluster);

/** Whether a listener refuses everybody because one of its filters or TLS options is unusable. */
const hasUnusableFilter = ({ passages = [] }: RuleAccess): boolean =>
  passages.some(({ passed }) =>
    passed.some((each) => each === invalidTlsJudgement || each.filter?.filter === refuseAll.filter),
  );
