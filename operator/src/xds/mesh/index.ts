export {
  type CapturePoint,
  captureListener,
  originalDestinationCluster,
  portsApartFromClients,
} from "./capture-listener.ts";
export { addingPods, captureSettings, withPods } from "./captured-connections.ts";
export { callerEntry, callerText, clientAddressFilter, plainCheck, plainCheckSockets } from "./caller-identity.ts";
export { callerSocket, receiverSocket } from "./mtls-sockets.ts";
export { buildAmendments, createBlankResources } from "./node-amendments.ts";
export {
  admittedCallersConfig,
  callersEntry,
  callersFilter,
  podClusterSettings,
  receivedMark,
  receiverListenerSettings,
  receiverSettings,
} from "./receiver.ts";
export { closeMtls } from "./static-mtls.ts";
