// Some frameworks take the method from `X-HTTP-Method-Override`, or the path from `X-Original-URL`. Legitimate clients
// send the method override, so we keep it, and the request must pass the guards of both methods. We remove the path
// override wherever it could bypass a guard.
import {
  backendsOf,
  type FilterException,
  type Filters,
  filtersOfRoute,
  hasValueConditions,
  isSkippedOnRule,
  matchesByPathAlone,
  namespaceOfDestination,
  type RequestFilter,
  type Route,
  wayOf,
} from "../core/ir/index.ts";
import { escapeRegex } from "../core/lib/index.ts";
import {
  anyMethodBut,
  choosesClients,
  externalAuth,
  fitsEnvoy,
  gatesAnswer,
  headersOf,
  isOf,
  lua,
  normalName,
  overridingHeaders,
  pathPattern,
  shortNameOf,
  traitsOf,
  unambiguousPath,
} from "../filters/index.ts";
import type { Test } from "./conditions/condition.ts";
import { holds } from "./conditions/sample.ts";
import { plainEffectsOf } from "./effects.ts";
import type { MethodTest } from "./rbac.ts";
import { coversPaths, takesAll, withoutSlash } from "./paths.ts";
import { admitsOthers, guardOf, type Guards } from "./route-guards.ts";
import { bypasses, newHostOf, type Opening, type Rule, type Rules, sharesBackend } from "./rules.ts";
import { atPaths, byPath, narrowed, type Step, withQuery } from "./step.ts";
import { testsDecidingAt } from "./verdict.ts";

/** A pattern for the values of an override that name this method. */
export const naming = (method: string): string => `(?i)(?:.*[^a-z])?${method}(?:[^a-z].*)?`;

/** A copy of a step for each header that can override the method. */
export const overridden = (step: Step, pattern: string, headers: readonly string[] = overridingHeaders.method) =>
  headers.map((header) => narrowed(step, { header, pattern }));

/**
 * The rules that guard the requests of `taker` under another method, each with a pattern for the override values that
 * select that method.
 */
export function otherMethodsOf(taker: Rule, { near }: Rules): readonly { guarded: Rule; pattern: string }[] {
  const { method: own, path } = taker.route.match;
  return near(taker).flatMap((guarded, index, all) => {
    const { method, path: its } = guarded.route.match;
    if (method === own || !bypasses(taker, guarded)) return [];
    const preceding = all
      .slice(0, index)
      .filter(({ route: { match } }) => !hasValueConditions(match) && !match.isWidened)
      .filter(({ route: { match } }) => coversPaths(match.path, path) || coversPaths(match.path, its))
      .flatMap((each) => (each === taker || sharesBackend(taker, each) ? [each.route.match.method] : []));
    if (preceding.includes(undefined) || preceding.includes(method)) return [];
    if (method === undefined && guarded.index < taker.index) return [];
    return {
      guarded,
      pattern: method ? naming(method) : anyMethodBut([own, ...preceding].flatMap((each) => each ?? [])),
    };
  });
}

/**
 * The later rules that take all methods of some paths before one of the `guarded` does, and need no guard that `taker`
 * lacks. Only a regex can have the paths of such a rule, since a longer prefix would precede it.
 */
export function openRulesAmong(guarded: readonly Rule[], taker: Rule, { near }: Rules): readonly Rule[] {
  if (taker.route.match.path.kind !== "regex" || guarded.length === 0) return [];
  return near(taker).filter(
    (each) =>
      each.index > taker.index &&
      matchesByPathAlone(each.route.match) &&
      each.route.action.kind === "forward" &&
      each.route.action.rewrite === undefined &&
      sharesBackend(taker, each) &&
      !admitsOthers(taker.guards, each.guards),
  );
}

const methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];

const isDeciding = (filter: RequestFilter): boolean => choosesClients(traitsOf(filter)) && !isSkippedOnRule(filter);

export const asksServer = ({ filter }: RequestFilter) =>
  ["forwardAuth", "externalAuth", "ext_authz"].includes(shortNameOf(filter));

/**
 * Refuses requests with a method override that these filters cannot check. `forwardAuth` can check one: it asks its
 * server about both methods.
 */
export const unjudgedOverrides = (step: Step, filters: Filters): readonly Step[] =>
  filters.filter(isDeciding).flatMap((filter) => {
    const spared = (filter.except ?? []).flatMap(({ path, clients, methods: only, hostnames, routes, unless }) => {
      if (path === undefined || path.kind === "regex" || (clients ?? only ?? hostnames ?? routes ?? unless)) return [];
      const below = String.raw`${pathPattern(withoutSlash(path.value))}(?:${unambiguousPath}|\?.*)?`;
      return path.kind === "exact" ? atPaths(path, true) : byPath(below, true);
    });
    const refusing = (pattern: string, headers?: readonly string[]) =>
      overridden({ ...step, refusal: "method-override" }, pattern, headers).map((each) => narrowed(each, ...spared));
    if (shortNameOf(filter.filter) === "forwardAuth") return [];
    // If the author forwards the header to the authorization server, that server decides.
    const sent = isOf(externalAuth, filter) ? filter.config.requestHeaders : [];
    if (asksServer(filter))
      return refusing(
        ".+",
        overridingHeaders.method.filter((name) => !sent.includes(name)),
      );
    const tests: readonly MethodTest[] =
      plainEffectsOf(filter).methodTests ??
      testsDecidingAt(filter).flatMap((when) => (when.on === "method" ? { when } : []));
    if (tests.length === 0) return [];
    const results = (method: string) => tests.map(({ when }) => holds(when, new Map([["method", [method]]]))).join();
    const likePost = methods.filter((each) => results(each) === results("POST"));
    const paths = tests.flatMap((each) => each.paths?.map(patternOf) ?? ".*").join("|");
    const where = tests.every((each) => each.paths) && !filter.hasSecrets && fitsEnvoy(paths) ? [byPath(paths)] : [];
    const isUnlike = { header: ":method", pattern: likePost.join("|"), isNegated: true };
    return [...refusing(anyMethodBut(likePost)), ...refusing(".+").map((each) => narrowed(each, isUnlike))].map(
      (each) => narrowed(each, ...where),
    );
  });

const patternOf = ({ by, value }: Test): string =>
  by === "regex" ? withQuery(value) : `${escapeRegex(value)}${by === "exact" ? String.raw`(?:\?.*)?` : ".*"}`;

/** The filters of a rule, plus the listener's filters that exempt some routes. */
export const filtersAt = ({ host }: Rules, route: Route): Filters => [
  ...wayOf(host, route).listener.filter(({ exceptOnHost }) => exceptOnHost),
  ...filtersOfRoute(route),
];

/** A `forwardAuth` server gets our own values in the last two headers, so it cannot check the client's values. */
const ofServers = [...overridingHeaders.path, ...overridingHeaders.method, "x-original-uri", "x-original-method"];

/** Explains why a route removes a header although no author has asked for that. */
export const reasonOfRemoval = (name: string): string | undefined =>
  ofServers.includes(normalName(name))
    ? "a backend may take the path or method from it, and so bypass a guard"
    : undefined;

/** Whether the method decides that a request gets this route, and not a fixed response. */
export const isExceptedByMethod = (route: Route | undefined): boolean =>
  route?.skips?.some((gate) => gatesAnswer(gate) && gate.except?.some((entry) => entry.methods)) === true;

export const opensByMethod = ({ match, of }: Opening): boolean => match.method !== undefined || isExceptedByMethod(of);

/** Adds headers that a step removes. Those that override the method stay in their usual spelling, which we check. */
export const removing = (step: Step, names: readonly string[]): Step => ({
  ...step,
  removed: new Map([
    ...(step.removed ?? []),
    ...names.map((name) => [name, overridingHeaders.method.some((each) => each === name)] as const),
  ]),
});

export const headersDecidingIn = (filters: Filters): readonly string[] =>
  filters
    .filter(isDeciding)
    .flatMap((each) =>
      asksServer(each) ? ofServers : testsDecidingAt(each).flatMap(({ on }) => overridingHeaders[on]),
    );

/**
 * Returns a function for the headers that a rule removes. `hasOtherMethods` means that a method override affects route
 * selection.
 */
export function createHeaderRemoval(rules: Rules) {
  const { filters = [] } = rules.host;
  const ofListener = headersDecidingIn(filters.filter(({ except }) => !except?.some(({ isByRoute }) => isByRoute)));
  // A listener's guard that exempts some routes still applies to the paths that no route matches. A catch-all rule of
  // another namespace changes that only if it is exempt too.
  const ofRest = { some: filters.flatMap((each) => (each.except?.some(({ routes }) => routes) ? guardOf(each) : [])) };
  const complete = rules.all.filter(({ route }) => takesAll(route.match));
  const hasRest = ({ route: { origin } }: Rule) =>
    !complete.some(({ route, guards }) => route.origin.namespace === origin.namespace || admitsOthers(guards, ofRest));
  const guarded = rules.all.flatMap((rule) =>
    rule.guards.some.length > 0 ? [...new Set([...rule.destinations, ...rule.named])].map((at) => ({ rule, at })) : [],
  );
  // Most rules of a large host have the same guards, so checking one of them is enough.
  const kindOf = ({ rule, at }: (typeof guarded)[number]) => {
    const { namespace } = rule.route.origin;
    const guards = rule.guards.some.map(({ id, except }) => [id, except]);
    return JSON.stringify([
      namespace,
      (namespaceOfDestination(at) === namespace && rule.named.includes(at)) || at,
      newHostOf(rule),
      guards,
    ]);
  };
  const byNamespace = Map.groupBy(new Map(guarded.map((each) => [kindOf(each), each])).values(), ({ at }) =>
    namespaceOfDestination(at),
  );
  const skipsGuard = (own: Rule) =>
    (admitsOthers(own.guards, ofRest) && hasRest(own)) ||
    own.destinations
      .flatMap((at) => byNamespace.get(namespaceOfDestination(at)) ?? [])
      .some(({ rule }) => admitsOthers(guardsBehind(rule, own), rule.guards) && sharesBackend(own, rule, true));

  return (own: Rule, hasOtherMethods: boolean): readonly string[] =>
    [
      ...(skipsGuard(own) ? overridingHeaders.path : []),
      ...(hasOtherMethods || isExceptedByMethod(own.route) ? overridingHeaders.method : []),
      ...ofListener,
      ...headersDecidingIn(filtersAt(rules, own.route)),
    ].filter((name) => !isSetBy([...filters, ...filtersOfRoute(own.route)], own.route, name));
}

/** The guards of a rule, without its exceptions for paths that an `earlier` rule takes from it. */
function guardsBehind(earlier: Rule, { guards, index }: Rule): Guards {
  if (earlier.index >= index || !guards.all?.some(({ except }) => except.length > 0)) return guards;
  const isReached = ({ path }: FilterException) => path === undefined || !takesAll(earlier.route.match, path);
  return { ...guards, all: guards.all.map((guard) => ({ ...guard, except: guard.except.filter(isReached) })) };
}

/** Whether an author has chosen the header's value. */
const isSetBy = (filters: Filters, route: Route, name: string): boolean =>
  [route, ...backendsOf(route)].some(({ requestHeaders }) =>
    requestHeaders?.set.some((each) => each.name.toLowerCase() === name),
  ) ||
  filters.some(
    (filter) =>
      filter.except === undefined &&
      (isOf(lua, filter)
        ? new RegExp(String.raw`:replace\(\s*["']${name}["']`, "i").test(filter.config.inlineCode)
        : headersOf(filter)?.writes?.includes(name)),
  );
