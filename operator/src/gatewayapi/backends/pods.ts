// Finds the endpoints of backends that select pods themselves and have no EndpointSlices, such as inference pools.
import { isIPv6 } from "node:net";
import type { Pod } from "@gatewright/crd-types/core/v1";
import type { EndpointSlice } from "@gatewright/crd-types/discovery/v1";
import type { Graph } from "../../core/lib/index.ts";
import {
  activePortsAnnotations,
  type BackendKind,
  backendKinds,
  type Store,
  type StoredKinds,
} from "../../core/store/index.ts";
import { backendDefinitionOf } from "./kinds/list.ts";
import { createSelectorMatcher, podSelectorOf, type PodsOf, selectorKey } from "./selectors.ts";

export function createPodSelection(graph: Graph, { objects }: Store): PodsOf {
  const { Pod } = objects;
  const matchers = backendKinds
    .filter((kind) => backendDefinitionOf(kind).sliceLabel === undefined)
    .map((kind) => createSelectorMatcher<StoredKinds[BackendKind]>(graph, objects[kind], podSelectorOf));
  const selectors = graph.map("selectorsOfPod", {
    from: Pod,
    compute: (pod): readonly string[] | undefined => {
      const { namespace = "", labels = {} } = pod.metadata;
      const found = [...new Set(matchers.flatMap((match) => match({ namespace, labels })))];
      return found.length === 0 ? undefined : found;
    },
  });
  const selected = graph.index("selectedPods", selectors, (keys) => keys);
  return (selector) => [...(selected.get(selectorKey(selector)) ?? [])].flatMap((key) => Pod.get(key) ?? []);
}

/** The target ports of a pool on which a pod serves: all, unless an annotation lists some. */
export function activePortsOf({ metadata: { annotations } }: Pod, ports: readonly number[]): readonly number[] {
  const [stated] = activePortsAnnotations.flatMap((key) => annotations?.[key] ?? []);
  const active = stated?.split(",").map((each) => Number.parseInt(each, 10));
  return ports.filter((port) => active?.includes(port) ?? true);
}

/** The slice that a Service would have for this pod. A pod without conditions is from a file, and counts as ready. */
export function sliceOfPod({ metadata, status: { podIP = "", conditions } = {} }: Pod, port: number): EndpointSlice {
  const serving = conditions?.some(({ type, status }) => type === "Ready" && status === "True") ?? true;
  const terminating = metadata.deletionTimestamp !== undefined;
  return {
    apiVersion: "discovery.k8s.io/v1",
    kind: "EndpointSlice",
    metadata,
    addressType: isIPv6(podIP) ? "IPv6" : "IPv4",
    ports: [{ port }],
    endpoints: [{ addresses: [podIP], conditions: { ready: serving && !terminating, serving, terminating } }],
  };
}
