// Computes the overlap between the paths that one rule's rewrite produces and the paths that another rule sends to the
// same backend. For example, a rule that rewrites `/de` to `/` reaches the paths of the rule `/admin` through
// `/de/admin`, and so could bypass that rule's auth filters. The other rule is therefore called `guarded`.
import { type PathChange, pathChangeOf, type PathMatch, type Route } from "../../core/ir/index.ts";
import { deepEqual } from "../../core/lib/index.ts";
import { parseRegex } from "../../core/regex/index.ts";
import {
  caseInsensitivePathMatch,
  caseInsensitivePattern,
  isUnambiguousPath,
  pathPattern,
  patternIgnoringParameters,
} from "../../filters/index.ts";
import {
  all,
  conditionOfPath,
  hostRequestSpace,
  not,
  type RequestCondition,
  tryFindRequest,
} from "../../core/conditions/index.ts";
import { coversPaths, literalPrefixOf, lowerCaseMatch, pathsOverlap, withoutTrailingSlash } from "../rules/paths.ts";
import { clientPathsRewrittenTo, isExactRewrite, pathsAtBackend } from "./paths.ts";

export const backendPathsOf = (route: Route) => pathsAtBackend(route.match.path, pathChangeOf(route));

export type RewriteOverlap = {
  /**
   * Which paths of a guarded `/api` a rule reaches:
   * - `some`: it rewrites to `/`, so some of its requests get there.
   * - `whole`: it rewrites to `/api`, so it serves exactly the same paths.
   * - `part`: it rewrites to `/api/hooks`, so all its requests go to a part of them.
   * - `unknown`: it has a regex that we cannot follow.
   */
  readonly kind: "none" | "some" | "whole" | "part" | "unknown";
  /**
   * The paths that a client must send to get there: `pattern` is a regex for them in any case and with any path
   * parameters, `usual` matches their ordinary spelling, and `example` is one of them.
   */
  readonly paths?: { readonly pattern: string; readonly usual: PathMatch; readonly example: string } | undefined;
};

export function rewriteOverlapOf(rewriting: Route, guarded: Route): RewriteOverlap {
  const [{ path }, rewrite, rewrittenPaths, guardedPaths] = [
    rewriting.match,
    pathChangeOf(rewriting),
    backendPathsOf(rewriting),
    backendPathsOf(guarded),
  ];
  if (rewrite === undefined || deepEqual([path, rewrite], [guarded.match.path, pathChangeOf(guarded)]))
    return { kind: "none" };
  // Envoy does not normalize a rewritten path, so a backend may read `/public/..` as `/`.
  const [start = ""] = rewrite.kind === "regex" ? rewrite.substitution.split("\\") : [rewrite.value];
  if (guardedPaths === undefined || !isUnambiguousPath(start)) return { kind: "unknown" };
  const lowerCaseRewrittenPaths = lowerCaseMatch(
    rewrittenPaths ?? { kind: "prefix", value: start.replace(/\/[^/]*$/, "") || "/" },
  );
  if (isExactRewrite(path, rewrite) && !pathsOverlap(lowerCaseRewrittenPaths, lowerCaseMatch(guardedPaths)))
    return { kind: "none" };
  const overlap = overlapWithPaths(guardedPaths, path, rewrite);
  if (overlap.kind === "unknown" && guardedPaths.kind === "regex") return overlapWithRegex(guardedPaths, path, rewrite);
  if (overlap.kind !== "part" && !coversPaths(lowerCaseMatch(guardedPaths), lowerCaseRewrittenPaths)) return overlap;
  if (lowerCaseRewrittenPaths.kind !== "prefix" || !coversPaths(lowerCaseRewrittenPaths, lowerCaseMatch(guardedPaths)))
    return { kind: "part" };
  const paths = { pattern: ".*", usual: path, example: path.value };
  return rewrittenPaths && path.kind === "prefix" ? { kind: "whole", paths } : { kind: "unknown" };
}

export function overlapWithPaths(guardedPaths: PathMatch, path: PathMatch, rewrite: PathChange): RewriteOverlap {
  const clientPaths = clientPathsRewrittenTo(guardedPaths, path, rewrite);
  if (clientPaths.kind !== "some") return { kind: clientPaths.kind === "all" ? "part" : clientPaths.kind };
  const pattern = patternIgnoringParameters(caseInsensitivePattern(clientPaths.pattern));
  const rest = literalPrefixOf(guardedPaths).slice(pathsAtBackend(path, rewrite)?.value.length);
  const example = withoutTrailingSlash(`${literalPrefixOf(path)}/${rest}`.replaceAll(/\/+/g, "/")) || "/";
  const usual = { ...guardedPaths, value: guardedPaths.kind === "regex" ? clientPaths.pattern : example };
  return pattern ? { kind: "some", paths: { pattern, usual, example } } : { kind: "unknown" };
}

/**
 * Computes the overlap if the guarded paths are a regex. The text of one such as `/(api|dav)/.*` does not show what it
 * matches below `/api/hooks`, so we search for a request that matches both.
 */
function overlapWithRegex(guardedPaths: PathMatch, path: PathMatch, rewrite: PathChange): RewriteOverlap {
  const rewrittenPaths = pathsAtBackend(path, rewrite);
  if (!rewrittenPaths || !isExactRewrite(path, rewrite) || parseRegex(guardedPaths.value).kind === "invalid")
    return { kind: "unknown" };
  const [space, guarded] = [hostRequestSpace(100_000), conditionOfPath(caseInsensitivePathMatch(guardedPaths))];
  const noRewrittenPathMatches = (...parts: readonly RequestCondition[]) =>
    tryFindRequest(all([conditionOfPath(rewrittenPaths), ...parts]), space) === "none";
  if (noRewrittenPathMatches(guarded)) return { kind: "none" };
  if (noRewrittenPathMatches(not(guarded))) return { kind: "part" };
  // The regex may constrain only the suffix, as `/.*\.php` does.
  const suffixPattern = guardedPaths.value.replace(/^.*?(?=\/?\.[*+])/, "");
  const start = suffixPattern.startsWith("/") ? withoutTrailingSlash(rewrittenPaths.value) : rewrittenPaths.value;
  const suffixMatch = { ...guardedPaths, value: pathPattern(start) + suffixPattern };
  const dependsOnlyOnSuffix =
    parseRegex(suffixMatch.value).kind !== "invalid" &&
    noRewrittenPathMatches(guarded, not(conditionOfPath(caseInsensitivePathMatch(suffixMatch))));
  return { ...(dependsOnlyOnSuffix && overlapWithPaths(suffixMatch, path, rewrite)), kind: "unknown" };
}
