import type { HTTPHeaderMatch, HTTPPathMatch, HTTPQueryParamMatch } from "@gatewright/crd-types/gateway/v1";
import { maxRegexProgramSize, type PathMatch, type RouteMatch, type ValueMatch } from "../../../core/ir/index.ts";
import { isHeaderValue, isToken } from "../../../core/envoy-facts/index.ts";
import { normalPath, normalPathRegex } from "../../normal-path.ts";
import { regexProblem } from "../../../core/regex/index.ts";
import type { MatchRank } from "../../views.ts";
import { type RequestMatch, translateGrpcMethod } from "./grpc.ts";
import type { RuleReport } from "../report.ts";

/**
 * Translates a match. If Envoy would reject it, `report` gets the reason and the result is undefined, so that it
 * matches no request.
 */
export function translateMatch(match: RequestMatch, field: string, report: RuleReport): RouteMatch | undefined {
  const { method, grpcMethod } = match;
  const path =
    grpcMethod === undefined
      ? translatePath(match.path ?? {}, `${field}.path`, report)
      : translateGrpcMethod(grpcMethod, `${field}.method`, report);
  const headers = translateValueMatches("header", match.headers ?? [], `${field}.headers`, report);
  const queryParams = translateValueMatches("parameter", match.queryParams ?? [], `${field}.queryParams`, report);
  const isKnown = method === undefined || methods.has(method);
  if (!isKnown) report.refuse(`${field}.method`, `${JSON.stringify(method)} is not supported`);
  if (path === undefined || headers === undefined || queryParams === undefined || !isKnown) return undefined;
  return { path, headers, queryParams, ...(method !== undefined && { method }) };
}

export const catchAllMatch: RouteMatch = { path: { kind: "prefix", value: "/" }, headers: [], queryParams: [] };

export const methods: ReadonlySet<string> = new Set([
  "GET",
  "HEAD",
  "POST",
  "PUT",
  "DELETE",
  "CONNECT",
  "OPTIONS",
  "TRACE",
  "PATCH",
]);

/** The rank of a match, without the indexes of rule and match, which the caller adds. */
export const rankOf = ({ path, method, headers, queryParams }: RouteMatch): Omit<MatchRank, "rule" | "match"> => ({
  path: path.kind,
  pathLength: path.kind === "exact" ? 0 : path.value.length,
  hasMethod: method !== undefined,
  headerCount: headers.length,
  queryParamCount: queryParams.length,
});

/** Whether a match has a regular expression, which Envoy might reject for a reason that we cannot check. */
export const hasRegex = ({ path, headers, queryParams }: RouteMatch): boolean =>
  path.kind === "regex" || [...headers, ...queryParams].some(({ kind }) => kind === "regex");

function translatePath(
  { type = "PathPrefix", value = "/" }: HTTPPathMatch,
  field: string,
  report: RuleReport,
): PathMatch | undefined {
  switch (type) {
    case "Exact":
    case "PathPrefix": {
      const normal = normalPath(value);
      const problem = pathProblem(normal);
      if (problem !== undefined) return report.refuse(`${field}.value`, `${JSON.stringify(value)} ${problem}`);
      // A slash at the end of a prefix has no meaning.
      return type === "Exact"
        ? { kind: "exact", value: normal }
        : { kind: "prefix", value: normal.replace(/(?<=.)\/$/, "") };
    }
    case "RegularExpression": {
      const problem = regexProblem(value, maxRegexProgramSize);
      if (problem === undefined) return { kind: "regex", value: normalPathRegex(value) };
      return report.refuse(`${field}.value`, problem);
    }
    default:
      return report.refuse(`${field}.type`, `${JSON.stringify(type)} is not supported`);
  }
}

/** What the API server would reject in an exact path or a prefix. */
function pathProblem(value: string): string | undefined {
  if (!value.startsWith("/")) return "does not start with a slash";
  if (value.length > 1024) return "is longer than 1024 characters";
  if (value.includes("//")) return "has consecutive slashes";
  if (/\/\.\.?(\/|$)/.test(value)) return "has a dot segment (. or ..)";
  if (/%2f/i.test(value)) return "has an encoded slash";
  if (!/^(?:[-A-Za-z0-9/._~!$&'()*+,;=:@]|%[0-9a-fA-F]{2})+$/.test(value))
    return "has characters that are invalid in a path";
  return undefined;
}

/**
 * Translates the matches of headers or of query parameters. The API specifies that the first of equivalent names wins
 * and the others are ignored. Undefined if one is invalid: without it the match would be too broad.
 */
function translateValueMatches(
  kind: "header" | "parameter",
  matches: readonly (HTTPHeaderMatch | HTTPQueryParamMatch)[],
  field: string,
  report: RuleReport,
): readonly ValueMatch[] | undefined {
  const byName = new Map<string, ValueMatch | undefined>();
  for (const [index, match] of matches.entries()) {
    const name = kind === "header" ? match.name.toLowerCase() : match.name;
    if (byName.has(name)) continue;
    const isName = isToken(name);
    if (!isName) report.refuse(`${field}[${index}].name`, `${JSON.stringify(match.name)} is not a valid ${kind} name`);
    const value = translateValueMatch(match, name, `${field}[${index}]`, report);
    byName.set(name, isName ? value : undefined);
  }
  const all = [...byName.values()];
  return all.every((each) => each !== undefined) ? all : undefined;
}

function translateValueMatch(
  { type = "Exact", value }: HTTPHeaderMatch | HTTPQueryParamMatch,
  name: string,
  field: string,
  report: RuleReport,
): ValueMatch | undefined {
  switch (type) {
    case "Exact":
      if (value !== "" && isHeaderValue(value)) return { name, kind: "exact", value };
      return report.refuse(`${field}.value`, value === "" ? "is empty" : "has control characters");
    case "RegularExpression": {
      const problem = regexProblem(value, maxRegexProgramSize);
      if (problem === undefined) return { name, kind: "regex", value };
      return report.refuse(`${field}.value`, problem);
    }
    default:
      return report.refuse(`${field}.type`, `${JSON.stringify(type)} is not supported`);
  }
}
