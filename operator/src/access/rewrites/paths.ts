// Maps paths through a rule's rewrite in both directions: to the paths that the backend gets, and back to those that a
// client must send. Both are exact for rewrites that replace a prefix and keep the rest.
import type { PathChange, PathMatch } from "../../core/ir/index.ts";
import { literalPrefix, parseRegex, regexTokens } from "../../core/lib/index.ts";
import { replaceRegex } from "../../core/replay/index.ts";
import { inAnyCase, pathPattern, wholePathPattern } from "../../filters/index.ts";
import { withoutSlash as bare } from "../rules/paths.ts";

/** Each rewritten path begins with `start`. */
type RewriteShape = { readonly start: string } & (
  | { readonly kind: "fixed" | "other" }
  /** The `start` replaces what the pattern `head` matches. */
  | { readonly kind: "keeps-rest"; readonly head: string }
);

/** Recognizes a rewrite's regex that ends in a group like `(.*)`, inside the `^.*?(?:...).*$` that `translatePathRewrite` adds. */
const withRest = /^\^\.\*\?\(\?:(?:\(\?i\))?(\^?)(.*)\(\/?\.[*+]\)\??\$?\)\.\*\$$/;

function shapeOf(match: PathMatch, change: PathChange): RewriteShape {
  if (change.kind !== "regex")
    return change.kind === "prefix" && match.kind === "prefix"
      ? { kind: "keeps-rest", head: pathPattern(bare(match.value)), start: bare(change.value) }
      : { kind: "fixed", start: change.value };
  const [start = "", ...groups] = change.substitution.split("\\");
  if (groups.length === 0) return { kind: "fixed", start };
  const [, anchor, head] = withRest.exec(change.pattern) ?? [];
  const regex = parseRegex(change.pattern);
  if (head === undefined || regex.kind === "invalid" || groups.join() !== String(regex.groups))
    return { kind: "other", start };
  return { kind: "keeps-rest", head: `${anchor ? "" : ".*"}(?:${head})`, start };
}

/** The result of a regex rewrite on the paths of a match, if it replaces a literal prefix that they all have. */
function replacedStart({ kind, value }: PathMatch, change: PathChange & { kind: "regex" }): PathMatch | undefined {
  const [, anchor, head = ""] = withRest.exec(change.pattern) ?? [];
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
  (shapeOf(match, change).kind === "keeps-rest" && replacedStart(match, change) !== undefined);

/** The paths that a rule sends to its backends. Undefined if they cannot be derived from its regex. */
export function pathsAtBackend(match: PathMatch, change: PathChange | undefined): PathMatch | undefined {
  if (change === undefined) return match;
  const { kind, start } = shapeOf(match, change);
  if (kind === "other") return undefined;
  if (kind === "fixed") return { kind: "exact", value: start };
  return (change.kind === "regex" && replacedStart(match, change)) || { kind: "prefix", value: bare(start) || "/" };
}

export type SentPaths =
  { readonly kind: "none" | "all" | "unknown" } | { readonly kind: "some"; readonly pattern: string };

/**
 * The request paths that a rule rewrites to those of `target`, compared case-insensitively. `pattern` is written in the
 * case of `target`.
 */
export function pathsLeadingTo(target: PathMatch, match: PathMatch, change: PathChange): SentPaths {
  const shape = shapeOf(match, change);
  const base = bare(shape.start).toLowerCase();
  const { literal, tail } = splitLiteralPrefix(target);
  const wanted = literal.toLowerCase();
  if (target.kind === "prefix" && `${base}/`.startsWith(`${bare(wanted)}/`)) return { kind: "all" };
  if (!wanted.startsWith(base) && !base.startsWith(wanted)) return { kind: "none" };
  if (shape.kind === "fixed") {
    const regex = parseRegex(inAnyCase(wholePathPattern(target)));
    return { kind: regex.kind !== "invalid" && regex.matches(shape.start) ? "all" : "none" };
  }
  if (!wanted.startsWith(base)) return { kind: target.kind === "regex" ? "unknown" : "none" };
  if (shape.kind !== "keeps-rest") return { kind: "unknown" };
  const rest = literal.slice(base.length);
  const bringsSlash = shape.start.endsWith("/");
  if ((bringsSlash || change.kind === "prefix") && /^[^/]/.test(rest)) return { kind: "none" };
  if (bringsSlash && rest === "" && tail !== "") return { kind: "unknown" };
  const joint =
    rest.startsWith("/") && (bringsSlash || rest + tail === "/")
      ? `/?${pathPattern(rest.slice(1))}`
      : pathPattern(rest);
  return { kind: "some", pattern: shape.head + joint + tail };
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
