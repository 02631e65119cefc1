// Builds the mesh's listeners for captured connections: those from pods to a Service, which the node's Envoy
// intercepts.
import {
  type CapturedConnections,
  capturedListenerKey,
  capturedRouteTableKey,
  type ClientSettings,
  consumerChainName,
  type FilterChain,
  type Listener,
  nodesConfiguration,
  originalDstClusterName,
  passthroughChainName,
  type Telemetry,
  withTelemetry,
} from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { slashHandlingOf } from "../gateway/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { parseRouteKey, type RouteObject } from "../route-objects.ts";
import type { AttachmentView, RulesView } from "../views.ts";
import { createGuardedPortTest, type GuardSources } from "./guarded-ports.ts";
import type { FilteredPorts } from "./mesh-routes.ts";
import { meshSettingsOf, type MeshView } from "./mesh.ts";
import { clusterIPsOf, isTcpOrTlsRouteKind } from "./service-ports.ts";

export type CaptureSources = GuardSources & {
  readonly mesh: Table<MeshView>;
  readonly attachments: Table<AttachmentView>;
  readonly filteredPorts: FilteredPorts;
  readonly telemetry: Table<Telemetry>;
};

const clients: ClientSettings = { trustedProxies: { kind: "pods" } };

const allClientsChainName = "everyone";

const passthrough: FilterChain = {
  name: passthroughChainName,
  serverNames: [],
  tcp: { backends: [{ cluster: originalDstClusterName, weight: 1 }], failingWeight: 0 },
};

/**
 * A listener for each port of a Service that has routes, by `capturedListenerKey`. All nodes have the same ones. A
 * route in the Service's namespace applies to all clients. A route in another namespace applies to that namespace's
 * pods, and if a port has only such routes, only those pods are captured.
 */
export function createCapturedListeners(
  graph: Graph,
  inputs: TranslationInputs,
  sources: CaptureSources,
): Table<Listener> {
  const { store } = inputs;
  const { mesh, attachments, rules, routeObjects, filteredPorts, telemetry } = sources;
  const isGuardedPort = createGuardedPortTest(graph, inputs, sources);
  const routesOf = graph.index("routesOfCapturedPorts", attachments, ({ parents }) =>
    parents.flatMap(({ parent, listeners }) =>
      listeners
        .filter(({ proxy }) => proxy === nodesConfiguration)
        .map(({ port }) => capturedListenerKey({ service: parent.slice("Service ".length), port })),
    ),
  );

  const routesIn = (key: string, namespace: string) =>
    [...(routesOf.get(key) ?? [])].filter((route) => namespaceOfRoute(route) === namespace);

  return graph.map("capturedListeners", {
    from: routesOf,
    compute: (routeKeys, key): Listener | undefined => {
      const view = meshSettingsOf(mesh);
      const { service, port } = parseKey(key);
      const object = store.objects.Service.get(service);
      const [address, ...furtherAddresses] = object === undefined ? [] : clusterIPsOf(object);
      if (view === undefined || address === undefined) return undefined;
      const serviceNamespace = namespaceOf(service);
      const namespaces = new Set([...routeKeys].map(namespaceOfRoute));
      const hasProducerRoute = namespaces.delete(serviceNamespace);
      const chain = (name: string, client?: string): FilterChain => {
        const route = routesIn(key, client ?? serviceNamespace).find(isTcpRoute);
        const tcp = route === undefined ? undefined : rules.get(route)?.tcp;
        // These chains are not selected by address range, so a route with a guard fails closed. The guard's status says
        // so.
        if (tcp !== undefined)
          return { name, serverNames: [], tcp: tcp.addressLists ? { backends: [], failingWeight: 0 } : tcp };
        const routeTable = capturedRouteTableKey({ service, port }, client);
        return { name, serverNames: [], http: { routeTable, ...slashHandlingOf(view.config?.spec?.paths) } };
      };
      const consumers = [...namespaces].toSorted();
      const isFiltered =
        filteredPorts.get(service)?.some((each) => each.port === port) === true ||
        routesIn(key, serviceNamespace).some((route) => canRejectRequests(routeObjects.get(route), rules.get(route)));
      const isGuarded = hasProducerRoute && isGuardedPort({ service, port }, routesIn(key, serviceNamespace));
      const captures: CapturedConnections = {
        furtherAddresses,
        consumers,
        ...(isFiltered && { isFiltered }),
        ...(isGuarded && { isGuarded }),
        ...(hasProducerRoute && { others: allClientsChainName }),
        failureMode: view.failureMode,
      };
      return withTelemetry(telemetry.get(nodesConfiguration), {
        proxy: nodesConfiguration,
        name: `${service}:${port}`,
        port,
        bind: { address, port },
        filterChains: [
          ...consumers.map((namespace) => chain(consumerChainName(namespace), namespace)),
          hasProducerRoute ? chain(allClientsChainName) : passthrough,
        ],
        clients,
        captures,
      });
    },
  });
}

/** Keys of the route tables for requests to Services. */
export const indexCapturedTables = (graph: Graph, attachments: Table<AttachmentView>): Table<ReadonlySet<string>> =>
  graph.index("capturedRouteTables", attachments, ({ parents }, route) =>
    (isTcpRoute(route) ? [] : parents).flatMap(({ listeners }) =>
      listeners.filter(({ proxy }) => proxy === nodesConfiguration).map(({ routeTable }) => routeTable),
    ),
  );

const isTcpRoute = (key: string): boolean => isTcpOrTlsRouteKind(parseRouteKey(key).kind);

type PartWithFilters = {
  readonly filters?: readonly { readonly type: string }[];
  readonly backendRefs?: readonly PartWithFilters[];
};

/** Whether a route lists filters that may reject requests, or is the target of such filters. */
function canRejectRequests(route: RouteObject | undefined, view: RulesView | undefined): boolean {
  if (route?.kind !== "HTTPRoute" && route?.kind !== "GRPCRoute") return view?.tcp?.addressLists !== undefined;
  if (view?.targetedBy !== undefined) return true;
  const rules: readonly PartWithFilters[] = route.object.spec.rules ?? [];
  return [...rules, ...rules.flatMap(({ backendRefs = [] }) => backendRefs)].some(({ filters = [] }) =>
    filters.some(({ type }) => type === "ExtensionRef" || type === "ExternalAuth"),
  );
}

function parseKey(key: string): { readonly service: string; readonly port: number } {
  const [, port = "", service = ""] = key.split("|");
  return { service, port: Number(port) };
}

/** The namespace in a `routeKey`. */
const namespaceOfRoute = (key: string): string => key.slice(key.lastIndexOf(" ") + 1, key.indexOf("/"));
