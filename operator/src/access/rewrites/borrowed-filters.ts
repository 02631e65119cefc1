// A rule that rewrites `/de` to `/` must not serve `/de/admin` without the guards of the rule `/admin`. This file
// copies (borrows) those filters for it. They run before the rewrite, so they see `/de/admin`.
import { never } from "../../core/conditions/index.ts";
import {
  type FilterList,
  filtersOfRoute,
  filtersOfRule,
  pathChangeOf,
  type RequestFilter,
  type Route,
  withRuleFilters,
} from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import {
  isEnvoyFilter,
  isFilterOf,
  keepsPath,
  lua,
  type PrefixMapping,
  traitsOf,
  translatePolicyPaths,
} from "../../filters/index.ts";
import { isExtAuthzFilter } from "../override-headers.ts";
import { admitsMoreClients, type Guard, isRbacGuard } from "../rules/guards.ts";
import { pathsOverlap, withoutTrailingSlash } from "../rules/paths.ts";
import type { HostRule } from "../rules/rules.ts";
import { configEffectsOf } from "../verdict/effects.ts";
import { pathAndMethodTestsOf } from "../verdict/verdict.ts";
import { isExactRewrite } from "./paths.ts";
import { backendPathsOf } from "./reach.ts";

/** The filters of the rule `base`, followed by copies of guards. */
export type BorrowedFilters = { readonly base: Route; readonly added: FilterList };

/** Returns a copy of the rewriting route that runs the borrowed filters. `explain` and access logs name both rules. */
export const withBorrowedFilters = (rewriting: Route, guarded: Route, { base, added }: BorrowedFilters): Route => ({
  ...withRuleFilters(rewriting, [
    ...filtersOfRule(base),
    ...added.map((each) => ({ origin: guarded.origin, ...each })),
  ]),
  name: `${rewriting.name} like ${guarded.name}`,
  ...(base.extensionNamespaces && { extensionNamespaces: base.extensionNamespaces }),
  ...mergedHeaderRemovals(base, rewriting),
});

/** A guarded rule may remove a header so that no client can forge it. That must hold wherever its filters serve. */
function mergedHeaderRemovals(base: Route, { requestHeaders: rewriting = { set: [], add: [], remove: [] } }: Route) {
  const extraRemovals = (base.requestHeaders?.remove ?? []).filter((name) => !rewriting.remove.includes(name));
  return extraRemovals.length === 0
    ? {}
    : { requestHeaders: { ...rewriting, remove: [...rewriting.remove, ...extraRemovals] } };
}

const includesFilter = (filters: FilterList, rewriting?: RequestFilter): boolean =>
  filters.some((each) => deepEqual(each.origin ?? each, rewriting?.origin ?? rewriting));

/** Whether the filters of `guarded` can replace a rule's own: they must include those, and must not depend on the path. */
export function canBorrowAllFilters(
  { route, guards }: HostRule,
  guarded: HostRule,
  missingGuards: readonly Guard[],
): boolean {
  const filters = filtersOfRule(guarded.route);
  const ignoresPath = (filter: RequestFilter) =>
    keepsPath(filter) &&
    !isExtAuthzFilter(filter) &&
    !traitsOf(filter).storesResponses &&
    pathAndMethodTestsOf(filter).length === 0 &&
    configEffectsOf(filter).cases.every(({ effect, when }) => effect !== "unknown" || when === never) &&
    !filter.except?.some(({ path, detours }) => detours ?? (path && pathsOverlap(path, route.match.path)));
  return (
    guarded.route.action.kind === "forward" &&
    guarded.route.origin.namespace === route.origin.namespace &&
    !admitsMoreClients(guarded.guards, guards) &&
    [...filtersOfRule(route), ...missingGuards.map(({ filter }) => filter)].every((each) =>
      includesFilter(filters, each),
    ) &&
    filters.every(ignoresPath)
  );
}

/**
 * Returns copies of these guards of `guarded` that decide on the requests of `rewriting` as if these were already
 * rewritten. Undefined if a guard cannot be copied so.
 */
export function copyGuards(guards: readonly Guard[], rewriting: Route, guarded: Route): FilterList | undefined {
  const copies = [...new Map(guards.map((guard) => [guard.id, guard])).values()].flatMap((guard) => {
    if (guard.filter === undefined) return undefined;
    // No script gets the responses of another namespace's rule.
    if (isFilterOf(lua, guard.filter) && guarded.origin.namespace !== rewriting.origin.namespace) return [];
    const { except: _except, exceptOnHost: _onHost, isEarly: _early, ...filter } = guard.filter;
    // The requests for excepted paths have routes of their own.
    const except = guard.except.flatMap(({ path, isByRoute: _isByRoute, ...entry }) => (path ? [] : entry));
    const copy = { ...filter, ...(except.length > 0 && { except }) };
    if (!isRbacGuard(guard) || !isEnvoyFilter(filter))
      return pathAndMethodTestsOf(filter).length === 0 ? copy : undefined;
    const config = translatePolicyPaths(filter.config, prefixMappingOf(rewriting, guarded));
    return config && { ...copy, config };
  });
  // A guard may decide by what an earlier filter has found out.
  const prerequisiteFilters = filtersOfRoute(guarded).filter((filter) => {
    const { isGuard, writesMetadata, tagsClients, provides } = traitsOf(filter);
    return (
      !isGuard && (writesMetadata ?? tagsClients ?? provides) && !includesFilter(filtersOfRoute(rewriting), filter)
    );
  });
  return copies.every((each) => each !== undefined)
    ? [...(copies.length > 0 ? prerequisiteFilters : []), ...copies]
    : undefined;
}

function prefixMappingOf(rewriting: Route, other: Route): PrefixMapping | undefined {
  const [one, two] = [rewriting, other].map((route) => {
    const [{ path }, change, target] = [route.match, pathChangeOf(route), backendPathsOf(route)];
    if (change === undefined) return { from: "", to: "" };
    const replacesPrefix = path.kind === "prefix" && target?.kind === "prefix" && isExactRewrite(path, change);
    return replacesPrefix
      ? { from: withoutTrailingSlash(path.value), to: withoutTrailingSlash(target.value) }
      : undefined;
  });
  return one && two && { sent: one.from + two.to.slice(one.to.length), direct: two.from + one.to.slice(two.to.length) };
}
