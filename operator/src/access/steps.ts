// Puts the routes of a host in order. Some requests of a rule may be interpreted by a backend as another rule's. The
// steps for those come directly before that rule, so that they take no request from an unrelated rule.
import type { RequestFilter, VirtualHost } from "../core/ir/index.ts";
import { deepEqual } from "../core/lib/index.ts";
import {
  anyMethodBut,
  anyParameters,
  fitsEnvoy,
  leavingPrefix,
  overridingHeaders,
  pathInAnyCase,
  pathPattern,
  skippingParameters,
  wholePathPattern,
} from "../filters/index.ts";
import {
  createHeaderRemoval,
  filtersAt,
  openRulesAmong,
  opensByMethod,
  otherMethodsOf,
  overridden,
  removing,
  unjudgedOverrides,
} from "./overrides.ts";
import { allPaths, coversPaths, literalOf } from "./paths.ts";
import { createDetours, stepsOfDetours } from "./rewrites.ts";
import { mayHaveGuards } from "./route-guards.ts";
import { bypasses, isClosedBy, type Opening, openingsOf, type Rule, type Rules, rulesOf } from "./rules.ts";
import {
  canServeFor,
  disguisesAs,
  hasSpellings,
  otherCases,
  otherSpellings,
  rivalsOf,
  spellingsOf,
  takesParameters,
  whereSkipped,
  withOwnParameters,
} from "./spellings.ts";
import {
  alsoMatching,
  atPaths,
  byPath,
  narrowed,
  staysWithin,
  type Step,
  stepOf,
  withoutOverride,
  withQuery,
} from "./step.ts";

/** A pair of rules costs Envoy a route. Beyond this many for one rule, a single coarser route replaces them all. */
const maxPairs = 16;

/**
 * No budget counts these extra routes. So once a namespace has this many on a host, in addition to four for each rule,
 * it gets coarser ones.
 */
const maxAdded = 1_024;

function createAllowances({ all }: Rules) {
  const left = new Map<string, number>();
  const change = ({ route: { origin } }: Rule, by: number) =>
    left.set(origin.namespace, (left.get(origin.namespace) ?? maxAdded) + by);
  for (const rule of all) change(rule, 4);
  return {
    hasRoom: ({ route }: Rule) => (left.get(route.origin.namespace) ?? 0) > 0,
    spend: (rule: Rule, steps: readonly Step[]): readonly Step[] => {
      change(rule, -steps.length);
      return steps;
    },
  };
}

export function stepsOf(host: VirtualHost): readonly Step[] {
  const { routes, filters = [] } = host;
  if (filters.length === 0 && !host.ignoresCase && !routes.some(mayHaveGuards))
    return routes.map((route, index) => ({ index, route, narrowing: [] }));
  const rules = rulesOf(host);
  const [detoursOf, removedBy, hasMethods] = [
    createDetours(rules),
    createHeaderRemoval(rules),
    routes.some(({ match }) => match.method),
  ];
  const { hasRoom, spend } = createAllowances(rules);
  const facts = rules.all.map((rule) => {
    if (rule.route.action.kind !== "forward") return undefined;
    const [detours, methods] = [detoursOf(rule), hasMethods ? otherMethodsOf(rule, rules) : []];
    const isByMethod =
      methods.length > 0 ||
      detours.some(
        ({ past, paths, openings = [] }) =>
          paths && [{ match: past.route.match, of: past.route }, ...openings].some(opensByMethod),
      );
    return { detours, methods, removed: removedBy(rule, isByMethod) };
  });

  /** A step, preceded by the steps that refuse what its rule must not serve. */
  function serving(stated: Step): readonly Step[] {
    const [rule, own] = [rules.all[stated.index], facts[stated.index]];
    if (stated.refusal || rule === undefined || own === undefined) return [stated];
    const step = removing(stated, own.removed);
    return [
      ...unjudgedOverrides(step, filtersAt(rules, rule.route)),
      ...spend(rule, stepsOfDetours(step, rule, own.detours, hasRoom(rule) ? maxAdded / 4 : 0)),
      step,
    ];
  }

  /** Narrows a step to the requests that `taker` would get. */
  function within(taker: Rule, step: Step): readonly Step[] {
    const { match } = taker.route;
    const paths = atPaths(host.ignoresCase ? pathInAnyCase(match.path) : match.path);
    const isNeeded = paths.pattern !== ".*" && fitsEnvoy(paths.pattern);
    // A request gets its marks from the route that it matches first. So a fixed response must take it while it has none,
    // or it would use the exception of the taker's route.
    const comesFirst = step.route.action.kind === "respond" && taker.route.skips?.some(exceptsRoutes);
    return alsoMatching(isNeeded ? narrowed(step, paths) : step, comesFirst ? { ...match, marks: [] } : match);
  }

  const refusingOverrides = (step: Step, pattern = ".+") =>
    overridden({ ...step, refusal: "method-override" }, pattern);

  function bySpelling(guarded: Rule, takers: readonly Rule[]): readonly Step[] {
    const step = otherSpellings(guarded, takers);
    const { methods = [] } = facts[guarded.index] ?? {};
    const refusals =
      methods.length > maxPairs / 4
        ? refusingOverrides(step)
        : methods.flatMap(({ guarded: other, pattern }) =>
            refusingOverrides(narrowed(step, byPath(spellingsOf(other) ?? ".*")), pattern),
          );
    return [...refusals, ...serving(step)];
  }

  /** Variants of a guarded rule's path still go to `taker` if the rest of the path, or the method, is unguarded. */
  function openParts(guarded: Rule, taker: Rule): readonly Step[] {
    const { path } = guarded.route.match;
    const mount = path.kind === "regex" ? literalOf(path).replace(/\/[^/]*$/, "") : path.value;
    const head = `(?i:${skippingParameters(pathPattern(mount))})(?:;[^/?]*)?`;
    const isNested = rivalsOf(guarded, rules).some((each) => each.index < taker.index && bypasses(taker, each));
    function patternOf({ match: { path: open }, of }: Opening): string | undefined {
      // Below a wider guarded rule, a case-sensitive backend treats a path in another case as a page of that wider
      // rule.
      if (deepEqual(path, open)) return of && isNested ? undefined : spellingsOf(guarded);
      if (path.kind === "exact") return undefined;
      const ofRule = of && open.kind === "exact" ? `|${withOwnParameters(open.value)}` : "";
      if (mount === "" || !coversPaths({ kind: "prefix", value: mount }, open))
        return open.kind === "exact" ? withQuery(skippingParameters(pathPattern(open.value))) + ofRule : undefined;
      return withQuery(head + wholePathPattern({ ...open, value: open.value.slice(mount.length) })) + ofRule;
    }
    // Guards that check no clients, such as rate limits and body limits, matter only for path parameters, and a regex
    // may match a path only because of its parameters.
    const ofParameters = taker.route.match.path.kind === "prefix" ? openingsOf(taker, guarded, rules, true) : [];
    const ofCase = openingsOf(taker, guarded, rules).filter(
      (one) => !ofParameters.some((each) => deepEqual(each.match, one.match)),
    );
    return [...ofParameters, ...ofCase].slice(0, maxPairs).flatMap((opening) => {
      const [pattern, spellings] = [patternOf(opening), spellingsOf(guarded)];
      if (pattern === undefined || spellings === undefined || !hasRoom(taker) || !fitsEnvoy(pattern)) return [];
      const narrowing = [
        byPath(pattern),
        ...(path.kind === "regex" && pattern !== spellings ? [byPath(spellings)] : []),
        byPath(leavingPrefix, true),
        ...(ofCase.includes(opening) ? [byPath(anyParameters, true)] : []),
        ...((opening.match.method ?? guarded.route.match.method ?? facts[taker.index]?.methods.length)
          ? withoutOverride()
          : []),
      ];
      const removed = opensByMethod(opening) || guarded.route.match.method ? overridingHeaders.method : [];
      // An unguarded subset must not capture the requests of a later guarded rule.
      const steps = alsoMatching(narrowed(removing(stepOf(taker), removed), ...narrowing), guarded.route.match);
      return spend(
        taker,
        steps.flatMap((step) => alsoMatching(step, opening.match)),
      ).flatMap(serving);
    });
  }

  /**
   * If a backend may interpret a path as belonging only to a later guarded rule, an unguarded regex leaves that path to
   * this rule.
   */
  function byDisguise(taker: Rule): readonly Step[] {
    const { path } = taker.route.match;
    const rivals = path.kind === "regex" ? rivalsOf(taker, rules).filter((each) => takesParameters(taker, each)) : [];
    if (rivals.length === 0) return [];
    const steps: readonly Step[] =
      rivals.length > (hasRoom(taker) && fitsEnvoy(atPaths(pathInAnyCase(path)).pattern) ? maxPairs : 0)
        ? [{ ...stepOf(taker), refusal: "ambiguous-path" }]
        : rivals.flatMap((guarded) => bySpelling(guarded, [taker])).flatMap((step) => within(taker, step));
    const disguises = disguisesAs(path.value);
    return spend(
      taker,
      steps.flatMap((step) => disguises.map((tests) => narrowed(step, ...tests))),
    );
  }

  function byMethod(taker: Rule): readonly Step[] {
    const { methods = [], removed = [] } = facts[taker.index] ?? {};
    if (methods.length > (hasRoom(taker) ? maxPairs : 0))
      return within(taker, anyRequest(taker)).flatMap((step) => refusingOverrides(step));
    const open = openRulesAmong(
      methods.map(({ guarded }) => guarded),
      taker,
      rules,
    ).slice(0, maxPairs);
    return methods.flatMap(({ guarded, pattern }, at) => {
      const staying = open
        .filter(({ index }) => index < guarded.index && index > (methods[at - 1]?.guarded.index ?? -1))
        .map(({ route: { match } }) => narrowed(stepOf(taker), atPaths(match.path), staysWithin(match.path)));
      const { method, ...match } = guarded.route.match;
      const own: Step = removing({ ...stepOf(guarded), route: { ...guarded.route, match } }, removed);
      const refused: Step = { ...own, refusal: "method-override" };
      const odd = { ...otherSpellings({ ...guarded, route: own.route }, [taker]), refusal: "method-override" } as const;
      // A request must not name a second method, whose guards it would bypass.
      const named = method && methods.length > 1 ? withoutOverride(anyMethodBut([method])) : [];
      const steps = [
        ...(canServeFor(guarded, taker) ? [narrowed(own, ...named)] : []),
        ...(hasSpellings(guarded) ? [odd] : []),
        ...(named.length > 0 || !canServeFor(guarded, taker) ? [refused] : []),
      ];
      const overriding = steps.flatMap((step) => spend(taker, overridden(step, pattern)));
      return [...spend(taker, staying), ...overriding.flatMap((each) => within(taker, each))].flatMap(serving);
    });
  }

  const before = rules.all.map((): (readonly Step[])[] => []);
  const crowded = new Set<Rule>();
  for (const guarded of rules.all.toReversed()) {
    if (guarded.guards.some.length === 0 || !hasSpellings(guarded)) continue;
    const takers = rivalsOf(guarded, rules).filter((taker) => takesParameters(taker, guarded));
    // The coarser route of a later rule would otherwise come first.
    if (takers.length > (hasRoom(guarded) ? maxPairs : 1) || takers.some((taker) => crowded.has(taker))) {
      crowded.add(guarded);
      before[takers[0]?.index ?? 0]?.unshift(bySpelling(guarded, takers));
    } else
      for (const taker of takers)
        before[taker.index]?.unshift([
          ...openParts(guarded, taker),
          ...spend(guarded, bySpelling(guarded, [taker])).flatMap((step) =>
            within(taker, narrowed(step, ...whereSkipped(taker, guarded))),
          ),
        ]);
  }

  // These fail-closed replacements come last, and also before each rule that they must block.
  const yielding = rules.all.filter(
    (own) => own.route.match.isWidened && rivalsOf(own, rules).some((each) => !isClosedBy(each, own)),
  );
  function closedBy(taker: Rule): readonly Step[] {
    const broken =
      yielding.length === 0 || taker.route.action.kind !== "forward"
        ? []
        : rules
            .near(taker)
            .filter((own) => own.index < taker.index && yielding.includes(own) && isClosedBy(taker, own));
    return (
      broken.length > (hasRoom(taker) ? maxPairs : 1) ? broken.slice(0, 1).map(anyRequest) : broken.map(stepOf)
    ).flatMap((step) => spend(taker, within(taker, step)));
  }

  const ofAll = filters.filter(({ except }) => !except?.some(({ isByRoute }) => isByRoute));
  return [
    ...rules.all.slice(0, 1).flatMap((rule) => unjudgedOverrides(anyRequest(rule), ofAll)),
    ...rules.all.flatMap((rule) => [
      ...closedBy(rule),
      ...(before[rule.index] ?? []).flat(),
      ...byDisguise(rule),
      ...byMethod(rule),
      ...(yielding.includes(rule) ? [] : [stepOf(rule), ...otherCases(rule, rules)].flatMap(serving)),
    ]),
    ...yielding.map(stepOf),
  ];
}

const exceptsRoutes = ({ except = [] }: RequestFilter): boolean => except.some(({ routes }) => routes);

const anyRequest = ({ index, route }: Rule): Step => ({
  index,
  route: { ...route, match: { path: allPaths, headers: [], queryParams: [] } },
  narrowing: [],
});
