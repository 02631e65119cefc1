// Reduces each Gateway and ListenerSet to the fields that routes need to attach to its listeners.
import type { ConfigurationKey } from "../../core/ir/index.ts";
import type { Graph, Table } from "../../core/lib/index.ts";
import { parseParentKey } from "../listener-parents.ts";
import type { ListenerGroup, ListenerView } from "../views.ts";
import type { HostShares } from "./share-tables.ts";
import { anyHost } from "./hostnames.ts";
import type { ServedHosts } from "./served-hosts.ts";

/** Keyed by `parentKey`. Other fields are left out, so that a new certificate or condition recomputes no route. */
export type ParentAttachPoints = {
  /** `Gateway infra/gw` or `ListenerSet apps/set`, for messages. */
  readonly title: string;
  /** Key of the Gateway. */
  readonly gateway: string;
  readonly proxy: ConfigurationKey;
  /** The namespace of the Gateway or ListenerSet. */
  readonly namespace: string;
  readonly listeners: readonly ListenerAttachPoint[];
  /** Set if routes cannot attach here, and says why. */
  readonly closed?: string;
  /** Set if the Gateway or its class has `hostOwners`. Routes then look up their hosts. */
  readonly hasOwners?: true;
};

export type ListenerAttachPoint = Pick<
  ListenerView,
  "name" | "port" | "hostname" | "programmable" | "supportedKinds" | "allowedNamespaces" | "routeTable" | "isCopy"
> & {
  /** The hostnames that this listener's own hostname covers, but that more specific listeners of the port serve. */
  readonly rivals: ReadonlySet<string>;
};

export const createAttachPoints = (
  graph: Graph,
  groups: Table<ListenerGroup>,
  served: ServedHosts,
  shares?: HostShares,
): Table<ParentAttachPoints> =>
  graph.map("attachPoints", {
    from: groups,
    compute: (group, parent): ParentAttachPoints => {
      const { kind, key } = parseParentKey(parent);
      const { gateway, proxy, namespace, listeners, closed } = group;
      return {
        title: `${kind} ${key}`,
        gateway,
        proxy,
        namespace,
        listeners: listeners.map((listener) => listenerAttachPointOf(listener, gateway, served)),
        ...(closed !== undefined && { closed }),
        ...(shares?.hasOwners(gateway) && { hasOwners: true }),
      };
    },
  });

function listenerAttachPointOf(listener: ListenerView, gateway: string, served: ServedHosts): ListenerAttachPoint {
  const { name, port, hostname, programmable, supportedKinds, allowedNamespaces, routeTable } = listener;
  return {
    name,
    port,
    ...(hostname !== undefined && { hostname }),
    ...(listener.isCopy && { isCopy: true }),
    programmable,
    supportedKinds,
    allowedNamespaces,
    ...(routeTable !== undefined && { routeTable }),
    rivals: programmable ? served.within(gateway, port, hostname ?? anyHost) : new Set(),
  };
}
