export { createDiscovery, type Discovery, type DiscoveryOptions, type DiscoveryState } from "./discovery.ts";
export {
  isMeshProxy,
  meshCertificateKind,
  type MeshPod,
  meshPodOf,
  meshPodSelector,
  type NodeState,
  nodeStates,
} from "./mesh-nodes.ts";
