// The filters with which a rewriting rule serves the paths of a guarded rule. They run before the rewrite, so they see
// `/de/admin` where the guarded rule's own requests have `/admin`.
import { create } from "@bufbuild/protobuf";
import { StringMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import { type Filters, filtersOfRoute, filtersOfRule, type RequestFilter, type Route } from "../core/ir/index.ts";
import { deepEqual, escapeRegex } from "../core/lib/index.ts";
import {
  byRegex,
  isEnvoyFilter,
  isOf,
  keepsPath,
  lua,
  type PathReplacer,
  replacePolicyPaths,
  shortNameOf,
  traitsOf,
} from "../filters/index.ts";
import { never } from "./conditions/condition.ts";
import { circumstancesOf, plainEffectsOf } from "./effects.ts";
import { type Mount, mountOf, regexBelow } from "./leads.ts";
import { asksServer } from "./overrides.ts";
import { overlap } from "./paths.ts";
import { admitsOthers, type Guard } from "./route-guards.ts";
import type { Rule } from "./rules.ts";
import { testsDecidingAt, weakestEffect } from "./verdict.ts";

export type RuleFilters = Pick<Route, "filters" | "extensions" | "extensionNamespaces">;

const isAmong = (filters: Filters, own?: RequestFilter): boolean =>
  filters.some((each) => deepEqual(each.origin ?? each, own?.origin ?? own));

/** Whether the filters of `past` can replace a rule's own: they must include those, and must not depend on the path. */
export function canBorrow({ route, guards }: Rule, past: Rule, lacked: readonly Guard[]): boolean {
  const filters = filtersOfRule(past.route);
  const ignoresPath = (filter: RequestFilter) =>
    keepsPath(filter) &&
    !asksServer(filter) &&
    !traitsOf(filter).storesResponses &&
    testsDecidingAt(filter).length === 0 &&
    plainEffectsOf(filter).cases.every(({ effect, when }) => effect !== "unknown" || when === never) &&
    !filter.except?.some(({ path, detours }) => detours ?? (path && overlap(path, route.match.path)));
  return (
    past.route.action.kind === "forward" &&
    past.route.origin.namespace === route.origin.namespace &&
    !admitsOthers(past.guards, guards) &&
    [...filtersOfRule(route), ...lacked.map(({ filter }) => filter)].every((each) => isAmong(filters, each)) &&
    filters.every(ignoresPath)
  );
}

export const isPolicy = ({ filter }: Guard): boolean => filter !== undefined && shortNameOf(filter.filter) === "rbac";

export const effectOn = (route: Route, { filter }: Guard) =>
  filter ? weakestEffect(filter, route, circumstancesOf(undefined, {})).effect : "guards";

/** Whether a guard leaves its rule open to unauthenticated clients, as a deny list or a script for responses does. */
export const isLenient = (guard: Guard, { route }: Rule): boolean =>
  guard.filter && isOf(lua, guard.filter)
    ? !guard.filter.config.inlineCode.includes("envoy_on_request")
    : ["restricts", "skipped"].includes(effectOn(route, guard));

/**
 * Copies of these guards of `past` that decide on the requests of `own` as if these were already rewritten. A policy
 * for `/metrics` becomes one for `/de/metrics`. Undefined if a guard has no such copy.
 */
export function copiesOf(guards: readonly Guard[], own: Route, past: Route): Filters | undefined {
  const mount = mountOf(own, past);
  const copies = [...new Map(guards.map((guard) => [guard.id, guard])).values()].flatMap((guard) => {
    if (guard.filter === undefined) return undefined;
    // No script gets the responses of another namespace's rule.
    if (isOf(lua, guard.filter) && past.origin.namespace !== own.origin.namespace) return [];
    const { except: _except, exceptOnHost: _onHost, isEarly: _early, isOfService: _service, ...filter } = guard.filter;
    // The requests for excepted paths have routes of their own.
    const except = guard.except.flatMap(({ path, isByRoute: _isByRoute, ...entry }) => (path ? [] : entry));
    const copy = { ...filter, ...(except.length > 0 && { except }) };
    if (!isPolicy(guard) || !isEnvoyFilter(filter)) return testsDecidingAt(filter).length === 0 ? copy : undefined;
    const config = replacePolicyPaths(filter.config, (...test) => mount && testBelow(mount, ...test));
    return config && { ...copy, config };
  });
  const inputs = filtersOfRoute(past).filter((filter) => {
    const { isGuard, writesMetadata, tagsClients, provides } = traitsOf(filter);
    return !isGuard && (writesMetadata ?? tagsClients ?? provides) && !isAmong(filtersOfRoute(own), filter);
  });
  return copies.every((each) => each !== undefined) ? [...(copies.length > 0 ? inputs : []), ...copies] : undefined;
}

/** A policy's test of paths, for the requests that arrive below `mount.sent`. */
function testBelow(mount: Mount, ...[test, denies]: Parameters<PathReplacer>): ReturnType<PathReplacer> {
  const { matchPattern: match, ignoreCase } = test;
  const matching = (regex: string) => create(StringMatcherSchema, byRegex(regex));
  if (match.case === "exact" || match.case === "prefix") {
    const fold = (text: string) => (denies || ignoreCase ? text.toLowerCase() : text);
    const [value, direct] = [fold(match.value), fold(mount.direct)];
    if (match.case === "prefix" && (direct || "/").startsWith(value)) return true;
    if (value === "/" && direct === "") return matching(`${escapeRegex(mount.sent)}/?`);
    const moved = mount.sent + match.value.slice(direct.length);
    return `${value}/`.startsWith(`${direct}/`) && { ...test, matchPattern: { case: match.case, value: moved || "/" } };
  }
  if (match.case === undefined || match.case === "custom") return undefined;
  const regex = regexBelow(
    mount,
    match.case === "safeRegex"
      ? match.value.regex
      : `${ignoreCase ? "(?i)" : ""}.*${escapeRegex(match.value)}${match.case === "contains" ? ".*" : ""}`,
  );
  return typeof regex === "string" ? matching(regex) : regex;
}
