// Looks up the errors and failed status conditions of routes and other objects, for `gatewright explain`.
import {
  type Problem,
  problemsOfRules,
  routeKey,
  type RouteKindName,
  type RulesAtParent,
} from "../../gatewayapi/index.ts";
import { distinctCauses } from "../../core/ir/index.ts";
import { fieldOf, fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import {
  displayName,
  type ExplainContext,
  isSameRef,
  isUnread,
  isVisible,
  type ObjectFieldRef,
  originToRef,
  stepSourceOf,
} from "./context.ts";
import type { ExplanationStep } from "./explanation.ts";
import { findReferences, getStoredObject } from "../overview/index.ts";
import { CannotSay } from "./replay/index.ts";

export const routeKinds: readonly RouteKindName[] = ["HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"];

/** The `routeKey` of an object; empty if it is not a route. */
export function routeKeyOf({ kind, key }: ObjectFieldRef): string {
  const known = routeKinds.find((each) => each === kind);
  return known === undefined ? "" : routeKey(known, key);
}

/** A route's rules at each of its parents that belong to this Gateway. */
export function rulesAtGateway(
  context: ExplainContext,
  route: ObjectFieldRef,
  gateway: string,
): readonly RulesAtParent[] {
  const key = routeKeyOf(route);
  const parents = context.attachments.get(key)?.parents.filter((parent) => parent.gateway === gateway) ?? [];
  return parents.flatMap((parent) => context.rulesAt(key, parent) ?? []);
}

/** The errors of a rule, or of a whole route. Without a `routeTable`, any listener counts. */
export function problemsOfRule(
  context: ExplainContext,
  rule: ObjectFieldRef,
  gateway: string,
  routeTable?: string,
): readonly Problem[] {
  const routeRules = context.rules.get(routeKeyOf(rule));
  if (routeRules === undefined) return [];
  const views = rulesAtGateway(context, rule, gateway);
  const envoyViolations = [...context.xds.problems.keys()].flatMap((key): readonly Problem[] => {
    const { origin, violations = [] } = context.xds.problems.get(key) ?? {};
    if (origin === undefined || !isSameRef(originToRef(origin), rule)) return [];
    return violations.map(({ message }) => ({ reason: "Invalid", field: origin.field ?? "", message }));
  });
  const all = [
    ...(views.length > 0 ? views : [routeRules]).flatMap(problemsOfRules),
    ...(rule.field === undefined ? views.flatMap(({ otherCauses, denials }) => [...otherCauses, ...denials]) : []),
    ...envoyViolations,
  ];
  const { field: ruleField = "" } = rule;
  const concernsRule = ({ field = "", routeTables }: Problem & { readonly routeTables?: readonly string[] }) =>
    (field.startsWith(ruleField) || ruleField.startsWith(field)) &&
    (routeTable === undefined || (routeTables?.includes(routeTable) ?? true));
  return distinctCauses(all.filter(concernsRule));
}

/** Throws `CannotSay` if a problem may exist only because something could not be read. */
export function throwIfSubjectUnread(context: ExplainContext, problems: readonly Problem[]): void {
  for (const { subject } of problems) {
    if (subject === undefined) continue;
    const needed =
      subject.trouble === "invalid"
        ? findReferences(subject, getStoredObject(context.store, subject)).map(({ to }) => to)
        : [subject];
    const unread = needed.find((ref) => isUnread(context, ref) && getStoredObject(context.store, ref) === undefined);
    if (unread !== undefined) throw new CannotSay(`${displayName(context, unread)}, which you may not read`);
  }
}

export const problemStep = (
  context: ExplainContext,
  ref: ObjectFieldRef,
  { message, reason, field, isWarning }: Problem,
): ExplanationStep => ({
  label: isWarning ? "warning" : "problem",
  text: isVisible(context, ref) ? `${message} [${reason}]` : `a ${displayName(context, ref)} has a problem`,
  isProblem: true,
  ...stepSourceOf(context, { ...ref, field: field ?? ref.field }),
});

/** The conditions in an object's status that should be true and are not. */
export function failedConditions(
  context: ExplainContext,
  { kind, key }: ObjectFieldRef,
): readonly (Problem & { readonly type: string })[] {
  const status = context.statuses.get(`${kind} ${key}`)?.status ?? {};
  return [status, ...listOf(status["ancestors"])]
    .flatMap((holder) => listOf(fieldOf(holder, "conditions")).map(fieldsOf))
    .filter(
      (condition) =>
        condition["status"] === "False" && /^(Accepted|ResolvedRefs|Programmed|Ready)$/.test(textOf(condition["type"])),
    )
    .map(({ type, reason, message }) => ({ type: textOf(type), reason: textOf(reason), message: textOf(message) }));
}
