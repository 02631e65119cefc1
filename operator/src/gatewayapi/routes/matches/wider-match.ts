// Replaces an invalid match of a rule that has a guard by a wider, valid one, whose requests are then refused unless
// they go to another team. If it matched nothing, another rule would serve them unguarded.
import type { PathMatch, RouteMatch } from "../../../core/ir/index.ts";
import { literalPrefix } from "../../../core/regex/index.ts";
import type { RequestMatch } from "./grpc.ts";
import { rankOf, translateMatch } from "./match.ts";
import { createRuleReport } from "../report.ts";

/**
 * A pattern for all strings with the same literal prefix as this regex, as far as that can be read from an invalid
 * regex.
 */
export function samePrefixPattern(expression: string): string {
  const flag = /^\^?\(\?i\)/.exec(expression)?.[0] ?? "";
  return `${flag}${literalPrefix(expression.slice(flag.length)).slice(0, 256)}.*`;
}

/** A match with only the `isUsable` parts of the original, and the rank that the original would have had. */
export function widenInvalidMatch(original: RequestMatch, isUsable: (match: RouteMatch) => boolean = () => true) {
  const { method, headers = [], queryParams = [], ...pathParts } = original;
  const translateIfUsable = (part: RequestMatch) =>
    [translateMatch(part, "", createRuleReport(0)) ?? []].flat().find(isUsable);
  const { path: { value = "/" } = {}, grpcMethod } = pathParts;
  const prefixFallback: PathMatch = {
    kind: "regex",
    value: grpcMethod ? `/${samePrefixPattern(grpcMethod.service ?? "")}` : samePrefixPattern(value),
  };
  const serviceOnlyMatch = grpcMethod && translateIfUsable({ grpcMethod: { ...grpcMethod, method: "" } });
  const path = (translateIfUsable(pathParts) ?? serviceOnlyMatch)?.path ?? prefixFallback;
  const match: RouteMatch = {
    isWidened: true,
    path,
    headers: headers.flatMap((each) => translateIfUsable({ headers: [each] })?.headers ?? []),
    queryParams: queryParams.flatMap((each) => translateIfUsable({ queryParams: [each] })?.queryParams ?? []),
    ...(method !== undefined && translateIfUsable({ method }) && { method }),
  };
  const counts = { hasMethod: method !== undefined, headerCount: headers.length, queryParamCount: queryParams.length };
  return { match, rank: { ...rankOf(match), ...counts, ...(path === prefixFallback && { pathLength: value.length }) } };
}
