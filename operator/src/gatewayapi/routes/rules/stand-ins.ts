// Builds stubs: cheap routes that return 500 in place of a route that is rejected for its size, so that no other rule
// gets its requests. docs/reference/budgets.md#refused-routes
import { type Cause, destinationsOf, type PathMatch, type ValueMatch } from "../../../core/ir/index.ts";
import { literalPrefix, regexSteps, withoutCountedRepeats } from "../../../core/regex/index.ts";
import type { RankedRoute, RulesView } from "../../views.ts";
import type { RequestMatch } from "../matches/grpc.ts";
import { catchAllMatch } from "../matches/match.ts";
import { comparePrecedence } from "../matches/precedence.ts";
import { failClosedRoutesOfRule } from "../guards/required-guards.ts";
import { samePrefixPattern } from "../matches/wider-match.ts";

const maxSteps = { path: 200, value: 30 };

/** A small regex that matches everything that this one does, and little else. */
function simplifyRegex(expression: string, of: keyof typeof maxSteps): string {
  if (regexSteps(expression) <= maxSteps[of]) return expression;
  const looser = withoutCountedRepeats(expression);
  return regexSteps(looser) <= maxSteps[of] ? looser : of === "path" ? samePrefixPattern(expression) : ".*";
}

/** Whether a small regex matches little more than the one that it replaces. */
export const isCloseApproximation = (small: string, original = ""): boolean =>
  small === original || small === withoutCountedRepeats(original);

const isRegexMatch = (part: { readonly type?: string } | undefined) => part?.type === "RegularExpression";

export const regexesOfMatch = ({
  path,
  grpcMethod,
  headers = [],
  queryParams = [],
}: RequestMatch): readonly string[] => [
  ...[path, ...headers, ...queryParams].filter(isRegexMatch).map((part) => part?.value ?? ""),
  ...(isRegexMatch(grpcMethod) ? [grpcMethod?.service ?? "", grpcMethod?.method ?? ""] : []),
];

/** A match as its author wrote it, but with regexes that compile quickly. */
export function withSimplifiedRegexes(match: RequestMatch): RequestMatch {
  const { path, grpcMethod, headers = [], queryParams = [] } = match;
  const { service = "", method = "" } = grpcMethod ?? {};
  const small = <Part extends { readonly type?: string; readonly value: string }>(part: Part): Part =>
    isRegexMatch(part) ? { ...part, value: simplifyRegex(part.value, "value") } : part;
  return {
    ...match,
    ...(isRegexMatch(path) && { path: { ...path, value: simplifyRegex(path?.value ?? "/", "path") } }),
    ...(isRegexMatch(grpcMethod) && {
      grpcMethod: { ...grpcMethod, service: simplifyRegex(service, "path"), method: simplifyRegex(method, "value") },
    }),
    headers: headers.map(small),
    queryParams: queryParams.map(small),
  };
}

const simplifyMatchPart = <Part extends PathMatch | ValueMatch>(part: Part): Part =>
  part.kind === "regex" ? { ...part, value: simplifyRegex(part.value, "name" in part ? "value" : "path") } : part;

/** Returns a stub route, which fails closed, for each match of a route. */
export const stubRoutesOf = ({ rules }: RulesView, causes: readonly Cause[]): readonly RankedRoute[] =>
  rules
    .flatMap((rule) => failClosedRoutesOfRule(rule, causes))
    .map(({ route, rank }) => {
      const { path, headers, queryParams } = route.match;
      const parts = {
        path: simplifyMatchPart(path),
        headers: headers.map(simplifyMatchPart),
        queryParams: queryParams.map(simplifyMatchPart),
      };
      const original = [path, ...headers, ...queryParams];
      const isClose = Object.values(parts)
        .flat()
        .every(({ value }, index) => isCloseApproximation(value, original[index]?.value));
      return { route: { ...route, match: { ...route.match, ...parts, ...(!isClose && { isWidened: true }) } }, rank };
    });

const samePrecedence = { statedHost: "", createdAt: "", key: "" };

/** Returns one stub in place of several. It has the prefix that their paths share, and the highest of their ranks. */
export function mergeStubRoutes(all: readonly RankedRoute[]): readonly RankedRoute[] {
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
  return [{ ...first, route: { ...first.route, action, match: { ...catchAllMatch, path, isWidened: true } } }];
}
