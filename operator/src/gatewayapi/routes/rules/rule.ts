// Translates one rule of an HTTPRoute or GRPCRoute into a route for each match. A gate is a filter that marks the
// requests which are excepted from a setting.
import type { HTTPRouteMatch, HTTPRouteRule } from "@gatewright/crd-types/gateway/v1";
import {
  alwaysRespondsWithError,
  type Cause,
  filtersOfRoute,
  isSubstituteResponse,
  type Origin,
  type RequestFilter,
  type Route,
  type RouteAction,
  type SessionPersistence,
  withRuleFilters,
} from "../../../core/ir/index.ts";
import { objectKey } from "../../../core/kubernetes-facts/index.ts";
import { withoutSpareCapacity } from "../../../core/lib/index.ts";
import { directResponseHeaders, restrictsAccess, sessionPersistence, traitsOf } from "../../../filters/index.ts";
import { backendKeyOf } from "../../backends/index.ts";
import type { RankedRoute, RuleView, TargetingFilter, WeightedCluster } from "../../views.ts";
import { mayBeGuard, type TranslatedFilters, translateFilters } from "../rule-filters/filters.ts";
import { translateForward } from "../forwarding/forward.ts";
import { grpcRank, regexPath, type RequestMatch } from "../matches/grpc.ts";
import { failClosedAction, type HttpRouteKind } from "../close.ts";
import { hasRegex, rankOf, translateMatch } from "../matches/match.ts";
import { withRewritesAtPickers } from "../forwarding/pickers.ts";
import type { References } from "../references.ts";
import { createRuleReport, type RuleProblems, type RuleReport } from "../report.ts";
import { withSessionFilter } from "../running-order.ts";
import { hideServiceHeaders } from "../guards/service-privacy.ts";
import { gateCombinationsOf, routeCopyForSkips } from "../guards/skipped-settings.ts";
import { isCloseApproximation, regexesOfMatch, withSimplifiedRegexes } from "./stand-ins.ts";
import { widenInvalidMatch } from "../matches/wider-match.ts";
import { writtenOrderOf } from "../written-order.ts";
import { parseSession } from "../../policies/index.ts";
import type { UnreadField } from "../../../core/store/index.ts";

export type RuleLocation = {
  readonly kind: HttpRouteKind;
  readonly namespace: string;
  readonly route: string;
  readonly index: number;
  /** By `ruleLabelOf`. */
  readonly label: string;
};

export type TranslatedRule = RuleProblems &
  Pick<RuleView, "routes" | "reserves" | "needs" | "order"> & {
    /** Whether one of the rule's matches is invalid for Envoy, and so matches no request. */
    readonly hasLostMatch: boolean;
    /** Set if an invalid match was replaced by a wider one, because the rule has a guard. */
    readonly hasWiderMatch?: true;
    /** The rule's own weighted cluster, which its routes may name. */
    readonly weighted?: WeightedCluster;
  };

/** A rule without matches matches every path. */
const matchAll: HTTPRouteMatch = {};

const matchesOf = ({ matches = [] }: HTTPRouteRule): readonly HTTPRouteMatch[] =>
  matches.length === 0 ? [matchAll] : matches;

/** Translates a rule. An invalid one, or one with a missing filter, must not let requests pass, so it returns 500. */
export function translateRule(
  rule: HTTPRouteRule,
  location: RuleLocation,
  references: References,
  unread: readonly UnreadField[] = [],
  routeTargeting: readonly TargetingFilter[] = [],
): TranslatedRule {
  const translate = (skips: readonly RequestFilter[]) =>
    translateRuleVariant(skips, rule, location, references, unread, routeTargeting);
  const { gates, ...fullRule } = translate([]);
  if (gates.length === 0) return fullRule;
  const copies = gateCombinationsOf(gates).map((skips) => ({ skips, ...translate(skips) }));
  const failing = copies.find(({ invalid }) => invalid.length > 0);
  if (failing) return { ...fullRule, invalid: failing.invalid, routes: failing.routes };
  // The copy that skips all settings uses all of the rule's other parts.
  const { remarks, needs } = copies[0] ?? fullRule;
  const routes = copies.flatMap(({ skips, routes: own }) =>
    own.map(({ route, rank }) => ({ route: routeCopyForSkips(skips, route), rank })),
  );
  return { ...fullRule, remarks, routes: [...routes, ...fullRule.routes], ...(needs && { needs }) };
}

/** Translates a rule without the settings that have these gates. `gates` are those of its other settings. */
function translateRuleVariant(
  skips: readonly RequestFilter[],
  rule: HTTPRouteRule,
  location: RuleLocation,
  references: References,
  unread: readonly UnreadField[],
  routeTargeting: readonly TargetingFilter[],
): TranslatedRule & { readonly gates: readonly RequestFilter[] } {
  const report = createRuleReport(location.index, unread);
  const matches = matchesOf(rule);
  const name = ruleName(location);
  const session = translateSession(rule, `${location.kind} ${name}`, report);
  const context = {
    rule: `${location.kind} ${name}`,
    matches,
    references,
    report,
    kind: location.kind,
    hasUpgrades: location.kind === "HTTPRoute",
    ...(session && { sessionOwner: { origin: originOf(location), rule: name } }),
  };
  const filters = translateFilters(rule.filters ?? [], "filters", {
    ...context,
    level: "rule",
    skips,
    targeting: filtersTargetingRule(rule, location, routeTargeting),
  });
  const nonForwardingAction = nonForwardingActionOf(rule, filters, report);
  // Translate the forwarding even if the rule redirects, so that mistakes in timeouts and retries are reported.
  const forward = translateForward(rule, filters, context);
  const translated = matches.map((match, index) => translateMatch(match, `matches[${index}]`, report));

  const served = hideServiceHeaders(behaviourOf(filters, nonForwardingAction ?? forward.action, session), {
    namespace: location.namespace,
    references,
    report,
  });
  const causes = [...report.invalid, ...filters.blockers];
  const fails = causes.length > 0;
  const closed = () => failClosedBehaviour(rule, location, references, causes);
  const behaviour = fails ? closed() : withRecordedBackends(rule, location, references, served);
  const routes = translated.flatMap((match, index): readonly RankedRoute[] =>
    match === undefined ? [] : [rankedRoute(match, index, location, behaviour)],
  );
  const { invalid, unresolved, remarks } = report;
  const order = fails ? undefined : writtenOrderOf(report.lists);
  const needs = fails ? [] : [...filters.needs, ...(nonForwardingAction === undefined ? forward.needs : [])];
  return {
    invalid,
    unresolved,
    remarks,
    ...withInvalidMatches(
      routes,
      matches.flatMap((writtenMatch, index) =>
        translated[index] ? [] : failClosedMatch(widenInvalidMatch(writtenMatch), index, location, closed()),
      ),
      (route) => filters.blockers.length > 0 || forward.hidesGuard || refusesClients({ ...route, ...served }),
    ),
    gates: (!fails && filters.gates) || [],
    ...(needs.length > 0 && { needs }),
    ...(order && { order }),
    ...(forward.weighted && { weighted: forward.weighted }),
  };
}

const refusesClients = (route: Route): boolean =>
  (alwaysRespondsWithError(route.action) && !isSubstituteResponse(route.action)) ||
  filtersOfRoute(route).some((filter) => restrictsAccess(traitsOf(filter)));

/**
 * Adds the routes that replace a rule's invalid matches. They match requests only where a guard would otherwise be
 * bypassed.
 */
function withInvalidMatches(
  valid: readonly RankedRoute[],
  wider: readonly RankedRoute[],
  isGuarded: (route: Route) => boolean,
): Pick<TranslatedRule, "routes" | "reserves" | "hasLostMatch" | "hasWiderMatch"> {
  if (wider[0] === undefined) return { routes: withoutSpareCapacity(valid), hasLostMatch: false };
  return isGuarded(wider[0].route)
    ? { routes: [...valid, ...wider], hasLostMatch: false, hasWiderMatch: true }
    : { routes: valid, hasLostMatch: true, reserves: wider };
}

const failClosedMatch = (
  { match, rank }: ReturnType<typeof widenInvalidMatch>,
  index: number,
  location: RuleLocation,
  closed: RouteBehaviour,
): RankedRoute => rankedRoute(match, index, location, closed, rank);

const failClosedBehaviour = (
  rule: HTTPRouteRule,
  location: RuleLocation,
  references: References,
  causes: readonly Cause[],
) => withRecordedBackends(rule, location, references, { action: failClosedAction(location.kind, causes) });

/** Records the backends of a rule that responds itself. References that are not permitted are ignored. */
function withRecordedBackends(
  rule: HTTPRouteRule,
  location: RuleLocation,
  references: References,
  behaviour: RouteBehaviour,
): RouteBehaviour {
  const { action } = behaviour;
  if (action.kind !== "respond" || !rule.backendRefs?.length) return behaviour;
  const standsFor = rule.backendRefs.flatMap((ref) => {
    const target = references.backend(ref, "requests");
    const isForbidden = target.kind === "unresolved" && target.reason === "RefNotPermitted" && !target.skipsGuard;
    return (isForbidden ? undefined : backendKeyOf(ref, location.namespace)) ?? [];
  });
  return { ...behaviour, action: { ...action, standsFor } };
}

/**
 * The filters that target a rule or its route, each once. A filter that the rule also lists runs only where it is
 * listed.
 */
function filtersTargetingRule(
  rule: HTTPRouteRule,
  { kind, namespace, route }: RuleLocation,
  all: readonly TargetingFilter[],
) {
  if (all.length === 0) return [];
  const listed = (rule.filters ?? []).flatMap(({ extensionRef: ref }) => (ref?.kind === "HTTPFilter" ? ref.name : []));
  const seen = new Set(listed.map((name) => objectKey(namespace, name)));
  return all
    .filter((each) => (each.rule ?? rule.name) === rule.name && !seen.has(each.filter) && seen.add(each.filter))
    .map((each) => ({ ...each, target: [`${kind} ${namespace}/${route}`, each.rule ?? []].flat().join(" rule ") }));
}

/**
 * The action of a rule that redirects or responds itself. A direct response may have backendRefs beside it, so that
 * users can add one during maintenance without removing their backends.
 */
function nonForwardingActionOf(
  { backendRefs = [] }: HTTPRouteRule,
  { redirect, answer: fixedResponse }: TranslatedFilters,
  report: RuleReport,
): RouteAction | undefined {
  if (backendRefs.length > 0 && redirect)
    report.refuse("filters", "RequestRedirect cannot be combined with backendRefs");
  if (fixedResponse === undefined) return redirect;
  const { filter, origin, status, body, encoding } = fixedResponse;
  if (backendRefs.length > 0)
    report.warn("backendRefs", `has no effect together with ${filter}: no request is forwarded`);
  return redirect ?? { kind: "respond", status, answer: { filter, origin, body, ...(encoding && { encoding }) } };
}

function translateSession(rule: HTTPRouteRule, owner: string, report: RuleReport): SessionPersistence | undefined {
  const session = rule.sessionPersistence && parseSession(rule.sessionPersistence, owner, "sessionPersistence");
  if (session === undefined || "carrier" in session) return session;
  return report.refuse(session.field ?? "", session.message);
}

/**
 * A rule of a route that Envoy rejected. Only Envoy can fully validate regular expressions, so matches that use them
 * are omitted: one of them may be the cause. If the rule may have a guard, wider matches take their place.
 */
export function failClosedNackedRule(
  rule: HTTPRouteRule,
  location: RuleLocation,
  references: References,
  cause: Cause,
  targeting: readonly TargetingFilter[] = [],
): readonly RankedRoute[] {
  const closed = failClosedBehaviour(rule, location, references, [cause]);
  const mayHaveGuard =
    filtersTargetingRule(rule, location, targeting).some(({ isGuard }) => isGuard) ||
    [rule, ...(rule.backendRefs ?? [])].some(({ filters }) => filters?.some(mayBeGuard));
  const report = createRuleReport(location.index);
  return matchesOf(rule).flatMap((writtenMatch, index): readonly RankedRoute[] => {
    const match = translateMatch(writtenMatch, `matches[${index}]`, report);
    if (match && !hasRegex(match)) return [failClosedMatch({ match, rank: rankOf(match) }, index, location, closed)];
    const wider = widenInvalidMatch(writtenMatch, (part) => !hasRegex(part));
    return mayHaveGuard ? [failClosedMatch(wider, index, location, closed)] : [];
  });
}

/** A rule of a route whose regexes are too large to compile. Its matches are widened, and keep their ranks. */
export const failClosedOversizedRule = (
  rule: HTTPRouteRule,
  location: RuleLocation,
  references: References,
  cause: Cause,
): readonly RankedRoute[] =>
  matchesOf(rule).map((writtenMatch: RequestMatch, index) => {
    const [small, large] = [withSimplifiedRegexes(writtenMatch), regexesOfMatch(writtenMatch)];
    const isClose = regexesOfMatch(small).every((each, at) => isCloseApproximation(each, large[at]));
    const match = isClose ? translateMatch(small, "", createRuleReport(0)) : undefined;
    const { route, rank } = failClosedMatch(
      match ? { match, rank: rankOf(match) } : widenInvalidMatch(small),
      index,
      location,
      failClosedBehaviour(rule, location, references, [cause]),
    );
    const { path, grpcMethod: { type, service = "", method = "" } = {} } = writtenMatch;
    const ofPath = path?.type === "RegularExpression" && { pathLength: path.value?.length ?? 1 };
    return {
      route,
      rank: { ...rank, ...(type === "RegularExpression" ? grpcRank(regexPath(service, method)) : ofPath) },
    };
  });

type RouteBehaviour = Pick<Route, "action" | "filters" | "overrides" | "requestHeaders" | "responseHeaders" | "cors">;

const behaviourOf = (
  { requestHeaders, responseHeaders, cors, requests, overrides, answer: fixedResponse }: TranslatedFilters,
  action: RouteAction,
  session: SessionPersistence | undefined,
): RouteBehaviour => ({
  ...withRuleFilters(
    { action },
    withSessionFilter(requests, session ? [{ filter: sessionPersistence.name, config: session }] : []),
  ),
  ...(overrides && { overrides }),
  ...(requestHeaders !== undefined && { requestHeaders }),
  ...(responseHeaders !== undefined && { responseHeaders }),
  ...(fixedResponse && { responseHeaders: directResponseHeaders(fixedResponse, responseHeaders) }),
  ...(cors !== undefined && { cors }),
});

const ruleName = ({ namespace, route, label }: RuleLocation): string => `${namespace}/${route}/${label}`;

const originOf = ({ kind, namespace, route, index }: RuleLocation): Origin => ({
  kind,
  namespace,
  name: route,
  field: `spec.rules[${index}]`,
});

function rankedRoute(
  match: Route["match"],
  index: number,
  location: RuleLocation,
  behaviour: RouteBehaviour,
  rank = rankOf(match),
): RankedRoute {
  const { kind } = location;
  return {
    route: withRewritesAtPickers({
      name: `${ruleName(location)}/${index}`,
      origin: originOf(location),
      match,
      ...behaviour,
    }),
    rank: { ...rank, ...(kind === "GRPCRoute" && grpcRank(match.path)), rule: location.index, match: index },
  };
}
