// Evaluates an Envoy RouteMatch against a simulated request, and says which condition fails.
import type { RouteMatch } from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { StringMatcher } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import {
  headerLinesOf,
  isUnsettled,
  matchesHeader,
  matchesRegex,
  matchesString,
  type Maybe,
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

function pathMismatch({ pathSpecifier: wanted }: RouteMatch, path: string): string | undefined {
  switch (wanted.case) {
    case "path":
      return path === wanted.value ? undefined : `path is not ${wanted.value}`;
    case "prefix":
      return path.startsWith(wanted.value) ? undefined : `path does not start with ${wanted.value}`;
    case "pathSeparatedPrefix":
      return `${path}/`.startsWith(`${wanted.value}/`) ? undefined : `path is not ${wanted.value} or below it`;
    case "safeRegex":
      return matchesRegex(wanted.value.regex, path) ? undefined : `the whole path must match ${wanted.value.regex}`;
    default:
      return "it matches no path";
  }
}

const mismatchUnless = (matches: Maybe, by: RouteMismatch["by"], text: string): readonly RouteMismatch[] =>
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
    const { headerMatchSpecifier: wanted } = matcher;
    const name = matcher.name.toLowerCase();
    const lines = headerLinesOf(request, name);
    const matches = matchesHeader(matcher, lines);
    const must = describeMatcher(wanted.case === "stringMatch" ? wanted.value : undefined);
    if (name === ":method") return mismatchUnless(matches, "method", `method ${must.replaceAll('"', "")}`);
    const text = `header ${name} ${must}${lines.length === 0 ? ", and is absent" : ""}`;
    return mismatchUnless(!matches && isUnsettled(request, name) ? undefined : matches, "header", text);
  });

const queryMismatches = (match: RouteMatch, request: ReplayRequest): readonly RouteMismatch[] =>
  match.queryParameters.flatMap(({ name, queryParameterMatchSpecifier: wanted }) => {
    const matcher = wanted.case === "stringMatch" ? wanted.value : undefined;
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
  const sent = headerLinesOf(request, "cookie").flatMap((line = "") => line.split(/; */).map(splitPair));
  return [
    ...cookies.flatMap(({ name, stringMatch }) => {
      const value = sent.find(([key]) => key === name)?.[1];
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
