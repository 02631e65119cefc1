// Keeps the released import path `gatewayapi/attach` working for existing programs. The operator does not use it.
import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../core/lib/index.ts";

export {
  /** @deprecated */ type AllowedNamespaces,
  /** @deprecated */ allowedNamespacesOf,
  /** @deprecated */ allowsNamespace,
  /** @deprecated */ anyHost,
  /** @deprecated */ compareSpecificity,
  /** @deprecated */ coversHostname as covers,
  /** @deprecated */ createAttachments,
  /** @deprecated */ createAttachPoints,
  /** @deprecated */ createListenerHosts,
  /** @deprecated */ createNamespaceLabels,
  /** @deprecated */ createServedHosts,
  /** @deprecated */ type GatewayListener,
  /** @deprecated */ type GroupKind,
  /** @deprecated */ findShadowedHostnames as hostsOwnedByOthers,
  /** @deprecated */ intersectHostnames,
  /** @deprecated */ isHttp,
  /** @deprecated */ isServiceParent,
  /** @deprecated */ kindsOfProtocol,
  /** @deprecated */ type Labels,
  /** @deprecated */ listenersOfGateway,
  /** @deprecated */ matchesSelector,
  /** @deprecated */ normalizeHostname,
  /** @deprecated */ listenerServingHost as ownerOfHost,
  /** @deprecated */ type RouteName,
  /** @deprecated */ type ServedHosts,
  /** @deprecated */ type ServiceParents,
  /** @deprecated */ widerHostnames,
} from "../gatewayapi/attach/index.ts";

/** @deprecated It indexes every Gateway with a `defaultScope`, also those whose class does not allow it. */
export const indexDefaultGateways = (graph: Graph, gateways: Table<Gateway>): Table<ReadonlySet<string>> =>
  graph.index("defaultGateways", gateways, ({ spec }) => (spec.defaultScope === "All" ? [spec.defaultScope] : []));
