// Whether a listener that cannot be served has a route that has or needs a guard. Attachments and rules depend on the answer,
// so this reads the routes as they are stored. Only such a listener asks, and so only its Gateway depends on routes.
import type { BackendObjectReference, HTTPRouteFilter, ParentReference } from "@gatewright/crd-types/gateway/v1";
import { type Graph, namespaceOf, objectKey, type Table } from "../../core/lib/index.ts";
import type { Store } from "../../core/store/index.ts";
import { allowsNamespace, intersectHostnames, type Labels, normalizeHostname } from "../attach/index.ts";
import { backendOf, type FilterTargets, isMeantToKeepOut } from "../filters/index.ts";
import { parentKey, parseParentKey } from "../listener-parents.ts";
import { publicLabel, routeKey } from "../route-objects.ts";
import type { CheckedListener } from "./listener.ts";

/** `parent` is a `parentKey`. */
export type HasGuardedRoute = (parent: string, listener: CheckedListener, gateway: string) => boolean;

type Filtering = {
  readonly name?: string;
  readonly filters?: readonly Pick<HTTPRouteFilter, "type" | "extensionRef">[];
};

type StoredRoute = {
  readonly spec: {
    readonly parentRefs?: readonly ParentReference[];
    readonly hostnames?: readonly string[];
    readonly rules?: readonly (Filtering & {
      readonly backendRefs?: readonly (Filtering & BackendObjectReference)[];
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

export function createGuardedRoutes(
  graph: Graph,
  { objects }: Store,
  { atRoute, atBackend }: FilterTargets,
  labels: (namespace: string) => Labels,
  requirements: Table<unknown>,
): HasGuardedRoute {
  const indexes = (["HTTPRoute", "GRPCRoute", "TLSRoute"] as const).map((kind) => ({
    kind,
    bySection: graph.index<StoredRoute>(`${kind} by section`, objects[kind], sectionsOf),
  }));

  /** A filter that is missing may have been a guard. */
  function keepsOut(filter: string): boolean {
    const spec = objects.HTTPFilter.get(filter)?.spec;
    return spec === undefined || isMeantToKeepOut(spec);
  }

  const listsGuard = ({ spec: { rules = [] } }: StoredRoute, namespace: string): boolean =>
    rules
      .flatMap((rule) => [rule, ...(rule.backendRefs ?? [])].flatMap(({ filters = [] }) => filters))
      .some(({ type, extensionRef: ref }) =>
        ref ? keepsOut(objectKey(namespace, ref.name)) : type === "ExternalAuth",
      );

  const atBackends = ({ spec: { rules = [] } }: StoredRoute, namespace: string) =>
    rules
      .flatMap(({ backendRefs = [] }) => backendRefs)
      .flatMap((ref) => backendOf({ group: "", kind: "Service", ...ref }, ref.namespace ?? namespace) ?? [])
      .flatMap((backend) => atBackend.get(backend) ?? []);

  return (parent, { name, port, hostname, allowedNamespaces }, gateway) =>
    indexes.some(({ kind, bySection }) =>
      [sectionKey(parent, name), sectionKey(parent, "", port), sectionKey(parent)]
        .flatMap((section) => [...(bySection.get(section) ?? [])])
        .some((key) => {
          const [route, namespace] = [objects[kind].get(key), namespaceOf(key)];
          return (
            route !== undefined &&
            wantsHost(route, hostname) &&
            allowsNamespace(allowedNamespaces, namespaceOf(parseParentKey(parent).key), namespace, labels) &&
            ((requirements.get(gateway) !== undefined && route.metadata.labels?.[publicLabel] !== "true") ||
              listsGuard(route, namespace) ||
              [...atRoute(routeKey(kind, key)), ...atBackends(route, namespace)].some(({ filter }) => keepsOut(filter)))
          );
        }),
    );
}

const wantsHost = ({ spec: { hostnames = [] } }: StoredRoute, host: string): boolean =>
  hostnames.length === 0 || hostnames.some((each) => intersectHostnames(normalizeHostname(each), host) !== undefined);
