import type { Gateway } from "@gatewright/crd-types/gateway/v1";
import type { Graph, Table } from "../../core/lib/index.ts";
import { createdAt } from "../created-at.ts";
import type { Inputs } from "../inputs.ts";
import { parentKey, parseParentKey } from "../listener-parents.ts";
import type { Grants } from "../refs/index.ts";
import type { Authorities } from "../trust/index.ts";
import type { Admission } from "./admissions.ts";
import type { CertificateTables } from "./certificates.ts";
import { type BackendLimits, backendsWithin } from "./backend-limits.ts";
import type { GatewayTlsView } from "./gateway-tls.ts";
import { type CheckedListener, checkListener } from "./listener.ts";
import type { FilterTables } from "./listener-filters.ts";
import { unreadFieldsOf } from "../../core/store/index.ts";

/** The listeners that one object states, each checked by itself. By `parentKey`. */
export type StatedListeners = {
  /** The key of the Gateway that serves the listeners. */
  readonly gateway: string;
  /**
   * A sort key for conflicts, in which the smallest wins: the Gateway's own listeners come first, then those of its
   * ListenerSets by age, then by name.
   */
  readonly precedence: string;
  /** In the object's order. */
  readonly listeners: readonly CheckedListener[];
};

export type StatedSources = {
  readonly own: Table<Gateway>;
  readonly admissions: Table<Admission>;
  readonly grants: Grants;
  readonly certificates: CertificateTables;
  readonly authorities: Authorities;
  readonly filterTables: FilterTables;
  readonly gatewayTls: Table<GatewayTlsView>;
  readonly backendLimits: Table<BackendLimits>;
};

/** The listeners of our Gateways, and of the ListenerSets that they admit. */
export function createStatedListeners(
  graph: Graph,
  { store }: Inputs,
  { own, admissions, grants, certificates, authorities, filterTables, gatewayTls, backendLimits }: StatedSources,
): Table<StatedListeners> {
  const tablesFor = (gateway: string) => ({
    ...certificates,
    ...filterTables,
    authorities,
    listenerBackends: backendsWithin(filterTables.listenerBackends, backendLimits.get(gateway)),
  });
  const { ListenerSet } = store.objects;
  const gateways = graph.index("ownGatewayParents", own, (_, key) => [parentKey("Gateway", key)]);
  const admitted = graph.index("admittedListenerSets", admissions, ({ refusal }, key) =>
    refusal === undefined ? [parentKey("ListenerSet", key)] : [],
  );

  function ofGateway(key: string): StatedListeners | undefined {
    const gateway = own.get(key);
    if (gateway === undefined) return undefined;
    const owner = {
      kind: "Gateway",
      namespace: gateway.metadata.namespace ?? "",
      gateway: key,
      gatewayTls: gatewayTls.get(key),
    } as const;
    const tables = tablesFor(key);
    return {
      gateway: key,
      precedence: "0",
      listeners: gateway.spec.listeners.map((listener, index) =>
        checkListener(listener, owner, grants, tables, unreadFieldsOf(gateway, ["listeners", index])),
      ),
    };
  }

  function ofSet(key: string): StatedListeners | undefined {
    const set = ListenerSet.get(key);
    const admission = admissions.get(key);
    if (set === undefined || admission === undefined) return undefined;
    const { namespace = "" } = set.metadata;
    const { gateway } = admission;
    const owner = { kind: "ListenerSet", namespace, set: key, gateway, gatewayTls: gatewayTls.get(gateway) } as const;
    const tables = tablesFor(gateway);
    return {
      gateway,
      precedence: `1 ${createdAt(set)} ${key}`,
      listeners: set.spec.listeners.map((listener, index) =>
        checkListener(listener, owner, grants, tables, [
          ...unreadFieldsOf(set, ["listeners", index]),
          ...(owner.gatewayTls?.unread ?? []),
        ]),
      ),
    };
  }

  return graph.join<StatedListeners>("statedListeners", {
    keysOf: [gateways, admitted],
    compute: (parent) => {
      const { kind, key } = parseParentKey(parent);
      return kind === "Gateway" ? ofGateway(key) : ofSet(key);
    },
  });
}
