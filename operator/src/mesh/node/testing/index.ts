export {
  canMakeNetworks,
  createNodeNetwork,
  needNetworks,
  type NodeNetwork,
  type PodResponse,
  type TestPod,
} from "./node-network.ts";
