// Models, for `diff`, the requests to which Envoy adds no backend credential: xds/upstream-filters/credentials.ts
import { pathChangeOf, type PathMatch, type RequestFilter, type Route } from "../../core/ir/index.ts";
import { type EffectCase, pathsLeadingTo } from "../../access/index.ts";
import {
  ambiguousPathsPattern,
  inAnyCase,
  overridingHeadersOf,
  pathInAnyCase,
  unambiguousPath,
} from "../../filters/index.ts";
import { echoedMethods, isByPath } from "../../xds/index.ts";
import { all, always, any, never, not, type RequestCondition, test } from "./condition.ts";
import type { ComparedFilter } from "./filters.ts";
import { conditionOfPath } from "./matchers.ts";

/** The requests of a route that its backend gets with one of these paths. */
function arrivingAt(path: PathMatch, route: Route): RequestCondition {
  const change = pathChangeOf(route);
  if (change === undefined) return conditionOfPath(pathInAnyCase(path));
  const leading = pathsLeadingTo(path, route.match.path, change);
  if (leading.kind === "some") return test("path", "regex", inAnyCase(leading.pattern));
  return leading.kind === "all" ? always : never;
}

/** Adds the case in which the filter is skipped. The second argument is the filter as the cluster has it. */
export function withCredentialSkips(
  described: ComparedFilter,
  { except = [] }: RequestFilter,
  route: Route,
): ComparedFilter {
  const when = any([
    test("method", "regex", echoedMethods),
    ...(except.some(({ path }) => path)
      ? [all([not(test("path", "regex", unambiguousPath)), test("path", "regex", ambiguousPathsPattern(except))])]
      : []),
    ...except
      .filter(isByPath)
      .map(({ path, methods }) =>
        all([
          path ? arrivingAt(path, route) : always,
          methods ? any(methods.map((each) => test("method", "exact", each))) : always,
        ]),
      ),
    ...overridingHeadersOf(except).map((name) => test(`header ${name}`, "regex", ".+")),
  ]);
  const skip: EffectCase = { when, shown: always, effect: "skipped", isUnusual: when !== always };
  return { ...described, cases: described.cases.toSpliced(-1, 0, skip) };
}
