// Collects the HTTPFilters that target each Service or other backend, and resolves their conflicts.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { Service } from "@gatewright/crd-types/core/v1";
import { type FilterServer, maxPausingServiceFilters, type RouteExtension } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import { headerUseOf, removesByPattern, reroutesByRequestData, traitsOf } from "../../filters/index.ts";
import { keysOldestFirst } from "../created-at.ts";
import type { FilterNeed, FilterView } from "../views.ts";
import { chainConflictMessage, hasChainScope } from "./chain-conflicts.ts";
import { failsClosed, fallbackFilterOf, isMeantAsCredential, isMeantToGuard, isMeantToRestrict } from "./guard.ts";
import { classRequirementOf } from "./class-filters.ts";
import { requestFilterOf, withRateLimitCounter } from "./request-filter.ts";
import { createFilterTargets, type FilterTargets } from "./target-tables.ts";
import { describeBackend, formatBackendName } from "../backend-objects.ts";
import { backendAsService, type BackendGuard, type BackendId, tokenClusterName } from "../backends/index.ts";

/** An HTTPFilter that applies to all requests to a Service, through any route. */
export type ServiceFilter = {
  /** The key of the HTTPFilter. */
  readonly key: string;
  /** The ports that the filter applies to. If undefined, it applies to all. */
  readonly ports?: readonly number[];
  readonly isGuard: boolean;
  /** The fallback that runs if the filter is unusable and is not a guard. */
  readonly standIn?: RouteExtension;
  /**
   * Set for a credential, which runs in the backend's cluster. As with a guard, requests must not be served without it.
   */
  readonly isCredential?: true;
  /** The translated filter; undefined if it is invalid. */
  readonly extension?: RouteExtension;
  /** The keys of the backends that the filter calls. */
  readonly backends?: readonly string[];
  readonly need?: FilterNeed;
};

export type ServiceFilters = {
  /** Oldest first. Invalid ones are omitted, unless they are guards or credentials, or have a fallback. */
  readonly filters: readonly ServiceFilter[];
  /** Keys of HTTPFilters that have no effect, each with the reason. */
  readonly conflicts: ReadonlyMap<string, string>;
};

/** The filters that apply to a port of a backend. */
export const filtersAtPort = (table: Table<ServiceFilters> | undefined, backend: BackendId): readonly ServiceFilter[] =>
  (table?.get(formatBackendName(backend))?.filters ?? []).filter(({ ports }) => ports?.includes(backend.port) ?? true);

/** The HTTPFilters, valid or not, that are meant to guard each backend, by the backend's name. */
export function createBackendGuards(
  graph: Graph,
  store: Store,
  { atBackend }: FilterTargets = createFilterTargets(graph, store),
): Table<readonly BackendGuard[]> {
  return graph.map("backendGuards", {
    from: atBackend,
    compute: (targets): readonly BackendGuard[] | undefined => {
      const guards = targets.flatMap((target) => {
        const { spec = {} } = store.objects.HTTPFilter.get(target.filter) ?? {};
        if (!isMeantToGuard(spec)) return [];
        return isMeantToRestrict(spec) ? target : { ...target, admitsAll: true as const };
      });
      return guards.length === 0 ? undefined : guards;
    },
  });
}

/** The filters that target each backend, by the backend's name. */
export function createServiceFilters(
  graph: Graph,
  store: Store,
  filters: Table<FilterView>,
  { atBackend }: FilterTargets = createFilterTargets(graph, store),
): Table<ServiceFilters> {
  const { HTTPFilter } = store.objects;

  function filtersAt(service: string): readonly TargetingHttpFilter[] {
    const targets = Map.groupBy(atBackend.get(service) ?? [], ({ filter }) => filter);
    return keysOldestFirst(HTTPFilter, targets.keys()).flatMap((key) => {
      const [object, view] = [HTTPFilter.get(key), filters.get(key)];
      return object && view ? { key, object, view, ports: portNamesOf(targets.get(key) ?? []) } : [];
    });
  }

  return graph.join<ServiceFilters>("serviceFilters", {
    keysOf: [atBackend],
    compute: (service) => {
      const targeting = filtersAt(service);
      const conflicts = conflictsAmong(targeting);
      const object = targeting.some(({ ports }) => ports !== undefined) ? backendAsService(store, service) : undefined;
      return {
        filters: targeting.flatMap((each) => {
          const conflict = conflicts.get(each.key);
          const found = toServiceFilter(each, service, object);
          if (conflict === tooManyForGuardMessage)
            return found.map(({ key, ports }) => ({ key, isGuard: true, ...(ports && { ports }) }));
          return conflict === undefined ? found : [];
        }),
        conflicts,
      };
    },
  });
}

type TargetingHttpFilter = {
  readonly key: string;
  readonly object: HTTPFilter;
  readonly view: FilterView;
  /** The names of the targeted ports. If undefined, all are targeted. */
  readonly ports: readonly string[] | undefined;
};

function portNamesOf(targets: readonly { readonly port?: string }[]): readonly string[] | undefined {
  const ports = targets.map(({ port }) => port);
  const named = ports.filter((port) => port !== undefined);
  return named.length < ports.length ? undefined : named;
}

/** Finds the filters that lose a conflict, with the reason. `targeting` is sorted by age, and the oldest wins. */
function conflictsAmong(targeting: readonly TargetingHttpFilter[]): ReadonlyMap<string, string> {
  const conflicts = new Map<string, string>();
  for (const [index, filter] of targeting.entries()) {
    const older = targeting.slice(0, index).filter((other) => !conflicts.has(other.key) && sharesPort(other, filter));
    const conflict = conflictWith(older, filter);
    if (conflict !== undefined) conflicts.set(filter.key, conflict);
  }
  return conflicts;
}

/**
 * Why a filter conflicts with an older one, if it does. A port can have only one filter of scope `chain`, valid or not.
 */
function conflictWith(older: readonly TargetingHttpFilter[], filter: TargetingHttpFilter): string | undefined {
  const first = isChain(filter) ? older.find(isChain) : undefined;
  if (first !== undefined) return chainConflictMessage(first.key);
  const header = credentialHeaderOf(filter);
  const conflicting = header === undefined ? undefined : older.find((other) => credentialHeaderOf(other) === header);
  if (conflicting !== undefined)
    return `the older HTTPFilter ${conflicting.key} has a credential for the header ${header}`;
  const isFull = mayPauseRequests(filter) && older.filter(mayPauseRequests).length >= maxPausingServiceFilters;
  if (!isFull) return undefined;
  return isMeantToGuard(filter.object.spec) ? tooManyForGuardMessage : tooManyPausingMessage;
}

const tooManyPausingMessage = `${maxPausingServiceFilters} older HTTPFilters of this Service can already pause requests, which is the limit`;
const tooManyForGuardMessage = `${tooManyPausingMessage}; requests get 500, since this filter guards the Service`;

const credentialHeaderOf = ({ view }: TargetingHttpFilter): string | undefined =>
  view.kind === "valid" && traitsOf(view).runsInCluster ? headerUseOf(view)?.writes[0] : undefined;

const isChain = ({ object }: TargetingHttpFilter): boolean => hasChainScope(object);

const mayPauseRequests = ({ view }: TargetingHttpFilter): boolean => view.kind === "valid" && !traitsOf(view).isInstant;

const sharesPort = ({ ports: left }: TargetingHttpFilter, { ports: right }: TargetingHttpFilter): boolean =>
  left === undefined || right === undefined || left.some((port) => right.includes(port));

const asTokenServer = ({ cluster, authority }: FilterServer): FilterServer => ({
  cluster: tokenClusterName(cluster),
  authority,
});

function unusableFilterEntry(common: Omit<ServiceFilter, "isGuard">, { spec }: HTTPFilter): readonly ServiceFilter[] {
  if (common.isCredential ?? failsClosed(spec)) return [{ ...common, isGuard: true }];
  const { standIn } = fallbackFilterOf(common.key, spec);
  return standIn ? [{ ...common, isGuard: false, extension: standIn }] : [];
}

function toServiceFilter(
  { key, object, view, ports: names }: TargetingHttpFilter,
  serviceKey: string,
  service: Service | undefined,
): readonly ServiceFilter[] {
  const ports = names?.flatMap((name) => service?.spec?.ports?.find((port) => port.name === name)?.port ?? []);
  const isCredential = isMeantAsCredential(object.spec);
  const common = { key, ...(ports !== undefined && { ports }), ...(isCredential && { isCredential }) };
  if (view.kind !== "valid") return unusableFilterEntry(common, object);
  const { servers } = view;
  const need = classRequirementOf(key, view);
  if (reroutesByRequestData(traitsOf(view))) return [];
  return [
    {
      ...common,
      isGuard: traitsOf(view).isGuard === true || removesByPattern(object.spec),
      extension: {
        ...withRateLimitCounter(describeBackend(serviceKey), requestFilterOf(key, view)),
        ...(isCredential && servers && { servers: servers.map(asTokenServer) }),
        ...(object.spec.valuesFrom?.some(({ kind = "Secret" }) => kind === "Secret") && { hasSecrets: true }),
      },
      ...(servers && { backends: servers.map(({ backend }) => backend) }),
      ...(need && { need, ...fallbackFilterOf(key, object.spec) }),
    },
  ];
}
