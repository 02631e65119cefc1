// Gives a Service port in the mesh a default route if it has filters or mTLS ("enrolled"), but no route of its own.
import type { ServicePort } from "@gatewright/crd-types/core/v1";
import type { MtlsPayload } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { namespaceOf } from "../../core/kubernetes-facts/index.ts";
import { type Store, storeKeyOf } from "../../core/store/index.ts";
import type { EnrolledPort } from "../enrolment.ts";
import { targetedServices } from "../refs/index.ts";
import type { FilterTargets } from "../filters/index.ts";
import { type GuardLoss, parseKindAndKey } from "../guard-losses.ts";
import { routeKey, type RouteObject, type RouteObjects } from "../route-objects.ts";
import { meshSettingsOf, type MeshView } from "./mesh.ts";
import { isNamedHttp2, portCarriesHttp } from "./port-protocol.ts";
import { isTcpOrTlsRouteKind, type PortClaims, tcpPortsOf } from "./service-ports.ts";

/** The HTTP ports that HTTPFilters or TrafficExtensions target while the mesh is enabled, by Service key. */
export function createFilteredPorts(
  graph: Graph,
  { objects }: Store,
  mesh: Table<MeshView>,
  { atBackend }: FilterTargets,
  losses: Table<readonly GuardLoss[]> = graph.source("noLossesInMesh"),
): Table<readonly ServicePort[]> {
  const extended = graph.index("extensionsInMesh", objects.TrafficExtension, targetedServices);
  // A port that has lost its guard needs a route that can be closed.
  const unguarded = graph.index("servicesWithLostGuards", losses, (all, target) => {
    const { kind, key } = parseKindAndKey(target);
    return kind === "Service" && all.some(({ role }) => role !== "tls") ? [key] : [];
  });
  const hasLostGuard = (service: string, port: ServicePort) =>
    unguarded.get(service) !== undefined &&
    losses
      .get(`Service ${service}`)
      ?.some(
        ({ role, parts, newParts = [] }) =>
          role !== "tls" &&
          (parts
            ? [...parts, ...newParts].includes(String(port.port)) && portCarriesHttp(port) !== false
            : portCarriesHttp(port) === true),
      ) === true;
  return graph.join<readonly ServicePort[]>("filteredPorts", {
    keysOf: [atBackend, extended, unguarded],
    compute: (service) => {
      if (meshSettingsOf(mesh) === undefined) return undefined;
      const targets = atBackend.get(service) ?? [];
      return tcpPortsOf(objects.Service.get(service)).filter(
        (port) =>
          hasLostGuard(service, port) ||
          (extended.get(service) !== undefined && portCarriesHttp(port) === true) ||
          targets.some(({ port: name }) =>
            name === undefined ? portCarriesHttp(port) === true : name === port.name && portCarriesHttp(port) !== false,
          ),
      );
    },
  });
}

type RoutedPorts = {
  readonly filtered: Table<readonly ServicePort[]>;
  readonly enrolled: Table<readonly EnrolledPort[]>;
  readonly claims: PortClaims;
};

/** Adds the default routes. Each forwards to its own port, and is named `service:port`, as no stored route can be. */
export function withDefaultRoutes(
  graph: Graph,
  { objects }: Store,
  stored: RouteObjects,
  { filtered, enrolled, claims }: RoutedPorts,
): RouteObjects {
  function routeAt(service: string, servicePort: ServicePort): RouteObject | undefined {
    const { port } = servicePort;
    const isFiltered = filtered.get(service)?.some((each) => each.port === port) === true;
    const carries = isFiltered ? "requests" : enrolled.get(service)?.find((each) => each.port === port)?.carries;
    if (carries === undefined) return undefined;
    const claim = claims(service, port, namespaceOf(service));
    const isRouted = claim !== undefined && (carries === "connections" || !isTcpOrTlsRouteKind(claim.kind));
    return isRouted ? undefined : defaultRoute(service, servicePort, carries);
  }

  const routes = graph.join<readonly RouteObject[]>("defaultRoutes", {
    keysOf: [filtered, enrolled],
    compute: (service) => tcpPortsOf(objects.Service.get(service)).flatMap((port) => routeAt(service, port) ?? []),
  });
  const services = graph.index("servicesOfDefaultRoutes", routes, (list) => list.map(keyOfRoute));
  return {
    keys: [...stored.keys, services],
    get: (key) => {
      if (!key.includes(":")) return stored.get(key);
      const [service = ""] = services.get(key) ?? [];
      return routes.get(service)?.find((route) => keyOfRoute(route) === key);
    },
  };
}

const keyOfRoute = ({ kind, object }: RouteObject): string => routeKey(kind, storeKeyOf(object));

function defaultRoute(service: string, servicePort: ServicePort, carries: MtlsPayload): RouteObject {
  const [namespace = "", name = ""] = service.split("/");
  const { port } = servicePort;
  const self = { group: "", kind: "Service", name, port };
  const route = {
    apiVersion: "gateway.networking.k8s.io/v1" as const,
    metadata: { namespace, name: `${name}:${port}` },
    spec: { parentRefs: [self], rules: [{ backendRefs: [self] }] },
  };
  // Unlike a TCPRoute, a TLSRoute passes the bytes on unchanged even if the port has a BackendTLSPolicy.
  if (carries === "connections")
    return { kind: "TLSRoute", object: { ...route, kind: "TLSRoute", spec: { ...route.spec, hostnames: [] } } };
  // A port that is named for HTTP/2 gets a GRPCRoute, which speaks HTTP/2 to a backend that has no appProtocol.
  return isNamedHttp2(servicePort)
    ? { kind: "GRPCRoute", object: { ...route, kind: "GRPCRoute" } }
    : { kind: "HTTPRoute", object: { ...route, kind: "HTTPRoute" } };
}
