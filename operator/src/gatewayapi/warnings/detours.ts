import {
  checksAs,
  createDetours,
  lostGuards,
  mayDecideByPath,
  type Rule,
  rulesOf,
  testsDecidingAt,
} from "../../access/index.ts";
import { formatOrigin, pathChangeOf, type RequestFilter, type VirtualHost } from "../../core/ir/index.ts";
import { warningOf } from "../problem.ts";
import { type HostWarning, warn } from "./host-warning.ts";

/** Whether the guards of `past` would decide in the same way on a rule that has the rewrite of `own`. */
function holdBehindRewrite(own: Rule, past: Rule): boolean {
  const holds = (filter: RequestFilter) =>
    mayDecideByPath(filter)
      ? checksAs(filter, own.route, past.route)
      : testsDecidingAt(filter).every(({ on }) => on !== "path");
  return lostGuards(own.guards, past.guards).every(({ filter }) => filter !== undefined && holds(filter));
}

/**
 * Warns about rules that rewrite to guarded paths. A bypass that stays open is reported in preference to one that is
 * refused.
 */
export function* guardedRewrites(host: VirtualHost): Generator<HostWarning> {
  if (!host.routes.some(pathChangeOf)) return;
  const rules = rulesOf(host);
  const detoursOf = createDetours(rules);
  for (const rule of rules.all) {
    const [{ origin }, detours] = [rule.route, detoursOf(rule)];
    const detour = detours.find(({ paths }) => paths === undefined) ?? detours.find(({ isSettled }) => !isSettled);
    if (detour === undefined) continue;
    const closed =
      detour.remedy === "refuse" ? "so it returns 403 for these requests" : "so these requests need that guard";
    const effect = detour.paths ? closed : "and serves them without that guard";
    const advice = holdBehindRewrite(rule, detour.past)
      ? "give these paths a rule with that guard"
      : "a copy of that guard would check the path before the rewrite, so give these paths a rule that redirects to the guarded ones";
    const message = `this rule can rewrite requests to paths that ${formatOrigin(detour.past.route.origin)} guards at the same backend, ${effect}; ${advice}, or narrow the rewrite`;
    yield warn(origin, warningOf("guarded-rewrite", message, origin.field));
  }
}
