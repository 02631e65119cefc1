// Finds which paths of another rule, at the same backend, one rule's path rewrite can reach. That other rule is called
// `guarded`, since it has auth filters that the rewrite could bypass.
import { type PathChange, pathChangeOf, type PathMatch, type Route } from "../../core/ir/index.ts";
import { deepEqual, parseRegex } from "../../core/lib/index.ts";
import { ignoringParameters, inAnyCase, isUnambiguousPath, pathInAnyCase, pathPattern } from "../../filters/index.ts";
import {
  all,
  conditionOfPath,
  hostRequestSpace,
  not,
  type RequestCondition,
  tryFindRequest,
} from "../../core/conditions/index.ts";
import { coversPaths, literalPrefixOf, lowerCaseMatch, pathsOverlap, withoutSlash } from "../rules/paths.ts";
import { isExactRewrite, pathsAtBackend, pathsLeadingTo } from "./paths.ts";

export const backendPathsOf = (route: Route) => pathsAtBackend(route.match.path, pathChangeOf(route));

export type RewriteReach = {
  /**
   * Which paths of a guarded `/api` a rule reaches:
   * - `some`: it rewrites to `/`, so some of its requests get there.
   * - `whole`: it rewrites to `/api`, so it serves exactly the same paths.
   * - `part`: it rewrites to `/api/hooks`, so all its requests go to a part of them.
   * - `unknown`: it has a regex that we cannot follow.
   */
  readonly kind: "none" | "some" | "whole" | "part" | "unknown";
  /** The paths that a client sends: a pattern for all their variants, the usual form, and one of them. */
  readonly paths?: { readonly pattern: string; readonly usual: PathMatch; readonly example: string } | undefined;
};

export function rewriteReachOf(own: Route, guarded: Route): RewriteReach {
  const [{ path }, change, result, target] = [
    own.match,
    pathChangeOf(own),
    backendPathsOf(own),
    backendPathsOf(guarded),
  ];
  if (change === undefined || deepEqual([path, change], [guarded.match.path, pathChangeOf(guarded)]))
    return { kind: "none" };
  // Envoy does not normalize a rewritten path, so a backend may read `/public/..` as `/`.
  const [start = ""] = change.kind === "regex" ? change.substitution.split("\\") : [change.value];
  if (target === undefined || !isUnambiguousPath(start)) return { kind: "unknown" };
  const reach = lowerCaseMatch(result ?? { kind: "prefix", value: start.replace(/\/[^/]*$/, "") || "/" });
  if (isExactRewrite(path, change) && !pathsOverlap(reach, lowerCaseMatch(target))) return { kind: "none" };
  const reached = reachOfPaths(target, path, change);
  if (reached.kind === "unknown" && target.kind === "regex") return reachOfRegex(target, path, change);
  if (reached.kind !== "part" && !coversPaths(lowerCaseMatch(target), reach)) return reached;
  if (reach.kind !== "prefix" || !coversPaths(reach, lowerCaseMatch(target))) return { kind: "part" };
  const paths = { pattern: ".*", usual: path, example: path.value };
  return result && path.kind === "prefix" ? { kind: "whole", paths } : { kind: "unknown" };
}

export function reachOfPaths(target: PathMatch, path: PathMatch, change: PathChange): RewriteReach {
  const sent = pathsLeadingTo(target, path, change);
  if (sent.kind !== "some") return { kind: sent.kind === "all" ? "part" : sent.kind };
  const pattern = ignoringParameters(inAnyCase(sent.pattern));
  const rest = literalPrefixOf(target).slice(pathsAtBackend(path, change)?.value.length);
  const example = withoutSlash(`${literalPrefixOf(path)}/${rest}`.replaceAll(/\/+/g, "/")) || "/";
  const usual = { ...target, value: target.kind === "regex" ? sent.pattern : example };
  return pattern ? { kind: "some", paths: { pattern, usual, example } } : { kind: "unknown" };
}

/** The text of a regex such as `/(api|dav)/.*` does not show what it matches below `/api/hooks`, so we search. */
function reachOfRegex(target: PathMatch, path: PathMatch, change: PathChange): RewriteReach {
  const result = pathsAtBackend(path, change);
  if (!result || !isExactRewrite(path, change) || parseRegex(target.value).kind === "invalid")
    return { kind: "unknown" };
  const [space, guarded] = [hostRequestSpace(100_000), conditionOfPath(pathInAnyCase(target))];
  const isEmpty = (...parts: readonly RequestCondition[]) =>
    tryFindRequest(all([conditionOfPath(result), ...parts]), space) === "none";
  if (isEmpty(guarded)) return { kind: "none" };
  if (isEmpty(not(guarded))) return { kind: "part" };
  // The regex may constrain only the suffix, as `/.*\.php` does.
  const tail = target.value.replace(/^.*?(?=\/?\.[*+])/, "");
  const start = tail.startsWith("/") ? withoutSlash(result.value) : result.value;
  const ending = { ...target, value: pathPattern(start) + tail };
  const isEnding =
    parseRegex(ending.value).kind !== "invalid" && isEmpty(guarded, not(conditionOfPath(pathInAnyCase(ending))));
  return { ...(isEnding && reachOfPaths(ending, path, change)), kind: "unknown" };
}
