// Puts the routes of a host in order. Before each rule come the steps for those of its requests that a backend may read as
// another rule's, so that no request is taken from a rule that is not concerned.
import type { VirtualHost } from "../core/ir/index.ts";
import {
  anyMethodBut,
  fitsEnvoy,
  leavingPrefix,
  overridingHeaders,
  pathInAnyCase,
  pathPattern,
  skippingParameters,
  wholePathPattern,
} from "../filters/index.ts";
import { createHeaderRemoval, filtersAt, otherMethodsOf, overridden, unjudgedOverrides } from "./overrides.ts";
import { allPaths, coversPaths } from "./paths.ts";
import { createDetours, stepsOfDetours } from "./rewrites.ts";
import { mayHaveGuards } from "./route-guards.ts";
import { isClosedBy, openingsOf, type Rule, type Rules, rulesOf } from "./rules.ts";
import {
  canServeFor,
  disguisedPaths,
  hasSpellings,
  otherCases,
  otherSpellings,
  rivalsOf,
  stepOf,
  takesParameters,
} from "./spellings.ts";
import { alsoMatching, atPaths, byPath, narrowed, type Step, withoutOverride, withQuery } from "./step.ts";

/** A pair of rules costs Envoy a route. Beyond this many for one rule, a single coarser route stands for all. */
const maxPairs = 16;

/** No budget counts these routes. So a namespace that has this many on a host, beyond four for each rule, gets coarser ones. */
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
    const isByMethod = methods.length > 0 || detours.some(({ past, refused }) => refused && past.route.match.method);
    return { detours, methods, removed: removedBy(rule, isByMethod) };
  });

  /** A step, behind those that refuse what its rule must not serve. */
  function serving(stated: Step): readonly Step[] {
    const [rule, own] = [rules.all[stated.index], facts[stated.index]];
    if (stated.refusal || rule === undefined || own === undefined) return [stated];
    const step = { ...stated, removed: new Map([...(stated.removed ?? []), ...own.removed]) };
    return [
      ...unjudgedOverrides(step, filtersAt(rules, rule.route)),
      ...spend(rule, stepsOfDetours(step, rule, own.detours, rules, hasRoom(rule) ? maxAdded / 4 : 0)),
      step,
    ];
  }

  /** Narrows a step to the requests that `taker` would get. */
  function within(taker: Rule, step: Step): readonly Step[] {
    const { match } = taker.route;
    const paths = atPaths(host.ignoresCase ? pathInAnyCase(match.path) : match.path);
    const isNeeded = paths.pattern !== ".*" && fitsEnvoy(paths.pattern);
    return alsoMatching(isNeeded ? narrowed(step, paths) : step, match);
  }

  const refusingOverrides = (step: Step) => overridden({ ...step, refusal: "method-override" }, ".+");

  function bySpelling(guarded: Rule, takers: readonly Rule[]): readonly Step[] {
    const step = otherSpellings(guarded, takers);
    return [...(facts[guarded.index]?.methods.length ? refusingOverrides(step) : []), ...serving(step)];
  }

  /** The other spellings of a guarded prefix stay with `taker` if the rest of their path is open as it is written. */
  function openParts(guarded: Rule, taker: Rule): readonly Step[] {
    const { path } = guarded.route.match;
    if (path.kind !== "prefix" || taker.route.match.path.kind !== "prefix" || taker.route.match.method) return [];
    const head = `(?i:${skippingParameters(pathPattern(path.value))})(?:;[^/?]*)?`;
    const overrides = facts[taker.index]?.methods.length ? withoutOverride : [];
    return openingsOf(taker, guarded, rules, true)
      .filter(({ match }) => coversPaths(path, match.path) && !match.method)
      .slice(0, maxPairs)
      .flatMap(({ match }) => {
        const rest = wholePathPattern({ ...match.path, value: match.path.value.slice(path.value.length) });
        if (!hasRoom(taker) || !fitsEnvoy(head + rest)) return [];
        const narrowing = [byPath(withQuery(head + rest)), byPath(leavingPrefix, true), ...overrides];
        return spend(taker, alsoMatching(narrowed(stepOf(taker), ...narrowing), match)).flatMap(serving);
      });
  }

  function byMethod(taker: Rule): readonly Step[] {
    const { methods = [], removed = new Map() } = facts[taker.index] ?? {};
    if (methods.length > (hasRoom(taker) ? maxPairs : 0))
      return within(taker, anyRequest(taker)).flatMap(refusingOverrides);
    return methods.flatMap(({ guarded, pattern }) => {
      const { method, ...match } = guarded.route.match;
      const own: Step = { ...stepOf(guarded), route: { ...guarded.route, match }, removed };
      const refused: Step = { ...own, refusal: "method-override" };
      const odd = { ...otherSpellings({ ...guarded, route: own.route }, [taker]), refusal: "method-override" } as const;
      // A request must not name a second method, whose guards it would skip.
      const named =
        method && methods.length > 1
          ? overridingHeaders.method.map((header) => ({ header, pattern: anyMethodBut([method]), isNegated: true }))
          : [];
      const steps = [
        ...(canServeFor(guarded, taker) ? [narrowed(own, ...named)] : []),
        ...(hasSpellings(guarded) ? [odd] : []),
        ...(named.length > 0 || !canServeFor(guarded, taker) ? [refused] : []),
      ];
      return steps.flatMap((step) =>
        spend(taker, overridden(step, pattern)).flatMap((each) => within(taker, each).flatMap(serving)),
      );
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
          ...spend(guarded, bySpelling(guarded, [taker])).flatMap((step) => within(taker, step)),
        ]);
  }

  // These stand-ins come last, and before each rule that they close.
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
      ...disguisedPaths(rule, rules),
      ...byMethod(rule),
      ...(yielding.includes(rule) ? [] : [stepOf(rule), ...otherCases(rule, rules)].flatMap(serving)),
    ]),
    ...yielding.map(stepOf),
  ];
}

const anyRequest = ({ index, route }: Rule): Step => ({
  index,
  route: { ...route, match: { path: allPaths, headers: [], queryParams: [] } },
  narrowing: [],
});
