export { createDiscovery, type Discovery } from "./discovery.ts";
export {
  isMeshProxy,
  meshCertificateKind,
  type MeshPod,
  meshPodOf,
  meshPodSelector,
  type NodeState,
  nodeStates,
} from "./mesh-nodes.ts";
