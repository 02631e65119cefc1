import type {
  GRPCMethodMatch,
  GRPCRoute,
  GRPCRouteMatch,
  GRPCRouteRule,
  HTTPRouteMatch,
  HTTPRouteRule,
} from "@gatewright/crd-types/gateway/v1";
import { maxRegexProgramSize, type PathMatch } from "../../../core/ir/index.ts";
import { embedRegex, regexProblem } from "../../../core/regex/index.ts";
import type { MatchRank } from "../../views.ts";
import type { RuleReport } from "../report.ts";

/** A match of an HTTPRoute or a GRPCRoute. They differ only in that gRPC matches a method instead of a path. */
export type RequestMatch = HTTPRouteMatch & { readonly grpcMethod?: GRPCMethodMatch };

/** Converts the rules of a GRPCRoute to those of an HTTPRoute. `translateGrpcMethod` translates their method matches. */
export const httpRulesOf = ({ spec }: GRPCRoute): readonly HTTPRouteRule[] | undefined => spec.rules?.map(toHttpRule);

const toHttpRule = ({ matches, ...rest }: GRPCRouteRule): HTTPRouteRule => ({
  ...rest,
  ...(matches !== undefined && { matches: matches.map(toHttpMatch) }),
});

const toHttpMatch = ({ method, headers }: GRPCRouteMatch): RequestMatch => ({
  ...(method !== undefined && { grpcMethod: method }),
  ...(headers !== undefined && { headers }),
});

const anySegmentPattern = "[^/]+";

/**
 * The path of a method, `/package.Service/Method`. Undefined: `report` says why there is none.
 * https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md
 */
export function translateGrpcMethod(
  { type = "Exact", service = "", method = "" }: GRPCMethodMatch,
  field: string,
  report: RuleReport,
): PathMatch | undefined {
  if (type !== "Exact" && type !== "RegularExpression")
    return report.refuse(`${field}.type`, `${JSON.stringify(type)} is not supported`);
  const problemOf = type === "Exact" ? nameProblem : expressionProblem;
  // Validate service and method separately: two invalid regexes might combine into a valid one with another meaning. An
  // empty service or method matches everything.
  const problems = Object.entries({ service, method }).flatMap(([name, text]) => {
    const problem = text === "" ? undefined : problemOf(text, name);
    return problem === undefined ? [] : [[`${field}.${name}`, problem] as const];
  });
  for (const [at, problem] of problems) report.refuse(at, problem);
  if (problems.length > 0) return undefined;
  const path = type === "Exact" ? exactPath(service, method) : regexPath(service, method);
  const problem = path.kind === "regex" ? expressionProblem(path.value) : undefined;
  if (problem === undefined) return path;
  return report.refuse(field, problem);
}

function exactPath(service: string, method: string): PathMatch {
  if (service !== "" && method !== "") return { kind: "exact", value: `/${service}/${method}` };
  if (method !== "") return { kind: "regex", value: `/${anySegmentPattern}/${method}` };
  return { kind: "prefix", value: `/${service}` };
}

export const regexPath = (service: string, method: string): PathMatch => ({
  kind: "regex",
  value: `/${[service, method].map((text) => (text === "" ? anySegmentPattern : embedRegex(text))).join("/")}`,
});

const expressionProblem = (text: string): string | undefined => regexProblem(text, maxRegexProgramSize);

/** Why the API server would reject the name of a gRPC service or method, if it would. */
function nameProblem(text: string, kind: string): string | undefined {
  const form = kind === "service" ? /^\.?[a-z_][a-z_0-9]*(\.[a-z_][a-z_0-9]*)*$/i : /^[a-z_][a-z_0-9]*$/i;
  return form.test(text) ? undefined : `${JSON.stringify(text)} is not a valid ${kind} name`;
}

/** The factor for the rank of a match that names a service. It exceeds the length of any method name. */
const serviceRankFactor = 2048;

/**
 * Ranks a gRPC match. A match that names a service outranks one that names only a method. An exact match of both needs
 * no adjustment, since exact paths come first anyway.
 */
export function grpcRank(path: PathMatch): Partial<Pick<MatchRank, "path" | "pathLength" | "takesAnyCall">> {
  if (path.kind === "exact") return {};
  if (path.value === "/") return { takesAnyCall: true };
  const namesService = !path.value.startsWith(`/${anySegmentPattern}/`);
  return { path: "prefix", pathLength: path.value.length * (namesService ? serviceRankFactor : 1) };
}
