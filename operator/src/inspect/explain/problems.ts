import {
  disallowancesOf,
  misordersAt,
  misordersOf,
  type Problem,
  routeKey,
  type RouteKindName,
} from "../../gatewayapi/index.ts";
import { gatewayOf, type VirtualHost } from "../../core/ir/index.ts";
import { fieldOf, fieldsOf, listOf, textOf } from "../../core/lib/index.ts";
import { type Context, isSame, isUnread, isVisible, nameOf, type Ref, refOf, sourceOf } from "./context.ts";
import type { Step } from "./explanation.ts";
import { objectAt, referencesOf } from "../overview/index.ts";
import { CannotSay } from "./replay/index.ts";

export const routeKinds: readonly RouteKindName[] = ["HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"];

/** The `routeKey` of an object; empty if it is not a route. */
export function routeKeyOf({ kind, key }: Ref): string {
  const known = routeKinds.find((each) => each === kind);
  return known === undefined ? "" : routeKey(known, key);
}

const misorders = new WeakMap<VirtualHost, ReturnType<typeof misordersAt>>();

/** Cached, because each rule of a host needs the same result. */
function knownMisordersAt(host: VirtualHost): ReturnType<typeof misordersAt> {
  const found = misorders.get(host) ?? misordersAt(host);
  misorders.set(host, found);
  return found;
}

/** Why a rule, or a whole route, is not served as written. Without a `routeTable`, any listener counts. */
export function problemsOfRule(context: Context, rule: Ref, gateway: string, routeTable?: string): readonly Problem[] {
  const rules = context.rules.get(routeKeyOf(rule));
  if (rules === undefined) return [];
  const { accepted, problems = [] } = rules;
  if (accepted.kind === "problem" && (problems.length === 0 || accepted.reason === "TooLarge")) return [accepted];
  const excess = context.budgets?.problemAt(routeKeyOf(rule), gateway);
  if (excess && !excess.isWarning && !excess.isPartial) return [excess];
  const unsendable = [...context.xds.problems.keys()].flatMap((key): readonly Problem[] => {
    const { origin, violations = [] } = context.xds.problems.get(key) ?? {};
    if (origin === undefined || !isSame(refOf(origin), rule)) return [];
    return violations.map(({ message }) => ({ reason: "Invalid", field: origin.field ?? "", message }));
  });
  const settings = context.classFilters.get(gateway);
  const { virtualHosts } = context.ir;
  const hosts = rules.rules.some(({ order }) => order)
    ? [...virtualHosts.keys()].flatMap((key) => virtualHosts.get(key) ?? [])
    : [];
  const atHosts = hosts.filter(({ proxy }) => gatewayOf(proxy) === gateway).flatMap(knownMisordersAt);
  const overtaken = atHosts.find(({ origin }) => isSame(refOf(origin), rule) && origin.field === rule.field)?.problem;
  const ofOrder = [...misordersOf(rules, settings), ...(overtaken ? [overtaken] : [])];
  const closures = (context.attachments.get(routeKeyOf(rule))?.parents ?? [])
    .flatMap((parent) => (parent.gateway === gateway && context.guards?.closuresAt(routeKeyOf(rule), parent)) || [])
    .filter(({ routeTables }) => routeTable === undefined || routeTables.includes(routeTable));
  const own = [...closures, ...problems, ...disallowancesOf(rules, settings), ...ofOrder, ...unsendable].filter(
    ({ field = "" }) => field.startsWith(rule.field ?? ""),
  );
  return excess?.isPartial ? [...own, excess] : own;
}

/** Throws `CannotSay` if a problem may exist only because something could not be read. */
export function requireRead(context: Context, problems: readonly Problem[]): void {
  for (const { subject } of problems) {
    if (subject === undefined) continue;
    const needed =
      subject.trouble === "invalid"
        ? referencesOf(subject, objectAt(context.store, subject)).map(({ to }) => to)
        : [subject];
    const unread = needed.find((ref) => isUnread(context, ref) && objectAt(context.store, ref) === undefined);
    if (unread !== undefined) throw new CannotSay(`${nameOf(context, unread)}, which you may not read`);
  }
}

export const problemStep = (context: Context, ref: Ref, { message, reason, field, isWarning }: Problem): Step => ({
  label: isWarning ? "warning" : "problem",
  text: isVisible(context, ref) ? `${message} [${reason}]` : `a ${nameOf(context, ref)} has a problem`,
  isProblem: true,
  ...sourceOf(context, { ...ref, field: field ?? ref.field }),
});

/** The conditions in an object's status that should be true and are not. */
export function failedConditions(
  context: Context,
  { kind, key }: Ref,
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
