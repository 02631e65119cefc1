// Combines the filters of a backendRef with those that target its Service. If a guard is invalid or not allowed, the
// backend's requests fail.
import {
  type BackendFilters,
  type FilterList,
  filtersOfBackend,
  type ForwardAction,
  keyOfOrigin,
  mapBackendFilters,
  type RequestFilter,
  type SessionPersistence,
  type WeightedBackend,
  withBackendFilterLists,
} from "../../../core/ir/index.ts";
import { isFilterOf, restrictsAccess, sessionPersistence, traitsOf } from "../../../filters/index.ts";
import type { ServiceFilter } from "../../filters/index.ts";
import { type Problem, unusableFilterProblem } from "../../problem.ts";
import type { RuleNeed } from "../../views.ts";
import type { TranslatedFilters } from "./filters.ts";
import { type FailClosedAction, failingTrafficShare } from "../close.ts";
import { sumOf } from "../../../core/lib/index.ts";

export type TranslatedBackendFilters = {
  readonly filters?: BackendFilters;
  readonly needs: readonly RuleNeed[];
};

/** `field` is the path of the backendRef, and `serviceFilters` are the Service's filters. */
export function translateBackendFilters(
  { requests = [], needs = [], ofStandbys = [] }: Partial<TranslatedFilters & { readonly ofStandbys: FilterList }>,
  serviceFilters: readonly ServiceFilter[],
  field: string,
  session?: SessionPersistence,
  picker?: RequestFilter,
): TranslatedBackendFilters {
  const serviceExtensions = serviceFilters.flatMap(({ extension }) => extension ?? []);
  const isChange = (filter: RequestFilter) => traitsOf(filter).changesMessages;
  const lists = {
    serviceChecks: serviceExtensions.filter((filter) => !isChange(filter)),
    backendRef: [...requests, ...(session ? [{ filter: sessionPersistence.name, config: session }] : [])],
    serviceChanges: [...ofStandbys, ...serviceExtensions.filter(isChange), ...(picker ? [picker] : [])],
  };
  return {
    ...withBackendFilterLists({}, lists),
    needs: [
      ...needs.map((need) => ({ ...need, costs: "backend" as const })),
      ...serviceFilters.flatMap(({ need, isGuard, standIn }) =>
        need === undefined
          ? []
          : [
              {
                ...need,
                at: field,
                costs: isGuard ? ("backend" as const) : ("filter" as const),
                ...(standIn && { standIn }),
              },
            ],
      ),
    ],
  };
}

export const sessionOf = ({ filters }: WeightedBackend): SessionPersistence | undefined =>
  filtersOfBackend(filters).find((filter) => isFilterOf(sessionPersistence, filter))?.config;

/** Why a Service cannot be served: a filter that guards it is invalid. */
export function invalidGuardProblem(serviceFilters: readonly ServiceFilter[]): Problem | undefined {
  const broken = serviceFilters.find(({ isGuard, extension }) => isGuard && extension === undefined);
  if (broken === undefined) return undefined;
  const { key, isCredential } = broken;
  return unusableFilterProblem(
    key,
    `HTTPFilter ${key}, ${isCredential ? "the credential of the backend" : "which guards the Service"}, is invalid`,
  );
}

/** Why these filters of a rule and its backendRef cannot run after the guards of the Service. */
export function guardBypassReason(
  filters: readonly RequestFilter[],
  backendFilters: BackendFilters | undefined,
): string | undefined {
  const guard = backendFilters?.serviceChecks.find((filter) => restrictsAccess(traitsOf(filter)))?.origin;
  const rewrite = guard && filters.find((filter) => traitsOf(filter).rewritesPath)?.origin;
  return (
    rewrite &&
    `HTTPFilter ${rewrite.name} may change the path after HTTPFilter ${guard.namespace}/${guard.name}, which guards the Service, has checked the path`
  );
}

/** What runs for a filter if the class does not meet these needs: the filter itself, its fallback, or nothing. */
export function allowedVariantOf(filter: RequestFilter, unmetNeeds: readonly RuleNeed[]): FilterList {
  const need = unmetNeeds.find(({ key }) => key === keyOfOrigin(filter.origin));
  if (need === undefined) return [filter];
  return need.standIn ? [{ ...filter, ...need.standIn }] : [];
}

/**
 * Removes from an action the backend filters that the Gateway's class does not allow. Where such a filter must not be
 * skipped, as with a guard, the whole backend is removed, and its share of the requests fails.
 */
export function withoutDisallowedFilters(
  action: ForwardAction,
  unmetNeeds: readonly RuleNeed[],
  closed: FailClosedAction,
): ForwardAction | FailClosedAction {
  const isDisallowed = (filter: RequestFilter, costs: RuleNeed["costs"]): boolean =>
    filter.origin?.kind === "HTTPFilter" &&
    unmetNeeds.some((need) => need.costs === costs && need.key === keyOfOrigin(filter.origin));
  const served = withoutBackends(
    action,
    ({ filters }) => filtersOfBackend(filters).some((filter) => isDisallowed(filter, "backend")),
    closed,
  );
  if (served.kind !== "forward") return served;
  const allowedIn = (list: FilterList) =>
    list.flatMap((filter) => (isDisallowed(filter, "filter") ? allowedVariantOf(filter, unmetNeeds) : [filter]));
  return { ...served, backends: served.backends.map((backend) => mapBackendFilters(backend, allowedIn)) };
}

/** Removes backends from an action. Their share of the requests fails as `closed` says. */
export function withoutBackends(
  action: ForwardAction,
  isClosed: (backend: WeightedBackend) => boolean,
  closed: FailClosedAction,
): ForwardAction | FailClosedAction {
  const served = action.backends.filter((backend) => !isClosed(backend));
  if (served.length === 0) return closed;
  const weightOf = (backends: ForwardAction["backends"]) => sumOf(backends, ({ weight }) => weight);
  const { weight: failing = 0, total = weightOf(action.backends), before = [] } = action.failing ?? {};
  const weight = failing + weightOf(action.backends) - weightOf(served);
  const order =
    action.hashBy &&
    action.backends.flatMap((backend, index) => [
      { weight: before[index] ?? 0, isServed: false },
      { weight: backend.weight, isServed: served.includes(backend) },
    ]);
  return { ...action, backends: served, ...failingTrafficShare(closed, weight, total, order) };
}
