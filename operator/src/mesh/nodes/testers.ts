import type { Pod } from "@gatewright/crd-types/core/v1";
import { meshPodOf } from "../../cluster/discovery/index.ts";
import type { Tester } from "./node-reports.ts";

/** The default port of `gatewright capture-test`, which the charts use. */
const port = 15_020;

/**
 * The nodes with a ready proxy, each with its testing pod. During an update a node has two testing pods, and a ready
 * one is preferred.
 */
export function testersOf(pods: Iterable<Pod>): readonly Tester[] {
  const all = [...pods].map((pod) => ({ ...meshPodOf(pod), pod }));
  return [...Map.groupBy(all, ({ node }) => node)].flatMap(([node, own]) => {
    if (!own.some(({ role, isReady }) => role !== "test" && isReady)) return [];
    const [host] = own
      .filter(({ role, pod }) => role === "test" && pod.metadata.deletionTimestamp === undefined)
      .toSorted((left, right) => Number(right.isReady) - Number(left.isReady) || right.sinceMs - left.sinceMs)
      .flatMap(({ pod }) => pod.status?.podIP ?? []);
    return { node, at: host === undefined ? undefined : { host, port } };
  });
}
