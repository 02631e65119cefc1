// Finds which paths of another rule, at the same backend, one rule's rewrite can reach.
import { type PathChange, pathChangeOf, type PathMatch, type Route } from "../core/ir/index.ts";
import { deepEqual, parseRegex, regexTokens } from "../core/lib/index.ts";
import {
  fitsEnvoy,
  ignoringParameters,
  inAnyCase,
  isUnambiguousPath,
  pathInAnyCase,
  pathPattern,
} from "../filters/index.ts";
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

export function partly(target: PathMatch, path: PathMatch, change: PathChange): Lead {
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

/** Two prefixes, without a final slash, below which a rewriting rule and another rule serve the same pages. */
export type Mount = { readonly sent: string; readonly direct: string };

export function mountOf(own: Route, other: Route): Mount | undefined {
  const [one, two] = [own, other].map((route) => {
    const [{ path }, change, target] = [route.match, pathChangeOf(route), targetOf(route)];
    if (change === undefined) return { from: "", to: "" };
    const replacesPrefix = path.kind === "prefix" && target?.kind === "prefix" && isExact(path, change);
    return replacesPrefix ? { from: withoutSlash(path.value), to: withoutSlash(target.value) } : undefined;
  });
  return one && two && { sent: one.from + two.to.slice(one.to.length), direct: two.from + one.to.slice(two.to.length) };
}

/** A regex for the paths below `sent` whose counterparts below `direct` match `value`, or the result for all of them. */
export function regexBelow({ sent, direct }: Mount, value: string): string | boolean | undefined {
  const [regex, bare] = [parseRegex(value), regexTokens(value).filter((token) => token !== "^")];
  if (regex.kind === "invalid") return undefined;
  const after = (prefix: string) =>
    `${pathPattern(prefix)}(?:${bare.join("")})${regex.matches(direct || "/") ? "?" : ""}`;
  const [stated, moved] = [value, after(direct)].map((each) => conditionOfPath({ kind: "regex", value: each }));
  const isEmpty = (...parts: readonly Condition[]) =>
    tryFindRequest(all([conditionOfPath({ kind: "prefix", value: direct }), ...parts]), plainSpace(100_000)) === "none";
  const fitting = (pattern: string) => (fitsEnvoy(pattern) ? pattern : undefined);
  // A regex such as `.*\.php` tests only what follows the prefix.
  if (direct === "" || (stated && moved && isEmpty(stated, not(moved)) && isEmpty(not(stated), moved)))
    return fitting(after(sent));
  if (stated && isEmpty(not(stated))) return true;
  const leading = pathsLeadingTo(
    { kind: "regex", value },
    { kind: "prefix", value: sent },
    { kind: "prefix", value: direct },
  );
  return leading.kind === "some" ? fitting(leading.pattern) : leading.kind === "none" ? false : undefined;
}
