import type { LastKnownGood, Unavailability } from "../../gatewayapi/index.ts";
import { configurationOf, gatewayOf, nodesConfiguration } from "../../core/ir/index.ts";
import type { ChangePublisher } from "./publications.ts";
import type { Reconciler } from "./reconciler-types.ts";
import type { ReconcilerSources } from "./sources.ts";

type Setters = Pick<
  Reconciler,
  | "invalidate"
  | "place"
  | "serve"
  | "attend"
  | "useSessionKey"
  | "countMeshNodes"
  | "trustMesh"
  | "reportNodes"
  | "report"
  | "adopt"
  | "inherit"
  | "memory"
>;

/**
 * The reconciler's methods that set an input of translation, such as a Gateway's addresses (`place`). Each write waits
 * for the next pass of the loop, so that a pass sees one state.
 */
export function createSetters(
  {
    memory,
    invalidObjects,
    placements,
    unavailable,
    sessionKeys,
    meshNodes,
    meshRoots,
    nodeReports,
    proxyStates,
    rejections,
  }: ReconcilerSources,
  publications: ChangePublisher,
  enqueue: (action: () => void) => void,
): Setters {
  const restore = (entry: LastKnownGood) => enqueue(() => memory.restore(entry));
  return {
    invalidate: (names) =>
      enqueue(() => {
        for (const name of invalidObjects.keys()) if (!names.has(name)) invalidObjects.set(name, undefined);
        for (const name of names) invalidObjects.set(name, true);
      }),
    place: (gateway, placement) =>
      enqueue(() => {
        const proxy = configurationOf(gateway);
        placements.set(gateway, placement);
        publications.setRemoved(proxy, placement === undefined);
        if (placement === undefined) rejections.attend(proxy, true);
      }),
    serve: (unavailableNow) =>
      enqueue(() => {
        const known = new Map<string, Unavailability>(unavailableNow);
        for (const what of unavailable.keys()) unavailable.set(what, known.get(what));
        for (const [kind, state] of unavailableNow) unavailable.set(kind, state);
      }),
    // The Envoys of a deleted Gateway disconnect after its placement is gone. Treat them as connected, the default, so
    // that no entry is left behind.
    attend: (proxy, isHere) =>
      enqueue(() => rejections.attend(proxy, isHere || placements.get(gatewayOf(proxy)) === undefined)),
    useSessionKey: (key) => enqueue(() => sessionKeys.set("current", key)),
    countMeshNodes: (nodes) => enqueue(() => meshNodes.set(nodesConfiguration, nodes)),
    trustMesh: (roots) => enqueue(() => meshRoots.set(nodesConfiguration, roots)),
    reportNodes: (reports) =>
      enqueue(() => {
        for (const node of new Set([...nodeReports.keys(), ...reports.keys()]))
          nodeReports.set(node, reports.get(node));
      }),
    report: (gateway, state) => enqueue(() => proxyStates.set(gateway, state)),
    adopt: (replica, replicaRejections) => enqueue(() => rejections.adopt(replica, replicaRejections)),
    inherit: (replica) => enqueue(() => rejections.inherit(replica)),
    memory: {
      get: memory.table.get,
      watch: memory.watch,
      restore,
      followTables: (copy) => enqueue(() => memory.followTables(copy)),
    },
  };
}
