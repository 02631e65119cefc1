// Regexes and filter state keys for an HTTPFilter's `except`, which lets matching requests skip the filter:
// operator/src/access/README.md. The regexes keep a crafted path, such as `/public/../admin`, from passing as an
// excepted one. A flag in filter state records each skip. A gate is a no-op filter that only sets such a flag.
import { hash } from "node:crypto";
import type { ExceptionBypass, FilterException, RequestFilter } from "../../core/ir/index.ts";
import { escapeRegex, literalPrefix } from "../../core/regex/index.ts";
import { fitsEnvoyRegexLimit } from "./path-parameters.ts";

/**
 * The escapes that are safe in a path. Escapes of `#`, `%`, `.`, `/`, `;`, `?`, a backslash and control characters are
 * unsafe, as are overlong UTF-8 forms.
 */
const safeEscape = "%(?i:2[1246-9a-d]|3[0-9acde]|5[0-9abd-f]|7[0-9a-e]|c[2-9a-f]|[4689abd-f][0-9a-f])";

/** Some servers remove dots and spaces from the end of a segment, so a segment must contain some other character. */
const dotOrSpace = String.raw`(?:\.|%20)`;
const safeCharacter = String.raw`(?:[^/?#;%\\. \t]|${safeEscape})`;

/** Matches a path, with any query, that no backend interprets as a different path. */
export const unambiguousPathPattern = String.raw`/(?:${dotOrSpace}*${safeCharacter}(?:${safeCharacter}|${dotOrSpace})*/)*(?:${dotOrSpace}*${safeCharacter}(?:${safeCharacter}|${dotOrSpace})*)?(?:\?.*)?`;

const unambiguousPathRegex = new RegExp(`^${unambiguousPathPattern.replace(/\(\?i:/g, "(?:")}$`, "i");

export const isUnambiguousPath = (path: string): boolean => unambiguousPathRegex.test(path);

/** Matches a `%`, even if it is percent-encoded several times. */
const percent = "%(?:25)*";
const separator = String.raw`(?:[/\\]|${percent}(?:2f|5c))`;
const [dot, control] = [String.raw`(?:\.|${percent}2e)`, `${percent}[01][0-9a-f]`];
const blank = String.raw`(?:[ \t]|${percent}20|${control})`;
const dotSegment = `${separator}${blank}*${dot}(?:${dot}|${blank})*(?:${separator}|[;?#]|${percent}(?:3b|3f|23)|${control}|$)`;
/** Overlong UTF-8, the `%u` of IIS, and escapes whose digits are escaped. */
const obfuscatedEscape = `${percent}(?:c[01]|[ef]0${percent}8|u[0-9a-f]{4}|[0-9a-f]?${percent}(?:3[0-9]|[46][1-6]))`;

/**
 * Matches a path, with any query, in which a backend may find a dot segment. Only such a path can escape its prefix.
 */
export const dotSegmentPathPattern = `(?i)[^?]*(?:${dotSegment}|${obfuscatedEscape}).*`;

/** A pattern for what is neither empty nor one of these methods (case-insensitive). RE2 has no negation. */
export const otherMethodsPattern = (methods: readonly string[]): string => `(?i)${complementPattern(["", ...methods])}`;

function complementPattern(words: readonly string[]): string {
  const byFirst = Map.groupBy(words.filter(Boolean), (word) => word.slice(0, 1));
  const longer = [...byFirst].map(
    ([first, wordsWithFirst]) => `${first}(?:${complementPattern(wordsWithFirst.map((word) => word.slice(1)))})`,
  );
  const other = byFirst.size === 0 ? ".+" : `[^${[...byFirst.keys()].toSorted().join("")}].*`;
  return [...(words.includes("") ? [] : [""]), other, ...longer].join("|");
}

/** The headers from which some frameworks take the path or the method. */
export const overridingHeaders = {
  path: ["x-original-url", "x-rewrite-url"],
  method: ["x-http-method-override", "x-http-method", "x-method-override"],
} as const;

/** The `overridingHeaders` that override something on which one of the exceptions depends. */
export const overridingHeadersOf = (exceptions: readonly FilterException[]): readonly string[] => [
  ...(exceptions.some(({ path }) => path) ? overridingHeaders.path : []),
  ...(exceptions.some(({ methods }) => methods) ? overridingHeaders.method : []),
];

/** The name prefix of skip flags, and of the Envoy filters that set them. */
export const skipFlagPrefix = "gatewright.except/";

/** The metadata in which the shadow rules of a listener say whether a request skips the next filter. */
export const skipDecisionMetadataKey = "envoy.filters.http.rbac:except_shadow_effective_policy_id";

/** The name of the filter that decides on the exceptions of a rule's setting, before the route is selected. */
export const exceptionGateName = "exceptionGate";

/** The config of the gate that `hostWideGateOf` returns. */
export const hostWideResponseGateKind = "hostWideAnswer";

/** How many settings of a rule can have exceptions, and how many of its CORS filters. Each doubles the rule's routes. */
export const maxExceptedSettings = 3;

/** The name of the filter that decides on the exceptions of a listener's TrafficExtension. */
export const extensionGateName = "extensionGate";

/** The filter state flag of the requests that skip a listener's TrafficExtension, by the key of that object. */
export const skipFlagOfExtension = (extension: string): string => `${skipFlagPrefix}extension/${extension}`;

export const backendCredentialName = "backendCredential";

/**
 * The key of the filter state that is `true` if a request has skipped the filter. HTTPFilters cannot write it. It
 * differs for each list of exceptions, since these depend on the route. Gates, credentials and extensions have a single
 * key: a gate has one list on a host, and the other two are read in a cluster or stage that all routes share.
 */
export function skipFlagOfFilter({ filter, config, origin, except, exceptOnHost = except }: RequestFilter): string {
  if (filter === extensionGateName) return skipFlagOfExtension(`${origin?.namespace}/${origin?.name}`);
  return filter === exceptionGateName || filter === backendCredentialName
    ? `${skipFlagPrefix}${origin?.namespace}/${origin?.name}${config === hostWideResponseGateKind ? "+host-wide" : ""}`
    : `${skipFlagPrefix}${hash("sha256", JSON.stringify([origin, exceptOnHost])).slice(0, 12)}`;
}

/** The metadata namespace that holds a route's flags. */
export const routeFlagsNamespace = "gatewright.except";

/**
 * The flag of an exception that depends on the route, as a key of metadata and of filter state. A route has the flag if
 * it is among the exception's `routes`. Without `routes`, a route has the flag if the exception is ignored on it.
 */
export const exceptionFlagOf = ({ routes, rules = [], unless }: FilterException): string =>
  `${skipFlagPrefix}route-${hash("sha256", JSON.stringify([routes, unless, ...rules])).slice(0, 12)}`;

/** The flag of the routes that are made from a rule whose rewrite can reach guarded paths. */
export const flagOfBypass = ({ rule }: ExceptionBypass): string =>
  `${skipFlagPrefix}rule-${hash("sha256", JSON.stringify(rule)).slice(0, 12)}`;

/**
 * A pattern for the ambiguous paths that a backend may interpret as an exception's path: those that contain its
 * segments in order.
 */
export function ambiguousPathsPattern(exceptions: readonly FilterException[]): string {
  const paths = exceptions.flatMap(({ path }) => path ?? []);
  const starts = paths.map(({ kind, value }) => (kind === "regex" ? literalPrefix(value) : value));
  const loose = starts.map((start) => start.split("/").map(escapeRegex).join("[^?]*"));
  const pattern = `${dotSegmentPathPattern}|[^?]*%25[0-9a-f][0-9a-f].*|(?:${loose.join("|")}).*`;
  return fitsEnvoyRegexLimit(pattern) ? pattern : ".*";
}
