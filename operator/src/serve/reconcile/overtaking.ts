// Requests fail while Envoy has outdated endpoints. So changes of endpoints do not wait for the end of a long round,
// which other teams' objects can cause: they are computed and published in that round's pauses.
import type { ConfigurationKey } from "../../core/ir/index.ts";
import type { PriorityUpdate } from "../../core/lib/index.ts";
import type { Inbox } from "./inbox.ts";
import type { Publisher } from "./publisher.ts";
import type { ReconcilerTables } from "./tables.ts";

export type EndpointFastPath = {
  readonly onPause: (overtake: PriorityUpdate) => void;
  /** Call it after each publication of a round. */
  readonly published: () => void;
};

/** Endpoints wait for this many time slices, within which most rounds end. */
const slicesToWait = 5;

export function createEndpointFastPath(
  inbox: Inbox,
  { ir, xds }: ReconcilerTables,
  publisher: Publisher | undefined,
  isPublished: (proxy: ConfigurationKey) => boolean,
): EndpointFastPath {
  const [clusters, endpoints] = [ir.clusters.watch(), xds.endpoint.watch()];
  /** The clusters that the round changes. Their endpoints may not suit the clusters that Envoy still has. */
  const changedClusters = new Set<string>();
  /** Undefined during the first round, before which there is nothing to update. */
  let pauseCount: number | undefined;
  return {
    onPause: (overtake) => {
      const actions = pauseCount === undefined || ++pauseCount < slicesToWait ? [] : inbox.takeOvertaking();
      if (actions.length === 0) return;
      endpoints.take();
      overtake(() => {
        for (const action of actions) action();
      });
      for (const name of clusters.take()) changedClusters.add(name);
      for (const key of endpoints.take()) {
        const resource = xds.endpoint.get(key);
        if (resource && isPublished(resource.proxy) && !changedClusters.has(resource.name))
          publisher?.publish(resource.proxy, [{ type: "endpoint", name: resource.name, resource }]);
      }
    },
    published: () => {
      for (const changes of [clusters, endpoints]) changes.take();
      changedClusters.clear();
      pauseCount = 0;
    },
  };
}
