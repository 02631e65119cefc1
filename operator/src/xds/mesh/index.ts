export {
  type CapturePoint,
  captureListener,
  originalDestinationCluster,
  portsApartFromClients,
} from "./capture-listener.ts";
export { capturing, withPods } from "./captured-connections.ts";
