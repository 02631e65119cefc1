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
  type GatewayListener,
  hostsOwnedByOthers,
  type ListenersForHost,
  listenersOfGateway,
  lostHostnames,
  ownerOfHost,
} from "./host-owners.ts";
export { createHostBorders, type HostBorders } from "./host-borders.ts";
export { createHostShares, type HostShares } from "./share-tables.ts";
export { type HostShare, includesPath, isNothing, withinShare } from "./host-share.ts";
export { foreignHost } from "./route-hosts.ts";
export { isServiceParent, type RouteName, type ServiceParents } from "./service-parents.ts";
export type { AllowedNamespaces } from "../views.ts";
