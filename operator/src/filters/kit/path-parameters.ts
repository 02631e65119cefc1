// Patterns for paths that a backend may interpret differently than Envoy. Servlet containers remove path parameters
// (`;…`) from each segment, and then merge slashes: they serve `/;a/admin;b/users` as `/admin/users`. Many backends
// also read `//` and `%2F` as one slash; a Gateway can be set to keep these, so we call them kept slashes. In this
// file, "parameters" includes kept slashes. The patterns do not depend on that setting, because after a change of it,
// open connections keep the old setting but get the new routes.
import type { RouteMatchSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { maxRegexProgramSize } from "../../core/ir/index.ts";
import { escapeRegex, parseRegex, regexProblem, regexTokens } from "../../core/lib/index.ts";
import type { Init } from "../../core/proto/index.ts";
import { headerByRegex } from "./messages.ts";

const parameters = "(?:;[^/?]*)?";
export const escapedSlash = "%(?:2[Ff]|5[Cc])";
const slash = `(?:(?:${parameters}(?:/|${escapedSlash}))+)`;
const end = String.raw`${parameters}(?:\?.*)?`;

/** Matches each path that has parameters. */
export const anyParameters = `[^?]*(?:;|//|${escapedSlash}).*`;

/**
 * Returns a pattern for all paths with kept slashes (`//`, `%2F`), if such a path might match `pattern` as sent but not
 * as a backend reads it. Otherwise returns undefined. `ignoringParameters` cannot cover this case: RE2 has no way to
 * say that `[^/]+` does not match `%2F`.
 */
export function keptSlashesPattern(pattern: string): string | undefined {
  const head = pattern.replace(/(?<!\\)(?:\.\*|\(\.\*\)|\.\*\)\?)+\$?$/, "");
  // Optional segments, as in `(/v1)?/api`, leave no empty one behind.
  const tokens = regexTokens(head.replaceAll(/(?<!\\|\/)\((?:\?:)?((?:\/[\w-]+)+)\)\?/g, "$1"));
  // Finds a quantifier that allows an empty segment, with which the pattern would match `//`.
  const mayBeEmpty = (token: string, index: number) =>
    /^(?:[*?]|\{0)/.test(token + (tokens[index + 1] ?? "")) && !/^[(/]$/.test(tokens[index - 1] ?? "");
  const isWide = (token: string) => token === "." || (isClass(token) && matchesAny(token, ["/", "%"]));
  return tokens.some(mayBeEmpty) || tokens.some(isWide) ? `[^?]*(?://|${escapedSlash}).*` : undefined;
}

const isClass = (token: string): boolean => /^\[|^\\[\w/?]/.test(token);

function matchesAny(token: string, characters: readonly string[]): boolean {
  const regex = parseRegex(token);
  return regex.kind === "invalid" || characters.some(regex.matches);
}

/**
 * Given a valid pattern of whole paths, returns a pattern for the paths that match it once their parameters are
 * removed, with any query. A `;` that the pattern spells out keeps its meaning. Undefined if the result is too large
 * for Envoy.
 */
export function ignoringParameters(pattern: string): string | undefined {
  const result = `(?:${skippingParameters(pattern)})${end}`;
  return fitsEnvoy(result) ? result : undefined;
}

/**
 * We stay 25 % below the limit: our sizes are estimates, and Envoy would reject a whole host because of one pattern.
 */
export const fitsEnvoy = (pattern: string): boolean =>
  (pattern.length < 1_000 && !pattern.includes("{")) || regexProblem(pattern, maxRegexProgramSize * 0.75) === undefined;

/**
 * Like `ignoringParameters`, but for the start of a path. The result does not match the parameters of the last segment.
 */
export const skippingParameters = (pattern: string): string => regexTokens(pattern).map(convert).join("");

function convert(token: string): string {
  if (token === "/") return slash;
  if (token === ".") return `(?:[^/;?]|${slash})`;
  if (token === "$" || token === String.raw`\z`) return `(?:${end}$)`;
  if (token.startsWith(String.raw`\Q`)) return skippingParameters(escapeRegex(token.slice(2).replace(/\\E$/, "")));
  return isClass(token) ? convertClass(token) : token;
}

const delimiters = ["/", ";", "?"];

/** The characters that a path can have when it is routed. Envoy percent-encodes all others before routing. */
const printable = Array.from({ length: 94 }, (_, index) => String.fromCodePoint(0x21 + index));

function convertClass(token: string): string {
  const regex = parseRegex(token);
  if (regex.kind === "invalid" || !delimiters.some(regex.matches)) return token;
  const members = printable.filter(regex.matches);
  if (members.join("") === ";") return token;
  const kept = members.filter((char) => !delimiters.includes(char));
  // A negated class stays negated, or `(?i)` would change its meaning.
  const isNegated = token.startsWith("[^") || kept.length === 0;
  const listed = isNegated ? printable.filter((char) => !kept.includes(char)) : kept;
  const rest = `[${isNegated ? "^" : ""}${listed.join("").replaceAll(/[-[\\\]^:]/g, String.raw`\$&`)}]`;
  if (!members.includes("/")) return rest;
  return kept.length === 0 ? slash : `(?:${rest}|${slash})`;
}

export type MatchInit = Init<typeof RouteMatchSchema>;

/** Narrows `match` to requests whose path and query match the pattern. */
export function withPathRegex(match: MatchInit, regex: string, { invertMatch = false } = {}): MatchInit {
  return { ...match, headers: [...(match.headers ?? []), { ...headerByRegex(":path", regex), invertMatch }] };
}

/**
 * Narrows `match` to paths with parameters. Envoy tests that first, so nearly all requests never reach the regular
 * expressions of `match`.
 */
export const withParameters = (match: MatchInit): MatchInit => ({
  ...match,
  headers: [headerByRegex(":path", anyParameters), ...(match.headers ?? [])],
});
