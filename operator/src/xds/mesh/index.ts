export {
  type CapturePoint,
  captureListener,
  originalDestinationCluster,
  portsApartFromClients,
} from "./capture-listener.ts";
export { capturing, addingPods, withPods } from "./captured-connections.ts";
export { callerEntry, callerText, clientAddressFilter, plainCheck, plainCheckSockets } from "./caller-identity.ts";
export { callerSocket, receiverSocket } from "./mtls-sockets.ts";
export { buildAmendments, createBlankResources } from "./node-amendments.ts";
export {
  admitting,
  callersEntry,
  callersFilter,
  receivedMark,
  receiverSettings,
  receiving,
  toPod,
} from "./receiver.ts";
export { closeMtls } from "./static-mtls.ts";
