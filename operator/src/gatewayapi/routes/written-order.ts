// Checks whether a rule's filters can run in the order in which they are listed, and rejects the rule if not:
// docs/reference/filter-laws.md
import {
  filtersOfRule,
  isSubstituteResponse,
  type RequestFilter,
  type Route,
  type VirtualHost,
  withRuleFilters,
} from "../../core/ir/index.ts";
import { headerModifier, isFilterOf, keptHeaders } from "../../filters/index.ts";
import { withRuleProblems } from "../conditions.ts";
import { formatList } from "../messages.ts";
import { orderFilters, orderProblemsIn, swapEffectOf, toWrittenFilter } from "../order/index.ts";
import { describeProblems, type FieldNote, type Problem } from "../problem.ts";
import type { RulesView, RuleView, WrittenFilter, WrittenList } from "../views.ts";
import { isSessionFilter, withSessionFilter } from "./running-order.ts";
import { failClosedRoute } from "./close.ts";

const filtersIn = (entries: readonly WrittenFilter[]): readonly RequestFilter[] =>
  entries.flatMap(({ filter }) => filter ?? []);

/** The entry of a rule's RequestHeaderModifier, if a later filter depends on it. It then becomes a filter itself. */
const earlyModifierIn = ({ place: level, entries }: WrittenList): WrittenFilter | undefined =>
  entries.find(
    (entry, index) =>
      level === "rule" && entry.isModifier && entries.slice(index + 1).some((later) => swapEffectOf(entry, later)),
  );

/** What it takes to run the lists of a rule and its backendRefs as they are written. */
export function writtenOrderOf(lists: readonly WrittenList[]): RuleView["order"] {
  if (lists.length === 0) return undefined;
  const obstacles = lists.flatMap((list) => {
    const early = earlyModifierIn(list);
    const entries = list.entries.filter((entry) => entry !== early);
    const running = orderFilters({ targeting: list.targeting, written: filtersIn(list.entries) }, list);
    return orderProblemsIn(entries, running);
  });
  const [modifierAt] = lists.flatMap((list) => {
    const modifier = earlyModifierIn(list);
    return modifier ? filtersIn(list.entries.slice(0, list.entries.indexOf(modifier))).length : [];
  });
  return { lists, obstacles, ...(modifierAt !== undefined && { modifierAt }) };
}

/** Makes the RequestHeaderModifier of a route a filter at this index of its list, since Envoy would apply it after all filters. */
function withHeaderModifierAt(index: number, { requestHeaders, ...route }: Route): Route {
  if (requestHeaders === undefined) return route;
  const all = filtersOfRule(route);
  const modifier = { filter: headerModifier.name, config: requestHeaders };
  const at = all.filter(({ isTargeting }) => isTargeting).length + index;
  const written = all.filter((filter) => !isSessionFilter(filter)).toSpliced(at, 0, modifier);
  return withRuleFilters(route, withSessionFilter(written, all.filter(isSessionFilter)));
}

const asProblem = (note: FieldNote): Problem => ({ reason: "IncompatibleFilters", ...note });

/** Why the lists of a rule cannot run as they are written. */
export const ruleOrderErrors = ({ order }: RuleView): readonly Problem[] => order?.obstacles.map(asProblem) ?? [];

/** A route of a rule without such errors, with its RequestHeaderModifier at the written place. */
export const withModifierAsWritten = ({ order }: RuleView, route: Route): Route =>
  order?.modifierAt === undefined ? route : withHeaderModifierAt(order.modifierAt, route);

/** Drops the rules that these problems are about. */
export function withFilterOrderErrors(view: RulesView, problems: readonly Problem[]): RulesView {
  const { rules, accepted } = view;
  if (problems.length === 0) return view;
  if (accepted.kind === "problem") return withRuleProblems(view, problems);
  const dropped = [...rules.keys()].filter((index) =>
    problems.some(({ field }) => field?.startsWith(`spec.rules[${index}]`)),
  );
  const isInvalid = ({ routes }: RuleView) =>
    accepted.kind !== "ok" && routes.every(({ route }) => isSubstituteResponse(route.action));
  const dropsAllRules = rules.every((rule, index) => dropped.includes(index) || isInvalid(rule));
  // The API requires a PartiallyInvalid message to start with these words.
  const which = dropsAllRules ? "" : `Dropped Rule${dropped.length > 1 ? "s" : ""} ${dropped.join(", ")}: `;
  const message = formatList(
    [which + describeProblems(problems), ...(accepted.kind === "ok" ? [] : [accepted.message])],
    "; ",
  );
  return {
    ...withRuleProblems(view, problems),
    accepted: { kind: dropsAllRules ? "problem" : "partial", reason: "IncompatibleFilters", message },
  };
}

/**
 * The filters of a rule that a TrafficExtension of phase AUTHZ makes run ahead of others, if that can change a
 * response. Each is listed once for each filter that it overtakes. Filters that target the rule have no written
 * position to preserve.
 */
function filtersMovedEarlyIn(route: Route) {
  const filters = filtersOfRule(route);
  if (!filters.some(({ isEarly }) => isEarly)) return [];
  const written = filters
    .filter((each) => !isFilterOf(keptHeaders, each) && !isSessionFilter(each) && !each.isTargeting && !each.isRepeated)
    .map((each) => toWrittenFilter(each, ""));
  return written.flatMap((second, end) =>
    written.slice(0, second.filter?.isEarly ? end : 0).flatMap((first) => {
      const effect = first.filter?.isEarly ? undefined : swapEffectOf(first, second);
      return effect === undefined ? [] : { first, second, effect };
    }),
  );
}

/** Makes a host's routes fail closed if the host's extensions keep their filters from running as written. */
export function failClosedIfReordered(host: VirtualHost): VirtualHost {
  if (host.rerouting !== "early") return host;
  const routes = host.routes.map((route): Route => {
    const [found] = filtersMovedEarlyIn(route);
    if (found === undefined) return route;
    const { first, second, effect } = found;
    const message = `move ${second.title} before ${first.title}: a TrafficExtension of phase AUTHZ makes it run first, so ${effect}`;
    return failClosedRoute(route, [asProblem({ field: `${route.origin.field}.filters`, message })]);
  });
  return { ...host, routes };
}
