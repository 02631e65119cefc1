// Emits Kubernetes events on routes whose backends have no ready endpoints, and again when they recover.
import type { EventRecorder } from "../../cluster/writer/index.ts";
import { type Ir, membersOf } from "../../core/ir/index.ts";
import type { Clock } from "../../core/lib/index.ts";
import {
  backendOfCluster,
  formatList,
  parseRouteKey,
  type RulesView,
  type Translation,
} from "../../gatewayapi/index.ts";
import type { Reconciler } from "../../serve/reconcile/index.ts";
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

/** This is not in the route's status, because each change of endpoints could then cause a write. */
export function createEndpointEvents({ reconciler, events, isLeader, clock }: EndpointEventsOptions): EndpointEvents {
  const { store, ir, translation } = reconciler;
  const [changedEndpoints, changedRules] = [ir.endpoints.watch(), translation.rules.watch()];
  /** The backends of the clusters without endpoints, by cluster. */
  const empty = new Map<string, string>();
  /** For each route, by `routeKey`: its backends without endpoints, as the text of its event. */
  const missingByRoute = new Map<string, { readonly backends: string; readonly isReported: boolean }>();
  let due = new Set<string>();
  let areAllDue = false;
  let isClosed = false;
  let cancel: (() => void) | undefined;

  function update(): void {
    for (const cluster of changedEndpoints.take()) {
      const isEmpty = ir.endpoints.get(cluster)?.addresses.every(({ isDraining }) => isDraining) === true;
      if (isEmpty === empty.has(cluster)) continue;
      if (isEmpty) empty.set(cluster, destinationOf(cluster));
      else empty.delete(cluster);
      areAllDue = true;
    }
    const changed = changedRules.take();
    if (isClosed || !isLeader()) {
      areAllDue = true;
      return;
    }
    if (empty.size > 0) for (const route of changed) due.add(route);
    if (areAllDue || due.size > 0) cancel ??= clock.after(checkIntervalMs, () => void reconciler.read(check));
  }

  function check(): void {
    const routes = areAllDue
      ? new Set([...missingByRoute.keys(), ...(empty.size > 0 ? translation.rules.keys() : [])])
      : due;
    [due, areAllDue, cancel] = [new Set(), false, undefined];
    const destinations = new Set(empty.values());
    for (const route of routes) {
      const view = translation.rules.get(route);
      note(route, view ? describeMissingEndpoints(route, view, (name) => destinations.has(destinationOf(name))) : "");
    }
    update();
  }

  function note(route: string, backends: string): void {
    const before = missingByRoute.get(route);
    if (backends === "") {
      missingByRoute.delete(route);
      if (before?.isReported) report(route, "Normal", "EndpointsReady", "all backends have ready endpoints again");
    } else if (before?.backends !== backends) {
      missingByRoute.set(route, { backends, isReported: false });
      due.add(route);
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
 * Describes the backends of a route that have no endpoints; empty if there are none. A standby (a backend used only for
 * failover) does no harm without endpoints, and is never named.
 */
function describeMissingEndpoints(route: string, view: RulesView, isEmpty: (cluster: string) => boolean): string {
  const members = new Set<string>();
  const replaced = new Set<string>();
  for (const cluster of view.clusters) {
    for (const member of membersOf(cluster)) members.add(member);
    if (!membersOf(cluster).every(isEmpty)) replaced.add(cluster.name);
  }
  const lacking = view.clusters.map(({ name }) => name).filter((name) => !members.has(name) && isEmpty(name));
  const describeMember = (clusters: readonly string[], effect: string) =>
    clusters.length === 0 ? [] : [`no ready endpoint at ${describeAll(route, view, clusters)}, so ${effect}`];
  const { failing = [], served = [] } = Object.groupBy(lacking, (name) => (replaced.has(name) ? "served" : "failing"));
  return [
    ...describeMember(failing, "requests to it fail"),
    ...describeMember(served, "a standby gets its requests"),
  ].join("; ");
}

function describeAll(route: string, view: RulesView, clusters: readonly string[]): string {
  const [namespace = ""] = parseRouteKey(route).key.split("/");
  const hidden = foreignServersOf(view, namespace);
  const names = clusters.flatMap((name) => {
    if (hidden.has(name)) return ["the server of a Service's filter"];
    const shares = view.weighted?.find(({ cluster }) => cluster.name === name)?.shares;
    return (shares?.map(({ cluster }) => cluster) ?? [name]).flatMap(describe);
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
    .flatMap(({ filters }) => (filters ? [...filters.first, ...filters.last] : []))
    .flatMap(({ origin, servers: called = [] }) => (origin?.namespace === namespace ? [] : called));
  return new Set(servers.map(({ cluster }) => cluster)).difference(new Set(backends.map(({ cluster }) => cluster)));
}

function describe(cluster: string): readonly string[] {
  const backend = backendOfCluster(cluster);
  return backend === undefined
    ? []
    : [`${backend.kind} ${backend.key}${backend.port === 0 ? "" : ` port ${backend.port}`}`];
}
