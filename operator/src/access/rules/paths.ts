// Compares the path matches of routes (prefix, exact or regex) by their text: whether they cover or overlap each other.
import { matchesByPathAlone, type PathMatch, type RouteMatch } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { literalPrefix } from "../../core/regex/index.ts";
import { acceptsValue, conditionOfPath } from "../../core/conditions/index.ts";

export const allPaths: PathMatch = { kind: "prefix", value: "/" };

export const withoutTrailingSlash = (prefix: string): string => prefix.replace(/\/$/, "");

/** Rules and backends may match paths case-insensitively. */
export const lowerCaseMatch = (path: PathMatch): PathMatch => ({ ...path, value: path.value.toLowerCase() });

/** Whether `outer` is sure to match all paths that `inner` matches. */
export function coversPaths(outer: PathMatch, inner: PathMatch): boolean {
  if (outer.kind !== "prefix") return deepEqual(outer, inner);
  return outer.value === "/" || (inner.kind !== "regex" && `${inner.value}/`.startsWith(`${outer.value}/`));
}

export const matchesPath = (match: PathMatch, path: string): boolean => acceptsValue(conditionOfPath(match), path);

/** Whether a match is sure to match all requests for these paths. */
export const matchesAllRequests = (match: RouteMatch, paths: PathMatch = allPaths): boolean =>
  matchesByPathAlone(match) && coversPaths(match.path, paths);

export const acmeChallengePath = "/.well-known/acme-challenge";

export const isForAcmeChallenges = ({ match }: { readonly match: RouteMatch }): boolean =>
  coversPaths({ kind: "prefix", value: acmeChallengePath }, match.path);

/** Whether some path may match both. */
export const pathsOverlap = (left: PathMatch | undefined, right: PathMatch): boolean =>
  left === undefined ||
  [left.kind, right.kind].includes("regex") ||
  coversPaths(left, right) ||
  coversPaths(right, left);

/** The literal prefix of a match's paths, in the case in which it is written. */
export const literalPrefixOf = ({ kind, value }: { readonly kind: string; readonly value: string }): string =>
  kind === "regex" ? literalPrefix(value.replace("(?i)", "")) : value;

/** Whether a path of this match may start with `text`, case-insensitively. No path of the prefix `/de` starts with `/debug`. */
export function mayStartWith(match: PathMatch, text: string): boolean {
  const [literal, start] = [literalPrefixOf(match).toLowerCase(), text.toLowerCase()];
  if (!start.startsWith(literal)) return literal.startsWith(start);
  return match.kind === "regex" || literal.endsWith("/") || !/^[\w-]/.test(start.slice(literal.length));
}

/** The common prefix of all paths of a match, after a slash is appended to each. */
export const commonPathPrefix = ({ kind, value }: PathMatch): string =>
  kind === "regex" ? literalPrefix(value) : value === "/" && kind === "prefix" ? value : `${value}/`;

/** Returns a lookup of the items whose paths may overlap an item's, in any case, without comparing all pairs. */
export function indexByPathPrefix<T extends { readonly start: string; readonly index: number }>(all: readonly T[]) {
  const byStart = Map.groupBy(all, ({ start }) => start.toLowerCase());
  const overlaps = new Map<string, string[]>();
  let prefixes: string[] = [];
  // In sorted order, all strings with a given prefix directly follow that prefix.
  for (const text of [...byStart.keys()].toSorted()) {
    prefixes = prefixes.filter((prefix) => text.startsWith(prefix));
    for (const prefix of prefixes) overlaps.get(prefix)?.push(text);
    prefixes.push(text);
    overlaps.set(text, [...prefixes]);
  }
  return ({ start }: T): readonly T[] =>
    (overlaps.get(start.toLowerCase()) ?? [])
      .flatMap((each) => byStart.get(each) ?? [])
      .toSorted((left, right) => left.index - right.index);
}
