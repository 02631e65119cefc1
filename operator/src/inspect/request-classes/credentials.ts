// Models, for `diff`, the requests to which Envoy adds no backend credential: xds/upstream-filters/credentials.ts
import { pathChangeOf, type PathMatch, type RequestFilter, type Route } from "../../core/ir/index.ts";
import { clientPathsRewrittenTo, type EffectCase } from "../../access/index.ts";
import {
  ambiguousPathsPattern,
  caseInsensitivePathMatch,
  caseInsensitivePattern,
  overridingHeadersOf,
  unambiguousPathPattern,
} from "../../filters/index.ts";
import { echoedMethods, isPathException } from "../../xds/index.ts";
import { all, always, any, never, not, type RequestCondition, test } from "./condition.ts";
import type { ComparedFilter } from "./filters.ts";
import { conditionOfPath } from "./matchers.ts";

/** The requests of a route that its backend gets with one of these paths. */
function requestsForwardedToPath(path: PathMatch, route: Route): RequestCondition {
  const change = pathChangeOf(route);
  if (change === undefined) return conditionOfPath(caseInsensitivePathMatch(path));
  const sourcePaths = clientPathsRewrittenTo(path, route.match.path, change);
  if (sourcePaths.kind === "some") return test("path", "regex", caseInsensitivePattern(sourcePaths.pattern));
  return sourcePaths.kind === "all" ? always : never;
}

/**
 * Returns the compared filter with one more case: the requests for which Envoy skips the credential. The second
 * argument is the filter as the cluster has it.
 */
export function withCredentialSkips(
  comparedFilter: ComparedFilter,
  { except = [] }: RequestFilter,
  route: Route,
): ComparedFilter {
  const when = any([
    test("method", "regex", echoedMethods),
    ...(except.some(({ path }) => path)
      ? [
          all([
            not(test("path", "regex", unambiguousPathPattern)),
            test("path", "regex", ambiguousPathsPattern(except)),
          ]),
        ]
      : []),
    ...except
      .filter(isPathException)
      .map(({ path, methods }) =>
        all([
          path ? requestsForwardedToPath(path, route) : always,
          methods ? any(methods.map((each) => test("method", "exact", each))) : always,
        ]),
      ),
    ...overridingHeadersOf(except).map((name) => test(`header ${name}`, "regex", ".+")),
  ]);
  const skip: EffectCase = { when, shown: always, effect: "skipped", isUnusual: when !== always };
  return { ...comparedFilter, cases: comparedFilter.cases.toSpliced(-1, 0, skip) };
}
