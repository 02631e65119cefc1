// Patterns for paths that a backend may interpret differently than Envoy. Servlet containers remove path parameters
// (`;…`) from each segment, and then merge slashes: they serve `/;a/admin;b/users` as `/admin/users`. Many backends
// also read `//` and `%2F` as one slash; a Gateway can be set to keep these, so we call them kept slashes. In this
// file, "parameters" includes kept slashes. The patterns do not depend on that setting, because after a change of it,
// open connections keep the old setting but get the new routes.
import type { RouteMatchSchema } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import { maxRegexProgramSize } from "../../core/ir/index.ts";
import { escapeRegex, parseRegex, regexProblem, regexTokens } from "../../core/regex/index.ts";
import type { Init } from "../../core/proto/index.ts";
import { regexHeaderMatcher } from "./messages.ts";

const segmentParameters = "(?:;[^/?]*)?";
export const escapedSlash = "%(?:2[Ff]|5[Cc])";
const slashVariants = `(?:(?:${segmentParameters}(?:/|${escapedSlash}))+)`;
const pathEnd = String.raw`${segmentParameters}(?:\?.*)?`;

/** Matches each path that has parameters. */
export const hasPathParametersPattern = `[^?]*(?:;|//|${escapedSlash}).*`;

/**
 * Returns a pattern for all paths with kept slashes (`//`, `%2F`), if such a path might match `pattern` as sent but not
 * as a backend reads it. Otherwise returns undefined. `patternIgnoringParameters` cannot cover this case: RE2 has no
 * way to say that `[^/]+` does not match `%2F`.
 */
export function keptSlashesPattern(pattern: string): string | undefined {
  const head = pattern.replace(/(?<!\\)(?:\.\*|\(\.\*\)|\.\*\)\?)+\$?$/, "");
  // Optional segments, as in `(/v1)?/api`, leave no empty one behind.
  const tokens = regexTokens(head.replaceAll(/(?<!\\|\/)\((?:\?:)?((?:\/[\w-]+)+)\)\?/g, "$1"));
  // Finds a quantifier that allows an empty segment, with which the pattern would match `//`.
  const mayBeEmpty = (token: string, index: number) =>
    /^(?:[*?]|\{0)/.test(token + (tokens[index + 1] ?? "")) && !/^[(/]$/.test(tokens[index - 1] ?? "");
  const matchesSlashOrPercent = (token: string) =>
    token === "." || (isCharacterClass(token) && matchesAny(token, ["/", "%"]));
  return tokens.some(mayBeEmpty) || tokens.some(matchesSlashOrPercent) ? `[^?]*(?://|${escapedSlash}).*` : undefined;
}

const isCharacterClass = (token: string): boolean => /^\[|^\\[\w/?]/.test(token);

function matchesAny(token: string, characters: readonly string[]): boolean {
  const regex = parseRegex(token);
  return regex.kind === "invalid" || characters.some(regex.matches);
}

/**
 * Given a valid pattern of whole paths, returns a pattern for the paths that match it once their parameters are
 * removed, with any query. A `;` that the pattern spells out keeps its meaning. Undefined if the result is too large
 * for Envoy.
 */
export function patternIgnoringParameters(pattern: string): string | undefined {
  const result = `(?:${prefixIgnoringParameters(pattern)})${pathEnd}`;
  return fitsEnvoyRegexLimit(result) ? result : undefined;
}

/**
 * We stay 25 % below the limit: our sizes are estimates, and Envoy would reject a whole host because of one pattern.
 */
export const fitsEnvoyRegexLimit = (pattern: string): boolean =>
  (pattern.length < 1_000 && !pattern.includes("{")) || regexProblem(pattern, maxRegexProgramSize * 0.75) === undefined;

/**
 * Like `patternIgnoringParameters`, but for the start of a path. The result does not match the parameters of the last
 * segment.
 */
export const prefixIgnoringParameters = (pattern: string): string => regexTokens(pattern).map(widenToken).join("");

function widenToken(token: string): string {
  if (token === "/") return slashVariants;
  if (token === ".") return `(?:[^/;?]|${slashVariants})`;
  if (token === "$" || token === String.raw`\z`) return `(?:${pathEnd}$)`;
  if (token.startsWith(String.raw`\Q`))
    return prefixIgnoringParameters(escapeRegex(token.slice(2).replace(/\\E$/, "")));
  return isCharacterClass(token) ? widenCharacterClass(token) : token;
}

const delimiters = ["/", ";", "?"];

/** The characters that a path can have when it is routed. Envoy percent-encodes all others before routing. */
const pathCharacters = Array.from({ length: 94 }, (_, index) => String.fromCodePoint(0x21 + index));

function widenCharacterClass(token: string): string {
  const regex = parseRegex(token);
  if (regex.kind === "invalid" || !delimiters.some(regex.matches)) return token;
  const members = pathCharacters.filter(regex.matches);
  if (members.join("") === ";") return token;
  const kept = members.filter((char) => !delimiters.includes(char));
  // A negated class stays negated, or `(?i)` would change its meaning.
  const isNegated = token.startsWith("[^") || kept.length === 0;
  const listed = isNegated ? pathCharacters.filter((char) => !kept.includes(char)) : kept;
  const rest = `[${isNegated ? "^" : ""}${listed.join("").replaceAll(/[-[\\\]^:]/g, String.raw`\$&`)}]`;
  if (!members.includes("/")) return rest;
  return kept.length === 0 ? slashVariants : `(?:${rest}|${slashVariants})`;
}

export type RouteMatchInit = Init<typeof RouteMatchSchema>;

/** Narrows `match` to requests whose path and query match the pattern. */
export function withPathRegex(match: RouteMatchInit, regex: string, { invertMatch = false } = {}): RouteMatchInit {
  return { ...match, headers: [...(match.headers ?? []), { ...regexHeaderMatcher(":path", regex), invertMatch }] };
}

/**
 * Narrows `match` to paths with parameters. Envoy tests that first, so nearly all requests never reach the regular
 * expressions of `match`.
 */
export const narrowToPathParameters = (match: RouteMatchInit): RouteMatchInit => ({
  ...match,
  headers: [regexHeaderMatcher(":path", hasPathParametersPattern), ...(match.headers ?? [])],
});
