// Matches the `targetRefs` and selectors of TrafficExtensions and EnvoyFilters to workloads, also called sites:
// Gateways, and Services of the mesh.
import type { PolicyTargetReference, TrafficExtension } from "@gatewright/crd-types/extensions/v1alpha1";
import type { EnvoyFilter } from "@gatewright/crd-types/networking/v1alpha3";
import type { Graph, Table } from "../../core/lib/index.ts";
import { storeKeyOf } from "../../core/store/index.ts";
import { matchesPort } from "./of-services.ts";
import type { ExtensionWorkload, ServiceAtGateway } from "./workloads.ts";
import { isSupportedTarget } from "../refs/index.ts";

export type WorkloadSelector = TrafficExtension | EnvoyFilter;

export type WorkloadSelection = {
  /** Keys of the objects that select a workload; never empty. */
  readonly bySite: Table<readonly string[]>;
  /** Keys of the workloads that an object selects. */
  readonly sitesOf: Table<ReadonlySet<string>>;
};

/**
 * Finds the workloads that each object selects: among those of its namespace, or among all if it is in the root
 * namespace. An object also selects a Gateway that runs extensions for a Service which the object selects.
 */
export function createWorkloadSelection(
  graph: Graph,
  sites: Table<ExtensionWorkload>,
  objects: Table<WorkloadSelector>,
): WorkloadSelection {
  const inNamespace = graph.index(`${objects.name} by namespace`, objects, ({ metadata }) => [
    metadata.namespace ?? "",
  ]);
  const bySite = graph.map(`${objects.name} by site`, {
    from: sites,
    compute: (workload): readonly string[] | undefined => {
      const keys = [
        ...new Set([
          ...[workload, ...(workload.services ?? [])].map(({ namespace }) => namespace),
          workload.policy.rootNamespace,
        ]),
      ]
        .flatMap((namespace) => [...(inNamespace.get(namespace) ?? [])])
        .filter((each) => {
          const object = objects.get(each);
          return (
            object !== undefined && (selectsWorkload(object, workload) || selectedServices(object, workload).length > 0)
          );
        });
      return keys.length === 0 ? undefined : keys.toSorted();
    },
  });
  return { bySite, sitesOf: graph.index(`sites of ${objects.name}`, bySite, (keys) => keys) };
}

/** The Services whose extensions a Gateway runs, if the object is one of these extensions or may override them. */
export const selectedServices = (
  object: WorkloadSelector,
  { services = [] }: ExtensionWorkload,
): readonly ServiceAtGateway[] =>
  services.filter((service) =>
    object.kind === "EnvoyFilter"
      ? selectsWorkload(object, service)
      : service.extensions.some(({ key }) => key === storeKeyOf(object)),
  );

export type SelectedWorkload = Omit<ServiceAtGateway, "extensions">;

export function selectsWorkload(object: WorkloadSelector, workload: SelectedWorkload): boolean {
  if (![workload.namespace, workload.policy.rootNamespace].includes(object.metadata.namespace ?? "")) return false;
  const { targetRefs = [] } = object.spec;
  if (targetRefs.length > 0)
    return targetRefs.some((ref) => targetRefNamesWorkload(ref, object.metadata.namespace, workload));
  return Object.entries(selectorLabelsOf(object)).every(([name, value]) => workload.labels[name] === value);
}

export const selectorLabelsOf = (object: WorkloadSelector): Readonly<Record<string, string>> =>
  (object.kind === "EnvoyFilter" ? object.spec.workloadSelector?.labels : object.spec.selector?.matchLabels) ?? {};

export function targetRefNamesWorkload(
  ref: PolicyTargetReference,
  namespace: string | undefined,
  workload: SelectedWorkload,
): boolean {
  if (!isSupportedTarget(ref)) return false;
  if (ref.kind === "GatewayClass")
    return (
      workload.kind === "Gateway" &&
      namespace === workload.policy.rootNamespace &&
      ref.name === workload.policy.className
    );
  return ref.kind === workload.kind && namespace === workload.namespace && ref.name === workload.name;
}

/**
 * The ports of a workload on which an extension runs for all traffic: those that `spec.match` selects. In the mesh, the
 * node's proxy counts as both the client and the server.
 */
export function matchedPorts(object: TrafficExtension, workload: ExtensionWorkload): readonly number[] {
  return (selectsWorkload(object, workload) ? workload.ports : []).filter((port) =>
    matchesPort(object.spec, port, workload.kind === "Service"),
  );
}

/** The other ports of a Gateway, on which the extension runs only for the requests to its Services. */
export function portsForServices(object: TrafficExtension, workload: ExtensionWorkload): readonly number[] {
  const needed = (workload.services ?? [])
    .flatMap(({ extensions }) => extensions)
    .flatMap(({ key, ports }) => (key === storeKeyOf(object) ? ports : []));
  return [...new Set(needed).difference(new Set(matchedPorts(object, workload)))];
}
