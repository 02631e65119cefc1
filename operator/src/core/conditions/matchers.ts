// Converts Envoy's route and header matchers, and Gateway API matches, to boolean conditions on requests.
import {
  type HeaderMatcher,
  type RouteMatch,
  RouteMatchSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { StringMatcher } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import type { PathMatch, RouteMatch as RuleMatch } from "../ir/index.ts";
import { escapeRegex } from "../regex/index.ts";
import { CannotSay, withKnownFields } from "../replay/index.ts";
import { all, any, not, type PartTest, type RequestCondition, type RequestPart, test } from "./condition.ts";
import { acceptsValue } from "./sample.ts";

export function conditionOfString(on: RequestPart, matcher: StringMatcher | undefined): PartTest {
  if (matcher === undefined) return test(on, "present");
  const { matchPattern: pattern, ignoreCase } = matcher;
  if (pattern.case === "safeRegex") return test(on, "regex", pattern.value.regex);
  if (pattern.case === undefined || pattern.case === "custom") throw new CannotSay("a custom matcher");
  if (!ignoreCase && (pattern.case === "exact" || pattern.case === "prefix"))
    return test(on, pattern.case, pattern.value);
  const wildcardsAround = { exact: ["", ""], prefix: ["", ".*"], suffix: [".*", ""], contains: [".*", ".*"] }[
    pattern.case
  ];
  return test(on, "regex", (ignoreCase ? "(?i)" : "") + wildcardsAround.join(escapeRegex(pattern.value)));
}

/**
 * The header `:path` includes the query. That does not matter here: only our own patterns match this header, and they
 * accept any query.
 */
const partsByPseudoHeader: Readonly<Record<string, RequestPart>> = { ":path": "path", ":method": "method" };

export function conditionOfHeader(matcher: HeaderMatcher): RequestCondition {
  const { name, headerMatchSpecifier: specifier, invertMatch, treatMissingHeaderAsEmpty } = matcher;
  const isAlwaysPresent = Object.hasOwn(partsByPseudoHeader, name);
  const on = (isAlwaysPresent && partsByPseudoHeader[name]) || `header ${name.toLowerCase()}`;
  const present = test(on, "present");
  if (specifier.case === "presentMatch") return specifier.value === invertMatch ? not(present) : present;
  if (specifier.case !== "stringMatch") throw new CannotSay(`a matcher of the header ${name}`);
  const matches = conditionOfString(on, specifier.value);
  if (treatMissingHeaderAsEmpty && acceptsValue(matches, "") !== invertMatch)
    return any([not(present), invertMatch ? not(matches) : matches]);
  return invertMatch ? all([...(isAlwaysPresent ? [] : [present]), not(matches)]) : matches;
}

export function conditionOfMatch(match: RouteMatch): RequestCondition {
  const { pathSpecifier: path, headers, queryParameters, cookies } = withKnownFields(RouteMatchSchema, match);
  const kinds = { path: "exact", prefix: "prefix", pathSeparatedPrefix: "segments" } as const;
  if (path.case === undefined || path.case === "connectMatcher" || path.case === "pathMatchPolicy")
    throw new CannotSay("a route without a path");
  return all([
    path.case === "safeRegex" ? test("path", "regex", path.value.regex) : test("path", kinds[path.case], path.value),
    ...headers.map(conditionOfHeader),
    ...queryParameters.map(({ name, queryParameterMatchSpecifier: specifier }) =>
      conditionOfString(`query ${name}`, specifier.case === "stringMatch" ? specifier.value : undefined),
    ),
    ...cookies.map(({ name }) => test("header cookie", "regex", `(?:.*; *)?${escapeRegex(name)}=.+`)),
  ]);
}

export const anyPathTest = test("path", "prefix", "/");

export const pathPrefix = (prefix: string): PartTest =>
  prefix === "/" ? anyPathTest : test("path", "segments", prefix.replace(/\/$/, ""));

export const conditionOfPath = ({ kind, value }: PathMatch): PartTest =>
  kind === "prefix" ? pathPrefix(value) : test("path", kind, value);

/** A rule's match as its author has written it. */
export const conditionOfRule = ({ path, method, headers, queryParams }: RuleMatch): RequestCondition =>
  all([
    conditionOfPath(path),
    ...(method === undefined ? [] : [test("method", "exact", method)]),
    ...headers.map(({ name, kind, value }) => test(`header ${name.toLowerCase()}`, kind, value)),
    ...queryParams.map(({ name, kind, value }) => test(`query ${name}`, kind, value)),
  ]);

/** https://fetch.spec.whatwg.org/#cors-preflight-request */
export const corsPreflightCondition = all([
  test("method", "exact", "OPTIONS"),
  test("header origin", "present"),
  test("header access-control-request-method", "present"),
]);
