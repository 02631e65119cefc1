// Decides which captured ports stay closed while a node's Envoy is down, because a direct connection would skip a
// guard: docs/reference/mesh.md#failures The mesh's `failureMode: Open` declares nothing, since the API server stores it
// as the default.
import type { TrafficExtensionSpec } from "@gatewright/crd-types/extensions/v1alpha1";
import { acknowledgedBy } from "@gatewright/crd-types/internal";
import type { CapturedPort } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { namespaceOf, objectKey } from "../../core/kubernetes-facts/index.ts";
import { type FilterTargets, isMeantToRestrict } from "../filters/index.ts";
import type { TranslationInputs } from "../inputs.ts";
import { targetedServices } from "../refs/index.ts";
import type { RouteObjects } from "../route-objects.ts";
import type { RulesView } from "../views.ts";
import { isTcpOrTlsRouteKind, tcpPortsOf } from "./service-ports.ts";

export type GuardSources = {
  readonly rules: Table<RulesView>;
  readonly routeObjects: RouteObjects;
  readonly filterTargets: FilterTargets;
  readonly isGuardingExtension: (spec: TrafficExtensionSpec) => boolean;
};

type RulePart = {
  readonly filters?: readonly { readonly type: string; readonly extensionRef?: { readonly name: string } }[];
  readonly backendRefs?: readonly BackendPart[];
};

type BackendPart = RulePart & {
  readonly kind?: string;
  readonly namespace?: string;
  readonly name: string;
  readonly port?: number;
};

const mustRun = (guard: unknown): boolean => !acknowledgedBy(guard).includes("mesh-fails-open");

/**
 * `routes` are the keys of the port's producer routes. The guards of consumer routes do not count: a node closes a port
 * for all its pods, and no namespace may close the port of another.
 */
export function createGuardedPortTest(
  graph: Graph,
  { store: { objects }, losses }: TranslationInputs,
  { rules, routeObjects, filterTargets, isGuardingExtension }: GuardSources,
): (port: CapturedPort, routes: readonly string[]) => boolean {
  const guardingExtensions = graph.index("guardingExtensionsInMesh", objects.TrafficExtension, (extension) =>
    isGuardingExtension(extension.spec) && mustRun(extension) ? targetedServices(extension) : [],
  );

  /** A filter that is missing may have been a guard. */
  function isGuard(key: string): boolean {
    const filter = objects.HTTPFilter.get(key);
    return filter === undefined || (isMeantToRestrict(filter.spec) && mustRun(filter));
  }

  const hasLostGuard = (target: string, port?: number) =>
    losses
      ?.get(target)
      ?.some(
        ({ role, listener, parts, newParts = [] }) =>
          role !== "tls" &&
          !listener &&
          (port === undefined || !parts || [...parts, ...newParts].includes(String(port))),
      ) === true;

  function hasOwnGuard({ service, port }: CapturedPort): boolean {
    const name = tcpPortsOf(objects.Service.get(service)).find((each) => each.port === port)?.name;
    return (
      guardingExtensions.get(service) !== undefined ||
      hasLostGuard(`Service ${service}`, port) ||
      (filterTargets.atBackend.get(service) ?? []).some((each) => (each.port ?? name) === name && isGuard(each.filter))
    );
  }

  function isGuardedRoute(key: string, parent: CapturedPort): boolean {
    const namespace = namespaceOf(parent.service);
    const route = routeObjects.get(key);
    if (route === undefined) return false;
    const stated: readonly RulePart[] = route.object.spec.rules ?? [];
    const backends = stated.flatMap(({ backendRefs = [] }) => backendRefs);
    const listsGuard = ({ filters = [] }: RulePart) =>
      filters.some(({ type, extensionRef }) =>
        extensionRef
          ? isGuard(objectKey(namespace, extensionRef.name))
          : type === "ExternalAuth" && mustRun(route.object),
      );
    // The backends of a route often select the pods of its parent, which a direct connection would reach.
    const isGuardedBackend = ({ kind = "Service", name, port = 0, ...ref }: BackendPart) =>
      kind === "Service" &&
      (ref.namespace ?? namespace) === namespace &&
      hasOwnGuard({ service: objectKey(namespace, name), port });
    return (
      hasLostGuard(`${route.kind} ${objectKey(namespace, route.object.metadata.name ?? "")}`) ||
      (rules.get(key)?.targetedBy ?? []).some(({ filter }) => isGuard(filter)) ||
      [...stated, ...backends].some(listsGuard) ||
      // The filters of a Service see only HTTP requests.
      (!isTcpOrTlsRouteKind(route.kind) && (hasOwnGuard(parent) || backends.some(isGuardedBackend)))
    );
  }

  return (port, routes) =>
    guardingExtensions.get(port.service) !== undefined || routes.some((key) => isGuardedRoute(key, port));
}
