// Joins what HTTPFilters name in `targetRefs` with what they select by labels.
//
// Targets exist because users cannot edit the routes of charts, and filters of listeners are experimental and do not
// cover ListenerSets. A route's translation looks its filters up, so both reach Envoy in one resource. A webhook that
// wrote references into routes would fight with charts and GitOps. The filters run before those that the rule lists, so
// that its author cannot change a request before the guard sees it.
//
// Selectors stay in their namespace, or whoever labels a route could attach another team's filter with its Secrets. If
// a guard's selector is invalid, all objects of its kind fail closed, since we cannot know which were meant.
import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import { compareText, type Graph, type Table } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { type Store, storeKeyOf } from "../../core/store/index.ts";
import { parentKey, parseParentKey } from "../listener-parents.ts";
import { parseRouteKey } from "../route-objects.ts";
import type { TargetingFilter } from "../views.ts";
import { connectionRoleOf } from "./address-lists.ts";
import { isL4RouteKind } from "./form.ts";
import { failsClosed, fallbackFilterOf } from "./guard.ts";
import { createSelectors, type FilterSelection } from "./selectors.ts";
import { backendTargetsOf, type FilterTarget, type ParentTarget, parentTargetsOf, routeTargetsOf } from "./targets.ts";

export type FilterTargets = {
  /** The HTTPFilters that target each backend, by its name, sorted by key. A filter has an entry for each of its ports. */
  readonly atBackend: Table<readonly { readonly filter: string; readonly port?: string }[]>;
  /** The selectors that choose each Service, by its key. */
  readonly selectingService: Table<readonly FilterSelection[]>;
  /** The selectors that choose each Gateway or ListenerSet, by `parentKey`. */
  readonly selectingParent: Table<readonly FilterSelection[]>;
  /**
   * The HTTPFilters that target a route or its rules, sorted by key. The argument is a `routeKey`. A TCP, TLS or UDP
   * route gets only guards.
   */
  readonly atRoute: (route: string) => readonly TargetingFilter[];
  readonly backendsOf: (filter: HTTPFilter) => readonly FilterTarget[];
  readonly parentsOf: (filter: HTTPFilter) => readonly ParentTarget[];
};

export function createFilterTargets(graph: Graph, store: Store): FilterTargets {
  const { HTTPFilter: filters, Service, Gateway, ListenerSet } = store.objects;
  const selectorsOf = createSelectors(graph, store);

  /** The selections of some objects, and a function that lists those of one filter. */
  function createSelectionTable(
    name: string,
    keysOf: readonly Table<unknown>[],
    find: (key: string) => readonly FilterSelection[],
  ) {
    const compute = (key: string) => {
      const found = find(key);
      return found.length === 0 ? undefined : found;
    };
    const table = graph.join(name, { keysOf, compute });
    const byFilter = graph.index(`${name}ByFilter`, table, (all) => all.map(({ filter }) => filter));
    const selectedBy = (object: HTTPFilter) =>
      [...((object.spec.targetSelectors && byFilter.get(storeKeyOf(object))) ?? [])]
        .toSorted(compareText)
        .flatMap((key) =>
          (table.get(key) ?? []).flatMap(({ filter, field }) => (filter === storeKeyOf(object) ? { key, field } : [])),
        );
    return { table, selectedBy };
  }

  const services = createSelectionTable("selectedServices", [Service], (key) => selectorsOf("Service", key));
  const parentKeys = [
    graph.index("selectableGateways", Gateway, (_, key) => [parentKey("Gateway", key)]),
    graph.index("selectableListenerSets", ListenerSet, (_, key) => [parentKey("ListenerSet", key)]),
  ];
  const parents = createSelectionTable("selectedParents", parentKeys, (parent) => {
    const { kind, key } = parseParentKey(parent);
    return selectorsOf(kind, key);
  });

  const namingBackend = graph.index("filtersNamingBackend", filters, (filter) =>
    backendTargetsOf(filter).map(({ service }) => service),
  );
  const atBackend = graph.join("filtersAtBackend", {
    keysOf: [namingBackend, services.table],
    compute: (backend) => {
      const named = [...(namingBackend.get(backend) ?? [])].flatMap((filter) => {
        const object = filters.get(filter);
        const own = (object ? backendTargetsOf(object) : []).filter(({ service }) => service === backend);
        return own.map(({ port }) => ({ filter, ...(port !== undefined && { port }) }));
      });
      const selected = (services.table.get(backend) ?? []).map(({ filter }) => ({ filter }));
      return [...named, ...selected].toSorted((left, right) => compareText(left.filter, right.filter));
    },
  });

  return {
    atBackend,
    selectingService: services.table,
    selectingParent: parents.table,
    atRoute: createRouteTargets(graph, filters, selectorsOf),
    backendsOf: (filter) => [
      ...backendTargetsOf(filter),
      ...services.selectedBy(filter).map(({ key, field }) => ({ service: key, field })),
    ],
    parentsOf: (filter) => [
      ...parentTargetsOf(filter),
      ...parents.selectedBy(filter).map(({ key: parent, field }) => {
        const { kind, key } = parseParentKey(parent);
        return { parent: parentKey(kind, key), field };
      }),
    ],
  };
}

/** There may be very many routes, so no table has an entry for each of them. */
function createRouteTargets(
  graph: Graph,
  filters: Table<HTTPFilter>,
  selectorsOf: ReturnType<typeof createSelectors>,
): FilterTargets["atRoute"] {
  const filtersNamingRoute = graph.index("filtersNamingRoute", filters, (filter) =>
    routeTargetsOf(filter).map(({ route }) => route),
  );
  const inNamespace = graph.index("filtersOfRoutesIn", filters, (filter, key) =>
    routeTargetsOf(filter).length > 0 || filter.spec.targetSelectors?.some(({ kind }) => kind.endsWith("Route"))
      ? [namespaceOf(key)]
      : [],
  );
  // Routes in namespaces without such filters depend only on this entry, which changes only when the first filter is
  // added or the last is removed.
  const hasRouteFilters = graph.join<true>("namespacesWithRouteTargets", {
    keysOf: [inNamespace],
    compute: () => true,
  });
  const specOf = (filter: string) => filters.get(filter)?.spec ?? {};

  return (route) => {
    const { kind, key } = parseRouteKey(route);
    if (hasRouteFilters.get(namespaceOf(key)) === undefined) return none;
    const named = [...(filtersNamingRoute.get(route) ?? [])].flatMap((filter) => {
      const object = filters.get(filter);
      const own = (object ? routeTargetsOf(object) : []).filter((target) => target.route === route);
      return own.map(({ rule, field }) => ({ filter, field, ...(rule !== undefined && { rule }) }));
    });
    return [...named, ...selectorsOf(kind, key)]
      .filter(({ filter }) => !isL4RouteKind(kind) || connectionRoleOf(specOf(filter)) !== "none")
      .map((each) => ({
        ...each,
        isGuard: failsClosed(specOf(each.filter)),
        ...fallbackFilterOf(each.filter, specOf(each.filter)),
      }))
      .toSorted((left, right) => compareText(left.filter, right.filter));
  };
}

const none: readonly TargetingFilter[] = [];
