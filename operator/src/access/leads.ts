// Finds which paths of another rule, at the same backend, one rule's rewrite can reach.
import { type PathChange, pathChangeOf, type PathMatch, type Route } from "../core/ir/index.ts";
import { deepEqual, parseRegex } from "../core/lib/index.ts";
import { ignoringParameters, inAnyCase, isUnambiguousPath, pathInAnyCase, pathPattern } from "../filters/index.ts";
import { all, type Condition, not } from "./conditions/condition.ts";
import { conditionOfPath } from "./conditions/matchers.ts";
import { plainSpace, tryFindRequest } from "./conditions/search.ts";
import { coversPaths, literalOf, lower, overlap, withoutSlash } from "./paths.ts";
import { isExact, pathsAtBackend, pathsLeadingTo } from "./rewritten-paths.ts";

export const targetOf = (route: Route) => pathsAtBackend(route.match.path, pathChangeOf(route));

/**
 * How a rewrite reaches a guarded rule's paths. `part`: it names a subset of them. `whole`: it serves exactly the same
 * paths. `some`: the request paths in `paths` reach them. `unknown`: those paths might.
 */
export type Lead = {
  readonly kind: "none" | "part" | "whole" | "unknown" | "some";
  readonly paths?: { readonly pattern: string; readonly usual: PathMatch; readonly example: string };
};

export function leadOf(own: Route, guarded: Route): Lead {
  const [{ path }, change, result, target] = [own.match, pathChangeOf(own), targetOf(own), targetOf(guarded)];
  if (change === undefined || deepEqual([path, change], [guarded.match.path, pathChangeOf(guarded)]))
    return { kind: "none" };
  // Envoy does not normalize a rewritten path, so a backend may read `/public/..` as `/`.
  const [start = ""] = change.kind === "regex" ? change.substitution.split("\\") : [change.value];
  if (target === undefined || !isUnambiguousPath(start)) return { kind: "unknown" };
  const reach = lower(result ?? { kind: "prefix", value: start.replace(/\/[^/]*$/, "") || "/" });
  if (isExact(path, change) && !overlap(reach, lower(target))) return { kind: "none" };
  const lead = partly(target, path, change);
  if (lead.kind === "unknown" && target.kind === "regex") return intoRegex(target, path, change);
  if (lead.kind !== "part" && !coversPaths(lower(target), reach)) return lead;
  if (reach.kind !== "prefix" || !coversPaths(reach, lower(target))) return { kind: "part" };
  const paths = { pattern: ".*", usual: path, example: path.value };
  return result && path.kind === "prefix" ? { kind: "whole", paths } : { kind: "unknown" };
}

function partly(target: PathMatch, path: PathMatch, change: PathChange): Lead {
  const leading = pathsLeadingTo(target, path, change);
  if (leading.kind !== "some") return { kind: leading.kind === "all" ? "part" : leading.kind };
  const pattern = ignoringParameters(inAnyCase(leading.pattern));
  const rest = literalOf(target).slice(pathsAtBackend(path, change)?.value.length);
  const example = withoutSlash(`${literalOf(path)}/${rest}`.replaceAll(/\/+/g, "/")) || "/";
  const usual = { ...target, value: target.kind === "regex" ? leading.pattern : example };
  return pattern ? { kind: "some", paths: { pattern, usual, example } } : { kind: "unknown" };
}

/** The text of a regex such as `/(api|dav)/.*` does not show what it matches below `/api/hooks`, so we search. */
function intoRegex(target: PathMatch, path: PathMatch, change: PathChange): Lead {
  const result = pathsAtBackend(path, change);
  if (!result || !isExact(path, change) || parseRegex(target.value).kind === "invalid") return { kind: "unknown" };
  const [space, guarded] = [plainSpace(100_000), conditionOfPath(pathInAnyCase(target))];
  const isEmpty = (...parts: readonly Condition[]) =>
    tryFindRequest(all([conditionOfPath(result), ...parts]), space) === "none";
  if (isEmpty(guarded)) return { kind: "none" };
  if (isEmpty(not(guarded))) return { kind: "part" };
  // The regex may constrain only the suffix, as `/.*\.php` does.
  const tail = target.value.replace(/^.*?(?=\/?\.[*+])/, "");
  const start = tail.startsWith("/") ? withoutSlash(result.value) : result.value;
  const ending = { ...target, value: pathPattern(start) + tail };
  const isEnding =
    parseRegex(ending.value).kind !== "invalid" && isEmpty(guarded, not(conditionOfPath(pathInAnyCase(ending))));
  return { ...(isEnding && partly(ending, path, change)), kind: "unknown" };
}
