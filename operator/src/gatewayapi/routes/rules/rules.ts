// Translates all rules of an HTTPRoute or GRPCRoute, or makes them fail closed if Envoy has NACKed the route.
import type { HTTPRouteRule } from "@gatewright/crd-types/gateway/v1";
import { acknowledgedBy } from "@gatewright/crd-types/internal";
import { ruleLabelOf } from "../../route-prefixes.ts";
import { expressionsProblem } from "../../../core/regex/index.ts";
import { withoutSpareCapacity } from "../../../core/lib/index.ts";
import { createdAt } from "../../created-at.ts";
import { deriveClusterVariant } from "../../backends/index.ts";
import type { RulesView, RuleView, TargetingFilter } from "../../views.ts";
import { clusterNamesOf } from "../forwarding/clusters-of.ts";
import type { References } from "../references.ts";
import { publicLabel, type RouteObject } from "../../route-objects.ts";
import { publicRulesOf } from "../guards/route-access.ts";
import { withGuardedCopies } from "./copied-rules.ts";
import { httpRulesOf } from "../matches/grpc.ts";
import { describeProblem, type Problem } from "../../problem.ts";
import { regexesOfMatch } from "./stand-ins.ts";
import { failClosedStatus, type HttpRouteKind } from "../close.ts";
import {
  failClosedNackedRule,
  failClosedOversizedRule,
  type RuleLocation,
  type TranslatedRule,
  translateRule,
} from "./rule.ts";
import { targetedBy, unknownRuleWarnings } from "./targeting.ts";
import { conditionsOfRules } from "./rule-conditions.ts";
import { unreadFieldsOf } from "../../../core/store/index.ts";

/** The API server's default for a route without rules. */
const defaultRules: readonly HTTPRouteRule[] = [{}];

type HttpOrGrpcRoute = Extract<RouteObject, { kind: HttpRouteKind }>;

export const isHttpOrGrpc = (route: RouteObject): route is HttpOrGrpcRoute =>
  route.kind === "HTTPRoute" || route.kind === "GRPCRoute";

/** The rules of an HTTPRoute or GRPCRoute, in HTTP form. */
const rulesOf = (route: HttpOrGrpcRoute): readonly HTTPRouteRule[] =>
  (route.kind === "GRPCRoute" ? httpRulesOf(route.object) : route.object.spec.rules) ?? defaultRules;

function locationOf({ kind, object }: HttpOrGrpcRoute, rules: readonly HTTPRouteRule[], index: number): RuleLocation {
  const { namespace = "", name = "" } = object.metadata;
  return { kind, namespace, route: name, index, label: ruleLabelOf(rules, index) };
}

export function translateRules(
  route: HttpOrGrpcRoute,
  references: References,
  targeting: readonly TargetingFilter[] = [],
): RulesView {
  const { kind, object } = route;
  const rules = rulesOf(route);
  const tooLarge = expressionsProblem(rules.flatMap(({ matches = [] }) => matches.flatMap(regexesOfMatch)));
  if (tooLarge !== undefined) {
    const message = `all their requests get ${failClosedStatus(kind)}: ${tooLarge}`;
    const problem = { reason: "TooLarge", field: "spec.rules", message };
    return {
      ...failClosedRulesView(route, problem, references, targeting, failClosedOversizedRule),
      problems: [problem],
    };
  }
  const translate = (rule: HTTPRouteRule, index: number, filters = targeting) =>
    translateRule(rule, locationOf(route, rules, index), references, unreadFieldsOf(object, ["rules", index]), filters);
  const { namespace = "", labels } = object.metadata;
  const mayBeHidden = acknowledgedBy(object).some((name) => name === "hidden-rule" || name === "shadowed-rule");
  const written = rules.map((rule, index) => translate(rule, index));
  const isMeantOpen = ({ name }: HTTPRouteRule) =>
    labels?.[publicLabel] === "true" || publicRulesOf(object).some((each) => each === name);
  const translated = mayBeHidden
    ? written.map(asHideable)
    : withGuardedCopies(rules, written, { namespace, references, targeting, isMeantOpen, translate });
  const routes = translated.flatMap((rule) => rule.routes.map((ranked) => ranked.route));
  const clusterNames = new Set(routes.flatMap(clusterNamesOf));
  const weighted = translated.flatMap((rule) => rule.weighted ?? []);
  const ownCluster = (of: string) => weighted.flatMap(({ cluster }) => deriveClusterVariant(cluster, of) ?? []).at(0);
  const conditions = conditionsOfRules(translated);
  const remarks = [...(conditions.remarks ?? []), ...unknownRuleWarnings(rules, targeting)];
  return {
    createdAt: createdAt(object),
    rules: rules.map((rule, index) => ruleView(rule, translated[index] ?? { routes: [] })),
    clusters: withoutSpareCapacity(
      [...clusterNames].flatMap((cluster) => references.cluster(cluster) ?? ownCluster(cluster) ?? []),
    ),
    ...(weighted.length > 0 && { weighted }),
    ...conditions,
    ...(remarks.length > 0 && { remarks }),
    ...targetedBy(rules, targeting),
  };
}

const asHideable = (rule: TranslatedRule): TranslatedRule => ({
  ...rule,
  routes: rule.routes.map(({ route, rank }) => ({ route: { ...route, mayBeHidden: true }, rank })),
});

/** The rules of a route that Envoy rejected. It keeps its hosts, and every request that it matches gets a 500. */
export function failClosedNackedRoute(
  route: HttpOrGrpcRoute,
  rejection: string,
  references: References,
  targeting: readonly TargetingFilter[] = [],
): RulesView {
  const message = `Envoy rejected the configuration: ${rejection}`;
  return failClosedRulesView(route, { reason: "Rejected", message }, references, targeting, failClosedNackedRule);
}

function failClosedRulesView(
  route: HttpOrGrpcRoute,
  problem: Problem,
  references: References,
  targeting: readonly TargetingFilter[],
  close: typeof failClosedNackedRule,
): RulesView {
  const { object } = route;
  const rules = rulesOf(route);
  return {
    createdAt: createdAt(object),
    rules: rules.map((rule, index) =>
      ruleView(rule, { routes: close(rule, locationOf(route, rules, index), references, problem, targeting) }),
    ),
    clusters: [],
    ...targetedBy(rules, targeting),
    resolvedRefs: { kind: "ok" },
    accepted: { kind: "problem", reason: problem.reason, message: describeProblem(problem) },
  };
}

const ruleView = ({ name }: HTTPRouteRule, { routes, reserves, needs, order }: Omit<RuleView, "name">): RuleView => ({
  ...(name !== undefined && { name }),
  routes,
  ...(reserves && { reserves }),
  ...(needs && { needs }),
  ...(order && { order }),
});
