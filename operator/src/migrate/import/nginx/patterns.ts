// Regular expressions as nginx uses them: PCRE, which searches for a match anywhere in the text.
import { RE2JS } from "re2js";

type SearchPattern = (text: string) => readonly string[] | undefined;
const patternCache = new Map<string, { readonly search: SearchPattern; readonly groups?: number }>();

function compile(pattern: string) {
  const known = patternCache.get(pattern) ?? compileRe2(pattern) ?? { search: compileBacktracking(pattern) };
  patternCache.set(pattern, known);
  return known;
}

function compileRe2(pattern: string): { readonly search: SearchPattern; readonly groups: number } | undefined {
  try {
    const regex = RE2JS.compile(pattern);
    const groups = regex.groupCount();
    const find: SearchPattern = (text) => {
      const matcher = regex.matcher(text);
      return matcher.find() ? Array.from({ length: groups + 1 }, (_, group) => matcher.group(group) ?? "") : undefined;
    };
    return { search: find, groups };
  } catch {
    return undefined;
  }
}

/** Compiles a pattern with look-arounds or back-references, which only a backtracking engine can run. */
function compileBacktracking(pattern: string): SearchPattern {
  try {
    const regex = new RegExp(pattern.replaceAll("(?i)", ""), pattern.includes("(?i)") ? "i" : "");
    return (text) => regex.exec(text)?.map((group: string | undefined) => group ?? "");
  } catch {
    return () => undefined;
  }
}

/** Searches a text for a pattern, and returns the match and its groups. */
export const searchPattern = (pattern: string, text: string): readonly string[] | undefined =>
  compile(pattern).search(text);

/** The number of groups; undefined if RE2, which Envoy uses, does not support the pattern. */
export const re2GroupCount = (pattern: string): number | undefined => compile(pattern).groups;

/** Whether the pattern has `|` outside of groups, where `^` anchors only the first alternative. */
function hasTopLevelAlternation(pattern: string): boolean {
  let depth = 0;
  for (const [part] of pattern.matchAll(/\\.|\[(?:\\.|[^\]\\[])*\]|[()|]/g)) {
    if (part === "|" && depth === 0) return true;
    depth += Number(part === "(") - Number(part === ")");
  }
  return false;
}

/** The pattern that matches a whole text wherever `pattern` finds a match in it, with the same groups. */
export function toFullMatchRegex(pattern: string): string {
  const flags = pattern.startsWith("(?i)") ? "(?i)" : "";
  const body = pattern.slice(flags.length);
  if (hasTopLevelAlternation(body)) return `${flags}.*?(?:${body}).*`;
  const end = /(?:(?<!\\)(?:\$|\.\*|\(\.\*\)))$/.test(body) ? "" : ".*";
  return `${flags}${body.startsWith("^") ? body.slice(1) : `.*?${body}`}${end}`;
}

/** The text with which every matching path begins, ignoring case. */
export function literalPathPrefix(pattern: string): string {
  if (hasTopLevelAlternation(pattern)) return "/";
  const ungrouped = pattern.replace(/\(([\w/-]+)\)(?![?*{])/, "$1");
  const start = /^(?:\(\?i\))?\^((?:(?:[\w/~-]|\\[./-])(?![?*{]))*)/.exec(ungrouped)?.[1];
  return start?.replaceAll("\\", "") || "/";
}
