// Warns in the status of a Service's guard of what reaches the Service without passing it, such as TCPRoutes and the
// calls of filters. The Service's owner can permit these: `backends/purposes.ts`.
import { describeRoute, filtersOfRoute, type RequestFilter } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { describeBackend, formatBackendName } from "../backend-objects.ts";
import { backendAsService, type BackendId, backendOfCluster, parseBackendKey } from "../backends/index.ts";
import { type FilterTarget, providersOf } from "../filters/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { formatList } from "../messages.ts";
import type { Problem } from "../problem.ts";
import { parseRouteKey } from "../route-objects.ts";
import { clustersCalledBy } from "../routes/index.ts";
import type { FilterView, RulesView } from "../views.ts";
import type { StatusSources } from "./sources.ts";

export type GuardBypassFinder = (target: FilterTarget) => Problem | undefined;

export function createGuardBypassFinder(
  graph: Graph,
  { store }: TranslationInputs,
  sources: StatusSources,
): GuardBypassFinder {
  const index = <V>(
    table: Table<V>,
    backendsOf: (value: V) => readonly BackendId[],
    title: (key: string) => string,
  ) => ({
    title,
    users: graph.index(`${table.name}PastGuards`, table, (value) => [...new Set(backendsOf(value).flatMap(keysOf))]),
  });
  const callerIndexes = [
    index(sources.rules, backendsOfRules, (route) =>
      describeRoute(parseRouteKey(route).kind, parseRouteKey(route).key),
    ),
    index(
      sources.listenerGroups,
      ({ listeners }) => listeners.flatMap(({ filters = [] }) => backendsCalledByFilters(filters)),
      (parent) => parent,
    ),
    index(sources.filters, backendsOfFilter, (key) => `HTTPFilter ${key}`),
    index(
      sources.extensions.plans,
      (plans) =>
        backendsOfClusters([...plans.values()].flatMap((plan) => (plan.kind === "valid" ? plan.callouts : []))),
      (key) => `TrafficExtension ${key}`,
    ),
    index(
      sources.telemetry,
      ({ backends }) => backends.map(parseBackendKey),
      (gateway) => `the telemetry of ${gateway}`,
    ),
  ];
  return ({ service, port, field }) => {
    const ports = port === undefined ? [] : (backendAsService(store, service)?.spec?.ports ?? []);
    const keys =
      port === undefined ? [service] : ports.flatMap((each) => (each.name === port ? `${service}|${each.port}` : []));
    const found = callerIndexes.flatMap(({ users, title }) =>
      keys.flatMap((key) => [...(users.get(key) ?? [])]).map(title),
    );
    if (found.length === 0) return undefined;
    const message = `${describeBackend(service)} is reached without this guard by ${formatList([...new Set(found)].toSorted())}`;
    return { reason: "guard-skipped", field, message };
  };
}

const keysOf = (backend: BackendId) => [formatBackendName(backend), `${formatBackendName(backend)}|${backend.port}`];

const backendsOfClusters = (names: readonly string[]) => names.flatMap((name) => backendOfCluster(name) ?? []);

/**
 * The backends that these filters call. HTTPFilters are left out, because `backendsOfFilter` reports them under their
 * own names.
 */
const backendsCalledByFilters = (filters: readonly RequestFilter[]) =>
  backendsOfClusters(clustersCalledBy(filters.filter(({ origin }) => origin?.kind !== "HTTPFilter")));

const backendsOfRules = ({ rules, tcp, udp, clusters }: RulesView): readonly BackendId[] =>
  (tcp ?? udp) === undefined
    ? rules.flatMap(({ routes: [first] }) => (first ? backendsCalledByFilters(filtersOfRoute(first.route)) : []))
    : backendsOfClusters(clusters.map(({ name }) => name));

const backendsOfFilter = (view: FilterView): readonly BackendId[] =>
  backendsOfClusters([
    ...(view.kind === "valid" ? (view.servers ?? []) : []).map(({ cluster }) => cluster),
    ...providersOf(view).flatMap(({ backend }) => backend?.cluster.name ?? []),
  ]);
