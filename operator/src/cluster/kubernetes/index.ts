export { apiFailure, isNamespaceTerminating, isSuccess } from "./api-failure.ts";
export { type ApiRequest, type ApiResponse, type ApiServer, ApiUnreachableError } from "./api-server.ts";
export { resourcePath, type ResourcePath } from "./resource-path.ts";
export {
  checkApiServer,
  type ClusterConnection,
  type ConnectOptions,
  connectToCluster,
} from "./connect.ts";
export { type CatchUpOptions, type CatchUpScope, smallKindMaxObjects } from "./catch-up.ts";
export { ClusterError } from "./cluster-error.ts";
export {
  createListWatch,
  type ListWatch,
  type ListWatchOptions,
  type ListWatchState,
  type ObjectEvent,
} from "./list-watch.ts";
export { type MarkerObject } from "./marker.ts";
export {
  allNamespaces,
  createSelectedNamespaces,
  isInitialListDone,
  lingerMs,
  type WatchedNamespaces,
} from "./namespaces.ts";
export { isRawObject, type RawObject } from "./raw-object.ts";
export { type ReadFailure } from "./read-failure.ts";
export { type ServedKind, type ServedKinds } from "./served-kind.ts";
export { createBackoff } from "../../core/lib/index.ts";
export { serviceAccountFolder } from "./service-account.ts";
export { isOlderVersion, newestVersionOf } from "./versions.ts";
export { keepProcessAlive } from "./stay.ts";
export { parseSkippingManagedFields } from "./managed-fields.ts";
export { retryWhenBusy } from "./retry-when-busy.ts";
