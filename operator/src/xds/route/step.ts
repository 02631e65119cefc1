// Builds Envoy's routes for a step of a host's route plan (`access/plan`): an IR route, or a copy that header tests
// narrow, which may refuse requests that could bypass an auth filter.
import { refusals, type PlannedRoute } from "../../access/index.ts";
import { type HeaderTest, maxRegexProgramSize, type Route } from "../../core/ir/index.ts";
import { regexProblem } from "../../core/regex/index.ts";
import { regexHeaderMatcher } from "../../filters/index.ts";
import { otherSpellings } from "./headers.ts";
import { buildMatch, matchViolations } from "./match.ts";
import { type RouteInit, statusRoute } from "./route-init.ts";

/** `build` gives the routes of a step that is no refusal. */
export function buildPlannedRoute(
  step: PlannedRoute,
  build: (route: Route) => readonly RouteInit[],
): readonly RouteInit[] {
  const { route, refusal, headerTests, removed = new Map<string, boolean>() } = step;
  const built = refusal ? [statusRoute(refusal, buildMatch(route.match), refusals[refusal].status)] : build(route);
  if (headerTests.length + removed.size === 0) return built;
  // PHP reads both `_` and `.` in a name as `-`.
  const headersToRemove = [...removed].flatMap(([name, keepsUsualSpelling]) => [
    ...(keepsUsualSpelling ? [] : [name]),
    ...otherSpellings(name, ["-", "_", "."]),
  ]);
  return built.map((each) => ({
    ...each,
    match: { ...each.match, headers: [...headerTests.map(headerTestMatcher), ...(each.match?.headers ?? [])] },
    requestHeadersToRemove: [...(each.requestHeadersToRemove ?? []), ...headersToRemove],
  }));
}

/** A planned route can take its conditions from another route, whose regex may be invalid. That route then gets no requests. */
export const isValidPlannedRoute = ({ route, headerTests }: PlannedRoute): boolean =>
  matchViolations(route.match).length === 0 &&
  headerTests.every(({ pattern }) => regexProblem(pattern, maxRegexProgramSize) === undefined);

const headerTestMatcher = ({ header, pattern, isNegated = false }: HeaderTest) => ({
  ...regexHeaderMatcher(header, pattern),
  invertMatch: isNegated,
  treatMissingHeaderAsEmpty: isNegated && !header.startsWith(":"),
});
