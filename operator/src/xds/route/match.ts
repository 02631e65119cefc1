import type {
  HeaderMatcherSchema,
  QueryParameterMatcherSchema,
} from "@gatewright/crd-types/proto/envoy/config/route/v3/route_components_pb";
import type { StringMatcherSchema } from "@gatewright/crd-types/proto/envoy/type/matcher/v3/string_pb";
import {
  maxRegexProgramSize,
  type PathMatch,
  type RouteMatch,
  type SessionPersistence,
  type ValueMatch,
  withEncodedForms,
} from "../../core/ir/index.ts";
import { regexProblem } from "../../core/regex/index.ts";
import {
  hasHexLetterInEscape,
  regexStringMatcher,
  type RouteMatchInit,
  stringMatchSpecifier,
  wholePathPattern,
} from "../../filters/index.ts";
import type { ProblemDetail } from "../resource.ts";
import type { Init } from "../../core/proto/index.ts";

type HeaderInit = Init<typeof HeaderMatcherSchema>;

export function buildMatch({ path, method, headers, queryParams, marks }: RouteMatch): RouteMatchInit {
  const matchers = headers.map(headerMatch);
  if (method !== undefined) matchers.unshift(headerMatch({ name: ":method", kind: "exact", value: method }));
  return {
    pathSpecifier: pathMatch(path),
    headers: matchers,
    queryParameters: queryParams.map(queryParamMatch),
    ...(marks && { filterState: marks.map((key) => ({ key, matcher: stringMatchSpecifier("exact", "true") })) }),
  };
}

/**
 * Matches the preflights of requests that `match` matches. A preflight has another method and lacks the request's
 * headers, so a route that matches on either would never see it, and CORS on that route would never work.
 * https://fetch.spec.whatwg.org/#cors-preflight-request
 */
export function buildPreflightMatch({ method, ...match }: RouteMatch): RouteMatchInit {
  const requestedMethod = method === undefined ? present : stringMatchSpecifier("exact", method);
  return {
    ...buildMatch(match),
    headers: [
      headerMatch({ name: ":method", kind: "exact", value: "OPTIONS" }),
      { name: "origin", headerMatchSpecifier: present },
      { name: "access-control-request-method", headerMatchSpecifier: requestedMethod },
    ],
  };
}

export const narrowToPreflights = (match: RouteMatchInit = {}): RouteMatchInit => ({
  ...match,
  headers: [
    ...(match.headers ?? []),
    headerMatch({ name: ":method", kind: "exact", value: "OPTIONS" }),
    { name: "origin", headerMatchSpecifier: present },
    { name: "access-control-request-method", headerMatchSpecifier: present },
  ],
});

/** Narrows `match` to preflights that request no headers. */
export const narrowToBarePreflights = (match: RouteMatchInit): RouteMatchInit => ({
  ...match,
  headers: [
    ...(match.headers ?? []),
    { name: "access-control-request-method", headerMatchSpecifier: present },
    { name: "access-control-request-headers", headerMatchSpecifier: present, invertMatch: true },
  ],
});

/** Narrows `match` to requests that carry a session. */
export const narrowToSession = (match: RouteMatchInit, { carrier, name }: SessionPersistence): RouteMatchInit =>
  carrier === "header"
    ? { ...match, headers: [...(match.headers ?? []), { name, headerMatchSpecifier: present }] }
    : { ...match, cookies: [{ name, stringMatch: { matchPattern: { case: "safeRegex", value: { regex: ".+" } } } }] };

/** Narrows `match` to requests from these origins. */
export const narrowToOrigin = (match: RouteMatchInit, origin: Init<typeof StringMatcherSchema>): RouteMatchInit => ({
  ...match,
  headers: [...(match.headers ?? []), { name: "origin", headerMatchSpecifier: { case: "stringMatch", value: origin } }],
});

const present = { case: "presentMatch", value: true } as const;

/** Validates the regular expressions of a match. Envoy compiles them when it loads a route; its field rules do not cover them. */
export function matchViolations({ path, headers, queryParams }: RouteMatch): readonly ProblemDetail[] {
  const expressions = [path, ...headers, ...queryParams].filter(({ kind }) => kind === "regex");
  return expressions.flatMap(({ value }) => {
    const message = regexProblem(value, maxRegexProgramSize);
    return message === undefined ? [] : [{ path: "match", message }];
  });
}

function pathMatch(path: PathMatch): NonNullable<RouteMatchInit["pathSpecifier"]> {
  if (path.kind !== "regex" && hasHexLetterInEscape(path.value))
    return { case: "safeRegex", value: { regex: wholePathPattern(path) } };
  switch (path.kind) {
    case "exact":
      return { case: "path", value: path.value };
    case "regex":
      return { case: "safeRegex", value: { regex: path.value } };
    case "prefix":
      // Envoy refuses a `path_separated_prefix` of `/`, which means every path.
      return path.value === "/" ? { case: "prefix", value: "/" } : { case: "pathSeparatedPrefix", value: path.value };
  }
}

const headerMatch = (match: ValueMatch): HeaderInit => ({
  name: match.name,
  headerMatchSpecifier: { case: "stringMatch", value: valueMatch(match) },
});

const queryParamMatch = (match: ValueMatch): Init<typeof QueryParameterMatcherSchema> => ({
  name: match.name,
  queryParameterMatchSpecifier: { case: "stringMatch", value: valueMatch(withEncodedForms(match)) },
});

const valueMatch = ({ kind, value }: ValueMatch): Init<typeof StringMatcherSchema> =>
  kind === "exact" ? { matchPattern: { case: "exact", value } } : regexStringMatcher(value);
