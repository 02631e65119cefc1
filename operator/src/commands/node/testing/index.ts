export {
  canMakeNetworks,
  needNetworks,
  createNodeNetwork,
  type NodeNetwork,
  type Pod,
  type PodAnswer,
} from "./node-network.ts";
