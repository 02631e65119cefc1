export { createDiscovery, type Discovery, type DiscoveryOptions, type DiscoveryState } from "./discovery.ts";
export {
  certificateOf,
  isMeshProxy,
  type MeshPod,
  meshPodOf,
  meshPodSelector,
  type NodeState,
  nodeStates,
} from "./mesh-nodes.ts";
