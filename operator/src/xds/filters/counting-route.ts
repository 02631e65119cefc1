// Lets a listener's global rate limit count every request. Envoy's `ratelimit` skips requests whose route has no
// backend, and on a listener the route is not final yet. A limit before authentication must count every failed attempt,
// so while the limit runs, the request has a temporary route to the rate limit service.
//
// All requests get that route, and not only those without a rule, since redirects, invalid rules and rerouted requests
// have no backend either. As a result, logs cannot name the rule of a refused request. Also, Envoy reads a list of
// filters only from a request's first route, so the listener's rules need slots (composite filters), which follow the
// current route.
import { buildSetFilterState } from "../../filters/index.ts";
import type { FilterStep } from "./step.ts";

/** The key and value of the filter state that selects that route. */
export const countingRouteFlag = { key: "gatewright.listener.counting", value: "true" } as const;

const setCountingFlagStep = (value: string): FilterStep => ({
  filters: [buildSetFilterState({ [countingRouteFlag.key]: value }, { clearRouteCache: true })],
});

/** Wraps the steps of a listener's global limit, so that they run on the counting route and at their written position. */
export const wrapInCountingRoute = (steps: readonly FilterStep[]): readonly FilterStep[] => [
  setCountingFlagStep(countingRouteFlag.value),
  ...steps.map(({ filters, exception }) => ({ filters, ...(exception && { exception }) })),
  setCountingFlagStep("false"),
];
