// Converts locations to path matches. nginx and the Gateway API try matches in different orders, so the matches are
// shaped to make both select the same rule.
import { escapeRegex } from "../../../core/lib/index.ts";
import { isLocationGuarded, locationRegex } from "../nginx/locations.ts";
import { literalStart, re2Groups, wholeMatch } from "../nginx/patterns.ts";
import { blockLocation, type LocationScope, noteSubject } from "./scope.ts";

export type LocationMatch = {
  readonly type: "Exact" | "PathPrefix" | "RegularExpression";
  readonly value: string;
  /** Every matching path begins with this, in lower case. */
  readonly start: string;
};

const regex = (value: string, start: string): LocationMatch => ({
  type: "RegularExpression",
  value,
  start: start.toLowerCase(),
});

/** Whether the path has only one spelling after Envoy has normalized it. */
const isPlain = (path: string): boolean => /^[\w/.~-]+$/.test(path) && !/\/\/|\/\.\.?(?:\/|$)/.test(path);

/** A regex for a literal path. nginx compares the decoded path, but Envoy compares the encoded one. */
const literal = (path: string): string =>
  path.replaceAll(/[^\w/~-]/gu, (char) => {
    const encoded = Buffer.from(char).toString("hex").toUpperCase().replaceAll(/../g, "%$&");
    if (char === ".") return escapeRegex(char);
    return /[!-~]/.test(char) ? `(?:${escapeRegex(char)}|${encoded})` : encoded;
  });

export const exactMatch = (path: string): LocationMatch =>
  isPlain(path) ? { type: "Exact", value: path, start: path.toLowerCase() } : regex(literal(path), path);

const prefixRegex = (path: string): LocationMatch => regex(`${literal(path.replace(/\/$/, ""))}(?:/.*)?`, path);

function prefix(path: string): LocationMatch {
  const value = path.replace(/\/$/, "") || "/";
  return isPlain(value) ? { type: "PathPrefix", value, start: value.toLowerCase() } : prefixRegex(value);
}

export const matchesEveryPath = (pattern: string): boolean =>
  /^(?:\(\?i\))?\^?(?:\/\??)?(?:(?:\(\/?\.\*\)|\.\*)\$?|\*)?$/.test(pattern);

export function patternMatch(pattern: string): LocationMatch {
  const start = literalStart(pattern);
  if (matchesEveryPath(pattern)) return prefix("/");
  return pattern.replaceAll(/[()]/g, "") === `^${escapeRegex(start)}$`
    ? exactMatch(start)
    : regex(wholeMatch(pattern), start);
}

/** Recognizes patterns such as `/shop(/|$)(.*)`. `rest` is the group with the remainder of the path. */
export function asPrefix(path: string): { readonly start: string; readonly rest: string } | undefined {
  const [, start, slash] = /^((?:\/[\w-]+)*)(\(\/\|\$\)|\/\??)\(\.\*\)\$?$/.exec(path) ?? [];
  return start === undefined ? undefined : { start, rest: slash?.startsWith("(") ? "$2" : "$1" };
}

export function locationMatch(scope: LocationScope): LocationMatch {
  const { server, location } = scope;
  const { path, type } = location;
  const tidied = tidyMatch(scope);
  if (tidied !== undefined) return tidied;
  if (server.isRegex) return regexMatch(scope);
  if (type === "Exact") return exactMatch(path);
  const hasTwin = path.endsWith("/") && server.locations.some((other) => `${other.path}/` === path);
  return type === "Prefix" && !hasTwin ? prefix(path) : regex(`${literal(path)}.*`, path);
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
  const start = /^[\w/.-]+$/.test(path) ? path : asPrefix(path)?.start;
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
  return type === "Exact" ? exactMatch(start) : prefix(start);
}

const exclusion = /^(\(\?i\)\^[\w/-]*)\(?\(\?!(?:\((?:\?:)?)?((?:[\w/|-]|\\[./-])+)\)?\)(?:(?:\.\*\)?|\(\.\*\))\$?)?$/;

/**
 * Removes a negative look-ahead for literal words, such as `(?!api)`, which RE2 does not support. That is safe in a
 * rewrite, because the rule's match has already excluded those words.
 */
export const withoutExclusion = (pattern: string): string =>
  exclusion.test(pattern)
    ? pattern.replace(/\(\?!(?:\([^()]*\)|[^()]*)\)/, (ahead) => (/^\(\?!\((?!\?)/.test(ahead) ? "()" : ""))
    : pattern;

function regexMatch(scope: LocationScope): LocationMatch {
  const pattern = locationRegex(scope.server, scope.location);
  const start = literalStart(pattern);
  noteEncoding(scope);
  const [, head, words] = exclusion.exec(pattern) ?? [];
  if (head !== undefined && words !== undefined)
    return regex(head.replace("^", "") + noneOf(words.toLowerCase().replaceAll("\\", "").split("|")), start);
  if (re2Groups(pattern) !== undefined) return patternMatch(pattern);
  blockLocation(
    scope,
    "rules",
    `Envoy's RE2 does not support the path ${scope.location.path}: write it without look-arounds and back-references`,
    {},
  );
  return patternMatch(`(?i)^${escapeRegex(start)}`);
}

/** Matches every text that begins with none of the words. RE2 has no look-ahead. */
function noneOf(words: readonly string[]): string {
  const byFirst = [...Map.groupBy(words, (word) => word.charAt(0))];
  const deeper = byFirst.flatMap(([first, all]) =>
    all.includes(first) ? [] : `|${escapeRegex(first)}${noneOf(all.map((word) => word.slice(1)))}`,
  );
  return `(?:[^${byFirst.map(([first]) => first.replace("-", "\\-")).join("")}].*${deeper.join("")})?`;
}

/**
 * Makes Gatewright try matches in nginx's order, which is that of `entries`. Gatewright tries regular expressions
 * before prefixes, the longest first. So a match that must win over a regular expression is turned into a longer
 * regular expression.
 */
export function preserveNginxOrder<T extends { readonly match: LocationMatch }>(entries: readonly T[]): readonly T[] {
  const later: LocationMatch[] = [];
  return entries
    .toReversed()
    .map((entry) => {
      const { type, value, start } = entry.match;
      const overlapping = later.filter((other) => other.start.startsWith(start) || start.startsWith(other.start));
      if (type === "Exact" || (type === "PathPrefix" && overlapping.length === 0)) return entry;
      const own = type === "PathPrefix" ? prefixRegex(value).value : value;
      const missing = overlapping.reduce((most, other) => Math.max(most, other.value.length + 1 - own.length), 0);
      const match = regex(own + "()".repeat(Math.ceil(missing / 2)), start);
      later.push(match);
      return { ...entry, match };
    })
    .toReversed();
}
