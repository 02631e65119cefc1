// Turns the Envoy routes of a host into conditions on requests, each with its outcomes, for `diff` and `exposure`.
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
import { literalPrefix } from "../../core/lib/index.ts";
import { CannotSay } from "../../core/replay/index.ts";
import { ignoringParameters, markPrefix, skipMarkOfFilter, skippingParameters } from "../../filters/index.ts";
import {
  ambiguousPathRoute,
  buildMatch,
  buildStep,
  dotSegments,
  dotSegmentsFilter,
  isForUploads,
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
import {
  localReplyPlans,
  type OutcomeCase,
  outcomeOfConnections,
  planShares,
  toMatchedRule,
  withPreflights,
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

/** In the order in which Envoy tries them. The last one takes every request. */
export function routesAt(
  selection: SelectedChain,
  listenerHost: ListenerHost,
  space: RequestSpace,
  tables: DecodedTables,
): readonly ConditionalRoute[] {
  const last = (outcomes: readonly OutcomeCase[]): ConditionalRoute => ({
    name: "",
    key: "",
    start: "",
    when: always,
    shown: anyPathTest,
    isAdded: false,
    outcomes,
  });
  if (selection.chain?.http === undefined)
    return [last([outcomeOfConnections(selection, listenerHost.exampleHost, listenerHost.port)])];
  const rules = Map.groupBy(selection.host ? routesServedOn(selection.host) : [], ({ name }) => name);
  const sent = sentRoutes(selection, tables).map((route) => {
    const when = route.match ? conditionOfMatch(route.match) : always;
    return { route, when, parts: conjunctKeys(when) };
  });
  const shownSteps = shownStepsOf(selection);
  const routes = sent.flatMap(({ route, when, parts }, index): readonly ConditionalRoute[] => {
    const { name, action } = route;
    const own = rules.get(name) ?? [];
    // An HTTPRoute and a GRPCRoute can have the same name.
    const rule = own.find(({ match }) => conjunctKeys(conditionOfRule(match)).join() === parts.join()) ?? own.at(-1);
    const common = { name, when, key: parts.toSorted().join(), start: commonPathPrefix(when) };
    const step = shownSteps.get(`${name} ${parts.join()}`);
    if (step?.shown) return [routeOfStep(selection, route, { ...step, shown: step.shown }, common, space)];
    if (rule === undefined || rule.origin.kind === "Gateway") {
      const status = action.case === "directResponse" ? action.value.status : 404;
      // The filter for dot segments runs before those of the listener.
      const before = route === dotSegmentsRoute ? { ...selection, host: undefined } : selection;
      const outcomes = splitByFilterCases(undefined, localReplyPlans(before, status), when, space);
      return [{ ...common, shown: anyPathTest, isAdded: status === 400 || status === 403, outcomes }];
    }
    // A copy of a route for upgrades, sessions or CORS precedes the rule's own route, and behaves as the rule says.
    for (let next = index + 1; sent[next]?.route.name === name && own.length === 1; next++)
      if (sent[next]?.parts.every((part) => parts.includes(part))) return [];
    const stated = conditionOfRule(rule.match);
    const isAdded =
      parts.join() !== conjunctKeys(conditionOfMatch(create(RouteMatchSchema, buildMatch(rule.match)))).join();
    const skipping = skippingOf(selection, rule, route);
    const narrowed = all([when, skipping.when]);
    const key = conjunctKeys(narrowed).toSorted().join();
    const outcomes = outcomesOfRule(selection, route, rule, { when: narrowed, isAdded }, space);
    return [{ ...common, key, when: narrowed, shown: all([stated, skipping.shown]), isAdded, outcomes }];
  });
  return [...routes, last(splitByFilterCases(undefined, localReplyPlans(selection, 404), always, space))];
}

/** The routes that we add for ordinary requests of a rewriting rule, by their name and match. */
const shownStepsOf = ({ host }: SelectedChain): ReadonlyMap<string, PlannedRoute> =>
  new Map(
    (host?.routes.some(pathChangeOf) ? planRoutes(host) : []).flatMap((step) =>
      (step.shown ? buildStep(step, ({ name, match }) => [{ name, match: buildMatch(match) }]) : []).map(
        ({ name, match }) => [
          `${name} ${conjunctKeys(conditionOfMatch(create(RouteMatchSchema, match))).join()}`,
          step,
        ],
      ),
    ),
  );

/** A part of a rewriting rule that is refused, or has other filters, is listed like a rule of its own. */
function routeOfStep(
  selection: SelectedChain,
  sent: SentRoute,
  { index, route, refusal, shown: path }: PlannedRoute & { readonly shown: Rule["match"]["path"] },
  common: Pick<ConditionalRoute, "name" | "when" | "start">,
  space: RequestSpace,
): ConditionalRoute {
  const skipping = skippingOf(selection, route, sent);
  const when = all([common.when, skipping.when]);
  const { rule } = toMatchedRule(selection, originToRef(route.origin), route.name);
  const refusing = (plan: ReturnType<typeof localReplyPlans>[number]) => ({
    ...plan,
    end: comparedSetting(`403 (${refusal})`, "403"),
  });
  const { match } = selection.host?.routes[index] ?? route;
  const outcomes = refusal
    ? splitByFilterCases(rule, localReplyPlans(selection, 403).map(refusing), when, space)
    : outcomesOfRule(selection, sent, { ...route, match }, { when, isAdded: false }, space);
  const shown = all([conditionOfRule({ ...route.match, path }), skipping.shown]);
  return { ...common, key: conjunctKeys(when).toSorted().join(), when, shown, isAdded: false, outcomes };
}

/** The requests that skip the listener's filters whose marks (filter state) this route matches. */
function skippingOf({ host }: SelectedChain, rule: Rule, { match }: SentRoute): DescribedCondition {
  const marks = new Set(match?.filterState.map(({ key }) => key));
  const { listener: ofListener } = filterPathOf(host ?? {}, rule);
  const gates = [...marks].flatMap((mark) => ofListener.find((each) => skipMarkOfFilter(each) === mark) ?? []);
  const inForm = (form: keyof DescribedCondition) =>
    all(gates.map((gate) => any(exceptionConditions(gate).map((each) => each[form]))));
  return { when: inForm("when"), shown: inForm("shown") };
}

const conjunctKeys = (match: RequestCondition): readonly string[] =>
  operandsOf("all", match).map((part) => JSON.stringify(part));

function outcomesOfRule(
  selection: SelectedChain,
  { action }: SentRoute,
  stated: Rule,
  { when, isAdded }: Pick<ConditionalRoute, "when" | "isAdded">,
  space: RequestSpace,
): readonly OutcomeCase[] {
  const { name, origin, match } = stated;
  // A rule that Envoy would reject is sent as one that returns 500.
  const isRejected = action.case === "directResponse" && stated.action.kind !== "respond";
  const failing: Rule = { name, origin, match, action: { kind: "respond", status: 500 }, extensions: [] };
  const route = isRejected ? failing : stated;
  const { rule, reason } = toMatchedRule(selection, originToRef(origin), name);
  const remainder = isSubstituteResponse(route.action) ? [] : remainingSettings(selection.host, route);
  const own = planShares(selection, route, reason, isAdded).map((plan) => ({
    ...plan,
    settings: { ...plan.settings, remainder: [...(plan.settings.remainder ?? []), ...remainder] },
  }));
  const outcomes = (plans: Parameters<typeof splitByFilterCases>[1] = own) =>
    splitByFilterCases(rule, plans, when, space);
  return isSubstituteResponse(route.action) ? outcomes() : withPreflights(selection, route, outcomes);
}

export type DecodedTables = Map<RouteTable, RouteConfiguration>;

/** Stands for the filter that refuses dot segments, unless a host switches it off. */
const dotSegmentsRoute = create(RouteSchema, {
  name: ambiguousPathRoute,
  match: { pathSpecifier: { case: "prefix", value: "/" }, headers: dotSegments },
  action: { case: "directResponse", value: { status: 400 } },
});

function sentRoutes({ configuration, chain, host }: SelectedChain, tables: DecodedTables): readonly SentRoute[] {
  const stated = configuration.ir.routeTables.get(chain?.http?.routeTable ?? "");
  if (stated === undefined || host === undefined) return [dotSegmentsRoute];
  const sent = resourcesSentTo(configuration, stated.proxy);
  const routeSpecifier = { case: "rds", value: { routeConfigName: stated.name } } as const;
  const table = tables.get(stated) ?? readRouteTable(sent, create(HttpConnectionManagerSchema, { routeSpecifier }));
  tables.set(stated, table);
  const own = readVirtualHost(sent, table, host.host);
  if (own === undefined) throw new CannotSay("a host that is not sent to Envoy");
  // Routes that match by metadata, or by filter state other than the marks of exceptions, are temporary: the request is
  // routed again afterwards.
  const routes = own.routes.filter(
    ({ match }) =>
      !isForUploads(match) &&
      !match?.dynamicMetadata.length &&
      !match?.filterState.some(({ key }) => !key.startsWith(markPrefix)),
  );
  // A host can switch a filter off only for the requests that have a route.
  return dotSegmentsFilter in own.typedPerFilterConfig ? [...routes, dotSegmentsRoute] : [dotSegmentsRoute, ...routes];
}

const skippedSlash = skippingParameters("/");
const skippedEnd = ignoringParameters("")?.slice("(?:".length) ?? "";

function commonPathPrefix(when: RequestCondition): string {
  const [path] = operandsOf("all", when);
  if (path?.kind !== "test") return "";
  const { by, value } = path;
  const isWrapped = by === "regex" && value.startsWith("(?:") && value.endsWith(skippedEnd);
  const pattern = isWrapped ? value.slice("(?:".length, -skippedEnd.length).replaceAll(skippedSlash, "/") : value;
  const start = by === "regex" ? literalPrefix(pattern.replace(/^\(\?i\)/, "")) : by === "prefix" ? value : `${value}/`;
  return start.replace(/(?:[;%]|\/\/).*/, "").toLowerCase();
}
