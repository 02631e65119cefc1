// Decides cheaply, from path and method alone, whether a condition covers the requests of a route match.
import type { RouteMatch } from "../ir/index.ts";
import { literalPrefix } from "../lib/index.ts";
import type { PartTest, RequestCondition } from "./condition.ts";

/** True if it holds for all requests of the match, false for none. Undefined if for some, or if that is unknown. */
export function holdsForMatch(condition: RequestCondition, match: RouteMatch): boolean | undefined {
  if (condition.kind === "test") return testHoldsFor(condition, match);
  if (condition.kind === "not") {
    const inner = holdsForMatch(condition.of, match);
    return inner === undefined ? undefined : !inner;
  }
  const decisive = condition.kind === "any";
  const parts = condition.of.map((part) => holdsForMatch(part, match));
  return parts.includes(decisive) ? decisive : parts.includes(undefined) ? undefined : !decisive;
}

/** The strings that equal `exact`, or start with `start`. */
type StringSet = { readonly exact?: string; readonly start?: string };

const segments = (path: string): readonly StringSet[] => [{ exact: path }, { start: `${path}/` }];

function testHoldsFor({ on, by, value }: PartTest, { path, method }: RouteMatch): boolean | undefined {
  if (on === "method") return by === "exact" && method !== undefined ? method === value : undefined;
  if (on !== "path" || (by !== "exact" && by !== "prefix" && by !== "segments")) return undefined;
  const wanted = by === "segments" ? segments(value) : [by === "exact" ? { exact: value } : { start: value }];
  const matched = {
    exact: () => [{ exact: path.value }],
    prefix: () => (path.value === "/" ? [{ start: "/" }] : segments(path.value)),
    regex: () => [{ start: literalPrefix(path.value) || "/" }],
  }[path.kind]();
  if (matched.every((own) => wanted.some((other) => includes(other, own)))) return true;
  return matched.some((own) => wanted.some((other) => includes(other, own) || includes(own, other)))
    ? undefined
    : false;
}

const includes = (outer: StringSet, { exact, start }: StringSet): boolean =>
  outer.start === undefined ? exact === outer.exact : (exact ?? start ?? "").startsWith(outer.start);
