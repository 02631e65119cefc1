// Decides cheaply, from path and method alone, whether a condition covers the requests of a route match.
import type { RouteMatch } from "../ir/index.ts";
import { literalPrefix } from "../regex/index.ts";
import type { PartTest, RequestCondition } from "./condition.ts";

/** True if it holds for all requests of the match, false for none. Undefined if for some, or if that is unknown. */
export function holdsForMatch(condition: RequestCondition, match: RouteMatch): boolean | undefined {
  if (condition.kind === "test") return testHoldsFor(condition, match);
  if (condition.kind === "not") {
    const inner = holdsForMatch(condition.of, match);
    return inner === undefined ? undefined : !inner;
  }
  const shortCircuitValue = condition.kind === "any";
  const parts = condition.of.map((part) => holdsForMatch(part, match));
  return parts.includes(shortCircuitValue)
    ? shortCircuitValue
    : parts.includes(undefined)
      ? undefined
      : !shortCircuitValue;
}

/** The strings that equal `exact`, or start with `start`. */
type StringSet = { readonly exact?: string; readonly start?: string };

const segmentPrefixSets = (path: string): readonly StringSet[] => [{ exact: path }, { start: `${path}/` }];

function testHoldsFor({ on, by, value }: PartTest, { path, method }: RouteMatch): boolean | undefined {
  if (on === "method") return by === "exact" && method !== undefined ? method === value : undefined;
  if (on !== "path" || (by !== "exact" && by !== "prefix" && by !== "segments")) return undefined;
  const testedPaths =
    by === "segments" ? segmentPrefixSets(value) : [by === "exact" ? { exact: value } : { start: value }];
  const matchedPaths = {
    exact: () => [{ exact: path.value }],
    prefix: () => (path.value === "/" ? [{ start: "/" }] : segmentPrefixSets(path.value)),
    regex: () => [{ start: literalPrefix(path.value) || "/" }],
  }[path.kind]();
  if (matchedPaths.every((matchedSet) => testedPaths.some((testedSet) => isSuperset(testedSet, matchedSet))))
    return true;
  return matchedPaths.some((matchedSet) =>
    testedPaths.some((testedSet) => isSuperset(testedSet, matchedSet) || isSuperset(matchedSet, testedSet)),
  )
    ? undefined
    : false;
}

const isSuperset = (outer: StringSet, { exact, start }: StringSet): boolean =>
  outer.start === undefined ? exact === outer.exact : (exact ?? start ?? "").startsWith(outer.start);
