import { type BackendFilters, mayWait, type Origin, type RequestFilter, type Route } from "../../core/ir/index.ts";
import { knownFilters, type Placement } from "../extension/index.ts";
import type { NamedFilter } from "./chain.ts";
import { corsStep } from "./cors.ts";
import { buildErrorPageBody } from "./error-pages.ts";
import { afterExternalAuth, askServer } from "./external-auth.ts";
import { removeForgedHeaders } from "./identity-headers.ts";
import { buildRequestFilter } from "./request-filters.ts";

/** Envoy's filters that run together, with what a list or a slot must know of them. */
export type Step = {
  readonly filters: readonly NamedFilter[];
  /** It may hold back a request or a response. */
  readonly waits?: true;
  /** Runs instead for an upgrade, such as a WebSocket. */
  readonly forUpgrades?: readonly NamedFilter[];
  /** It counts across routes, so the route table has its instance. */
  readonly limit?: { readonly counter: string; readonly origin: Origin };
  /** Set if it also runs before TrafficExtensions of phase AUTHZ: the HTTPFilter. */
  readonly early?: Origin;
};

/** For the filters of a rule, a backendRef or a Service. The chain has an entry for their CORS policy. */
export const stepsOf = (filters: readonly RequestFilter[]): readonly Step[] =>
  inRunningOrder(filters.filter((filter) => !hasOwnEntry(filter))).flatMap(stepsOfFilter);

/** On a listener, CORS runs where it is written. */
export const stepsOfListener = (filters: readonly RequestFilter[]): readonly Step[] =>
  inRunningOrder(filters).flatMap((filter) => (hasOwnEntry(filter) ? corsStep : stepsOfFilter(filter)));

function stepsOfFilter(filter: RequestFilter): readonly Step[] {
  const step: Step = { filters: buildRequestFilter(filter), ...(mayWait(filter) && { waits: true }) };
  switch (filter.kind) {
    case "extension": {
      const { counter, origin, isEarly } = filter;
      return [
        {
          ...step,
          ...(treatsUpgradesApart(filter) && { forUpgrades: [] }),
          ...(counter !== undefined && { limit: { counter, origin } }),
          ...(isEarly && { early: origin }),
        },
      ];
    }
    case "external-auth": {
      const { maxBodyBytes: _, ...withoutBody } = filter;
      return [
        { filters: removeForgedHeaders({ sets: filter.responseHeaders, reads: filter.requestHeaders }) },
        {
          filters: askServer(filter),
          waits: true,
          ...(treatsUpgradesApart(filter) && { forUpgrades: askServer(withoutBody) }),
        },
        { filters: afterExternalAuth(filter) },
      ];
    }
    case "error-pages":
      return [{ filters: [buildErrorPageBody()] }, step];
    default:
      return [step];
  }
}

const placementOf = (filter: RequestFilter): Placement =>
  (filter.kind === "extension" && knownFilters.get(filter.filter)) || {};

export const hasOwnEntry = (filter: RequestFilter): boolean => placementOf(filter).hasOwnEntry === true;

/** Envoy takes all that a client sends after an upgrade for the body of its request, and a client sends nothing before the 101. */
export const treatsUpgradesApart = (filter: RequestFilter): boolean =>
  placementOf(filter).limitsBody === true || (filter.kind === "external-auth" && filter.maxBodyBytes !== undefined);

const waitsFirst = (filter: RequestFilter): boolean => placementOf(filter).waitsFirst === true;

function inRunningOrder(filters: readonly RequestFilter[]): readonly RequestFilter[] {
  const waiting = filters.findIndex((filter) => mayWait(filter) && !waitsFirst(filter));
  if (waiting === -1) return filters;
  const rest = filters.slice(waiting);
  return [...filters.slice(0, waiting), ...rest.filter(waitsFirst), ...rest.filter((filter) => !waitsFirst(filter))];
}

export const filtersOfRule = ({ filters = [], extensions }: Route): readonly RequestFilter[] => [
  ...filters,
  ...extensions.map((extension) => ({ kind: "extension" as const, ...extension })),
];

/** For each backend. */
export const backendFiltersOf = ({ action }: Route): readonly (BackendFilters | undefined)[] =>
  (action.kind === "forward" ? action.backends : []).map(({ filters }) => filters);

/** A list for each backend. */
export const filtersOfBackends = (route: Route): readonly (readonly RequestFilter[])[] =>
  backendFiltersOf(route).map((filters) => (filters ? [...filters.first, ...filters.last] : []));

/** Those of the rule and of all its backends. */
export const filtersOfRoute = (route: Route): readonly RequestFilter[] => [
  ...filtersOfRule(route),
  ...filtersOfBackends(route).flat(),
];
