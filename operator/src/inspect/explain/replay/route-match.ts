// Evaluates an Envoy RouteMatch against a simulated request, and says which condition fails.
import type { RouteMatch } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { StringMatcher } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import {
  headerLinesOf,
  matchesHeader,
  matchesRegex,
  matchesString,
  type MaybeBoolean,
  mayHeaderHaveChanged,
  queryParameters,
  type ReplayRequest,
  splitPair,
  splitPath,
  unknownValue,
} from "../../../core/replay/index.ts";

/** The first condition of a match that a request does not meet. */
export type RouteMismatch = {
  readonly by: "path" | "method" | "header" | "query";
  readonly text: string;
  /** The match may succeed after all: it depends on values that are not known. */
  readonly isOpen: boolean;
};

/** Why a request does not match a route; undefined if it does. */
export function findMismatch(match: RouteMatch, request: ReplayRequest): RouteMismatch | undefined {
  const text = pathMismatch(match, splitPath(request.path).path);
  if (text !== undefined) return { by: "path", text, isOpen: false };
  const all = [
    ...headerMismatches(match, request),
    ...queryMismatches(match, request),
    ...stateMismatches(match, request),
  ];
  return all.find(({ isOpen }) => !isOpen) ?? all[0];
}

function pathMismatch({ pathSpecifier: specifier }: RouteMatch, path: string): string | undefined {
  switch (specifier.case) {
    case "path":
      return path === specifier.value ? undefined : `path is not ${specifier.value}`;
    case "prefix":
      return path.startsWith(specifier.value) ? undefined : `path does not start with ${specifier.value}`;
    case "pathSeparatedPrefix": {
      const isCovered = (each: string) => `${each}/`.startsWith(`${specifier.value}/`);
      if (isCovered(path)) return undefined;
      const hasEscapedSlash = isCovered(path.replaceAll(/%2f/gi, "/"));
      return `path is not ${specifier.value} or below it${hasEscapedSlash ? ", since %2F does not count as a slash" : ""}`;
    }
    case "safeRegex":
      return matchesRegex(specifier.value.regex, path)
        ? undefined
        : `the whole path must match ${specifier.value.regex}`;
    default:
      return "it matches no path";
  }
}

const mismatchUnless = (matches: MaybeBoolean, by: RouteMismatch["by"], text: string): readonly RouteMismatch[] =>
  matches ? [] : [{ by, text, isOpen: matches === undefined }];

function describeMatcher(matcher: StringMatcher | undefined): string {
  const pattern = matcher?.matchPattern;
  if (pattern === undefined) return "must be present";
  return pattern.case === "safeRegex"
    ? `must match ${pattern.value.regex}`
    : `must be ${JSON.stringify(pattern.value)}`;
}

const headerMismatches = ({ headers }: RouteMatch, request: ReplayRequest): readonly RouteMismatch[] =>
  headers.flatMap((matcher) => {
    const { headerMatchSpecifier: specifier } = matcher;
    const name = matcher.name.toLowerCase();
    const lines = headerLinesOf(request, name);
    const matches = matchesHeader(matcher, lines);
    const requirement = describeMatcher(specifier.case === "stringMatch" ? specifier.value : undefined);
    if (name === ":method") return mismatchUnless(matches, "method", `method ${requirement.replaceAll('"', "")}`);
    const text = `header ${name} ${requirement}${lines.length === 0 ? ", and is absent" : ""}`;
    return mismatchUnless(!matches && mayHeaderHaveChanged(request, name) ? undefined : matches, "header", text);
  });

const queryMismatches = (match: RouteMatch, request: ReplayRequest): readonly RouteMismatch[] =>
  match.queryParameters.flatMap(({ name, queryParameterMatchSpecifier: specifier }) => {
    const matcher = specifier.case === "stringMatch" ? specifier.value : undefined;
    const text = `query parameter ${name} ${describeMatcher(matcher)}`;
    const value = queryParameters(request.path).find(([key]) => key === name)?.[1];
    if (value === undefined) return mismatchUnless(false, "query", `${text}, and is absent`);
    if (value === unknownValue) return mismatchUnless(undefined, "query", text);
    const decoded = new URLSearchParams(`value=${value}`).get("value") ?? "";
    const hint = matchesString(matcher, decoded) ? `, but values are compared as sent: write ${value} in the rule` : "";
    return mismatchUnless(matchesString(matcher, value), "query", text + hint);
  });

/** Only the routes that Gatewright adds, as for sessions, match by cookies and filter state. */
function stateMismatches({ cookies, filterState }: RouteMatch, request: ReplayRequest): readonly RouteMismatch[] {
  const requestCookies = headerLinesOf(request, "cookie").flatMap((line = "") => line.split(/; */).map(splitPair));
  return [
    ...cookies.flatMap(({ name, stringMatch }) => {
      const value = requestCookies.find(([key]) => key === name)?.[1];
      return mismatchUnless(
        value !== undefined && matchesString(stringMatch, value),
        "header",
        `cookie ${name} must be present`,
      );
    }),
    ...filterState.flatMap(({ key, matcher }) => {
      const value = request.filterState.get(key);
      const matches = value !== undefined && matcher.case === "stringMatch" && matchesString(matcher.value, value);
      return mismatchUnless(matches, "header", `filter state ${key} must match`);
    }),
  ];
}
