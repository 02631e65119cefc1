// Enforces `requireGuards`: a rule fails closed unless it is declared public, or has a guard that refuses
// unauthenticated clients. Without the setting, a rule fails closed if it has lost its guard. See
// docs/reference/require-guards.md
import { type Cause, keyOfOrigin } from "../../../core/ir/index.ts";
import type { Graph, Table } from "../../../core/lib/index.ts";
import type { Store } from "../../../core/store/index.ts";
import type { BackendVerdict } from "../../../access/index.ts";
import { withRuleProblems } from "../../conditions.ts";
import { type GuardLoss, guardLostReason } from "../../guard-losses.ts";
import { formatList } from "../../messages.ts";
import { describeProblems, type Problem, type RouteWarning } from "../../problem.ts";
import { parseRouteKey, publicLabel } from "../../route-objects.ts";
import type {
  GatewaySide,
  GuardRequirement,
  ParentView,
  RankedRoute,
  RulesView,
  RuleView,
  TakenListener,
} from "../../views.ts";
import { createLostGuardReader, describeLoss, type LostAccess, type LostGuardReader } from "./lost-guards.ts";
import { createMistargetedLookup } from "./missed-sections.ts";
import {
  type AccessReader,
  type AccessSources,
  createAccessReader,
  createListenerGuards,
  publicRulesAnnotation,
  type RuleAccess,
} from "./route-access.ts";
import { failClosedRoute, failClosedStatus } from "../close.ts";

/** A rule that fails closed at the listeners with these route tables. */
type UnguardedRuleProblem = Problem & { readonly rule: number; readonly routeTables: readonly string[] };

export type RequiredGuards = Pick<LostGuardReader, "isMadeGood"> & {
  /** Keyed by Gateway key. */
  readonly requirements: Table<GuardRequirement>;
  /** An entry changes when the guards of a listener do. Keyed by `parentKey`. */
  readonly listeners: Table<unknown>;
  /** An entry changes when the declared guards among a Gateway's TrafficExtensions do. Keyed by `parentKey`. */
  readonly extensions: AccessSources["declaredGuards"];
  /** Evaluates a route's access, whether or not its Gateway requires guards. */
  readonly accessAt: AccessReader;
  /** The indexes of the rules of a route that fail closed at a host. */
  readonly closedAt: (routeKey: string, routeTable: string, host: string) => readonly number[];
  /** Why one of these rules fails closed in a route table. */
  readonly causesAt: (routeKey: string, routeTable: string, rule: number) => readonly Cause[];
  /** Adds the closed rules to what the route's status says for a parent. */
  readonly withClosures: (routeKey: string, parent: ParentView, view: RulesView) => RulesView;
};

type RequiredGuardSources = Omit<AccessSources, "listenerGuards" | "missedSection" | "requirements"> &
  Pick<GatewaySide, "attachments" | "listenerGroups"> & {
    readonly guardRequirements: Table<GuardRequirement>;
    readonly takenListeners?: Table<readonly TakenListener[]> | undefined;
    readonly losses?: Table<readonly GuardLoss[]> | undefined;
  };

const reason = "GuardRequired";

export function createRequiredGuards(
  graph: Graph,
  store: Store,
  {
    guardRequirements: requirements,
    attachments,
    listenerGroups,
    losses = graph.source("noLosses"),
    ...sources
  }: RequiredGuardSources,
): RequiredGuards {
  const listenerGuards = createListenerGuards(graph, listenerGroups);
  const missedSection = createMistargetedLookup(graph, store);
  const accessAt = createAccessReader(store, { ...sources, listenerGuards, missedSection, requirements });
  // Without the setting, this reads nothing else, so that hosts and statuses depend on no more than they need.
  const enforcedAccessAt: AccessReader = (route, parent) =>
    requirements.get(parent.gateway) ? accessAt(route, parent) : [];
  const { lostAt, isMadeGood } = createLostGuardReader(graph, {
    ...sources,
    losses,
    attachments,
    accessAt,
    listenerGroups,
  });

  /** The rules that are closed at a parent, and why. Where both causes apply, `requireGuards` has the advice that works. */
  function closuresOf(route: string, parent: ParentView) {
    const accesses = enforcedAccessAt(route, parent);
    const unguarded = accesses.filter(({ kind }) => kind === "unguarded");
    const lost = lostAt(route, parent).filter(
      ({ rule, listener }) => !unguarded.some((each) => each.rule === rule && each.listener === listener),
    );
    const problems = [...unguardedProblemsOf(route, parent, accesses), ...lossProblemsOf(route, lost)];
    return { accesses, problems, count: unguarded.length + lost.filter(({ isPartial }) => !isPartial).length };
  }

  function unguardedProblemsOf(
    route: string,
    { parent, gateway }: ParentView,
    accesses: readonly RuleAccess[],
  ): readonly UnguardedRuleProblem[] {
    const unguarded = accesses.filter((each) => each.kind === "unguarded");
    return [...Map.groupBy(unguarded, ({ rule }) => rule)].map(([rule, ruleAccesses]) => {
      const where = `listener${ruleAccesses.length > 1 ? "s" : ""} ${formatList(ruleAccesses.map(({ listener }) => listener))}`;
      const warnings = formatList([...new Set(ruleAccesses.flatMap((each) => each.remarks))], "; ", 3);
      const { className } = requirements.get(gateway) ?? {};
      const owner = className === undefined ? `Gateway ${gateway}` : `GatewayClass ${className}`;
      const view = sources.rules.get(route);
      const mistargeted = missedSection(parent, view?.rules[rule]);
      const remedy = view?.missesGuard
        ? "a guard's sectionName matches no rule of this route: correct the sectionName, or add that rule"
        : mistargeted
          ? `correct the sectionName in HTTPFilter ${mistargeted}, which names no listener or port`
          : `add a guard, or give the route the label ${publicLabel}: "true"`;
      const message =
        `no guard refuses unauthenticated clients at ${where}${warnings && ` (${warnings})`}, and ${owner} has requireGuards, ` +
        `so ${describeFailClosed(route)}; ${remedy}`;
      return {
        reason,
        field: `spec.rules[${rule}]`,
        message,
        rule,
        routeTables: ruleAccesses.map((each) => each.routeTable),
      };
    });
  }

  const hasOnlyAttachedGuards = ({ passed }: BackendVerdict): boolean =>
    passed.every(({ effect, filter }) => {
      if (effect !== "guards" || filter === undefined) return true;
      const { targetRefs, targetSelectors } = store.objects.HTTPFilter.get(keyOfOrigin(filter.origin))?.spec ?? {};
      return (targetRefs ?? targetSelectors) !== undefined;
    });

  /**
   * A rule that lists its guard returns 500 if the guard is deleted. A rule that a guard only targets would become
   * public.
   */
  function publicLabelWarnings(route: string, accesses: readonly RuleAccess[]): readonly RouteWarning[] {
    if (!accesses.some(({ kind }) => kind === "declared")) return [];
    if (sources.routeObjects.get(route)?.object.metadata.labels?.[publicLabel] !== "true") return [];
    const publicRules = new Set(accesses.flatMap(({ kind, rule }) => (kind === "declared" ? rule : [])));
    const atRisk = accesses.filter(
      ({ kind, rule, passages = [] }) =>
        kind === "guarded" && !publicRules.has(rule) && passages.some(hasOnlyAttachedGuards),
    );
    const message = `the label ${publicLabel} also makes this rule public if its guard is deleted or no longer targets it; replace the label with the annotation ${publicRulesAnnotation}, which lists the public rules by name`;
    return [...new Set(atRisk.map(({ rule }) => `spec.rules[${rule}]`))].map((field) => ({
      field,
      message,
      rule: "public-route",
    }));
  }

  return {
    requirements,
    listeners: listenerGuards,
    extensions: sources.declaredGuards,
    accessAt,
    isMadeGood,
    closedAt: (route, table, host) =>
      (attachments.get(route)?.parents ?? []).flatMap((parent) => {
        const listeners = parent.listeners
          .filter((each) => each.routeTable === table && each.hosts.includes(host))
          .map((each) => ({ ...each, hosts: [host] }));
        const here = { ...parent, listeners };
        const unguarded = enforcedAccessAt(route, here).filter(({ kind }) => kind === "unguarded");
        return [...unguarded, ...lostAt(route, here).filter(({ isPartial }) => !isPartial)].map(({ rule }) => rule);
      }),
    causesAt: (route, table, index) =>
      (attachments.get(route)?.parents ?? [])
        .flatMap((parent) => closuresOf(route, parent).problems)
        .flatMap(({ rule, routeTables, ...cause }) => (rule === index && routeTables.includes(table) ? cause : [])),
    withClosures: (route, parent, inputView) => {
      const { accesses, problems: unguardedProblems, count } = closuresOf(route, parent);
      const warnings = publicLabelWarnings(route, accesses);
      const view =
        warnings.length === 0 ? inputView : { ...inputView, remarks: [...(inputView.remarks ?? []), ...warnings] };
      const [first] = unguardedProblems;
      if (first === undefined) return view;
      const closed = withRuleProblems(view, unguardedProblems);
      const { accepted } = view;
      if (accepted.kind === "problem")
        return {
          ...closed,
          accepted: { ...accepted, message: `${accepted.message}; ${describeProblems(unguardedProblems)}` },
        };
      const message = [describeProblems(unguardedProblems), ...(accepted.kind === "ok" ? [] : [accepted.message])].join(
        "; ",
      );
      const kind = count === accessAt(route, parent).length ? "problem" : "partial";
      return { ...closed, accepted: { kind, reason: first.reason, message } };
    },
  };
}

const lossProblemsOf = (route: string, lost: readonly LostAccess[]): readonly UnguardedRuleProblem[] =>
  [...Map.groupBy(lost, ({ rule, target, loss }) => `${rule} ${target} ${loss.guard}`).values()].flatMap((alike) => {
    const [first] = alike;
    if (first === undefined) return [];
    const { rule } = first;
    const effect = describeFailClosed(route);
    const message = describeLoss(route, first, first.loss.listener ? effect : effect.replace(/ there$/, ""));
    const routeTables = alike.map((each) => each.routeTable);
    return { reason: guardLostReason, field: `spec.rules[${rule}]`, message, rule, routeTables };
  });

function describeFailClosed(route: string): string {
  const { kind } = parseRouteKey(route);
  if (kind === "HTTPRoute" || kind === "GRPCRoute") return `its requests get ${failClosedStatus(kind)} there`;
  return kind === "UDPRoute" ? "its datagrams are dropped there" : "its connections are closed there";
}

/**
 * The routes of a rule that fails closed. It keeps its matches, even the invalid ones, so that no wider rule gets its
 * requests.
 */
export const failClosedRoutesOfRule = (
  { routes, reserves = [] }: RuleView,
  causes: readonly Cause[],
): readonly RankedRoute[] =>
  [...routes, ...reserves].flatMap(({ route, rank }) =>
    route.skips ? [] : { route: failClosedRoute(route, causes), rank },
  );
