// Converts locations to path matches. nginx and the Gateway API try matches in different orders, so the matches are
// shaped to make both select the same rule.
import { escapeRegex } from "../../../core/regex/index.ts";
import { isLocationGuarded, locationRegex } from "../nginx/locations.ts";
import { literalPathPrefix, re2GroupCount, toFullMatchRegex } from "../nginx/patterns.ts";
import { blockLocation, type LocationScope, noteSubject } from "./scope.ts";

export type LocationMatch = {
  readonly type: "Exact" | "PathPrefix" | "RegularExpression";
  readonly value: string;
  /** Every matching path begins with this, in lower case. */
  readonly start: string;
};

const regexLocationMatch = (value: string, start: string): LocationMatch => ({
  type: "RegularExpression",
  value,
  start: start.toLowerCase(),
});

/** Whether the path has only one spelling after Envoy has normalized it. */
const hasSingleSpelling = (path: string): boolean => /^[\w/.~-]+$/.test(path) && !/\/\/|\/\.\.?(?:\/|$)/.test(path);

/** A regex for a literal path. nginx compares the decoded path, but Envoy compares the encoded one. */
const literalPathRegex = (path: string): string =>
  path.replaceAll(/[^\w/~-]/gu, (char) => {
    const encoded = Buffer.from(char).toString("hex").toUpperCase().replaceAll(/../g, "%$&");
    if (char === ".") return escapeRegex(char);
    return /[!-~]/.test(char) ? `(?:${escapeRegex(char)}|${encoded})` : encoded;
  });

export const exactMatch = (path: string): LocationMatch =>
  hasSingleSpelling(path)
    ? { type: "Exact", value: path, start: path.toLowerCase() }
    : regexLocationMatch(literalPathRegex(path), path);

const prefixRegex = (path: string): LocationMatch =>
  regexLocationMatch(`${literalPathRegex(path.replace(/\/$/, ""))}(?:/.*)?`, path);

function prefixMatch(path: string): LocationMatch {
  const value = path.replace(/\/$/, "") || "/";
  return hasSingleSpelling(value) ? { type: "PathPrefix", value, start: value.toLowerCase() } : prefixRegex(value);
}

export const matchesEveryPath = (pattern: string): boolean =>
  /^(?:\(\?i\))?\^?(?:\/\??)?(?:(?:\(\/?\.\*\)|\.\*)\$?|\*)?$/.test(pattern);

export function patternMatch(pattern: string): LocationMatch {
  const start = literalPathPrefix(pattern);
  if (matchesEveryPath(pattern)) return prefixMatch("/");
  return pattern.replaceAll(/[()]/g, "") === `^${escapeRegex(start)}$`
    ? exactMatch(start)
    : regexLocationMatch(toFullMatchRegex(pattern), start);
}

/** Recognizes patterns such as `/shop(/|$)(.*)`. `rest` is the group with the remainder of the path. */
export function parsePrefixPattern(path: string): { readonly start: string; readonly rest: string } | undefined {
  const [, start, slash] = /^((?:\/[\w-]+)*)(\(\/\|\$\)|\/\??)\(\.\*\)\$?$/.exec(path) ?? [];
  return start === undefined ? undefined : { start, rest: slash?.startsWith("(") ? "$2" : "$1" };
}

export function locationMatch(scope: LocationScope): LocationMatch {
  const { server, location } = scope;
  const { path, type } = location;
  const tidied = tidyMatch(scope);
  if (tidied !== undefined) return tidied;
  if (server.isRegex) return convertRegexLocation(scope);
  if (type === "Exact") return exactMatch(path);
  const hasSlashlessSibling = path.endsWith("/") && server.locations.some((other) => `${other.path}/` === path);
  return type === "Prefix" && !hasSlashlessSibling
    ? prefixMatch(path)
    : regexLocationMatch(`${literalPathRegex(path)}.*`, path);
}

/**
 * Adds a note to the report if the location's pattern can match a character that clients may percent-encode: nginx
 * matches `%40` as `@`, and Envoy does not.
 */
function noteEncoding(scope: LocationScope): void {
  const {
    location: { path },
    notes,
  } = scope;
  if (!/[^\w/()|$*+?{}[\]-]/.test(path.replaceAll(/(?:\.|\[\^\/\])[*+]|\\[./dw-]|\(\?[:!]/g, ""))) return;
  const subject = noteSubject(scope, "rules", "encoded-match");
  const message = `${path} is matched against the encoded path, so a request with %40 for @ can reach another rule`;
  if (isLocationGuarded(scope)) notes.confirm(subject, `${message}, past its guards`);
  else notes.add(subject, "differs", message);
}

function tidyMatch(scope: LocationScope): LocationMatch | undefined {
  const { server, location, options, notes } = scope;
  const { path, type } = location;
  const start = /^[\w/.-]+$/.test(path) ? path : parsePrefixPattern(path)?.start;
  if (!options.tidy || !start || path === "/" || (!server.isRegex && type !== "ImplementationSpecific"))
    return undefined;
  // `--tidy` leaves a guarded location alone: with a narrower match, /ADMIN would reach another rule, past the guards
  // of /admin.
  if (isLocationGuarded(scope)) return undefined;
  notes.add(
    noteSubject(scope, "rules", "tidy"),
    "differs",
    `--tidy: ${path} matches only ${start}${type === "Exact" ? "" : " and paths below it"}, and not ${start.toUpperCase()} or ${start.replace(/\/$/, "")}s${server.isRegex ? "; paths.case: Insensitive in the MeshConfig makes matching case-insensitive" : ""}`,
  );
  return type === "Exact" ? exactMatch(start) : prefixMatch(start);
}

const negativeLookahead =
  /^(\(\?i\)\^[\w/-]*)\(?\(\?!(?:\((?:\?:)?)?((?:[\w/|-]|\\[./-])+)\)?\)(?:(?:\.\*\)?|\(\.\*\))\$?)?$/;

/**
 * Removes a negative look-ahead for literal words, such as `(?!api)`, which RE2 does not support. That is safe in a
 * rewrite, because the rule's match has already excluded those words.
 */
export const withoutNegativeLookahead = (pattern: string): string =>
  negativeLookahead.test(pattern)
    ? pattern.replace(/\(\?!(?:\([^()]*\)|[^()]*)\)/, (ahead) => (/^\(\?!\((?!\?)/.test(ahead) ? "()" : ""))
    : pattern;

function convertRegexLocation(scope: LocationScope): LocationMatch {
  const pattern = locationRegex(scope.server, scope.location);
  const start = literalPathPrefix(pattern);
  noteEncoding(scope);
  const [, head, words] = negativeLookahead.exec(pattern) ?? [];
  if (head !== undefined && words !== undefined)
    return regexLocationMatch(
      head.replace("^", "") + notStartingWithRegex(words.toLowerCase().replaceAll("\\", "").split("|")),
      start,
    );
  if (re2GroupCount(pattern) !== undefined) return patternMatch(pattern);
  blockLocation(
    scope,
    "rules",
    `Envoy's RE2 does not support the path ${scope.location.path}: write it without look-arounds and back-references`,
    {},
  );
  return patternMatch(`(?i)^${escapeRegex(start)}`);
}

/** Matches every text that begins with none of the words. RE2 has no look-ahead. */
function notStartingWithRegex(words: readonly string[]): string {
  const byFirst = [...Map.groupBy(words, (word) => word.charAt(0))];
  const deeper = byFirst.flatMap(([first, all]) =>
    all.includes(first) ? [] : `|${escapeRegex(first)}${notStartingWithRegex(all.map((word) => word.slice(1)))}`,
  );
  return `(?:[^${byFirst.map(([first]) => first.replace("-", "\\-")).join("")}].*${deeper.join("")})?`;
}

/**
 * Makes Gatewright try matches in nginx's order, which is that of `entries`. Gatewright tries regular expressions
 * before prefixes, the longest first. So a match that must win over a regular expression is turned into a longer
 * regular expression, padded with empty groups.
 */
export function preserveNginxOrder<T extends { readonly match: LocationMatch }>(entries: readonly T[]): readonly T[] {
  const later: LocationMatch[] = [];
  return entries
    .toReversed()
    .map((entry) => {
      const { type, value, start } = entry.match;
      const overlapping = later.filter((other) => other.start.startsWith(start) || start.startsWith(other.start));
      if (type === "Exact" || (type === "PathPrefix" && overlapping.length === 0)) return entry;
      const ownRegex = type === "PathPrefix" ? prefixRegex(value).value : value;
      const paddingLength = overlapping.reduce(
        (most, other) => Math.max(most, other.value.length + 1 - ownRegex.length),
        0,
      );
      const match = regexLocationMatch(ownRegex + "()".repeat(Math.ceil(paddingLength / 2)), start);
      later.push(match);
      return { ...entry, match };
    })
    .toReversed();
}
