// Envoy's `ratelimit` skips requests whose route has no backend, and on a listener the route is not final yet. A limit
// before a login must count every guess, so while the limit runs, the request has a temporary route to the limit's own
// service. docs/adr/0077-guards-get-what-they-decide-by.md
import type { RequestFilter } from "../../core/ir/index.ts";
import { formatFilterState, isRateLimit, traitsOf } from "../../filters/index.ts";
import type { Step } from "./steps.ts";

/** The key and value of the filter state that selects that route. */
export const countingMark = { key: "gatewright.listener.counting", value: "true" } as const;

/** The global limits of a listener that run before its login, and so need the temporary route. */
export function limitsBeforeLogin(filters: readonly RequestFilter[]): readonly RequestFilter[] {
  const login = filters.findLastIndex((filter) => traitsOf(filter).authenticates);
  return filters
    .slice(0, Math.max(login, 0))
    .filter((each) => traitsOf(each).needsBackend && isRateLimit(traitsOf(each)));
}

const marking = (value: string): Step => ({
  filters: [formatFilterState({ [countingMark.key]: value }, { clearRouteCache: true })],
});

/** Wraps the steps of a global limit before a listener's login, so that they run on the counting route and at their written position. */
export const onCountingRoute = (steps: readonly Step[]): readonly Step[] => [
  marking(countingMark.value),
  ...steps.map(({ filters }) => ({ filters })),
  marking("false"),
];
