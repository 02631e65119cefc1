// Finds the Gateways that use a Service, which are the ancestors in the statuses of all policies that target it, and
// builds the statuses of BackendTLSPolicies.
import { nodesConfiguration, producerPortOf } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { backendDefinitionOf, backendOfCluster, implicitPort, parseBackendKey } from "../backends/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { parseRouteKey, type RouteKindName } from "../route-objects.ts";
import { clustersCalledBy } from "../routes/index.ts";
import type { DesiredStatus, ListenerView, ParentView } from "../views.ts";
import { ancestorsStatus, servicesInMesh } from "./ancestors.ts";
import { formatBackendName } from "../backend-objects.ts";
import { deriveStatuses } from "./derive.ts";
import type { StatusSources } from "./sources.ts";

export type AncestorFinder = {
  /**
   * The Gateways that connect to these Services through a listener filter or a route that a policy applies to. This
   * list and those below are sorted by key.
   */
  readonly connecting: (services: readonly string[]) => readonly string[];
  /** The `connecting` Gateways, and those that pass TLS through to the Services. */
  readonly reaching: (services: readonly string[]) => readonly string[];
  /** The Gateways that send requests to any of these Services. */
  readonly requesting: (services: readonly string[]) => readonly string[];
  /** The Gateways whose routes to one of these ports are served. */
  readonly sending: (service: string, ports: readonly number[]) => readonly string[];
};

export function createAncestorFinder(
  graph: Graph,
  { attachments, listenerGroups, backendsOfRoute, telemetry }: StatusSources,
  primariesOf: (standby: string) => readonly string[] = () => [],
): AncestorFinder {
  const routesOf = graph.index("routesOfService", backendsOfRoute, (keys) => [
    ...new Set(keys.flatMap(tlsRelevantBackendOf)),
  ]);

  const routesAt = graph.index("routesAtService", attachments, ({ parents }, route) =>
    isHttpRouteKind(parseRouteKey(route).kind)
      ? parents.flatMap(({ listeners }) =>
          listeners.flatMap(({ routeTable }) => producerPortOf(routeTable)?.service ?? []),
        )
      : [],
  );

  const callersOf = graph.index("askersOfService", listenerGroups, ({ listeners }) => [
    ...new Set(listeners.flatMap(servicesCalledBy)),
  ]);

  const exportersOf = graph.index("exportersOfService", telemetry, ({ backends }) =>
    backends.flatMap(tlsRelevantBackendOf),
  );

  /** Whether a TLS policy applies to a route at this parent. Connections that are passed through get no further TLS. */
  function tlsPolicyApplies(route: string, { parent, listeners }: ParentView): boolean {
    if (listeners.length === 0) return false;
    if (parseRouteKey(route).kind !== "TLSRoute") return true;
    const stated = listenerGroups.get(parent)?.listeners ?? [];
    return listeners.some(({ listener }) => stated.some(({ name, passthrough }) => name === listener && !passthrough));
  }

  const gatewaysViaRoutes = (services: readonly string[], counts: (route: string, parent: ParentView) => boolean) =>
    [...services, ...services.flatMap(primariesOf)].flatMap((service) =>
      [...(routesOf.get(service) ?? [])].flatMap((route) =>
        (attachments.get(route)?.parents ?? []).filter((parent) => counts(route, parent)).map(({ gateway }) => gateway),
      ),
    );

  const gatewaysViaListeners = (services: readonly string[]) =>
    services.flatMap((service) => [
      ...[...(callersOf.get(service) ?? [])].flatMap((parent) => listenerGroups.get(parent)?.gateway ?? []),
      ...(exportersOf.get(service) ?? []),
    ]);

  function gatewaysSendingTo(service: string, ports: readonly number[]): readonly string[] {
    const isTarget = (at: { readonly service: string; readonly port: number } | undefined) =>
      at?.service === service && (at.port === implicitPort || ports.includes(at.port));
    const isCaptured = [...(routesAt.get(service) ?? [])].some((route) =>
      attachments
        .get(route)
        ?.parents.some(({ listeners }) => listeners.some(({ routeTable }) => isTarget(producerPortOf(routeTable)))),
    );
    const sends = (route: string, parent: ParentView) =>
      isServedAtParent(parent) &&
      isHttpRouteKind(parseRouteKey(route).kind) &&
      (backendsOfRoute.get(route) ?? [])
        .map(parseBackendKey)
        .some((each) => isTarget({ ...each, service: formatBackendName(each) }));
    return sortedUnique([...gatewaysViaRoutes([service], sends), ...(isCaptured ? [nodesConfiguration] : [])]);
  }

  return {
    sending: gatewaysSendingTo,
    connecting: (services) =>
      sortedUnique([...gatewaysViaListeners(services), ...gatewaysViaRoutes(services, tlsPolicyApplies)]),
    reaching: (services) =>
      sortedUnique([
        ...gatewaysViaListeners(services),
        ...gatewaysViaRoutes(services, (_, { listeners }) => listeners.length > 0),
      ]),
    requesting: (services) =>
      sortedUnique([
        ...gatewaysViaRoutes(
          services,
          (route, { listeners }) => listeners.length > 0 && isHttpRouteKind(parseRouteKey(route).kind),
        ),
        ...(services.some((service) => routesAt.get(service)) ? [nodesConfiguration] : []),
      ]),
  };
}

/**
 * Whether a route gets traffic through this parent. Attachment alone does not say so, since routes also attach to
 * listeners that serve nothing.
 */
export const isServedAtParent = ({ listeners }: ParentView): boolean => listeners.some(({ hosts }) => hosts.length > 0);

const sortedUnique = (keys: readonly string[]): readonly string[] => [...new Set(keys)].toSorted();

const isHttpRouteKind = (kind: RouteKindName): boolean => kind === "HTTPRoute" || kind === "GRPCRoute";

/** The Services that a listener's filters call. */
const servicesCalledBy = ({ filters = [] }: ListenerView): readonly string[] =>
  clustersCalledBy(filters)
    .flatMap((cluster) => backendOfCluster(cluster) ?? [])
    .map(formatBackendName);

/**
 * The name of the backend with this key, if the Gateways that use it this way count as its ancestors. Bytes that are
 * forwarded unchanged (`tcp`, `udp`) do not count, since no TLS policy applies to them, unless the kind of backend has
 * a status of its own, which lists every Gateway.
 */
function tlsRelevantBackendOf(key: string): readonly string[] {
  const backend = parseBackendKey(key);
  const isRaw = backend.transport === "tcp" || backend.transport === "udp";
  return isRaw && backendDefinitionOf(backend.kind).statusList === undefined ? [] : [formatBackendName(backend)];
}

export const createBackendTlsStatuses = (
  graph: Graph,
  { store, settings }: TranslationInputs,
  { tlsPolicies }: StatusSources,
  { connecting: gatewaysConnectingTo }: AncestorFinder,
): Table<DesiredStatus> =>
  deriveStatuses(graph, "BackendTLSPolicy", {
    from: store.objects.BackendTLSPolicy,
    compute: (policy, key) => {
      const { conditions = [], services = [] } = tlsPolicies.get(key) ?? {};
      const ancestors = gatewaysConnectingTo(services).map((gateway) => ({ gateway, conditions }));
      const status = ancestorsStatus(policy, ancestors, settings, servicesInMesh(services, gatewaysConnectingTo));
      return status.ancestors && { generation: policy.metadata.generation ?? 0, status };
    },
  });
