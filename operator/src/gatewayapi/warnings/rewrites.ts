// Warns of URL rewrites that lead to paths which another rule protects with a guard.
import {
  checksRewrittenPath,
  createBypassFinder,
  guardLabel,
  guardsBypassedBy,
  type HostRule,
  type HostRules,
  hostRulesOf,
  isExtAuthzFilter,
  mayDecideByPath,
  pathAndMethodTestsOf,
  resultCheckOf,
  type RewriteBypass,
  uncheckedRewritesOf,
} from "../../access/index.ts";
import {
  filtersOfHost,
  formatOrigin,
  pathChangeOf,
  type RequestFilter,
  type VirtualHost,
} from "../../core/ir/index.ts";
import { more } from "../../core/lib/index.ts";
import { warningOf } from "../problem.ts";
import { hostWarning, type HostWarning } from "./host-warning.ts";

/** Whether the guards of `target` would decide in the same way on a rule that has the rewrite of `own`. */
function guardsWorkAfterRewrite(own: HostRule, target: HostRule): boolean {
  const holds = (filter: RequestFilter) =>
    mayDecideByPath(filter)
      ? checksRewrittenPath(filter, target.route)
      : pathAndMethodTestsOf(filter).every(({ on }) => on !== "path");
  return guardsBypassedBy(own.guards, target.guards).every(({ filter }) => filter !== undefined && holds(filter));
}

function describeBypassEffect({ paths, remedy, borrowed, isOpen }: RewriteBypass): string {
  if (paths === undefined) return "and serves them without that guard";
  return remedy === "refuse" && !(isOpen && borrowed)
    ? "so it returns 403 for these requests"
    : "so these requests need that guard";
}

function adviceFor(own: HostRule, { guarded, borrowed, isOpen }: RewriteBypass): string {
  const redirect = "give these paths a rule that redirects to the guarded ones";
  // The guards of an open rule already decide on these requests as they do on its own.
  if (isOpen && borrowed) return "acknowledge this warning if you intend that";
  if (guarded.guards.certain === undefined) return redirect;
  return guardsWorkAfterRewrite(own, guarded)
    ? "give these paths a rule with that guard and a rewrite to the guarded ones"
    : `a copy of that guard would check the path before the rewrite, so ${redirect}`;
}

function effectAndAdvice(own: HostRule, bypass: RewriteBypass, rules: HostRules): string {
  const check = resultCheckOf(own, bypass, rules);
  if (check === undefined) return `${describeBypassEffect(bypass)}; ${adviceFor(own, bypass)}`;
  const effect = check.refuses ? "so it returns 403 for these requests" : "so these requests need that guard";
  const optOut = "to serve them without it, annotate this route with gatewright.dev/acknowledge: guarded-rewrite";
  return `${effect}; ${check.ownsGuards ? optOut : adviceFor(own, bypass)}`;
}

const maxNamed = 3;

function nameRules(bypasses: readonly RewriteBypass[]): string {
  const names = [...new Set(bypasses.map(({ guarded }) => formatOrigin(guarded.route.origin)))];
  const rest = names.length > maxNamed ? [more(names.length - maxNamed, "rule")] : [];
  return `${[...names.slice(0, maxNamed), ...rest].join(" and ")} ${names.length > 1 ? "guard" : "guards"}`;
}

/** Warns about rules that rewrite to guarded paths, with a sentence for each effect and advice. What stays open comes first. */
export function* rewriteBypassWarnings(host: VirtualHost): Generator<HostWarning> {
  if (!host.routes.some(pathChangeOf)) return;
  const rules = hostRulesOf(host);
  const bypassesOf = createBypassFinder(rules);
  for (const rule of rules.all) {
    const { origin } = rule.route;
    const usual = bypassesOf(rule)
      .filter(({ isUnusual }) => !isUnusual)
      .toSorted((left, right) => Number(left.paths !== undefined) - Number(right.paths !== undefined));
    if (usual.length === 0) continue;
    const parts = [...Map.groupBy(usual, (each) => effectAndAdvice(rule, each, rules))].map(
      ([ending, alike]) => `paths that ${nameRules(alike)} at the same backend, ${ending}, or narrow the rewrite`,
    );
    const message = `this rule can rewrite requests to ${parts.join(". It also reaches ")}`;
    yield hostWarning(origin, warningOf("guarded-rewrite", message, origin.field));
  }
}

/** Warns about a script or a processor that guards two rules, of which one rewrites to the paths of the other. */
export function* unseenRewriteWarnings(host: VirtualHost): Generator<HostWarning> {
  if (!host.routes.some(pathChangeOf)) return;
  const isWarned = (filter: RequestFilter) => mayDecideByPath(filter) && !isExtAuthzFilter(filter);
  if (host.pathScripts === undefined && !filtersOfHost(host).some(isWarned)) return;
  for (const route of host.routes) {
    // If the other rule has a rewrite too, the guard knows neither by the backend's own paths.
    const direct = uncheckedRewritesOf(host, route).filter(({ other }) => pathChangeOf(other) === undefined);
    for (const { other, shared, refusing } of direct) {
      const [from, to] = [formatOrigin(route.origin), formatOrigin(other.origin)];
      const warningAbout = (guard: string, effect: string, field?: string) =>
        warningOf(
          "unseen-rewrite",
          `${guard} sees paths before ${from} rewrites them to those of ${to}, ${effect} redirect these paths in place of the rewrite, or make it check them as they are sent and acknowledge this warning`,
          field,
        );
      const open = "so it may admit here what it refuses there;";
      for (const filter of shared.filter(isWarned)) {
        const effect = refusing.includes(filter)
          ? "and cannot run twice because it handles a body, so these requests get 403;"
          : `${open} if it is a guard, give it the label ${guardLabel}: "true", or`;
        if (filter.origin) yield hostWarning(filter.origin, warningAbout("this filter", effect));
      }
      for (const origin of host.pathScripts ?? [])
        yield hostWarning(route.origin, warningAbout(formatOrigin(origin), open, route.origin.field));
    }
  }
}
