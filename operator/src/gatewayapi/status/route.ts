// Builds a route's conditions Accepted, ResolvedRefs and PartiallyInvalid for each of its parents.
import {
  type RouteStatus,
  RouteConditionAccepted,
  RouteConditionPartiallyInvalid,
  RouteConditionResolvedRefs,
} from "@gatewright/crd-types/gateway/v1";
import { formatOrigin } from "../../core/ir/index.ts";
import type { Table } from "../../core/lib/index.ts";
import {
  conditionFor,
  falseCondition,
  trueCondition,
  withMessage,
  withUnresolvedRef,
  withWarnings,
} from "../conditions.ts";
import type { UnservedRule } from "../inputs.ts";
import { formatList } from "../messages.ts";
import type { Problem } from "../problem.ts";
import type { AttachmentView, DesiredCondition, ParentView, RulesView } from "../views.ts";
import { isShadowWarning } from "../warnings/index.ts";
import { affectedConditions } from "./affected.ts";

export type ParentConditions = ParentView & { readonly conditions: readonly DesiredCondition[] };

/** The API's limit for `status.parents`. */
const maxParents = 32;

/** Combines a route's results from listeners and from rules. */
export function parentConditions(
  { parents }: AttachmentView,
  rulesAt: (gateway: string, parent: ParentView) => RulesView | undefined,
  warningsAt: (parent: ParentView) => readonly Problem[] = () => [],
): readonly ParentConditions[] {
  return parents.slice(0, maxParents).map((parent) => {
    const rules = rulesAt(parent.gateway, parent);
    const own = conditionsOf(parent.accepted, rules, warningsAt(parent));
    return { ...parent, conditions: rules?.targetedBy ? [...own, ...affectedConditions(rules)] : own };
  });
}

/**
 * Adds a problem for each cluster that Envoy has rejected, which counts as an unresolved backend. Its requests get 503.
 */
export const withNackedClusters = (rules: RulesView, refused: Table<string> | undefined): RulesView =>
  withBackendProblems(
    rules,
    rules.clusters.flatMap(({ name, origin }) => {
      const error = refused?.get(name);
      if (error === undefined) return [];
      const message = `Envoy rejects the configuration of ${formatOrigin(origin)}: ${error}`;
      return { reason: "RefusedByEnvoy", message };
    }),
  );

/** Fails `ResolvedRefs` with the messages of these problems, and the reason of the first. */
export const withBackendProblems = (rules: RulesView, problems: readonly Problem[]): RulesView =>
  withUnresolvedRef(rules, () => {
    const [first] = problems;
    return first && { ...first, message: formatList([...new Set(problems.map(({ message }) => message))], "; ") };
  });

/** Marks the rules that cannot be built for Envoy as invalid. */
export function withUnservedRules(view: RulesView, unserved: readonly UnservedRule[]): RulesView {
  if (unserved.length === 0 || view.accepted.kind === "problem") return view;
  const earlier = view.accepted.kind === "partial" ? [view.accepted.message] : [];
  const message = formatList([...earlier, ...new Set(unserved.map((rule) => `${rule.field}: ${rule.message}`))], "; ");
  const kind = new Set(unserved.map(({ field }) => field)).size < view.rules.length ? "partial" : "problem";
  return { ...view, accepted: { kind, reason: "UnsupportedValue", message } };
}

function conditionsOf(
  attached: DesiredCondition,
  rules: RulesView | undefined,
  warnings: readonly Problem[],
): readonly DesiredCondition[] {
  const { resolvedRefs = { kind: "ok" }, accepted = { kind: "ok" }, remarks = [] } = rules ?? {};
  const resolved = conditionFor(RouteConditionResolvedRefs, resolvedRefs.kind === "ok" ? undefined : resolvedRefs);
  if (attached.status !== "True") return [attached, resolved];
  if (accepted.kind === "problem") return [notAccepted(accepted, warnings), resolved];
  const ruleWarnings = remarks.map(({ rule = "no-effect", ...warning }) => ({ reason: rule, ...warning }));
  const acceptedCondition = withWarnings(
    withMessage(trueCondition(RouteConditionAccepted, attached.reason), ruleWarnings),
    [...(attached.warnings ?? []), ...warnings],
  );
  // The API allows this condition only on accepted routes, and prescribes the start of its message.
  return accepted.kind === "partial"
    ? [
        acceptedCondition,
        resolved,
        trueCondition(RouteConditionPartiallyInvalid, accepted.reason, withDroppedPrefix(accepted.message)),
      ]
    : [acceptedCondition, resolved];
}

/**
 * The condition of a rejected route. `check` makes up missing Secrets, and so may find a wrong order of filters that a
 * cluster does not. Such a route keeps its warnings about requests that go to other rules.
 */
function notAccepted(problem: Problem, all: readonly Problem[]): DesiredCondition {
  const isKept = (warning: Problem) =>
    isShadowWarning(warning) || /^(owned-hostname|unserved-listener)$/.test(warning.reason);
  const warnings = problem.reason === "IncompatibleFilters" ? all.filter(isKept) : [];
  return {
    ...withMessage(falseCondition(RouteConditionAccepted, problem), warnings),
    ...(warnings.length > 0 && { warnings }),
  };
}

const droppedPrefix = "Dropped Rule";

const withDroppedPrefix = (message: string): string =>
  message.startsWith(droppedPrefix) ? message : `${droppedPrefix}: ${message}`;

export const isAccepted = ({ conditions }: ParentConditions): boolean =>
  conditions.some(({ type, status }) => type === RouteConditionAccepted && status === "True");

/** Whether the route's status still has entries of ours. */
export const hasParentStatusOf = (controllerName: string, { status }: { readonly status?: RouteStatus }): boolean =>
  status?.parents.some((parent) => parent.controllerName === controllerName) === true;
