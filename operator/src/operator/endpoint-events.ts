// Emits Kubernetes events on routes whose backends have no ready endpoints, and again when they recover.
import type { EventRecorder } from "../cluster/writer/index.ts";
import { failoverMemberClusters, filtersOfBackend, type Ir } from "../core/ir/index.ts";
import type { Clock } from "../core/lib/index.ts";
import { backendOfCluster, formatList, parseRouteKey, type RulesView, type Translation } from "../gatewayapi/index.ts";
import type { Reconciler } from "../serve/reconcile/index.ts";
import { eventSubjectOf } from "./regarding.ts";

export type EndpointEventsOptions = {
  readonly reconciler: Pick<Reconciler, "store" | "read"> & {
    readonly ir: Pick<Ir, "endpoints">;
    readonly translation: Pick<Translation, "rules">;
  };
  readonly events: Pick<EventRecorder, "tell">;
  readonly isLeader: () => boolean;
  readonly clock: Clock;
};

export type EndpointEvents = {
  /** Call it after each round, and when the leader has changed. */
  readonly update: () => void;
  readonly close: () => void;
};

/**
 * The time between two checks for missing endpoints. They are reported only when two checks in a row find none, because
 * the endpoints of a new Service appear a moment after it.
 */
const checkIntervalMs = 3_000;

/**
 * Creates the reporter. It uses events and not the route's status, because each change of endpoints could otherwise
 * cause a status write.
 */
export function createEndpointEvents({ reconciler, events, isLeader, clock }: EndpointEventsOptions): EndpointEvents {
  const { store, ir, translation } = reconciler;
  const [changedEndpoints, changedRules] = [ir.endpoints.watch(), translation.rules.watch()];
  /** The backends of the clusters without endpoints, by cluster. */
  const emptyClusters = new Map<string, string>();
  /** For each route, by `routeKey`: its backends without endpoints, as the text of its event. */
  const missingByRoute = new Map<string, { readonly backends: string; readonly isReported: boolean }>();
  let routesToCheck = new Set<string>();
  let checksAllRoutes = false;
  let isClosed = false;
  let cancel: (() => void) | undefined;

  function update(): void {
    for (const cluster of changedEndpoints.take()) {
      const isEmpty = ir.endpoints.get(cluster)?.addresses.every(({ isDraining }) => isDraining) === true;
      if (isEmpty === emptyClusters.has(cluster)) continue;
      if (isEmpty) emptyClusters.set(cluster, destinationOf(cluster));
      else emptyClusters.delete(cluster);
      checksAllRoutes = true;
    }
    const changed = changedRules.take();
    if (isClosed || !isLeader()) {
      checksAllRoutes = true;
      return;
    }
    if (emptyClusters.size > 0) for (const route of changed) routesToCheck.add(route);
    if (checksAllRoutes || routesToCheck.size > 0)
      cancel ??= clock.after(checkIntervalMs, () => void reconciler.read(check));
  }

  function check(): void {
    const routes = checksAllRoutes
      ? new Set([...missingByRoute.keys(), ...(emptyClusters.size > 0 ? translation.rules.keys() : [])])
      : routesToCheck;
    [routesToCheck, checksAllRoutes, cancel] = [new Set(), false, undefined];
    const destinations = new Set(emptyClusters.values());
    for (const route of routes) {
      const view = translation.rules.get(route);
      trackMissingEndpoints(
        route,
        view ? describeMissingEndpoints(route, view, (name) => destinations.has(destinationOf(name))) : "",
      );
    }
    update();
  }

  function trackMissingEndpoints(route: string, backends: string): void {
    const before = missingByRoute.get(route);
    if (backends === "") {
      missingByRoute.delete(route);
      if (before?.isReported) report(route, "Normal", "EndpointsReady", "all backends have ready endpoints again");
    } else if (before?.backends !== backends) {
      missingByRoute.set(route, { backends, isReported: false });
      routesToCheck.add(route);
    } else if (!before.isReported) {
      missingByRoute.set(route, { backends, isReported: true });
      report(route, "Warning", "NoEndpoints", backends);
    }
  }

  function report(route: string, type: "Warning" | "Normal", reason: string, text: string): void {
    const { kind, key } = parseRouteKey(route);
    const object = store.objects[kind].get(key);
    if (object === undefined) return;
    events.tell(eventSubjectOf(key, object), { type, action: "FindEndpoints", reason, note: text });
  }

  return {
    update,
    close: () => {
      isClosed = true;
      cancel?.();
    },
  };
}

/** Identifies an Envoy cluster by its backend, since Envoys may have a variant of it under another name. */
const destinationOf = (cluster: string): string => JSON.stringify(backendOfCluster(cluster) ?? cluster);

/**
 * Describes the backends of a route that have no endpoints; empty if there are none. A failover backend does no harm
 * without endpoints, and is never named.
 */
function describeMissingEndpoints(route: string, view: RulesView, isEmpty: (cluster: string) => boolean): string {
  const failoverMembers = new Set<string>();
  const withWorkingFailover = new Set<string>();
  for (const cluster of view.clusters) {
    for (const member of failoverMemberClusters(cluster)) failoverMembers.add(member);
    if (!failoverMemberClusters(cluster).every(isEmpty)) withWorkingFailover.add(cluster.name);
  }
  const emptyBackends = view.clusters
    .map(({ name }) => name)
    .filter((name) => !failoverMembers.has(name) && isEmpty(name));
  const describeEffect = (clusters: readonly string[], effect: string) =>
    clusters.length === 0 ? [] : [`no ready endpoint at ${describeBackends(route, view, clusters)}, so ${effect}`];
  const { failing = [], served = [] } = Object.groupBy(emptyBackends, (name) =>
    withWorkingFailover.has(name) ? "served" : "failing",
  );
  return [
    ...describeEffect(failing, "requests to it fail"),
    ...describeEffect(served, "a standby gets its requests"),
  ].join("; ");
}

function describeBackends(route: string, view: RulesView, clusters: readonly string[]): string {
  const [namespace = ""] = parseRouteKey(route).key.split("/");
  const foreignServers = foreignServersOf(view, namespace);
  const names = clusters.flatMap((name) => {
    if (foreignServers.has(name)) return ["the server of a Service's filter"];
    const shares = view.weighted?.find(({ cluster }) => cluster.name === name)?.shares;
    return (shares?.map(({ cluster }) => cluster) ?? [name]).flatMap(describeBackend);
  });
  return formatList([...new Set(names)]);
}

/**
 * The clusters that are called by the filters of other namespaces' Services. They must stay hidden from the route's
 * author.
 */
function foreignServersOf({ rules }: RulesView, namespace: string): ReadonlySet<string> {
  const backends = rules
    .flatMap(({ routes }) => routes)
    .flatMap(({ route: { action } }) => (action.kind === "forward" ? action.backends : []));
  const servers = backends
    .flatMap(({ filters }) => filtersOfBackend(filters))
    .flatMap(({ origin, servers: called = [] }) => (origin?.namespace === namespace ? [] : called));
  return new Set(servers.map(({ cluster }) => cluster)).difference(new Set(backends.map(({ cluster }) => cluster)));
}

function describeBackend(cluster: string): readonly string[] {
  const backend = backendOfCluster(cluster);
  return backend === undefined
    ? []
    : [`${backend.kind} ${backend.key}${backend.port === 0 ? "" : ` port ${backend.port}`}`];
}
