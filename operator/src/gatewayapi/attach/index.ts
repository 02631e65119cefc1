export { createAttachments } from "./attachments.ts";
export {
  anyHost,
  compareSpecificity,
  coversHostname,
  intersectHostnames,
  isWildcard,
  normalizeHostname,
  widerHostnames,
} from "./hostnames.ts";
export { type GroupKind, isHttp, kindsOfProtocol } from "./kinds.ts";
export { createAttachPoints } from "./attach-points.ts";
export { createListenerHosts } from "./listener-hosts.ts";
export { createServedHosts, type ServedHosts } from "./served-hosts.ts";
export {
  allowedNamespacesOf,
  allowsNamespace,
  createNamespaceLabels,
  type Labels,
  matchesSelector,
} from "./namespaces.ts";
export {
  findShadowedHostnames,
  type GatewayListener,
  listenerServingHost,
  type ListenersForHost,
  listenersOfGateway,
  shadowedHostnameWarnings,
} from "./host-owners.ts";
export { createHostBorders, type HostBorders } from "./host-borders.ts";
export { createHostShares, type HostShares } from "./share-tables.ts";
export { type HostShare, includesPath, isEmptyShare, routesWithinShare } from "./host-share.ts";
export { foreignHostMessage } from "./route-hosts.ts";
export { isServiceParent, type RouteName, type ServiceParents } from "./service-parents.ts";
export type { AllowedNamespaces } from "../views.ts";
