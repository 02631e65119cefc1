// Builds stand-ins: cheap routes that return 500 in place of a route that is rejected for its size, so that no other
// rule gets its requests. docs/reference/budgets.md#refused-routes
import { type Cause, destinationsOf, type PathMatch, type ValueMatch } from "../../../core/ir/index.ts";
import { literalPrefix, regexSteps, withoutCounts } from "../../../core/lib/index.ts";
import type { RankedRoute, RulesView } from "../../views.ts";
import type { RequestMatch } from "../matches/grpc.ts";
import { everyRequest } from "../matches/match.ts";
import { comparePrecedence } from "../matches/precedence.ts";
import { closedRoutes } from "../guards/required-guards.ts";
import { samePrefixPattern } from "../matches/wider-match.ts";

const maxSteps = { path: 200, value: 30 };

/** A small regex that matches everything that this one does, and little else. */
function simplifyRegex(expression: string, of: keyof typeof maxSteps): string {
  if (regexSteps(expression) <= maxSteps[of]) return expression;
  const looser = withoutCounts(expression);
  return regexSteps(looser) <= maxSteps[of] ? looser : of === "path" ? samePrefixPattern(expression) : ".*";
}

/** Whether a small regex matches little more than the one that it replaces. */
export const isCloseTo = (small: string, stated = ""): boolean => small === stated || small === withoutCounts(stated);

const isExpression = (part: { readonly type?: string } | undefined) => part?.type === "RegularExpression";

export const expressionsOf = ({
  path,
  grpcMethod,
  headers = [],
  queryParams = [],
}: RequestMatch): readonly string[] => [
  ...[path, ...headers, ...queryParams].filter(isExpression).map((part) => part?.value ?? ""),
  ...(isExpression(grpcMethod) ? [grpcMethod?.service ?? "", grpcMethod?.method ?? ""] : []),
];

/** A match as its author wrote it, but with regexes that compile quickly. */
export function withSmallExpressions(match: RequestMatch): RequestMatch {
  const { path, grpcMethod, headers = [], queryParams = [] } = match;
  const { service = "", method = "" } = grpcMethod ?? {};
  const small = <Part extends { readonly type?: string; readonly value: string }>(part: Part): Part =>
    isExpression(part) ? { ...part, value: simplifyRegex(part.value, "value") } : part;
  return {
    ...match,
    ...(isExpression(path) && { path: { ...path, value: simplifyRegex(path?.value ?? "/", "path") } }),
    ...(isExpression(grpcMethod) && {
      grpcMethod: { ...grpcMethod, service: simplifyRegex(service, "path"), method: simplifyRegex(method, "value") },
    }),
    headers: headers.map(small),
    queryParams: queryParams.map(small),
  };
}

const smallPart = <Part extends PathMatch | ValueMatch>(part: Part): Part =>
  part.kind === "regex" ? { ...part, value: simplifyRegex(part.value, "name" in part ? "value" : "path") } : part;

/** A stand-in for each match of a route. */
export const standInsOf = ({ rules }: RulesView, causes: readonly Cause[]): readonly RankedRoute[] =>
  rules
    .flatMap((rule) => closedRoutes(rule, causes))
    .map(({ route, rank }) => {
      const { path, headers, queryParams } = route.match;
      const parts = { path: smallPart(path), headers: headers.map(smallPart), queryParams: queryParams.map(smallPart) };
      const stated = [path, ...headers, ...queryParams];
      const isClose = Object.values(parts)
        .flat()
        .every(({ value }, index) => isCloseTo(value, stated[index]?.value));
      return { route: { ...route, match: { ...route.match, ...parts, ...(!isClose && { isWidened: true }) } }, rank };
    });

const samePrecedence = { statedHost: "", createdAt: "", key: "" };

/** One stand-in in place of several. It has the prefix that their paths share, and the highest of their ranks. */
export function mergedStandIns(all: readonly RankedRoute[]): readonly RankedRoute[] {
  const [first] = all.toSorted((left, right) =>
    comparePrecedence({ ...left, ...samePrecedence }, { ...right, ...samePrecedence }),
  );
  if (first === undefined || all.length === 1) return all;
  const shared = all
    .map(({ route }) => route.match.path)
    .map(({ kind, value }) => (kind === "regex" ? literalPrefix(value).split("/").slice(0, -1) : value.split("/")))
    .reduce((common, segments) => {
      const end = common.findIndex((segment, index) => segment !== segments[index]);
      return end === -1 ? common : common.slice(0, end);
    });
  const path = { kind: "prefix", value: /^(?:\/[^/]+)*/.exec(shared.join("/"))?.[0] || "/" } as const;
  const standsFor = [...new Set(all.flatMap(({ route }) => destinationsOf(route) ?? []))];
  const action = { ...first.route.action, ...(standsFor.length > 0 && { standsFor }) };
  return [{ ...first, route: { ...first.route, action, match: { ...everyRequest, path, isWidened: true } } }];
}
