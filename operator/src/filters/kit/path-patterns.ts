import type { PathMatch } from "../../core/ir/index.ts";
import { escapeRegex } from "../../core/lib/index.ts";

/**
 * Whether a path has encoded characters whose hex digits a client may write in either case. Envoy compares them
 * literally.
 */
export const hasLetteredCode = (path: string): boolean => /%(?:[A-F]|[0-9][A-F])/.test(path);

/** Turns a normalized path into a pattern that accepts the hex digits of its `%XX` escapes in either case. */
export const pathPattern = (path: string): string =>
  path
    .split(/(%[0-9A-F]{2})/)
    .map((part) => (hasLetteredCode(part) ? `%(?i:${part.slice(1)})` : escapeRegex(part)))
    .join("");

/** A pattern of the paths that a match takes. Not for the prefix `/`. */
export const wholePathPattern = ({ kind, value }: PathMatch): string =>
  kind === "regex" ? value : pathPattern(value) + (kind === "prefix" ? "(?:/.*)?" : "");

/** Widens a pattern to paths in any case. The flag alone would narrow a negated class such as `[^a-z]`. */
export function inAnyCase(pattern: string): string {
  if (/^\^?\(\?i\)/.test(pattern) || !/[a-z]/i.test(pattern)) return pattern;
  return /\[\^[^\]]*[a-z]/i.test(pattern) ? `${pattern}|(?i)${pattern}` : `(?i)${pattern}`;
}

/** A match for the same paths in any case. */
export const pathInAnyCase = (path: PathMatch): PathMatch =>
  /[a-z]/i.test(path.value) ? { kind: "regex", value: inAnyCase(wholePathPattern(path)) } : path;
