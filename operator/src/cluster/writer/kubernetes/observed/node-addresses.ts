import { isIP } from "node:net";
import type { Node } from "@gatewright/crd-types/core/v1";
import {
  type ApiServer,
  createListWatch,
  type ListWatch,
  type ListWatchOptions,
  type ObjectEvent,
  type RawObject,
  resourcePath,
} from "../../../kubernetes/index.ts";
import { type Clock, compareText, type Logger } from "../../../../core/lib/index.ts";

export type NodeAddressesOptions = {
  readonly api: ApiServer;
  readonly logger: Logger;
  readonly clock: Clock;
  readonly onChange: () => void;
  /** Replaces the list-watch in tests. */
  readonly watch?: (options: ListWatchOptions) => Pick<ListWatch, "state" | "close">;
};

export type NodeAddresses = {
  /**
   * The addresses of ready nodes, sorted by name. Nodes are many and large, so their watch starts only with the first
   * call.
   */
  readonly current: () => ReadonlyMap<string, readonly string[]>;
  readonly close: () => void;
};

type NodeFacts = { readonly isReady: boolean; readonly addresses: readonly string[] };

/** Watches the addresses of the cluster's nodes. */
export function createNodeAddresses({
  onChange,
  watch = createListWatch,
  ...options
}: NodeAddressesOptions): NodeAddresses {
  const nodes = new Map<string, NodeFacts>();
  let addresses: ReadonlyMap<string, readonly string[]> = new Map();
  let watching: Pick<ListWatch, "close"> | undefined;

  function applyWatchEvents(events: readonly ObjectEvent[]): void {
    for (const event of events)
      if (event.kind === "present")
        nodes.set(event.key, isNode(event.object) ? nodeFactsOf(event.object) : unreadyNode);
      else nodes.delete(event.key);
    const next = readyNodeAddresses(nodes);
    if (JSON.stringify([...next]) === JSON.stringify([...addresses])) return;
    addresses = next;
    onChange();
  }

  return {
    current: () => {
      watching ??= watch({
        ...options,
        path: resourcePath({ group: "", version: "v1", plural: "nodes" }),
        name: "Node",
        onEvents: applyWatchEvents,
      });
      return addresses;
    },
    close: () => watching?.close(),
  };
}

function readyNodeAddresses(nodes: ReadonlyMap<string, NodeFacts>): ReadonlyMap<string, readonly string[]> {
  const sorted = [...nodes].toSorted(([left], [right]) => compareText(left, right));
  return new Map(sorted.flatMap(([name, { isReady, addresses }]) => (isReady ? [[name, addresses]] : [])));
}

const unreadyNode: NodeFacts = { isReady: false, addresses: [] };

// Only narrows the type: the API server has already validated its objects.
const isNode = (object: RawObject): object is RawObject & Node => "status" in object;

/** Prefers external addresses, which clients outside of the network can reach. */
function nodeFactsOf({ status }: Node): NodeFacts {
  const ofType = (wanted: string) =>
    (status?.addresses ?? []).flatMap(({ type, address }) => (type === wanted && isIP(address) !== 0 ? [address] : []));
  const externalIPs = ofType("ExternalIP");
  return {
    isReady:
      status?.conditions?.some(
        ({ type, status: conditionStatus }) => type === "Ready" && conditionStatus === "True",
      ) === true,
    addresses: externalIPs.length > 0 ? externalIPs : ofType("InternalIP"),
  };
}
