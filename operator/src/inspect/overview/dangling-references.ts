import type { HTTPFilter } from "@gatewright/crd-types/config/v1";
import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import {
  backendAsService,
  backendDefinitionOf,
  backendsOfSlice,
  type CauseSubject,
  describeBackend,
  formatBackendName,
  hasTargets,
  parseBackendName,
  sliceHasServicePort,
  sliceLabelsByKind,
  targetedBackend,
} from "../../gatewayapi/index.ts";
import { createGraph, fieldOf, type Table } from "../../core/lib/index.ts";
import { namespaceOf, objectKey } from "../../core/kubernetes-facts/index.ts";
import {
  type BackendKind,
  backendKinds,
  type Change,
  createStore,
  isBackendKind,
  podLabelsOf,
  type StoredKind,
} from "../../core/store/index.ts";
import type { DisplayedProblem, RowContext } from "./rows.ts";

/**
 * Tracks dangling references, such as routes to missing Gateways and Gateways without a controller. Such objects get no
 * status, since in a cluster they may belong to another controller. So their authors need a separate message. With
 * `hasNodes`, the objects run in a cluster, where a mesh can exist. With `isComplete`, they are all that the cluster
 * has.
 */
export type DanglingReferences = {
  readonly apply: (changes: readonly Change[]) => void;
  /** Call it when objects have moved within their files. */
  readonly refreshPlaces: () => void;
  /** The current problems. Returns the same array until something changes. */
  readonly problems: () => readonly DisplayedProblem[];
};

type DanglingProblem = {
  readonly field?: string;
  readonly message: string;
  readonly subject?: CauseSubject;
  /** Set if something that the author relies on has no effect. */
  readonly isError?: true;
};

const serviceLabel = "kubernetes.io/service-name";
const gatewayGroup = "gateway.networking.k8s.io";
const filterGroup = "config.aether.io";
const routeKinds = ["HTTPRoute", "GRPCRoute", "TLSRoute", "TCPRoute", "UDPRoute"] as const;
const backendKindsWithEndpoints = backendKinds.filter((kind) => backendDefinitionOf(kind).serversOf !== undefined);
const inspectedKinds = [
  ...routeKinds,
  "Gateway",
  "ListenerSet",
  "HTTPFilter",
  "MeshConfig",
  "BackendTLSPolicy",
  "ServicePolicy",
  "EndpointSlice",
  ...backendKinds,
  "XTelemetryPolicy",
] as const;

export function createDanglingReferences(
  controllerName: string,
  locate: RowContext["place"],
  { hasNodes = true, isComplete = true } = {},
): DanglingReferences {
  const graph = createGraph();
  const store = createStore(graph);
  const { objects } = store;
  const keyTables = inspectedKinds.map((kind) => keysOf(kind, objects[kind]));
  const referrerTables = ([...routeKinds, "Gateway", "ListenerSet"] as const).map((kind) => objects[kind]);
  // Indexes the references of routes and listeners that the checks below need.
  const filterReferrers = referrerTables.map((table) =>
    graph.index<unknown>(`filters of ${table.name}`, table, (referrer, key) =>
      referencedFilters(referrer, namespaceOf(key)),
    ),
  );
  const backendReferrers = [
    ...referrerTables,
    objects.HTTPFilter,
    ...backendKindsWithEndpoints.map((kind) => objects[kind]),
  ].map((table) =>
    graph.index<unknown>(`backends of ${table.name}`, table, (referrer, key) =>
      referencedBackends(referrer, namespaceOf(key)),
    ),
  );
  const meshConfigReferrers = [objects.GatewayClass, objects.Gateway, objects.XMesh].map((table) =>
    graph.index<unknown>(`MeshConfigs of ${table.name}`, table, (referrer, key) =>
      referencedMeshConfigs(referrer, namespaceOf(key)),
    ),
  );
  const slices = graph.index("slices of backends", objects.EndpointSlice, backendsOfSlice);
  const pods = graph.index("pods of namespaces", objects.Pod, (_, key) => [namespaceOf(key)]);
  const defaultGateways = graph.index("default Gateways", objects.Gateway, ({ spec }) =>
    [spec.defaultScope ?? []].flat(),
  );
  const meshEnablerIndexes = hasNodes
    ? [
        graph.index("own XMeshes", objects.XMesh, ({ spec }) =>
          spec.controllerName === controllerName ? ["mesh"] : [],
        ),
        graph.index("MeshConfigs with a mesh", objects.MeshConfig, ({ spec }) => (spec?.mesh?.enabled ? ["mesh"] : [])),
      ]
    : [];
  const problemsByObject = graph.join<readonly DanglingProblem[]>("dangling references", {
    keysOf: keyTables,
    compute: (name) => {
      const spaceIndex = name.indexOf(" ");
      const found = danglingInObject(name.slice(0, spaceIndex), name.slice(spaceIndex + 1));
      return found.length === 0 ? undefined : found;
    },
  });
  const changed = problemsByObject.watch();
  let cachedProblems: readonly DisplayedProblem[] = [];

  function keysOf(kind: StoredKind, table: Table<unknown>): Table<unknown> {
    return graph.index<unknown>(`names of ${kind}`, table, (_, key) => [`${kind} ${key}`]);
  }

  function danglingInObject(kind: string, key: string): readonly DanglingProblem[] {
    if (isBackendKind(kind)) return danglingInBackend(kind, key);
    switch (kind) {
      case "Gateway":
        return danglingInGateway(objects.Gateway.get(key));
      case "HTTPFilter":
        return danglingInFilter(
          objects.HTTPFilter.get(key),
          filterReferrers.some((table) => table.get(key) !== undefined),
        );
      case "MeshConfig":
        // Unless the files are complete, a GatewayClass outside them may refer to it: classes are often installed
        // separately.
        return !isComplete || meshConfigReferrers.some((table) => table.get(key) !== undefined)
          ? []
          : [{ message: "no GatewayClass or Gateway names it in a parametersRef, so it has no effect" }];
      case "ListenerSet": {
        const { parentRef } = objects.ListenerSet.get(key)?.spec ?? {};
        return parentRef === undefined ? [] : danglingInParent(parentRef, "spec.parentRef", namespaceOf(key));
      }
      case "BackendTLSPolicy":
        return danglingInPolicy(key);
      case "ServicePolicy":
        return objects.ServicePolicy.get(key)?.spec.mtls === undefined ||
          meshEnablerIndexes.some((table) => table.get("mesh"))
          ? []
          : [{ field: "spec.mtls", message: "it needs a cluster whose XMesh or MeshConfig enables the mesh" }];
      case "EndpointSlice":
        return danglingInSlice(key);
      case "XTelemetryPolicy":
        return danglingInTelemetry(key);
      default:
        return isRouteKind(kind) ? danglingInRoute(kind, key) : [];
    }
  }

  function danglingInGateway(gateway: Gateway | undefined): readonly DanglingProblem[] {
    if (gateway === undefined) return [];
    const name = gateway.spec.gatewayClassName;
    const gatewayClass = objects.GatewayClass.get(name);
    if (gatewayClass === undefined) return problemIfMissing("GatewayClass", name, "spec.gatewayClassName");
    const controller = gatewayClass.spec.controllerName;
    if (controller === controllerName) return [];
    return [
      { field: "spec.gatewayClassName", message: `GatewayClass ${name} belongs to another controller, ${controller}` },
    ];
  }

  function danglingInRoute(kind: (typeof routeKinds)[number], key: string): readonly DanglingProblem[] {
    const route = objects[kind].get(key);
    if (route === undefined) return [];
    const { parentRefs = [] } = route.spec;
    if (parentRefs.length === 0 && route.spec.useDefaultGateways === "All")
      return defaultGateways.get("All")
        ? []
        : [{ field: "spec.useDefaultGateways", message: "no Gateway has defaultScope: All, so it has no effect" }];
    if (parentRefs.length === 0)
      return [{ field: "spec.parentRefs", message: "it has no parent Gateway, so it has no effect" }];
    return parentRefs.flatMap((ref, index) => danglingInParent(ref, `spec.parentRefs[${index}]`, namespaceOf(key)));
  }

  type ParentRef = {
    readonly group?: string;
    readonly kind?: string;
    readonly namespace?: string;
    readonly name: string;
  };

  function danglingInParent(
    { group = gatewayGroup, kind = "Gateway", namespace, name }: ParentRef,
    field: string,
    ownNamespace: string,
  ): readonly DanglingProblem[] {
    const key = objectKey(namespace ?? ownNamespace, name);
    if (group === gatewayGroup && (kind === "Gateway" || kind === "ListenerSet"))
      return problemIfMissing(kind, key, field);
    if ((group === "" || group === "core") && kind === "Service")
      return meshEnablerIndexes.some((table) => table.get("mesh"))
        ? []
        : [{ field, message: "a Service as parent needs a cluster whose XMesh or MeshConfig enables the mesh" }];
    return [{ field, message: `routes cannot be attached to a ${kind}${group === "" ? "" : ` of ${group}`}` }];
  }

  function danglingInSlice(key: string): readonly DanglingProblem[] {
    const slice = objects.EndpointSlice.get(key);
    if (slice === undefined) return [];
    const owners = sliceLabelsByKind.flatMap(([kind, label]) => {
      const name = slice.metadata.labels?.[label];
      return name === undefined ? [] : [{ kind, key: objectKey(namespaceOf(key), name), label }];
    });
    if (owners.length === 0)
      return [
        { field: "metadata.labels", message: `it has no label ${serviceLabel}, so its endpoints belong to no Service` },
      ];
    // The slice of a ServiceImport may also have the label of a Service that is derived from the import. Only the
    // ServiceImport, which comes last, must then exist.
    return owners
      .slice(-1)
      .flatMap((owner) => [
        ...problemIfMissing(owner.kind, owner.key, `metadata.labels.${owner.label}`),
        ...unservedPorts(formatBackendName(owner)),
      ]);
  }

  /** Referenced ports that no EndpointSlice of the Service has. */
  function unservedPorts(key: string): readonly DanglingProblem[] {
    const service = backendAsService(store, key);
    if (service === undefined || service.spec?.type === "ExternalName") return [];
    const serviceSlices = [...(slices.get(key) ?? [])].flatMap((slice) => objects.EndpointSlice.get(slice) ?? []);
    return (service.spec?.ports ?? [])
      .filter(({ port }) => isUsed(`${key} ${port}`))
      .filter((port) => !serviceSlices.some((slice) => sliceHasServicePort(slice, port, service.spec?.ports)))
      .map(({ name = "", port, protocol = "TCP" }) => ({
        field: "ports",
        message: `it has no ${protocol} port ${name === "" ? "without a name" : `named ${name}`} to match port ${port} of ${describeBackend(key)}, so requests to that port get 503`,
      }));
  }

  /** Reports a BackendTLSPolicy's unsupported or missing targets. Its status covers those that routes use. */
  function danglingInPolicy(key: string): readonly DanglingProblem[] {
    const { targetRefs = [] } = objects.BackendTLSPolicy.get(key)?.spec ?? {};
    return targetRefs.flatMap((ref, index): readonly DanglingProblem[] => {
      const field = `spec.targetRefs[${index}]`;
      const name = targetedBackend(ref, namespaceOf(key));
      if (name === undefined)
        return [{ field, message: `it applies only to Services, not to a ${ref.kind}`, isError: true }];
      const target = parseBackendName(name);
      return isUsed(name)
        ? []
        : problemIfMissing(target.kind, target.key, field).map((each) => ({ ...each, isError: true }));
    });
  }

  /** Reports an XTelemetryPolicy's missing Gateways, or that it targets none. Otherwise its status reports the rest. */
  function danglingInTelemetry(key: string): readonly DanglingProblem[] {
    const { targetRefs = [] } = objects.XTelemetryPolicy.get(key)?.spec ?? {};
    const gateways = targetRefs.flatMap(({ group, kind, name }, index) =>
      group === gatewayGroup && kind === "Gateway"
        ? [problemIfMissing(kind, objectKey(namespaceOf(key), name), `spec.targetRefs[${index}]`)]
        : [],
    );
    return gateways.length > 0
      ? gateways.flat()
      : [{ field: "spec.targetRefs", message: "it has no Gateway, so it has no effect" }];
  }

  /** Finds the EndpointSlices or pods that a used backend lacks. In files they are easy to forget. */
  function danglingInBackend(kind: BackendKind, key: string): readonly DanglingProblem[] {
    const [object, name] = [objects[kind].get(key), formatBackendName({ kind, key })];
    if (object === undefined || !isUsed(name)) return [];
    if (backendDefinitionOf(kind).needsSlices(object) && slices.get(name) === undefined)
      return [{ message: "it has no EndpointSlice, so its requests get 503; in a cdk8s app, add a LocalEndpoint" }];
    return podLabelsOf(object) === undefined || pods.get(namespaceOf(key))
      ? []
      : [{ message: "its namespace has no Pod with status.podIP, so its requests get 503" }];
  }

  /** Whether a backend, or a port of it, is referred to. */
  const isUsed = (key: string): boolean => backendReferrers.some((table) => table.get(key) !== undefined);

  const problemIfMissing = (kind: StoredKind, key: string, field: string): readonly DanglingProblem[] =>
    objects[kind].get(key) === undefined
      ? [{ field, subject: { kind, key, trouble: "missing" }, message: `${kind} ${key} does not exist` }]
      : [];

  function currentProblems(): readonly DisplayedProblem[] {
    return [...problemsByObject.keys()].toSorted().flatMap((object) => {
      const spaceIndex = object.indexOf(" ");
      const at = locate(object.slice(0, spaceIndex), object.slice(spaceIndex + 1));
      return (problemsByObject.get(object) ?? []).map(
        ({ isError = false, ...each }): DisplayedProblem => ({
          object,
          ...each,
          ...(at === undefined ? {} : { place: at }),
          isWarning: !isError,
        }),
      );
    });
  }

  return {
    apply: (changes) => {
      store.apply(changes);
      graph.settle();
    },
    refreshPlaces: () => {
      cachedProblems = currentProblems();
    },
    problems: () => {
      if (changed.take().size > 0) cachedProblems = currentProblems();
      return cachedProblems;
    },
  };
}

const isRouteKind = (kind: string): kind is (typeof routeKinds)[number] => routeKinds.some((one) => one === kind);

/**
 * Finds out whether an HTTPFilter is unused. One with targets or scope `chain` reports its problems in its status
 * instead.
 */
function danglingInFilter(filter: HTTPFilter | undefined, isUsed: boolean): readonly DanglingProblem[] {
  if (filter === undefined || isUsed) return [];
  return /chain|inbound/i.test(filter.spec.scope ?? "") || hasTargets(filter)
    ? []
    : [{ message: "no route or listener refers to it" }];
}

/** The keys of the HTTPFilters that a route, Gateway or ListenerSet refers to. */
const referencedFilters = (referrer: unknown, namespace: string): readonly string[] =>
  refsIn(referrer, ["extensionRef"]).flatMap(({ group, kind, name }) =>
    group === filterGroup && kind === "HTTPFilter" ? [objectKey(namespace, String(name))] : [],
  );

/** The keys of the MeshConfigs that a GatewayClass, Gateway or XMesh refers to. */
const referencedMeshConfigs = (referrer: unknown, namespace: string): readonly string[] =>
  refsIn(referrer, ["parametersRef"]).flatMap(({ kind, namespace: at = namespace, name }) =>
    kind === "MeshConfig" ? [objectKey(String(at), String(name))] : [],
  );

/** The names of the backends, alone and with their ports, that rules, mirrors and filters refer to. */
const referencedBackends = (referrer: unknown, namespace: string): readonly string[] =>
  refsIn(referrer, ["backendRefs", "backendRef", "endpointPickerRef"]).flatMap(
    ({ group = "", kind = "Service", namespace: at = namespace, name, port }) => {
      const backend = targetedBackend({ group: String(group), kind: String(kind), name: String(name) }, String(at));
      return backend === undefined ? [] : [backend, `${backend} ${String(fieldOf(port, "number") ?? port)}`];
    },
  );

type RawRef = Readonly<Record<string, unknown>>;

/** The values of fields with these names, at any depth. */
function refsIn(value: unknown, fields: readonly string[], isRef = false): readonly RawRef[] {
  if (Array.isArray(value)) return value.flatMap((item) => refsIn(item, fields, isRef));
  if (typeof value !== "object" || value === null) return [];
  const below = Object.entries(value).flatMap(([field, inner]) => refsIn(inner, fields, fields.includes(field)));
  return isRef ? [{ ...value }, ...below] : below;
}
