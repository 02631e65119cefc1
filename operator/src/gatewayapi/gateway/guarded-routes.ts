// Decides whether a broken listener must keep its hostname from wildcard listeners, because one of its routes has or
// needs a guard and is not attached to those. Attachments and rules depend on the result, so this reads the stored
// routes directly. It runs only for such listeners, so only their Gateways depend on routes.
import type { BackendObjectReference, HTTPRouteFilter, ParentReference } from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import { namespaceOf, objectKey } from "../../core/kubernetes-facts/index.ts";
import type { Store } from "../../core/store/index.ts";
import {
  allowsNamespace,
  intersectHostnames,
  type Labels,
  normalizeHostname,
  widerHostnames,
} from "../attach/index.ts";
import { type FilterTargets, isMeantToRefuseClients, targetedBackendOf } from "../filters/index.ts";
import { parentKey, parseParentKey } from "../listener-parents.ts";
import { publicLabel, routeKey } from "../route-objects.ts";
import type { CheckedListener } from "./listener.ts";
import type { DeclaredListeners } from "./stated-listeners.ts";

/** `parent` is a `parentKey`. */
export type HasGuardedRoute = (parent: string, listener: CheckedListener, gateway: string) => boolean;

type RuleWithFilters = {
  readonly name?: string;
  readonly filters?: readonly Pick<HTTPRouteFilter, "type" | "extensionRef">[];
};

type StoredRoute = {
  readonly spec: {
    readonly parentRefs?: readonly ParentReference[];
    readonly hostnames?: readonly string[];
    readonly rules?: readonly (RuleWithFilters & {
      readonly backendRefs?: readonly (RuleWithFilters & BackendObjectReference)[];
    })[];
  };
};

const sectionKey = (parent: string, name = "", port = 0): string => `${parent} ${name} ${name === "" ? port : 0}`;

const sectionsOf = ({ spec: { parentRefs = [] } }: StoredRoute, key: string): readonly string[] =>
  parentRefs.flatMap(({ kind = "Gateway", namespace = namespaceOf(key), name, sectionName, port }) =>
    kind === "Gateway" || kind === "ListenerSet"
      ? sectionKey(parentKey(kind, objectKey(namespace, name)), sectionName, port)
      : [],
  );

export function createGuardedRouteCheck(
  graph: Graph,
  { objects }: Store,
  { atRoute, atBackend }: FilterTargets,
  labels: (namespace: string) => Labels,
  requirements: Table<unknown>,
  declaredListeners: Table<DeclaredListeners>,
): HasGuardedRoute {
  const indexes = (["HTTPRoute", "GRPCRoute", "TLSRoute"] as const).map((kind) => ({
    kind,
    bySection: graph.index<StoredRoute>(`${kind} by section`, objects[kind], sectionsOf),
  }));

  /** A filter that is missing may have been a guard. */
  function mayBeGuard(filter: string): boolean {
    const spec = objects.HTTPFilter.get(filter)?.spec;
    return spec === undefined || isMeantToRefuseClients(spec);
  }

  const listsGuard = ({ spec: { rules = [] } }: StoredRoute, namespace: string): boolean =>
    rules
      .flatMap((rule) => [rule, ...(rule.backendRefs ?? [])].flatMap(({ filters = [] }) => filters))
      .some(({ type, extensionRef: ref }) =>
        ref ? mayBeGuard(objectKey(namespace, ref.name)) : type === "ExternalAuth",
      );

  const backendFiltersOf = ({ spec: { rules = [] } }: StoredRoute, namespace: string) =>
    rules
      .flatMap(({ backendRefs = [] }) => backendRefs)
      .flatMap((ref) => targetedBackendOf({ group: "", kind: "Service", ...ref }, ref.namespace ?? namespace) ?? [])
      .flatMap((backend) => atBackend.get(backend) ?? []);

  const wildcards = graph.index("parentsWithWildcard", declaredListeners, ({ gateway, listeners }) =>
    listeners.flatMap(({ port, hostname }) => (hostname.startsWith("*") ? `${gateway} ${port} ${hostname}` : [])),
  );

  /** The listeners that would receive this listener's host if this listener did not reserve it. */
  const widerListenersOf = ({ port, hostname }: CheckedListener, gateway: string) =>
    widerHostnames(hostname).flatMap((host) =>
      [...(wildcards.get(`${gateway} ${port} ${host}`) ?? [])].flatMap((parent) =>
        (declaredListeners.get(parent)?.listeners ?? [])
          .filter((listener) => listener.port === port && listener.hostname === host)
          .map((listener) => ({ parent, listener })),
      ),
    );

  const admits = (parent: string, { allowedNamespaces }: CheckedListener, route: string) =>
    allowsNamespace(allowedNamespaces, namespaceOf(parseParentKey(parent).key), namespaceOf(route), labels);

  return (parent, broken, gateway) =>
    indexes.some(({ kind, bySection }) => {
      const wider = widerListenersOf(broken, gateway);
      const isAttachedToAllWider = (key: string) =>
        wider.length > 0 &&
        wider.every(
          ({ parent: widerParent, listener }) =>
            listener.protocol === broken.protocol &&
            listener.supportedKinds.some((each) => each.kind === kind) &&
            admits(widerParent, listener, key) &&
            sectionsAt(widerParent, listener).some((section) => bySection.get(section)?.has(key)),
        );
      return sectionsAt(parent, broken)
        .flatMap((section) => [...(bySection.get(section) ?? [])])
        .some((key) => {
          const [route, namespace] = [objects[kind].get(key), namespaceOf(key)];
          if (
            route === undefined ||
            !routeMatchesHost(route, broken.hostname) ||
            !admits(parent, broken, key) ||
            isAttachedToAllWider(key)
          )
            return false;
          return (
            (requirements.get(gateway) !== undefined && route.metadata.labels?.[publicLabel] !== "true") ||
            listsGuard(route, namespace) ||
            [...atRoute(routeKey(kind, key)), ...backendFiltersOf(route, namespace)].some(({ filter }) =>
              mayBeGuard(filter),
            )
          );
        });
    });
}

const sectionsAt = (parent: string, { name, port }: CheckedListener): readonly string[] => [
  sectionKey(parent, name),
  sectionKey(parent, "", port),
  sectionKey(parent),
];

const routeMatchesHost = ({ spec: { hostnames = [] } }: StoredRoute, host: string): boolean =>
  hostnames.length === 0 || hostnames.some((each) => intersectHostnames(normalizeHostname(each), host) !== undefined);
