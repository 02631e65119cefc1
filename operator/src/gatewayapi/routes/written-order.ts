// Checks whether a rule's filters can run in the order in which they are listed. If not, a class with `ordering:
// AsWritten` rejects the rule, and one with the fixed order reorders the filters and warns:
// docs/reference/filter-laws.md
import {
  filtersOfRule,
  isSubstituteResponse,
  type RequestFilter,
  type Route,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { headerModifier, isFilterOf, keptHeaders } from "../../filters/index.ts";
import { withRuleProblems } from "../conditions.ts";
import { formatList } from "../messages.ts";
import { filterSwapWarnings, orderFilters, orderProblemsIn, swapEffectOf, toWrittenFilter } from "../order/index.ts";
import { describeProblems, type FieldNote, type Problem } from "../problem.ts";
import type { ClassFilters, RulesView, RuleView, WrittenFilter, WrittenList } from "../views.ts";
import { isSessionFilter, withRuleFilters } from "./running-order.ts";
import { failClosedRoute } from "./close.ts";

const filtersIn = (entries: readonly WrittenFilter[]): readonly RequestFilter[] =>
  entries.flatMap(({ filter }) => filter ?? []);

const runningOrderOf = (
  { place: level, targeting, entries }: WrittenList,
  settings: Parameters<typeof orderFilters>[1]["settings"],
) => orderFilters({ targeting, written: filtersIn(entries) }, { place: level, settings });

/** The entry of a rule's RequestHeaderModifier, if a later filter depends on it. It then becomes a filter itself. */
const earlyModifierIn = ({ place: level, entries }: WrittenList): WrittenFilter | undefined =>
  entries.find(
    (entry, index) =>
      level === "rule" && entry.isModifier && entries.slice(index + 1).some((later) => swapEffectOf(entry, later)),
  );

/** How a class with `ordering: AsWritten` runs the lists of a rule and its backendRefs. */
export function writtenOrderOf(lists: readonly WrittenList[]): RuleView["order"] {
  if (lists.length === 0) return undefined;
  const obstacles = lists.flatMap((list) => {
    const early = earlyModifierIn(list);
    const entries = list.entries.filter((entry) => entry !== early);
    return orderProblemsIn(entries, runningOrderOf(list, { order: [], isAsWritten: true }));
  });
  const [modifierAt] = lists.flatMap((list) => {
    const modifier = earlyModifierIn(list);
    return modifier ? filtersIn(list.entries.slice(0, list.entries.indexOf(modifier))).length : [];
  });
  return { lists, obstacles, ...(modifierAt !== undefined && { modifierAt }) };
}

/** Makes the RequestHeaderModifier of a route a filter at this index of its list, since Envoy would apply it after all filters. */
export function withHeaderModifierAt(index: number, { requestHeaders, ...route }: Route): Route {
  if (requestHeaders === undefined) return route;
  const all = filtersOfRule(route);
  const modifier = { filter: headerModifier.name, config: requestHeaders };
  const at = all.filter(({ isTargeting }) => isTargeting).length + index;
  const written = all.filter((filter) => !isSessionFilter(filter)).toSpliced(at, 0, modifier);
  return withRuleFilters(route, written, all.filter(isSessionFilter));
}

const asProblem = (note: FieldNote): Problem => ({ reason: "IncompatibleFilters", ...note });

/** Why a class with these settings rejects the order of some rules. */
export const filterOrderErrorsOf = ({ rules }: RulesView, settings: ClassFilters | undefined): readonly Problem[] =>
  rules.flatMap((rule) => ruleOrderErrors(rule, settings));

export const ruleOrderErrors = ({ order }: RuleView, settings: ClassFilters | undefined): readonly Problem[] =>
  (settings?.isAsWritten && order?.obstacles.map(asProblem)) ?? [];

/** The reorderings by which a class with the fixed order can change the responses of these rules. */
export const reorderingWarningsOf = ({ rules }: RulesView, settings: ClassFilters | undefined): readonly FieldNote[] =>
  settings?.isAsWritten
    ? []
    : rules.flatMap(
        ({ order }) =>
          order?.lists.flatMap((list) => filterSwapWarnings(list.entries, runningOrderOf(list, settings))) ?? [],
      );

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
export function filtersMovedEarlyIn(route: Route) {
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
export function failClosedIfReordered(host: VirtualHost, settingsOf: () => ClassFilters | undefined): VirtualHost {
  if (host.rerouting !== "early") return host;
  const routes = host.routes.map((route): Route => {
    const [found] = filtersMovedEarlyIn(route);
    if (found === undefined || !settingsOf()?.isAsWritten) return route;
    const { first, second, effect } = found;
    const message = `move ${second.title} before ${first.title}: a TrafficExtension of phase AUTHZ makes it run first, so ${effect}`;
    return failClosedRoute(route, [asProblem({ field: `${route.origin.field}.filters`, message })]);
  });
  return { ...host, routes };
}
