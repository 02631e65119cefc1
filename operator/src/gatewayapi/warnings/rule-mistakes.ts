// Rules that are valid, but cannot do what their authors intended.
import type { GRPCRouteRule, HTTPRouteRule } from "@gatewright/crd-types/gateway/v1";
import { type Cause, failClosedCausesOf } from "../../core/ir/index.ts";
import type { Graph } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { objectKey, type Store } from "../../core/store/index.ts";
import { directResponseFilters } from "../../filters/index.ts";
import { type Problem, warningOf } from "../problem.ts";
import type { RankedRoute, RulesView } from "../views.ts";
import { uncopiedHeaderWarnings } from "./external-auth.ts";
import { guardsMeantPaths } from "../routes/index.ts";
import { pathSyntaxWarnings } from "./misread-paths.ts";

type RuleSpec = HTTPRouteRule | GRPCRouteRule;

/** Returns the warnings of an HTTPRoute or GRPCRoute that hold at all its parents. */
export function createRuleWarnings(graph: Graph, { objects }: Store) {
  const extensions = graph.index("allExtensions", objects.TrafficExtension, () => ["any"]);

  /** Whether an HTTPFilter may respond to all requests itself, so that its rule needs no backend. */
  function mayRespond(key: string): boolean {
    const spec = objects.HTTPFilter.get(key)?.spec;
    if (spec === undefined) return true;
    // A policy without conditions matches every request.
    if (spec.rbac?.action === "DENY" && spec.rbac.policies.some((each) => !each.principals && !each.permissions))
      return true;
    if (directResponseFilters.some(({ name }) => name in spec)) return true;
    return (spec.lua ?? spec.externalProcessor ?? spec.oidc ?? spec.filter) !== undefined;
  }

  function noResponseWarnings(ranked: RankedRoute, specRules: readonly RuleSpec[], key: string): readonly Problem[] {
    const [{ action }, index] = [ranked.route, ranked.rank.rule];
    const rule = specRules[index];
    const [cause] = action.kind === "respond" ? failClosedCausesOf(action) : [];
    if (rule === undefined || cause?.reason !== "NoBackend") return [];
    const filters = (rule.filters ?? []).flatMap(({ extensionRef }) =>
      extensionRef ? objectKey(namespaceOf(key), extensionRef.name) : [],
    );
    // The code of a TrafficExtension may respond to any request.
    if (filters.some(mayRespond) || extensions.get("any") !== undefined) return [];
    return [
      { ...noBackendWarning(ranked, specRules, cause), dependsOn: filters.map((filter) => `HTTPFilter ${filter}`) },
    ];
  }

  return (kind: "HTTPRoute" | "GRPCRoute", key: string, view: RulesView): readonly Problem[] => {
    const specRules: readonly RuleSpec[] = objects[kind].get(key)?.spec.rules ?? [];
    if (specRules.length === 0) return [noRuleWarning];
    return [
      ...view.rules
        .flatMap((rule) => rule.routes)
        .flatMap((ranked) => [
          ...noResponseWarnings(ranked, specRules, key),
          ...(kind === "HTTPRoute" ? matchSyntaxWarnings(ranked) : []),
        ]),
      ...specRules.flatMap(({ filters }, index) =>
        filters ? uncopiedHeaderWarnings(`spec.rules[${index}].filters`, filters) : [],
      ),
    ];
  };
}

const noRuleWarning = warningOf(
  "no-backend",
  "the route has no rule, so it sends no request to a backend",
  "spec.rules",
);

function noBackendWarning(
  { route: { action, match }, rank }: RankedRoute,
  rules: readonly RuleSpec[],
  cause: Cause,
): Problem {
  const { backendRefs = [], filters = [] } = rules[rank.rule] ?? {};
  // The API server gives an HTTPRoute without rules one for all paths.
  const mayBeDefault = rules.length === 1 && filters.length === 0 && match.path.value === "/";
  const why =
    backendRefs.length > 0
      ? cause.message
      : mayBeDefault
        ? "the route has no rule with a backend"
        : `${cause.message}, and no filter that answers`;
  const message = `${why}, so its requests get ${action.kind === "respond" ? action.status : 500}`;
  return warningOf("no-backend", message, `spec.rules[${rank.rule}]`);
}

const stillGuarded =
  "; the paths that it seems to mean have this rule's guards on the rules of its namespace, unless the route acknowledges literal-path";

const matchSyntaxWarnings = ({ route, rank }: RankedRoute): readonly Problem[] =>
  pathSyntaxWarnings(
    route.match.path.value,
    route.match.path.kind === "regex",
    `spec.rules[${rank.rule}].matches[${rank.match}].path.value`,
  ).map((warning) => (guardsMeantPaths(route) ? { ...warning, message: warning.message + stillGuarded } : warning));
