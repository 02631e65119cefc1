// A rule that rewrites `/de` to `/` must not serve `/de/admin` without the guards (auth filters) of the rule `/admin`.
// This file copies (borrows) those filters for it. They run before the rewrite, so they see `/de/admin`.
import { never } from "../../core/conditions/index.ts";
import {
  type FilterList,
  filtersOfRoute,
  filtersOfRule,
  pathChangeOf,
  type RequestFilter,
  type Route,
} from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { isEnvoyFilter, isFilterOf, keepsPath, lua, type Mount, movePolicy, traitsOf } from "../../filters/index.ts";
import { asksServer } from "../override-headers.ts";
import { admitsMoreClients, type Guard, isPolicy } from "../rules/guards.ts";
import { pathsOverlap, withoutSlash } from "../rules/paths.ts";
import type { HostRule } from "../rules/rules.ts";
import { plainEffectsOf } from "../verdict/effects.ts";
import { testsDecidingAt } from "../verdict/verdict.ts";
import { isExactRewrite } from "./paths.ts";
import { backendPathsOf } from "./reach.ts";

/** The filters of the rule `base`, followed by copies of guards. */
export type BorrowedFilters = { readonly base: Route; readonly added: FilterList };

/** A route of a rewriting rule with other filters. `explain` and access logs name both rules. */
export const withBorrowedFilters = (own: Route, guarded: Route, { base, added }: BorrowedFilters): Route => ({
  ...own,
  name: `${own.name} like ${guarded.name}`,
  extensions: [...base.extensions, ...added.map((each) => ({ origin: guarded.origin, ...each }))],
  ...(base.filters && { filters: base.filters }),
  ...(base.extensionNamespaces && { extensionNamespaces: base.extensionNamespaces }),
  ...withRemovalsOf(base, own),
});

/** A guarded rule may remove a header so that no client can forge it. That must hold wherever its filters serve. */
function withRemovalsOf(base: Route, { requestHeaders: own = { set: [], add: [], remove: [] } }: Route) {
  const more = (base.requestHeaders?.remove ?? []).filter((name) => !own.remove.includes(name));
  return more.length === 0 ? {} : { requestHeaders: { ...own, remove: [...own.remove, ...more] } };
}

const isAmong = (filters: FilterList, own?: RequestFilter): boolean =>
  filters.some((each) => deepEqual(each.origin ?? each, own?.origin ?? own));

/** Whether the filters of `guarded` can replace a rule's own: they must include those, and must not depend on the path. */
export function canBorrowAll({ route, guards }: HostRule, guarded: HostRule, lacked: readonly Guard[]): boolean {
  const filters = filtersOfRule(guarded.route);
  const ignoresPath = (filter: RequestFilter) =>
    keepsPath(filter) &&
    !asksServer(filter) &&
    !traitsOf(filter).storesResponses &&
    testsDecidingAt(filter).length === 0 &&
    plainEffectsOf(filter).cases.every(({ effect, when }) => effect !== "unknown" || when === never) &&
    !filter.except?.some(({ path, detours }) => detours ?? (path && pathsOverlap(path, route.match.path)));
  return (
    guarded.route.action.kind === "forward" &&
    guarded.route.origin.namespace === route.origin.namespace &&
    !admitsMoreClients(guarded.guards, guards) &&
    [...filtersOfRule(route), ...lacked.map(({ filter }) => filter)].every((each) => isAmong(filters, each)) &&
    filters.every(ignoresPath)
  );
}

/**
 * Copies of these guards of `guarded` that decide on the requests of `own` as if these were already rewritten.
 * Undefined if a guard has no such copy.
 */
export function copyGuards(guards: readonly Guard[], own: Route, guarded: Route): FilterList | undefined {
  const copies = [...new Map(guards.map((guard) => [guard.id, guard])).values()].flatMap((guard) => {
    if (guard.filter === undefined) return undefined;
    // No script gets the responses of another namespace's rule.
    if (isFilterOf(lua, guard.filter) && guarded.origin.namespace !== own.origin.namespace) return [];
    const { except: _except, exceptOnHost: _onHost, isEarly: _early, isOfService: _service, ...filter } = guard.filter;
    // The requests for excepted paths have routes of their own.
    const except = guard.except.flatMap(({ path, isByRoute: _isByRoute, ...entry }) => (path ? [] : entry));
    const copy = { ...filter, ...(except.length > 0 && { except }) };
    if (!isPolicy(guard) || !isEnvoyFilter(filter)) return testsDecidingAt(filter).length === 0 ? copy : undefined;
    const config = movePolicy(filter.config, mountOf(own, guarded));
    return config && { ...copy, config };
  });
  // A guard may decide by what an earlier filter has found out.
  const inputs = filtersOfRoute(guarded).filter((filter) => {
    const { isGuard, writesMetadata, tagsClients, provides } = traitsOf(filter);
    return !isGuard && (writesMetadata ?? tagsClients ?? provides) && !isAmong(filtersOfRoute(own), filter);
  });
  return copies.every((each) => each !== undefined) ? [...(copies.length > 0 ? inputs : []), ...copies] : undefined;
}

function mountOf(own: Route, other: Route): Mount | undefined {
  const [one, two] = [own, other].map((route) => {
    const [{ path }, change, target] = [route.match, pathChangeOf(route), backendPathsOf(route)];
    if (change === undefined) return { from: "", to: "" };
    const replacesPrefix = path.kind === "prefix" && target?.kind === "prefix" && isExactRewrite(path, change);
    return replacesPrefix ? { from: withoutSlash(path.value), to: withoutSlash(target.value) } : undefined;
  });
  return one && two && { sent: one.from + two.to.slice(one.to.length), direct: two.from + one.to.slice(two.to.length) };
}
