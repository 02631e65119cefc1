// Finds backends, such as an XBackend, that reach a Service's pods and so would bypass its guards. Such a backend is
// served only if the same guards target it.
//
// Inheriting the guards, or leaving out the guarded pods, would leave a gap: Envoy applies endpoints and routes at
// different times, so a pod would get unguarded requests in between. We watch an XBackend's pods ourselves, and so list
// all pods once one has a selector. A generated Service, as GEP-4894 suggests, would count against tenants' quotas, and
// would not work without a cluster.
import type { Pod, Service, ServicePort } from "@gatewright/crd-types/core/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import type { BackendKind, Store } from "../../core/store/index.ts";
import { type BackendObject, formatBackendName } from "../backend-objects.ts";
import { describeLossAt, type GuardLoss } from "../guard-losses.ts";
import { createSelectorMatcher, type PodSelector, type PodsOf, selectorKey } from "./selectors.ts";

/** An HTTPFilter or TrafficExtension that guards a backend, or only its port of this name. */
export type BackendGuard = {
  readonly filter: string;
  /** Default: HTTPFilter. */
  readonly kind?: "TrafficExtension";
  readonly port?: string;
  /** Set if the guard blocks no client, like a body limit. */
  readonly admitsAll?: true;
  /** Set if the backend has lost this guard. What could not bypass it before must not get through now. */
  readonly loss?: GuardLoss;
};

/** Each function describes a guard that a backend would bypass, if there is one. */
export type GuardBypassChecks = {
  readonly ofPods: (key: string, selector: PodSelector, port: number, kind?: BackendKind) => string | undefined;
  /**
   * Says which guard a port of a ServiceImport would bypass. An import includes the endpoints of the Service with its
   * name.
   */
  readonly ofImport: (key: string, portName: string) => string | undefined;
};

/** `guards` is keyed by the backend's name. */
export function createGuardBypassChecks(
  graph: Graph,
  { objects: { Service } }: Store,
  guards: Table<readonly BackendGuard[]>,
  podsOf: PodsOf,
): GuardBypassChecks {
  const selectors = graph.join<PodSelector>("guardedSelectors", {
    keysOf: [guards],
    compute: (key) => selectorOfService(Service.get(key)),
  });
  const match = createSelectorMatcher(graph, selectors, (selector) => selector);
  const servicesOf = graph.index("guardedBySelector", selectors, (selector) => [selectorKey(selector)]);

  function describeBypassedGuards(
    service: string,
    portName: string,
    backend: BackendObject,
    ownPortName?: string,
  ): readonly string[] {
    const backendGuards = guardsAt(formatBackendName(backend), ownPortName);
    return guardsAt(service, portName)
      .filter(({ filter, kind }) => !backendGuards.some((other) => other.filter === filter && other.kind === kind))
      .map(({ filter, kind, loss }) => {
        if (loss !== undefined)
          return `Service ${service} has the same pods, and ${describeLossAt(`Service ${service}`, loss, "they get no requests")}`;
        const remedy = kind ? "refer to the Service instead" : `add the ${backend.kind} to the filter's targetRefs`;
        return `requests would bypass ${kind ?? "HTTPFilter"} ${filter}, which guards the same pods as Service ${service}; ${remedy}`;
      });
  }

  const guardsAt = (backend: string, portName: string | undefined): readonly BackendGuard[] =>
    (guards.get(backend) ?? []).filter(({ port }) => port === undefined || port === portName);

  return {
    ofPods: (key, selector, port, kind = "XBackend") => {
      const backend = { kind, key };
      // The selector itself is compared too, for the pods that do not exist yet.
      const pods: readonly Pick<Pod, "metadata" | "spec">[] = [{ metadata: selector }, ...podsOf(selector)];
      const found = pods.flatMap((pod) =>
        match({ namespace: selector.namespace, labels: pod.metadata.labels ?? {} })
          .flatMap((matching) => [...(servicesOf.get(matching) ?? [])])
          .flatMap((service) =>
            (Service.get(service)?.spec?.ports ?? [])
              .filter((each) => targetsPodPort(each, pod, port))
              .flatMap(({ name = "" }) => describeBypassedGuards(service, name, backend)),
          ),
      );
      return found.toSorted()[0];
    },
    ofImport: (key, portName) =>
      describeBypassedGuards(key, portName, { kind: "ServiceImport", key }, portName).toSorted()[0],
  };
}

function selectorOfService(service: Service | undefined): PodSelector | undefined {
  const labels = service?.spec?.selector ?? {};
  return Object.keys(labels).length === 0 ? undefined : { namespace: service?.metadata.namespace ?? "", labels };
}

function targetsPodPort(
  { port, targetPort = port }: ServicePort,
  { spec }: Pick<Pod, "spec">,
  podPort: number,
): boolean {
  if (typeof targetPort === "number") return (targetPort || port) === podPort;
  const ports = spec?.containers.flatMap((container) => container.ports ?? []) ?? [];
  return ports.some(({ name, containerPort }) => name === targetPort && containerPort === podPort);
}
