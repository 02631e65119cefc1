// Maps paths through a rule's rewrite in both directions: to the paths that the backend gets, and back to those that a
// client must send. Both are exact for rewrites that replace a prefix and keep the rest.
import type { PathChange, PathMatch } from "../../core/ir/index.ts";
import { literalPrefix, parseRegex, regexTokens } from "../../core/regex/index.ts";
import { replaceRegex } from "../../core/replay/index.ts";
import { caseInsensitivePattern, pathPattern, wholePathPattern } from "../../filters/index.ts";
import { withoutTrailingSlash as bare } from "../rules/paths.ts";

/**
 * Each rewritten path begins with `start`. `fixed` means that it is all of the path, and `other` that we cannot analyze
 * the rest.
 */
type RewriteShape = { readonly start: string } & (
  | { readonly kind: "fixed" | "other" }
  /** The `start` replaces what the pattern `head` matches. */
  | { readonly kind: "keeps-rest"; readonly head: string }
);

/** Recognizes a rewrite's regex that ends in a group like `(.*)`, inside the `^.*?(?:...).*$` that `translatePathRewrite` adds. */
const trailingGroupPattern = /^\^\.\*\?\(\?:(?:\(\?i\))?(\^?)(.*)\(\/?\.[*+]\)\??\$?\)\.\*\$$/;

function classifyRewrite(match: PathMatch, change: PathChange): RewriteShape {
  if (change.kind !== "regex")
    return change.kind === "prefix" && match.kind === "prefix"
      ? { kind: "keeps-rest", head: pathPattern(bare(match.value)), start: bare(change.value) }
      : { kind: "fixed", start: change.value };
  const [start = "", ...groups] = change.substitution.split("\\");
  if (groups.length === 0) return { kind: "fixed", start };
  const [, anchor, head] = trailingGroupPattern.exec(change.pattern) ?? [];
  const regex = parseRegex(change.pattern);
  if (head === undefined || regex.kind === "invalid" || groups.join() !== String(regex.groups))
    return { kind: "other", start };
  return { kind: "keeps-rest", head: `${anchor ? "" : ".*"}(?:${head})`, start };
}

/** The result of a regex rewrite on the paths of a match, if it replaces a literal prefix that they all have. */
function rewrittenLiteralPrefix(
  { kind, value }: PathMatch,
  change: PathChange & { kind: "regex" },
): PathMatch | undefined {
  const [, anchor, head = ""] = trailingGroupPattern.exec(change.pattern) ?? [];
  const [regex, probe] = [parseRegex(change.pattern), kind === "exact" ? value : `${bare(value)}/~`];
  if (kind === "regex" || !anchor || !/^[\w/-]*(?:\((?:\?:)?\/\|\$\))?$/.test(head)) return undefined;
  if (regex.kind === "invalid" || !regex.matches(probe)) return undefined;
  const result = replaceRegex(change.pattern, change.substitution, probe);
  if (kind === "exact") return { kind, value: result };
  return result.endsWith("/~") ? { kind, value: result.slice(0, -2) || "/" } : undefined;
}

/** Whether we know exactly which paths a rewrite maps to which. Otherwise our results are over-approximations. */
export const isExactRewrite = (match: PathMatch, change: PathChange): boolean =>
  change.kind !== "regex" ||
  (classifyRewrite(match, change).kind === "keeps-rest" && rewrittenLiteralPrefix(match, change) !== undefined);

/** The paths that a rule sends to its backends. Undefined if they cannot be derived from its regex. */
export function pathsAtBackend(match: PathMatch, change: PathChange | undefined): PathMatch | undefined {
  if (change === undefined) return match;
  const { kind, start } = classifyRewrite(match, change);
  if (kind === "other") return undefined;
  if (kind === "fixed") return { kind: "exact", value: start };
  return (
    (change.kind === "regex" && rewrittenLiteralPrefix(match, change)) || { kind: "prefix", value: bare(start) || "/" }
  );
}

export type ClientPaths =
  { readonly kind: "none" | "all" | "unknown" } | { readonly kind: "some"; readonly pattern: string };

/**
 * The request paths that a rule rewrites to those of `target`, compared case-insensitively. `pattern` is written in the
 * case of `target`.
 */
export function clientPathsRewrittenTo(target: PathMatch, match: PathMatch, change: PathChange): ClientPaths {
  const shape = classifyRewrite(match, change);
  const base = bare(shape.start).toLowerCase();
  const { literal, tail } = splitLiteralPrefix(target);
  const targetPrefix = literal.toLowerCase();
  if (target.kind === "prefix" && `${base}/`.startsWith(`${bare(targetPrefix)}/`)) return { kind: "all" };
  if (!targetPrefix.startsWith(base) && !base.startsWith(targetPrefix)) return { kind: "none" };
  if (shape.kind === "fixed") {
    const regex = parseRegex(caseInsensitivePattern(wholePathPattern(target)));
    return { kind: regex.kind !== "invalid" && regex.matches(shape.start) ? "all" : "none" };
  }
  if (!targetPrefix.startsWith(base)) return { kind: target.kind === "regex" ? "unknown" : "none" };
  if (shape.kind !== "keeps-rest") return { kind: "unknown" };
  const rest = literal.slice(base.length);
  const replacementEndsInSlash = shape.start.endsWith("/");
  if ((replacementEndsInSlash || change.kind === "prefix") && /^[^/]/.test(rest)) return { kind: "none" };
  if (replacementEndsInSlash && rest === "" && tail !== "") return { kind: "unknown" };
  const restPattern =
    rest.startsWith("/") && (replacementEndsInSlash || rest + tail === "/")
      ? `/?${pathPattern(rest.slice(1))}`
      : pathPattern(rest);
  return { kind: "some", pattern: shape.head + restPattern + tail };
}

/** Splits a match into the literal prefix of its paths, and a pattern for the rest. */
function splitLiteralPrefix({ kind, value }: PathMatch): { readonly literal: string; readonly tail: string } {
  if (kind !== "regex") return { literal: value, tail: kind === "prefix" ? "(?:/.*)?" : "" };
  const pattern = regexTokens(value)
    .filter((token) => token !== "^")
    .join("")
    .replace(/^\(\?i\)/, "");
  const literal = literalPrefix(pattern);
  return { literal, tail: `(?:${pattern.slice(literal.length)})` };
}
