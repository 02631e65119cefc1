export {
  captureListener,
  type CapturePoint,
  originalDestinationCluster,
  portCollisionBindConfig,
} from "./capture-listener.ts";
export { captureSettings, podMatcherAdaptation } from "./captured-connections.ts";
export {
  callerEntry,
  clientAddressFilter,
  plaintextCheckCriteria,
  plaintextCheckSockets,
  podCelMapEntry,
} from "./caller-identity.ts";
export { callerSocket, receiverSocket } from "./mtls-sockets.ts";
export { buildAmendments, createMeshBaseResources } from "./node-amendments.ts";
export {
  admittedCallersConfig,
  callersEntry,
  callersFilter,
  podClusterSettings,
  receivedFirewallMark,
  receiverListenerSettings,
  podUnreachedMapper,
  receiverSettings,
} from "./receiver.ts";
export { removeMeshMtls } from "./static-mtls.ts";
