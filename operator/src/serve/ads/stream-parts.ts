import type { VhdsTracker } from "./host-discovery.ts";
import type { ResourceType } from "./resource-types.ts";
import type { Rollouts } from "./rollout.ts";
import type { Snapshot } from "./snapshot.ts";
import type { TypeSession } from "./type-session.ts";
import type { ClientView } from "./view.ts";
import type { WarmingClusters } from "./warming.ts";

/** The parts of an xDS stream's state that the requests of its Envoy can change. */
export type StreamParts = {
  readonly snapshot: Snapshot;
  readonly view: ClientView;
  readonly sessions: Readonly<Record<ResourceType, TypeSession>>;
  readonly hosts: VhdsTracker;
  readonly warming: WarmingClusters;
  readonly rollouts: Rollouts;
};
