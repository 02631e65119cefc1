// Turns the Envoy routes of a host into conditions on requests, each with its outcomes, for `diff` and `exposure`.
// `when` is the exact condition that Envoy evaluates, and `shown` is the match as the user wrote it, for reports.
import { create } from "@bufbuild/protobuf";
import type { RouteConfiguration } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_pb";
import {
  type Route as SentRoute,
  RouteMatchSchema,
  RouteSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { HttpConnectionManagerSchema } from "@gatewright/crd-types/proto/envoy/extensions/filters/network/http_connection_manager/v3/http_connection_manager_pb";
import { routesServedOn, type PlannedRoute, planRoutes } from "../../access/index.ts";
import {
  filterPathOf,
  isSubstituteResponse,
  pathChangeOf,
  type Route as Rule,
  type RouteTable,
} from "../../core/ir/index.ts";
import { literalPrefix } from "../../core/regex/index.ts";
import { CannotSay } from "../../core/replay/index.ts";
import {
  patternIgnoringParameters,
  prefixIgnoringParameters,
  skipFlagOfFilter,
  skipFlagPrefix,
} from "../../filters/index.ts";
import {
  ambiguousPathRouteName,
  buildMatch,
  buildPlannedRoute,
  dotSegmentMatchers,
  dotSegmentsFilterName,
  isUploadRouteMatch,
} from "../../xds/index.ts";
import { originToRef, readRouteTable, readVirtualHost, resourcesSentTo } from "../explain/index.ts";
import {
  all,
  always,
  any,
  type DescribedCondition,
  operandsOf,
  type RequestCondition,
  type RequestSpace,
} from "./condition.ts";
import { exceptionConditions } from "./exceptions.ts";
import { comparedSetting } from "./outcome.ts";
import { anyPathTest, conditionOfMatch, conditionOfRule } from "./matchers.ts";
import { withPreflights } from "./preflights.ts";
import {
  localReplyPlans,
  type OutcomeCase,
  outcomeOfConnections,
  planTrafficShares,
  toMatchedRule,
} from "./rule-outcomes.ts";
import { splitByFilterCases } from "./filter-cases.ts";
import { remainingSettings } from "./remainder.ts";
import type { ListenerHost, SelectedChain } from "./listener-hosts.ts";

export type ConditionalRoute = DescribedCondition & {
  /** Its name in Envoy. Empty for the requests that no route takes. */
  readonly name: string;
  /** Equal for routes with the same match. */
  readonly key: string;
  /** The common prefix of the route's paths: in lower case, without `;` parameters, and with a trailing slash. */
  readonly start: string;
  /** Set for a route that we add for unusual requests. `shown` is then the match of its rule, if it has one. */
  readonly isAdded: boolean;
  readonly outcomes: readonly OutcomeCase[];
};

/**
 * Returns the routes of the selected host, in the order in which Envoy tries them. The last one takes every request.
 */
export function conditionalRoutesOfHost(
  selection: SelectedChain,
  listenerHost: ListenerHost,
  space: RequestSpace,
  tables: DecodedTables,
): readonly ConditionalRoute[] {
  const catchAllRoute = (outcomes: readonly OutcomeCase[]): ConditionalRoute => ({
    name: "",
    key: "",
    start: "",
    when: always,
    shown: anyPathTest,
    isAdded: false,
    outcomes,
  });
  if (selection.chain?.http === undefined)
    return [catchAllRoute([outcomeOfConnections(selection, listenerHost.exampleHost, listenerHost.port)])];
  const rules = Map.groupBy(selection.host ? routesServedOn(selection.host) : [], ({ name }) => name);
  const sent = decodeHostRoutes(selection, tables).map((route) => {
    const when = route.match ? conditionOfMatch(route.match) : always;
    return { route, when, parts: conjunctKeys(when) };
  });
  const rewriteRoutes = rewriteRoutesByMatch(selection);
  const routes = sent.flatMap(({ route, when, parts }, index): readonly ConditionalRoute[] => {
    const { name, action } = route;
    const matching = rules.get(name) ?? [];
    // An HTTPRoute and a GRPCRoute can have the same name.
    const rule =
      matching.find(({ match }) => conjunctKeys(conditionOfRule(match)).join() === parts.join()) ?? matching.at(-1);
    const common = { name, when, key: parts.toSorted().join(), start: commonPathPrefix(when) };
    const step = rewriteRoutes.get(`${name} ${parts.join()}`);
    if (step?.shown) return [toRewriteSubRoute(selection, route, { ...step, shown: step.shown }, common, space)];
    if (rule === undefined || rule.origin.kind === "Gateway") {
      const status = action.case === "directResponse" ? action.value.status : 404;
      // The filter for dot segments runs before those of the listener.
      const before = route === dotSegmentsRoute ? { ...selection, host: undefined } : selection;
      const outcomes = splitByFilterCases(undefined, localReplyPlans(before, status), when, space);
      return [{ ...common, shown: anyPathTest, isAdded: status === 400 || status === 403, outcomes }];
    }
    // A copy of a route for upgrades, sessions or CORS precedes the rule's own route, and behaves as the rule says.
    for (let next = index + 1; sent[next]?.route.name === name && matching.length === 1; next++)
      if (sent[next]?.parts.every((part) => parts.includes(part))) return [];
    const declared = conditionOfRule(rule.match);
    const isAdded =
      parts.join() !== conjunctKeys(conditionOfMatch(create(RouteMatchSchema, buildMatch(rule.match)))).join();
    const exceptionCondition = exceptionConditionOf(selection, rule, route);
    const narrowed = all([when, exceptionCondition.when]);
    const key = conjunctKeys(narrowed).toSorted().join();
    const outcomes = outcomesOfRule(selection, route, rule, { when: narrowed, isAdded }, space);
    return [{ ...common, key, when: narrowed, shown: all([declared, exceptionCondition.shown]), isAdded, outcomes }];
  });
  return [...routes, catchAllRoute(splitByFilterCases(undefined, localReplyPlans(selection, 404), always, space))];
}

/** The routes that we add for ordinary requests of a rewriting rule or a regex, by their name and match. */
const rewriteRoutesByMatch = ({ host }: SelectedChain): ReadonlyMap<string, PlannedRoute> =>
  new Map(
    (host?.routes.some((route) => pathChangeOf(route) ?? route.match.path.kind === "regex")
      ? planRoutes(host)
      : []
    ).flatMap((step) =>
      (step.shown ? buildPlannedRoute(step, ({ name, match }) => [{ name, match: buildMatch(match) }]) : []).map(
        ({ name, match }) => [
          `${name} ${conjunctKeys(conditionOfMatch(create(RouteMatchSchema, match))).join()}`,
          step,
        ],
      ),
    ),
  );

/**
 * Converts a route that we add for some paths of a rewriting rule. It refuses them or runs other filters, since their
 * rewritten path is guarded, and is listed like a rule of its own.
 */
function toRewriteSubRoute(
  selection: SelectedChain,
  sent: SentRoute,
  { index, route, refusal, shown: path }: PlannedRoute & { readonly shown: Rule["match"]["path"] },
  common: Pick<ConditionalRoute, "name" | "when" | "start">,
  space: RequestSpace,
): ConditionalRoute {
  const exceptionCondition = exceptionConditionOf(selection, route, sent);
  const when = all([common.when, exceptionCondition.when]);
  const { rule } = toMatchedRule(selection, originToRef(route.origin), route.name);
  const asRefusalPlan = (plan: ReturnType<typeof localReplyPlans>[number]) => ({
    ...plan,
    end: comparedSetting(`403 (${refusal})`, "403"),
  });
  const { match } = selection.host?.routes[index] ?? route;
  const outcomes = refusal
    ? splitByFilterCases(rule, localReplyPlans(selection, 403).map(asRefusalPlan), when, space)
    : outcomesOfRule(selection, sent, { ...route, match }, { when, isAdded: false }, space);
  const shown = all([conditionOfRule({ ...route.match, path }), exceptionCondition.shown]);
  return { ...common, key: conjunctKeys(when).toSorted().join(), when, shown, isAdded: false, outcomes };
}

/**
 * The condition under which a request has the filter state that this route matches. A listener's filter sets that state
 * for the requests that its exceptions cover.
 */
function exceptionConditionOf({ host }: SelectedChain, rule: Rule, { match }: SentRoute): DescribedCondition {
  const filterStateKeys = new Set(match?.filterState.map(({ key }) => key));
  const { listener: ofListener } = filterPathOf(host ?? {}, rule);
  const skippedFilters = [...filterStateKeys].flatMap(
    (stateKey) => ofListener.find((each) => skipFlagOfFilter(each) === stateKey) ?? [],
  );
  const conditionVariant = (variant: keyof DescribedCondition) =>
    all(skippedFilters.map((gate) => any(exceptionConditions(gate).map((each) => each[variant]))));
  return { when: conditionVariant("when"), shown: conditionVariant("shown") };
}

const conjunctKeys = (match: RequestCondition): readonly string[] =>
  operandsOf("all", match).map((part) => JSON.stringify(part));

function outcomesOfRule(
  selection: SelectedChain,
  { action }: SentRoute,
  declared: Rule,
  { when, isAdded }: Pick<ConditionalRoute, "when" | "isAdded">,
  space: RequestSpace,
): readonly OutcomeCase[] {
  const { name, origin, match } = declared;
  // A rule that Envoy would reject is sent as one that returns 500.
  const isRejected = action.case === "directResponse" && declared.action.kind !== "respond";
  const failing: Rule = { name, origin, match, action: { kind: "respond", status: 500 } };
  const route = isRejected ? failing : declared;
  const { rule, reason } = toMatchedRule(selection, originToRef(origin), name);
  const remainder = isSubstituteResponse(route.action) ? [] : remainingSettings(selection.host, route);
  const matching = planTrafficShares(selection, route, reason, isAdded).map((plan) => ({
    ...plan,
    settings: { ...plan.settings, remainder: [...(plan.settings.remainder ?? []), ...remainder] },
  }));
  const outcomes = (plans: Parameters<typeof splitByFilterCases>[1] = matching) =>
    splitByFilterCases(rule, plans, when, space);
  return isSubstituteResponse(route.action) ? outcomes() : withPreflights(selection, route, outcomes);
}

export type DecodedTables = Map<RouteTable, RouteConfiguration>;

/** Stands for the filter that refuses dot segments, unless a host switches it off. */
const dotSegmentsRoute = create(RouteSchema, {
  name: ambiguousPathRouteName,
  match: { pathSpecifier: { case: "prefix", value: "/" }, headers: dotSegmentMatchers },
  action: { case: "directResponse", value: { status: 400 } },
});

function decodeHostRoutes({ configuration, chain, host }: SelectedChain, tables: DecodedTables): readonly SentRoute[] {
  const declared = configuration.ir.routeTables.get(chain?.http?.routeTable ?? "");
  if (declared === undefined || host === undefined) return [dotSegmentsRoute];
  const sent = resourcesSentTo(configuration, declared.proxy);
  const routeSpecifier = { case: "rds", value: { routeConfigName: declared.name } } as const;
  const table = tables.get(declared) ?? readRouteTable(sent, create(HttpConnectionManagerSchema, { routeSpecifier }));
  tables.set(declared, table);
  const matching = readVirtualHost(sent, table, host.host);
  if (matching === undefined) throw new CannotSay("a host that is not sent to Envoy");
  // Routes that match by metadata, or by filter state other than the flags of exceptions, are temporary: the request is
  // routed again afterwards.
  const routes = matching.routes.filter(
    ({ match }) =>
      !isUploadRouteMatch(match) &&
      !match?.dynamicMetadata.length &&
      !match?.filterState.some(({ key }) => !key.startsWith(skipFlagPrefix)),
  );
  // A host can switch a filter off only for the requests that have a route.
  return dotSegmentsFilterName in matching.typedPerFilterConfig
    ? [...routes, dotSegmentsRoute]
    : [dotSegmentsRoute, ...routes];
}

const slashWithParamsPattern = prefixIgnoringParameters("/");
const trailingParamsPattern = patternIgnoringParameters("")?.slice("(?:".length) ?? "";

function commonPathPrefix(when: RequestCondition): string {
  const [path] = operandsOf("all", when);
  if (path?.kind !== "test") return "";
  const { by, value } = path;
  const isWrapped = by === "regex" && value.startsWith("(?:") && value.endsWith(trailingParamsPattern);
  const pattern = isWrapped
    ? value.slice("(?:".length, -trailingParamsPattern.length).replaceAll(slashWithParamsPattern, "/")
    : value;
  const start = by === "regex" ? literalPrefix(pattern.replace(/^\(\?i\)/, "")) : by === "prefix" ? value : `${value}/`;
  return start.replace(/(?:[;%]|\/\/).*/, "").toLowerCase();
}
