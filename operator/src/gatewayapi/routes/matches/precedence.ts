import type { Route } from "../../../core/ir/index.ts";
import { compareText } from "../../../core/lib/index.ts";
import { compareSpecificity } from "../../attach/index.ts";
import type { MatchRank, RankedRoute } from "../../views.ts";

/** A route that competes with those of other objects in one virtual host. */
export type CandidateRoute = RankedRoute & {
  /** The hostname as the route's object states it. */
  readonly statedHost: string;
  /** The creation time of the route's object. Empty counts as oldest. */
  readonly createdAt: string;
  /** The `namespace/name` of the route's object. */
  readonly key: string;
};

const pathOrder: Readonly<Record<MatchRank["path"], number>> = { exact: 0, regex: 1, prefix: 2 };

/**
 * Gateway API's order of precedence; the first route wins. Regular expressions rank between exact paths and prefixes,
 * longest first, because their authors expect them to win over a prefix.
 */
const criteria = [
  ["host", (left, right) => compareSpecificity(left.statedHost, right.statedHost)],
  ["path-kind", (left, right) => pathOrder[left.rank.path] - pathOrder[right.rank.path]],
  ["length", (left, right) => right.rank.pathLength - left.rank.pathLength],
  ["method", (left, right) => Number(right.rank.hasMethod) - Number(left.rank.hasMethod)],
  ["header", (left, right) => right.rank.headerCount - left.rank.headerCount],
  ["query", (left, right) => right.rank.queryParamCount - left.rank.queryParamCount],
  ["grpc", (left, right) => Number(right.rank.takesAnyCall === true) - Number(left.rank.takesAnyCall === true)],
  ["age", (left, right) => compareText(left.createdAt, right.createdAt)],
  ["name", (left, right) => compareText(left.key, right.key)],
  ["place", (left, right) => left.rank.rule - right.rank.rule || left.rank.match - right.rank.match],
] as const satisfies readonly (readonly [string, (left: PrecedenceKey, right: PrecedenceKey) => number])[];

/** All the values that precedence depends on. */
export type PrecedenceKey = Omit<CandidateRoute, "route">;

export function comparePrecedence(left: PrecedenceKey, right: PrecedenceKey): number {
  for (const criterion of criteria) {
    const order = criterion[1](left, right);
    if (order !== 0) return order;
  }
  return 0;
}

/** The first criterion of precedence in which two routes differ. */
export const decidingCriterion = (left: PrecedenceKey, right: PrecedenceKey): (typeof criteria)[number][0] =>
  criteria.find(([, compare]) => compare(left, right) !== 0)?.[0] ?? "place";

/**
 * Sorts routes by precedence. A GRPCRoute that matches all methods would also match plain HTTP requests. So if an
 * HTTPRoute for the same hostname follows it, it is restricted to gRPC calls.
 */
export function sortByPrecedence(candidates: readonly CandidateRoute[]): readonly Route[] {
  const sorted = candidates.toSorted(
    (left, right) => comparePrecedence(left, right) || compareText(left.route.origin.kind, right.route.origin.kind),
  );
  if (!sorted.some(({ rank }) => rank.takesAnyCall)) return sorted.map(({ route }) => route);
  const lastHttp = new Map(
    sorted.flatMap(({ route, statedHost }, index) => (route.origin.kind === "HTTPRoute" ? [[statedHost, index]] : [])),
  );
  return sorted.map(({ route, rank, statedHost }, index) =>
    rank.takesAnyCall && index < (lastHttp.get(statedHost) ?? 0) ? restrictToGrpc(route) : route,
  );
}

/** Matches the content type of gRPC calls: https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md#requests */
const grpcContentTypeMatch = { name: "content-type", kind: "regex", value: "application/grpc(?:[+;].*)?" } as const;

const restrictToGrpc = (route: Route): Route => ({
  ...route,
  match: { ...route.match, headers: [...route.match.headers, grpcContentTypeMatch] },
});
