// Warns of equal matches on a virtual host. Unlike hidden-rules.ts, this has no limit on its work, and misses none.
import { exceptedRouteKey, type Route, type RouteMatch, type VirtualHost } from "../../core/ir/index.ts";
import { warningOf } from "../problem.ts";
import {
  describeWinningRoute,
  fieldOfMatch,
  hostWarning,
  type HostWarning,
  isUserWrittenMatch,
} from "./host-warning.ts";

export function* duplicateMatchWarnings({ routes, ignoresCase }: VirtualHost): Generator<HostWarning> {
  if (routes.length < 2) return;
  const pathOf = ({ match: { path }, origin }: Route) =>
    ignoresCase && origin.kind === "HTTPRoute" && path.kind !== "regex" ? path.value.toLowerCase() : path.value;
  // Most paths occur once, so most matches need no identity.
  for (const [value, atPath] of Map.groupBy(routes.filter(isUserWrittenMatch), pathOf)) {
    if (atPath.length < 2) continue;
    const identityOf = ({ match }: Route) => identityOfMatch({ ...match, path: { ...match.path, value } });
    for (const [first, ...later] of Map.groupBy(atPath, identityOf).values())
      for (const route of later) if (first && first.name !== route.name) yield duplicateWarning(route, first);
  }
}

function duplicateWarning(route: Route, first: Route): HostWarning {
  const isEqual = first.match.path.value === route.match.path.value;
  const message = `this match never applies: it is a duplicate of the match in ${describeWinningRoute(first, route)}, which takes precedence${isEqual ? "" : ", since the Gateway ignores the case of paths"}`;
  // An app with `strict: true` fails for `duplicate-match`, so that name gets no new cases.
  const problem = warningOf(isEqual ? "duplicate-match" : "hidden-rule", message, fieldOfMatch(route));
  return { ...hostWarning(route.origin, problem), winner: exceptedRouteKey(first.origin) };
}

/** A key that is the same for matches that differ only in the order of their conditions. */
export const identityOfMatch = ({ path, method = "", headers, queryParams, marks = [] }: RouteMatch): string =>
  JSON.stringify([
    path.kind,
    path.value,
    method,
    sortedConditions(headers),
    sortedConditions(queryParams),
    marks.toSorted(),
  ]);

const sortedConditions = (values: RouteMatch["headers"]): readonly string[] =>
  values.map(({ name, kind, value }) => JSON.stringify([name, kind, value])).toSorted();
