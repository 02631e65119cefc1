export { apiFailure, isOfEndingNamespace, isSuccess } from "./api-failure.ts";
export { type ApiRequest, type ApiResponse, type ApiServer, ApiUnreachableError } from "./api-server.ts";
export { resourcePath, type ResourcePath } from "./resource-path.ts";
export { type ApiServerCheck, checkApiServer, type Cluster, connectToCluster, type ConnectOptions } from "./connect.ts";
export { type CatchUpOptions, fewObjects, type Scope } from "./catch-up.ts";
export { ClusterError } from "./cluster-error.ts";
export {
  createListWatch,
  type ListWatch,
  type ListWatchOptions,
  type ListWatchState,
  type ObjectEvent,
} from "./list-watch.ts";
export { type Marker } from "./marker.ts";
export { allNamespaces, createSomeNamespaces, isSettled, lingerMs, type Namespaces } from "./namespaces.ts";
export { isRawObject, type RawObject } from "./raw-object.ts";
export { type Failure, type ReadFailure } from "./read-failure.ts";
export { type ServedKind, type ServedKinds } from "./served-kind.ts";
export { createBackoff, type Backoff, type BackoffOptions } from "../../core/lib/index.ts";
export { serviceAccountFolder } from "./service-account.ts";
export { isOlder, newestOf } from "./versions.ts";
export { stayAlive } from "./stay.ts";
export { parseSkippingManagedFields } from "./managed-fields.ts";
export { retryWhenBusy } from "./retry-when-busy.ts";
