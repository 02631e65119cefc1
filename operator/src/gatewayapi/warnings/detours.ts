import { createDetours, rulesOf } from "../../access/index.ts";
import { formatOrigin, pathChangeOf, type VirtualHost } from "../../core/ir/index.ts";
import { warningOf } from "../problem.ts";
import { type HostWarning, warn } from "./host-warning.ts";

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
    const message = `this rule can rewrite requests to paths that ${formatOrigin(detour.past.route.origin)} guards at the same backend, ${effect}; give these paths a rule with that guard, or narrow the rewrite`;
    yield warn(origin, warningOf("guarded-rewrite", message, origin.field));
  }
}
