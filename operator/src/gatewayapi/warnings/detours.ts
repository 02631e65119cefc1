import {
  checksAs,
  createBypassFinder,
  lostGuards,
  mayDecideByPath,
  type Rule,
  rulesOf,
  testsDecidingAt,
  unseenRewritesOf,
} from "../../access/index.ts";
import {
  filtersOfHost,
  formatOrigin,
  pathChangeOf,
  type RequestFilter,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { forwardAuth, isOf } from "../../filters/index.ts";
import { warningOf } from "../problem.ts";
import { type HostWarning, warn } from "./host-warning.ts";

/** Whether the guards of `past` would decide in the same way on a rule that has the rewrite of `own`. */
function holdBehindRewrite(own: Rule, past: Rule): boolean {
  const holds = (filter: RequestFilter) =>
    mayDecideByPath(filter) ? checksAs(filter, past.route) : testsDecidingAt(filter).every(({ on }) => on !== "path");
  return lostGuards(own.guards, past.guards).every(({ filter }) => filter !== undefined && holds(filter));
}

/**
 * Warns about rules that rewrite to guarded paths. A bypass that stays open is reported in preference to one that is
 * refused.
 */
export function* guardedRewrites(host: VirtualHost): Generator<HostWarning> {
  if (!host.routes.some(pathChangeOf)) return;
  const rules = rulesOf(host);
  const detoursOf = createBypassFinder(rules);
  for (const rule of rules.all) {
    const [{ origin }, detours] = [rule.route, detoursOf(rule)];
    const detour = detours.find(({ paths }) => paths === undefined) ?? detours.find(({ isUnusual }) => !isUnusual);
    if (detour === undefined) continue;
    const closed =
      detour.remedy === "refuse" ? "so it returns 403 for these requests" : "so these requests need that guard";
    const effect = detour.paths ? closed : "and serves them without that guard";
    const advice = holdBehindRewrite(rule, detour.guarded)
      ? "give these paths a rule with that guard"
      : "a copy of that guard would check the path before the rewrite, so give these paths a rule that redirects to the guarded ones";
    const message = `this rule can rewrite requests to paths that ${formatOrigin(detour.guarded.route.origin)} guards at the same backend, ${effect}; ${advice}, or narrow the rewrite`;
    yield warn(origin, warningOf("guarded-rewrite", message, origin.field));
  }
}

/** Warns about a script or a server that guards two rules, of which one rewrites to the paths of the other. */
export function* unseenRewrites(host: VirtualHost): Generator<HostWarning> {
  if (!host.routes.some(pathChangeOf)) return;
  const isWarned = (filter: RequestFilter) => mayDecideByPath(filter) && !isOf(forwardAuth, filter);
  if (host.pathScripts === undefined && !filtersOfHost(host).some(isWarned)) return;
  for (const route of host.routes) {
    // If the other rule has a rewrite too, the guard knows neither by the backend's own paths.
    const direct = unseenRewritesOf(host, route).filter(({ other }) => pathChangeOf(other) === undefined);
    for (const { other, shared } of direct) {
      const warningAbout = (guard: string, field?: string) =>
        warningOf(
          "unseen-rewrite",
          `${guard} sees paths before ${formatOrigin(route.origin)} rewrites them to those of ${formatOrigin(other.origin)}, so it may admit here what it refuses there; redirect these paths in place of the rewrite, or make it check them as they are sent and acknowledge this warning`,
          field,
        );
      const onRoute = (guard: string) => warn(route.origin, warningAbout(guard, route.origin.field));
      for (const { origin } of shared)
        yield origin ? warn(origin, warningAbout("this filter")) : onRoute("ExternalAuth");
      for (const origin of host.pathScripts ?? []) yield onRoute(formatOrigin(origin));
    }
  }
}
